import assert from 'node:assert/strict';
import type { HaEvent } from '../../../src/ha/haEvent.ts';
import { twoDecimals } from '../../../src/ha/manager/balancing.ts';
import { between, hardwareOf, playEvents, play as playTexts, powerOn } from './playScenario.ts';

const mebibyte = 1024 ** 2;

function play(fields: Record<string, unknown>): HaEvent[] {
  return playEvents({ cmdlist: [powerOn], ...fields });
}

describe('edge cases of the HA engine', () => {
  it('rounds imbalance ties to even, as printf does', () => {
    assert.deepEqual([0.125, 0.375, 0.625, 0.875, 1.125].map(twoDecimals), [
      '0.12',
      '0.38',
      '0.62',
      '0.88',
      '1.12',
    ]);
    assert.deepEqual([0, 1, 0.126, 0.5].map(twoDecimals), ['0.00', '1.00', '0.13', '0.50']);
  });

  it('assumes 24 cores and 128 GiB for a node without metrics in dynamic mode', () => {
    // These are small relative to 128 GiB, so CPU decides. With 128 KiB, memory would.
    const metrics = {
      'vm:101': { maxcpu: 12, maxmem: 32 * mebibyte },
      'vm:102': { maxcpu: 6, maxmem: 496 * mebibyte },
      'vm:103': { maxcpu: 21, maxmem: 384 * mebibyte },
      'vm:104': { maxcpu: 20, maxmem: 128 * mebibyte },
      'vm:105': { maxcpu: 9, maxmem: 144 * mebibyte },
      'vm:106': { maxcpu: 15, maxmem: 448 * mebibyte },
    };
    const scenario = (node: Record<string, unknown>) => ({
      hardware_status: hardwareOf(3, node),
      service_config: Object.fromEntries(
        Object.keys(metrics).map((sid) => [sid, { node: 'node1', state: 'started' }]),
      ),
      static_service_stats: metrics,
      datacenter: { crs: { ha: 'dynamic', 'ha-rebalance-on-start': 1 } },
    });
    const without = play(scenario({}));
    assert.ok(without.some(({ event }) => event === 'startup-rebalance'));
    assert.deepEqual(without, play(scenario({ maxcpu: 24, maxmem: 131_072 * mebibyte })));
  });

  it('reads flags that are written as booleans', () => {
    const crs = (flag: unknown) => ({
      service_config: { 'vm:101': { node: 'node1', state: 'started' } },
      datacenter: { crs: { 'ha-rebalance-on-start': flag } },
    });
    const events = play(crs(true));
    assert.ok(events.some(({ event }) => event === 'startup-keep'));
    assert.deepEqual(events, play(crs(1)));
    assert.ok(!play(crs(false)).some(({ event }) => event === 'startup-keep'));
  });

  it('runs no job for a record without a uid until the manager changes it', () => {
    const record = { state: 'started', node: 'node1' };
    const scenario = (uid: Record<string, string>) => ({
      service_config: { 'vm:101': { node: 'node1', state: 'started' } },
      manager_status: { service_status: { 'vm:101': { ...record, ...uid } } },
    });
    const starts = (events: readonly HaEvent[]) => events.filter(({ event }) => event === 'service-start');
    assert.equal(starts(play(scenario({ uid: 'one' }))).length, 1);
    assert.equal(starts(play(scenario({}))).length, 0);
  });

  it('uses the default of one for a non-numeric limit', () => {
    const events = (limits: Record<string, unknown>) =>
      play({ service_config: { 'fa:190': { node: 'node1', state: 'started', ...limits } } });
    const failing = events({ max_restart: 'often', max_relocate: 'far' });
    assert.deepEqual(failing, events({}));
    assert.ok(failing.some(({ to }) => to === 'error'));
  });

  it('rejects commands for object prototype keys like any unknown service', () => {
    const service_config = { 'vm:101': { node: 'node1', state: 'started' } };
    for (const sid of ['constructor', '__proto__', 'vm:999'])
      for (const command of [`service ${sid} stop 3`, `service ${sid} migrate node2`]) {
        const events = play({ service_config, cmdlist: [powerOn, [command]] }).filter(({ t }) => t >= 120);
        assert.deepEqual(
          events.map(({ event }) => event),
          ['execute', 'err'],
        );
      }
    assert.deepEqual([Object.keys(Object), Object.keys(Object.prototype)], [[], []]);
  });

  it('rejects a move to, and maintenance of, an offline node', () => {
    const events = playTexts({
      service_config: { 'vm:101': { node: 'node1', state: 'started' } },
      cmdlist: [
        ['power node1 on', 'power node2 on'],
        ['service vm:101 migrate node3', 'crm node3 enable-node-maintenance'],
      ],
    });
    assert.deepEqual(between(events, 120).slice(2), ['120 node1/crm err', '120 node1/crm err']);
  });

  it('rejects a disarm command without a mode and continues', () => {
    const events = playTexts({
      service_config: { 'vm:101': { node: 'node1', state: 'started' } },
      cmdlist: [powerOn, ['crm node1 disarm-ha'], ['service vm:101 stopped']],
    });
    assert.deepEqual(between(events, 120, 220), [
      '120 cmdlist execute crm node1 disarm-ha',
      '120 node1/crm err',
    ]);
    assert.ok(events.includes('221 node1/lrm service-status vm:101 stopped'));
  });

  it('keeps an LRM in maintenance until its node is empty, even after maintenance is canceled', () => {
    const events = playTexts({
      service_config: { 'vm:101': { node: 'node3', state: 'started' } },
      rules: [{ type: 'node-affinity', id: 'pinned', resources: 'vm:101', nodes: 'node3', strict: '1' }],
      cmdlist: [
        powerOn,
        ['crm node3 enable-node-maintenance'],
        ['crm node3 disable-node-maintenance'],
        ['service vm:101 stopped'],
      ],
    });
    assert.deepEqual(
      between(events, 120).filter((text) => /agent-state|node-state|service-status/.test(text)),
      [
        '125 node3/lrm agent-state active maintenance',
        '140 node1/crm node-state node3 online maintenance',
        '240 node1/crm node-state node3 maintenance online',
        '325 node3/lrm service-status vm:101 stopped',
        '345 node3/lrm agent-state maintenance active',
      ],
    );
  });

  it('aborts if relocating running guests takes an LRM too long', () => {
    const drain = (guests: number) =>
      playTexts({
        service_config: Object.fromEntries(
          Array.from({ length: guests }, (_, index) => [
            `ct:${101 + index}`,
            { node: 'node1', state: 'started' },
          ]),
        ),
        cmdlist: [powerOn, ['crm node1 enable-node-maintenance']],
      });
    assert.equal(drain(80).at(-1), '141 hardware err');
    const quicker = drain(70);
    assert.equal(quicker.filter((text) => text.includes(' transfer-end ')).length, 70);
    assert.ok(!quicker.some((text) => text.endsWith('hardware err')));
  });

  it('accepts metrics for a service before it is added', () => {
    const metrics = [
      'service vm:102 set-static-stats maxcpu 1 maxmem 1024',
      'service vm:102 set-dynamic-stats cpu 1 mem 512',
    ];
    const added = (command: (add: string) => readonly string[]) =>
      play({
        hardware_status: hardwareOf(3, { maxcpu: 8, maxmem: 16_384 * mebibyte }),
        service_config: { 'vm:101': { node: 'node1', state: 'started' } },
        datacenter: { crs: { ha: 'dynamic' } },
        cmdlist: [powerOn, command('service vm:102 add node2 started')],
      }).filter(({ event }) => event !== 'execute');
    const events = added((add) => [...metrics, add]);
    assert.ok(events.some(({ event, sid }) => event === 'service-status' && sid === 'vm:102'));
    assert.deepEqual(
      events,
      added((add) => [add, ...metrics]),
    );
  });
});
