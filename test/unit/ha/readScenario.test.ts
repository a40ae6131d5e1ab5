import assert from 'node:assert/strict';
import { compareRun } from '../../support/haSimulation/conformance.ts';
import { readScenario } from '../../support/haSimulation/scenario.ts';
import { hardwareOf, play, playEvents, powerOn } from './playScenario.ts';

describe('reading scenarios', () => {
  it('uses defaults for missing and null fields', () => {
    const missing = readScenario({});
    assert.deepEqual([...missing.hardware.keys()], ['node1', 'node2', 'node3']);
    assert.deepEqual(Object.keys(missing.services), [
      'vm:101',
      'vm:102',
      'vm:103',
      'vm:104',
      'vm:105',
      'vm:106',
    ]);
    const parts = ['hardware_status', 'manager_status', 'service_config', 'static_service_stats', 'rules'];
    assert.deepEqual(readScenario(Object.fromEntries(parts.map((part) => [part, null]))), missing);
  });

  it('fails the comparison for a scenario without expected events', () => {
    for (const value of [{}, null, [], { cmdlist: [] }]) {
      const { isLevel1, isLevel2, difference } = compareRun(readScenario(value));
      assert.deepEqual([isLevel1, isLevel2], [false, false]);
      assert.equal(difference, 'no list of expected events');
    }
    assert.equal(compareRun(readScenario({ cmdlist: [], expect: [] })).difference, null);
  });

  it('compares fields in any order', () => {
    const event = { command: 'power node1 on', event: 'execute', t: 20, source: 'cmdlist' };
    const { difference } = compareRun(
      readScenario({ service_config: {}, cmdlist: [['power node1 on']], expect: [event] }),
    );
    assert.match(difference ?? '', /\(event 2\): expected nothing, got .*"node1\/crm"/);
  });

  it('accepts numbers as strings, flags as words and numeric names', () => {
    const scenario = (fields: object, limit: unknown) => ({
      service_config: {
        'vm:101': { node: 'node1', state: 'started' },
        'fa:1901': { node: 'node1', state: 'started', max_restart: limit, max_relocate: limit },
      },
      cmdlist: [powerOn],
      ...fields,
    });
    const plain = scenario(
      {
        datacenter: { crs: { 'ha-rebalance-on-start': 1 } },
        rules: [{ type: 'node-affinity', id: '7', resources: 'vm:101', nodes: 'node3', strict: '1' }],
      },
      2,
    );
    const written = scenario(
      {
        datacenter: { crs: { 'ha-rebalance-on-start': 'yes' } },
        rules: [
          {
            type: 'node-affinity',
            id: 7,
            resources: ['vm:101'],
            nodes: 'node3',
            strict: true,
            comment: null,
          },
        ],
      },
      '2',
    );
    const events = playEvents(plain);
    assert.deepEqual(playEvents(written), events);
    assert.ok(events.some(({ event, target }) => event === 'startup-rebalance' && target === 'node3'));
  });

  it('applies an initial cluster filesystem fault until the node is powered on', () => {
    const faulty = {
      hardware_status: { ...hardwareOf(2), node3: { power: 'on', network: 'on', cfs: { rw: 'fail' } } },
    };
    const commands = ['power node1 on', 'power node2 on', 'crm node3 start'];
    const events = play({ ...faulty, cmdlist: [commands, ['power node3 off', 'power node3 on']] });
    assert.ok(events.includes('24 node3/crm err'));
    assert.ok(events.some((text) => text.startsWith('124 node3/crm agent-state')));
  });
});
