import assert from 'node:assert/strict';
import { between, play, powerOn } from './playScenario.ts';

describe('disarmed HA', () => {
  it('rejects a maintenance request and does not apply it later', () => {
    const events = play({
      service_config: { 'vm:101': { node: 'node1', state: 'started' } },
      cmdlist: [powerOn, ['crm node1 disarm-ha freeze'], ['crm node3 enable-node-maintenance']],
    });
    assert.deepEqual(between(events, 220), [
      '220 cmdlist execute crm node3 enable-node-maintenance',
      '220 node1/crm warn',
    ]);
  });

  it('leaves services that were set to ignored untouched when it is armed again', () => {
    const events = play({
      service_config: {
        'vm:101': { node: 'node1', state: 'started' },
        'vm:102': { node: 'node2', state: 'stopped' },
      },
      cmdlist: [
        powerOn,
        ['crm node1 disarm-ha ignore'],
        ['service vm:101 ignored', 'service vm:102 ignored'],
        ['crm node1 arm-ha'],
      ],
    });
    // One round still has their records and logs an unknown state for each.
    assert.deepEqual(between(events, 320), [
      '320 cmdlist execute crm node1 arm-ha',
      '320 node1/crm crm-command arm-ha',
      '320 node1/crm err',
      '320 node1/crm err',
      '321 node1/lrm lock ha_agent_node1_lock',
      '321 node1/lrm agent-state wait_for_agent_lock active',
    ]);
  });

  it('does not stop a running guest that was removed from HA when it is armed again', () => {
    const events = play({
      service_config: {
        'vm:101': { node: 'node1', state: 'started' },
        'vm:102': { node: 'node2', state: 'stopped' },
      },
      cmdlist: [powerOn, ['crm node1 disarm-ha ignore'], ['service vm:101 delete'], ['crm node1 arm-ha']],
    });
    assert.deepEqual(between(events, 320).slice(2), [
      '320 node1/crm service-state vm:101 started request_stop',
      '321 node1/lrm lock ha_agent_node1_lock',
      '321 node1/lrm agent-state wait_for_agent_lock active',
      '321 node1/lrm err',
    ]);
  });

  it('warns about a service without an eligible node and waits for it to settle', () => {
    const events = play({
      service_config: {
        'vm:101': { node: 'node1', state: 'started' },
        'vm:103': { node: 'node3', state: 'started' },
      },
      rules: [{ type: 'node-affinity', id: 'pinned', resources: 'vm:103', nodes: 'node3', strict: '1' }],
      cmdlist: [
        powerOn,
        ['power node3 off'],
        [],
        ['crm node1 disarm-ha freeze'],
        ['service vm:103 disabled'],
      ],
    });
    assert.deepEqual(between(events, 400), [
      '400 node1/crm warn',
      '400 node1/crm service-unplaceable vm:103 node3',
      '420 cmdlist execute service vm:103 disabled',
      '420 node1/crm warn',
      '420 node1/crm service-unplaceable vm:103 node3',
      '420 node1/crm service-state vm:103 recovery stopped',
    ]);
  });

  it('does not reset a node with hung daemons until it is armed again', () => {
    const resets = (...commands: string[]): string[] =>
      play({
        service_config: { 'vm:102': { node: 'node2', state: 'started' } },
        cmdlist: [powerOn, ...commands.map((command) => [command]), ['skip-round crm 5', 'skip-round lrm 5']],
      }).flatMap((text) => /watchdog-reset (.*)/.exec(text)?.[1] ?? []);
    // The master is node1, which runs no service.
    assert.deepEqual(resets(), ['node1', 'node2']);
    assert.deepEqual(resets('crm node1 disarm-ha freeze'), []);
    assert.deepEqual(resets('crm node1 disarm-ha freeze', 'crm node1 arm-ha'), ['node1', 'node2']);
  });
});
