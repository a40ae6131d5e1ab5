import assert from 'node:assert/strict';
import { play, powerOn } from './playScenario.ts';

/**
 * Returns the events in which the service starts or enters the error state. The second digit of its ID is the number
 * of failing starts.
 */
function outcome(sid: string, config: object, ...commands: string[]): string[] {
  const events = play({
    service_config: { [sid]: { node: 'node1', state: 'started', ...config } },
    cmdlist: [powerOn, ...commands.map((command) => [`service ${sid} ${command}`])],
  });
  return events.filter((text) => /service-status .* started$| error$/.test(text));
}

describe('HA services that fail to start', () => {
  it('are relocated after two attempts, with or without failback', () => {
    for (const failback of [0, 1])
      assert.deepEqual(outcome('fa:120', { failback }), ['83 node2/lrm service-status fa:120 started']);
  });

  it('get their attempts back after a successful start', () => {
    assert.deepEqual(outcome('fa:120', {}, 'stopped', 'started'), [
      '83 node2/lrm service-status fa:120 started',
      '281 node1/lrm service-status fa:120 started',
    ]);
  });

  it('get their attempts back after being disabled', () => {
    assert.deepEqual(outcome('fa:160', {}, 'started', 'disabled', 'started'), [
      '120 node1/crm service-state fa:160 started error',
      '381 node1/lrm service-status fa:160 started',
    ]);
  });
});
