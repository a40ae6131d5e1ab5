import assert from 'node:assert/strict';
import { between, hardwareOf, play, powerOn } from './playScenario.ts';

const vm101 = (events: readonly string[]): string[] => events.filter((text) => /vm:101| err$/.test(text));

describe('HA services that are stopped or moved', () => {
  it('stops a service on command with the given timeout and leaves it stopped', () => {
    const events = play({
      service_config: { 'vm:101': { node: 'node1', state: 'started' } },
      cmdlist: [powerOn, ['service vm:101 stop 30']],
    });
    assert.deepEqual(between(events, 120), [
      '120 cmdlist execute service vm:101 stop 30',
      '120 node1/crm crm-command stop vm:101 30',
      '120 node1/crm service-state vm:101 started request_stop 30',
      '121 node1/lrm service-stop vm:101 timeout=30',
      '121 node1/lrm service-status vm:101 stopped',
      '140 node1/crm service-state vm:101 request_stop stopped',
    ]);
  });

  it('puts a service in the error state if it is not on its migration source', () => {
    const events = play({
      service_config: { 'vm:101': { node: 'node3', state: 'started' } },
      manager_status: {
        service_status: { 'vm:101': { state: 'migrate', node: 'node1', target: 'node2', uid: 'one' } },
      },
      cmdlist: [powerOn],
    });
    assert.deepEqual(vm101(events), [
      '21 node1/lrm err',
      '40 node1/crm err',
      '40 node1/crm service-state vm:101 migrate error',
      '41 node1/lrm err',
    ]);
  });

  it('recovers a service whose target node failed during the move', () => {
    const events = play({
      service_config: { 'vm:101': { node: 'node1', state: 'started' } },
      manager_status: {
        node_status: { node1: 'online', node2: 'online', node3: 'online' },
        service_status: { 'vm:101': { state: 'migrate', node: 'node1', target: 'node2', uid: 'one' } },
      },
      cmdlist: [['power node1 on', 'power node3 on']],
    });
    assert.deepEqual(vm101(events), [
      '21 node1/lrm transfer-start vm:101 migrate node2',
      '21 node1/lrm transfer-end vm:101 migrate node2',
      '40 node1/crm service-state vm:101 migrate started node2',
      '100 node1/crm service-state vm:101 started fence',
      '100 node1/crm service-state vm:101 fence recovery',
      '100 node1/crm service-recover vm:101 node2 node1',
      '100 node1/crm service-state vm:101 recovery started node1',
      '101 node1/lrm service-start vm:101',
      '101 node1/lrm service-status vm:101 started',
    ]);
  });

  it('starts a stopped service on the node that its configuration was manually moved to', () => {
    const events = play({
      service_config: { 'vm:101': { node: 'node1', state: 'stopped' } },
      cmdlist: [powerOn, ['service vm:101 delete', 'service vm:101 add node2']],
    });
    assert.deepEqual(vm101(between(events, 120)).slice(2), [
      '120 node1/crm service-state vm:101 stopped request_start node2',
      '120 node1/crm service-state vm:101 request_start started node2',
      '123 node2/lrm service-start vm:101',
      '123 node2/lrm service-status vm:101 started',
    ]);
  });

  it('keeps a manually migrated service on its new node after an earlier maintenance', () => {
    const events = play({
      service_config: {
        'vm:101': { node: 'node3', state: 'started' },
        'vm:102': { node: 'node1', state: 'started' },
      },
      rules: [{ type: 'resource-affinity', id: 'apart', affinity: 'negative', resources: 'vm:101,vm:102' }],
      cmdlist: [
        ['power node1 on', 'power node3 on'],
        ['crm node3 enable-node-maintenance'],
        ['crm node3 disable-node-maintenance'],
        ['power node2 on', 'service vm:101 migrate node2'],
      ],
    });
    assert.deepEqual(
      events.filter((text) => text.includes('service-state vm:101')),
      [
        '20 node1/crm service-state vm:101 request_start started node3',
        '320 node1/crm service-state vm:101 started migrate node3 node2',
        '340 node1/crm service-state vm:101 migrate started node2',
      ],
    );
  });

  for (const [setting, percent, isRebalanced] of [
    ['threshold', 20, true],
    ['margin', 20, true],
    ['threshold', 100, false],
  ] as const)
    it(`${isRebalanced ? 'rebalances' : 'does not rebalance'} with a ${setting} of ${percent}%`, () => {
      const container = { node: 'node1', state: 'started' };
      const events = play({
        service_config: { 'ct:101': container, 'ct:102': container },
        hardware_status: hardwareOf(2, { maxcpu: 8, maxmem: 8192 * 1024 ** 2 }),
        datacenter: {
          crs: { ha: 'static', 'ha-auto-rebalance': 1, [`ha-auto-rebalance-${setting}`]: percent },
        },
        cmdlist: [['power node1 on', 'power node2 on']],
      });
      assert.equal(
        events.some((text) => text.includes('service-relocate')),
        isRebalanced,
      );
    });

  it('rebalances containers by relocating them with a restart', () => {
    const container = { node: 'node1', state: 'started' };
    const events = play({
      service_config: { 'ct:101': container, 'ct:102': container },
      hardware_status: hardwareOf(3, { maxcpu: 8, maxmem: 8192 * 1024 ** 2 }),
      datacenter: { crs: { ha: 'static', 'ha-auto-rebalance': 1 } },
      cmdlist: [powerOn],
    });
    assert.deepEqual(between(events, 80, 83), [
      '80 node1/crm crm-command relocate ct:101 node2',
      '80 node1/crm service-relocate ct:101 node2',
      '80 node1/crm service-state ct:101 started relocate node1 node2',
      '81 node1/lrm transfer-start ct:101 relocate node2',
      '81 node1/lrm service-stop ct:101 relocate',
      '81 node1/lrm service-status ct:101 stopped',
      '81 node1/lrm transfer-end ct:101 relocate node2',
    ]);
  });
});
