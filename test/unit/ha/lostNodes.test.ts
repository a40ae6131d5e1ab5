import assert from 'node:assert/strict';
import { between, play, powerOn } from './playScenario.ts';

const onNode3 = { 'vm:103': { node: 'node3', state: 'started' } };

describe('HA after a node failure', () => {
  it('stops looking for a node once the service is disabled', () => {
    const events = play({
      service_config: onNode3,
      rules: [{ type: 'node-affinity', id: 'pinned', resources: 'vm:103', nodes: 'node3', strict: '1' }],
      cmdlist: [powerOn, ['power node3 off'], [], ['service vm:103 disabled']],
    });
    assert.deepEqual(between(events, 300), [
      '300 node1/crm service-unplaceable vm:103 node3',
      '320 cmdlist execute service vm:103 disabled',
      '320 node1/crm service-unplaceable vm:103 node3',
      '320 node1/crm service-state vm:103 recovery stopped',
    ]);
  });

  it('recovers a service that was being stopped and stops it on the new node', () => {
    const events = play({
      service_config: { 'vm:103': { node: 'node3', state: 'stopped' } },
      manager_status: { service_status: { 'vm:103': { state: 'request_stop', node: 'node3', uid: 'one' } } },
      cmdlist: [['power node1 on', 'power node2 on']],
    });
    assert.deepEqual(
      events.filter((text) => text.includes('vm:103')),
      [
        '80 node1/crm service-state vm:103 request_stop fence',
        '80 node1/crm service-state vm:103 fence recovery',
        '80 node1/crm service-recover vm:103 node3 node1',
        '80 node1/crm service-state vm:103 recovery request_stop node1',
        '100 node1/crm service-state vm:103 request_stop stopped',
      ],
    );
  });

  it('aborts the round at a service whose configuration was moved manually', () => {
    const events = play({
      service_config: { ...onNode3, 'vm:104': { node: 'node2', state: 'started' } },
      cmdlist: [
        powerOn,
        ['power node3 off'],
        ['service vm:103 delete', 'service vm:103 add node1'],
        ['service vm:104 stopped'],
        ['service vm:103 delete'],
      ],
    });
    assert.deepEqual(between(events, 320, 360), [
      '320 cmdlist execute service vm:104 stopped',
      '320 node1/crm service-recover vm:103 node3 node1',
      '320 node1/crm err',
      '340 node1/crm service-recover vm:103 node3 node1',
      '340 node1/crm err',
    ]);
    assert.deepEqual(between(events, 420).slice(1, 2), [
      '420 node1/crm service-state vm:104 started request_stop',
    ]);
  });

  it('clears a stale lock of the failed node, but no other lock', () => {
    const isStarted = (lock: string): boolean =>
      between(
        play({
          service_config: onNode3,
          cmdlist: [powerOn, [`service vm:103 lock ${lock}`, 'power node3 off']],
        }),
        240,
      ).some((text) => text.endsWith('service-status vm:103 started'));
    assert.deepEqual(['backup', 'create'].map(isStarted), [true, false]);
  });

  it('waits for the lock of a node that shut down without stopping a service', () => {
    const fencedAt = (sid: string): string | undefined =>
      play({
        service_config: { [sid]: { node: 'node3', state: 'started' } },
        cmdlist: [powerOn, ['shutdown node3']],
      }).find((text) => text.endsWith('fence-done node3'));
    // The fourth digit makes a simulated service unstoppable.
    assert.deepEqual(['fa:1000', 'fa:1001'].map(fencedAt), [
      '200 node1/crm fence-done node3',
      '260 node1/crm fence-done node3',
    ]);
  });

  it('keeps services running if quorum returns before the watchdog expires', () => {
    const events = play({
      service_config: { 'vm:101': { node: 'node1', state: 'started' } },
      cmdlist: [
        ['power node1 on', 'power node3 on'],
        ['shutdown node3', 'skip-round lrm 2'],
        ['power node3 on'],
      ],
    });
    assert.deepEqual(
      between(events, 120).filter((text) => /node1\/lrm|watchdog/.test(text)),
      [
        '201 node1/lrm agent-state active lost_agent_lock',
        '221 node1/lrm agent-state lost_agent_lock active',
      ],
    );
  });
});
