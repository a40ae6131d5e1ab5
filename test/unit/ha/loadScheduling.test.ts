import assert from 'node:assert/strict';
import { between, hardwareOf, play, powerOn } from './playScenario.ts';

const gibibyte = 1024 ** 3;
const capacity = { maxcpu: 32, maxmem: 64 * gibibyte };
const small = { maxcpu: 1, maxmem: gibibyte };
const sizes = {
  'vm:101': { maxcpu: 16, maxmem: 16 * gibibyte },
  'vm:102': small,
  'vm:103': small,
  'vm:104': small,
};
const loads = Object.fromEntries(Object.keys(sizes).map((sid) => [sid, { cpu: 1, mem: gibibyte }]));

/** Returns the manager's first-round decisions when four services on node1 are spread over three nodes. */
function firstRound(mode: string, fields: Readonly<Record<string, unknown>>): string[] {
  const events = play({
    hardware_status: hardwareOf(3, capacity),
    service_config: Object.fromEntries(
      Object.keys(sizes).map((sid) => [sid, { node: 'node1', state: 'started' }]),
    ),
    static_service_stats: sizes,
    datacenter: { crs: { ha: mode, 'ha-rebalance-on-start': 1 } },
    cmdlist: [powerOn],
    ...fields,
  });
  return between(events, 20, 21).flatMap((text) => /(?:err|warn|startup-.*)$/.exec(text) ?? []);
}

describe('HA scheduling by load', () => {
  it('recovers to the node with the lowest configured or current load', () => {
    const recoveredTo = (mode: string): string | undefined =>
      play({
        hardware_status: hardwareOf(3, capacity),
        service_config: {
          'vm:101': { node: 'node2', state: 'started' },
          'vm:102': { node: 'node1', state: 'started' },
          'vm:103': { node: 'node3', state: 'started' },
        },
        static_service_stats: sizes,
        dynamic_service_stats: {
          'vm:101': { cpu: 0.1, mem: gibibyte / 8 },
          'vm:102': { cpu: 1, mem: gibibyte },
          'vm:103': { cpu: 1, mem: gibibyte },
        },
        datacenter: { crs: { ha: mode } },
        cmdlist: [powerOn, ['power node3 off']],
      }).find((text) => text.includes('service-recover'));
    assert.equal(recoveredTo('static'), '240 node1/crm service-recover vm:103 node3 node1');
    assert.equal(recoveredTo('dynamic'), '240 node1/crm service-recover vm:103 node3 node2');
  });

  it('falls back to counting services with a warning if metrics are missing', () => {
    const spread = [
      'startup-keep vm:101 node1',
      'startup-rebalance vm:102 node2',
      'startup-rebalance vm:103 node3',
    ];
    for (const mode of ['static', 'dynamic'])
      assert.deepEqual(firstRound(mode, {}), [...spread, 'startup-rebalance vm:104 node2']);
    const counted = ['warn', ...spread, 'startup-keep vm:104 node1'];
    const oneNodeWithoutMetrics = { ...hardwareOf(3, capacity), node2: {} };
    assert.deepEqual(firstRound('static', { hardware_status: oneNodeWithoutMetrics }), counted);
    assert.deepEqual(
      firstRound('dynamic', { static_service_stats: {}, dynamic_service_stats: loads }),
      counted,
    );
    assert.deepEqual(firstRound('dynamic', { dynamic_service_stats: {} }), counted);
  });

  it('places a service of unknown size on the first node and logs an error', () => {
    const { 'vm:103': _, ...others } = sizes;
    assert.deepEqual(firstRound('static', { static_service_stats: others }), [
      'startup-keep vm:101 node1',
      'startup-rebalance vm:102 node2',
      'err',
      'startup-keep vm:103 node1',
      'warn',
      'startup-rebalance vm:104 node3',
    ]);
  });
});
