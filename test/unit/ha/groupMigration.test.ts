import assert from 'node:assert/strict';
import { ClusterSim } from '../../support/haSimulation/clusterSim.ts';
import { readScenario } from '../../support/haSimulation/scenario.ts';
import { hardwareOf, play, powerOn } from './playScenario.ts';

const grouped = {
  service_config: { 'vm:101': { node: 'node1', state: 'started', group: 'first' } },
  groups: [{ type: 'group', id: 'first', nodes: 'node1' }],
};

describe('the migration of HA groups to rules', () => {
  it('waits until every node is online and supports rules', () => {
    const events = play({
      ...grouped,
      hardware_status: { ...hardwareOf(2, { 'pve-manager-version': '9.1.1' }), node3: {} },
      cmdlist: [powerOn, ['pve-manager-version node3 set 9.1.1', 'power node3 off'], ['power node3 on']],
    });
    assert.deepEqual(
      events.filter((text) => text.endsWith(' err')),
      ['60 node1/crm err', '60 node1/crm err', '180 node1/crm err', '180 node1/crm err'],
    );
  });

  it('waits an hour until a removed node is forgotten', () => {
    const events = play({
      ...grouped,
      hardware_status: hardwareOf(3, { 'pve-manager-version': '9.1.1' }),
      manager_status: { node_status: { node9: 'online' } },
      cmdlist: [[...powerOn, 'delay 4000']],
    });
    const relevant = events.filter((text) => / err$|node9/.test(text));
    assert.deepEqual(relevant.slice(0, 3), [
      '20 node1/crm node-state node9 online unknown',
      '40 node1/crm node-state node9 unknown gone',
      '60 node1/crm err',
    ]);
    assert.equal(relevant.at(-1), '3540 node1/crm err');
  });

  it('preserves the settings of the groups', () => {
    const sim = new ClusterSim(
      readScenario({
        hardware_status: hardwareOf(3, { 'pve-manager-version': '9.1.1' }),
        service_config: {
          'vm:101': { node: 'node1', state: 'started', group: 'front' },
          'vm:102': { node: 'node2', state: 'started', group: 'back' },
        },
        groups: [
          {
            type: 'group',
            id: 'front',
            nodes: 'node1:2,node2',
            restricted: 1,
            nofailback: 1,
            comment: 'Web',
          },
          { type: 'group', id: 'back', nodes: 'node2' },
        ],
        cmdlist: [powerOn],
      }),
    );
    sim.run();
    assert.deepEqual(sim.stores.groups, []);
    assert.deepEqual(sim.stores.rules, [
      {
        type: 'node-affinity',
        id: 'ha-group-front',
        properties: { resources: 'vm:101', nodes: 'node1:2,node2:0', strict: '1', comment: 'Web' },
      },
      {
        type: 'node-affinity',
        id: 'ha-group-back',
        properties: { resources: 'vm:102', nodes: 'node2:0', comment: "Generated from HA group 'back'." },
      },
    ]);
    assert.deepEqual(
      Object.values(sim.stores.services).map(({ group, failback }) => [group, failback]),
      [
        [null, false],
        [null, true],
      ],
    );
  });
});
