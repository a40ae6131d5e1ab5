import assert from 'node:assert/strict';
import type { Silence } from '../../../../src/contract/model/alarms/acknowledgement.ts';
import { perform } from '../../../support/alarmLifecycle/scenario.ts';
import { Site } from '../../../support/alarmLifecycle/site.ts';
import type { SiteOptions } from '../../../support/alarmLifecycle/siteOptions.ts';
import { crash, editRows, fill } from '../../../support/alarmLifecycle/steps.ts';
import { clusterKey } from '../../../support/alarmSimulation/simulatedCluster.ts';

const roundMs = 5_000;

describe('rounds without news', () => {
  let site: Site;

  async function start(options: SiteOptions = {}): Promise<void> {
    site = new Site(options);
    site.config.pollIntervalMs = roundMs;
    site.createRandom = () => () => 0.5;
    await site.start();
    await site.clock.advance(3 * 60_000);
  }

  /** Returns the times at which the rules run during a period. */
  async function evaluationTimes(durationMs: number): Promise<number[]> {
    const { alarms } = site.aggregator;
    const results = new Map<unknown, number>();
    const subscription = alarms.onDidChange(() => {
      const result = alarms.model.alarms.cached(alarms.clusterId(clusterKey));
      if (result !== undefined && !results.has(result)) results.set(result, site.clock.now());
    });
    await site.clock.advance(durationMs);
    subscription.dispose();
    return [...results.values()];
  }

  const alarmOf = (kind: string) => site.aggregator.alarms.all().find((alarm) => alarm.kind === kind);
  const haReads = (): number => site.requests.filter((path) => path.startsWith('/cluster/ha/status')).length;

  afterEach(() => site.dispose());

  it('run the rules only about every 30s, even with an open alarm, and keep the records current', async () => {
    await start({ ha: 2 });
    await perform(site, fill('nas', 0.92));
    await site.clock.advance(60_000);
    const times = await evaluationTimes(120_000);
    const gaps = times.slice(1).map((atMs, index) => atMs - (times[index] ?? 0));
    assert.ok(alarmOf('storageFull'));
    assert.ok(times.length >= 4 && times.length <= 8, `${times.length} evaluations`);
    assert.ok(Math.max(...gaps) <= 30_000, gaps.join());
    const { alarms } = site.aggregator;
    assert.ok(site.clock.now() - (alarms.statusReadAtMs(clusterKey) ?? 0) <= roundMs);
    assert.ok(site.clock.now() - (alarms.observedAtMs(clusterKey) ?? 0) <= roundMs);
  });

  it('do not hide a reading that crosses a level by a small step', async () => {
    const setDisk = (ratio: number) =>
      editRows('resources', ({ id, maxdisk }) =>
        id === 'node/sim-n03' ? { disk: Math.round(Number(maxdisk) * ratio) } : {},
      );
    await start();
    await perform(site, setDisk(0.899));
    await site.clock.advance(2 * roundMs);
    assert.equal(alarmOf('systemDiskFull'), undefined);
    await perform(site, setDisk(0.901));
    await site.clock.advance(roundMs + 100);
    assert.ok(alarmOf('systemDiskFull'));
  });

  it('do not delay the start or the end of a scheduled silence', async () => {
    await start();
    await perform(site, crash(101));
    await site.clock.advance(6 * 60_000);
    const startsAtMs = site.clock.now() + 38_000;
    const expiresAtMs = startsAtMs + 67_000;
    await site.request<Silence>('POST', `/fleet/clusters/${clusterKey}/silences`, {
      vmid: 101,
      comment: 'maintenance',
      startsAtMs,
      expiresAtMs,
    });
    await site.clock.advance(startsAtMs - 1_000 - site.clock.now());
    assert.equal(alarmOf('guestStopped')?.acknowledgement, null);
    await site.clock.advance(roundMs + 1_000);
    assert.ok(alarmOf('guestStopped')?.acknowledgement);
    await site.clock.advance(expiresAtMs + roundMs - site.clock.now());
    assert.equal(alarmOf('guestStopped')?.acknowledgement, null);
  });

  it('keep their interval while the status cannot be read', async () => {
    await start();
    site.faults.set({ kind: '500', path: '/cluster/status' });
    await site.clock.advance(2 * roundMs);
    site.requests.length = 0;
    await site.clock.advance(12 * roundMs);
    assert.equal(site.requests.filter((path) => path === '/cluster/resources').length, 12);
  });

  it('read the empty HA lists of a single host rarely, until a guest is added to HA', async () => {
    await start({ nodes: 1, guests: 2 });
    site.requests.length = 0;
    await site.clock.advance(12 * roundMs);
    assert.equal(haReads(), 2);
    await site.refresh();
    assert.ok(haReads() > 2);
    while (haReads() < 4) await site.clock.advance(roundMs);
    await site.operatorApi.write('POST', '/cluster/ha/resources', { sid: 'vm:100' });
    await site.clock.advance(2 * roundMs);
    assert.deepEqual(
      site.aggregator.collector.snapshot().resources.map(({ sid }) => sid),
      ['vm:100'],
    );
  });
});
