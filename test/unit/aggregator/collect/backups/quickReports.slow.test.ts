import assert from 'node:assert/strict';
import { delay } from '../../../../../src/base/clock.ts';
import type { Attention } from '../../../../../src/contract/alarms/attentionRoutes.ts';
import type { ClusterSummary } from '../../../../../src/contract/model/fleetQueries.ts';
import type { FleetBackups } from '../../../../../src/contract/model/storage/backupCoverage.ts';
import type { DataLoss } from '../../../../../src/contract/model/storage/dataLoss.ts';
import { lossVerdict } from '../../../../../src/domain/backups/lossStates.ts';
import { HttpFailure } from '../../../../../src/http/httpFailure.ts';
import { perform } from '../../../../support/alarmLifecycle/scenario.ts';
import { Site } from '../../../../support/alarmLifecycle/site.ts';
import {
  deleteBackups,
  minuteMs,
  operate,
  restartAggregator,
  runBackups,
  setApiFault,
  setDiskBackup,
  setGuest,
  skipTime,
  wait,
} from '../../../../support/alarmLifecycle/steps.ts';
import { clusterKey } from '../../../../support/alarmSimulation/simulatedCluster.ts';

describe('the report on backups', () => {
  let site: Site;
  let inspectedCount: number;
  const start = async (guests: number, { isPolling = true, damagedVmid = 0 } = {}) => {
    site = new Site({ guests });
    if (!isPolling) site.config.notifications = { channels: [] };
    inspectedCount = 0;
    site.responseEdits.set('savedConfig', (data, path) => {
      inspectedCount += 1;
      return decodeURIComponent(path).includes(`/${damagedVmid}/`) ? '' : data;
    });
    await site.start();
  };
  afterEach(() => site.dispose());
  const report = () => site.request<FleetBackups>('GET', '/fleet/backups');
  const uninspected = async () => (await report()).clusters[0]?.uninspectedCount ?? assert.fail('no count');
  const vm = async () => (await report()).guests.find(({ vmid }) => vmid === 101) ?? assert.fail('no VM');

  it('counts the guests that await their inspection, which continues without requests', async () => {
    await start(120);
    await site.run(10_000);
    const count = await uninspected();
    assert.ok(count > 0);
    assert.equal(count, 120 - inspectedCount);
    await site.run(4 * minuteMs);
    assert.equal(inspectedCount, 120);
    assert.equal(await uninspected(), 0);
  });

  const predict = () => site.request<DataLoss>('GET', `/fleet/clusters/${clusterKey}/data-loss?storage=nas`);

  it('finishes the inspections after a request to an aggregator that does not poll, and then rests', async () => {
    await start(120, { isPolling: false });
    await report();
    await site.run(4 * minuteMs);
    assert.equal(inspectedCount, 120);
    let readCount = 0;
    site.responseEdits.set('guestConfig', (data) => {
      readCount += 1;
      return data;
    });
    site.clock.sleep(25 * 60 * minuteMs);
    await site.run(2 * minuteMs);
    assert.equal(readCount, 0);
  });

  it('lets What If say that backups have not been inspected', async () => {
    await start(120);
    await site.run(10_000);
    const summary = async () => lossVerdict(await predict()).sentences.join(' ');
    assert.match(await summary(), /not been inspected/);
    await site.run(4 * minuteMs);
    assert.doesNotMatch(await summary(), /inspected/);
  });

  for (const [event, step] of [
    ['its next backup', [runBackups(), wait(20_000)]],
    ['a restart', [runBackups(), restartAggregator]],
  ] as const)
    it(`does not presume that a guest with damaged backups is restorable after ${event}`, async () => {
      await start(6, { damagedVmid: 101 });
      await perform(site, [deleteBackups(101, 1), () => site.refresh(), wait(3 * minuteMs)]);
      const outcome = async () => (await predict()).guests.find(({ vmid }) => vmid === 101)?.outcome;
      assert.equal(await outcome(), 'lost');
      site.responseEdits.set('savedConfig', (data) => delay(site.clock, minuteMs).then(() => data));
      await perform(site, step);
      assert.equal(await outcome(), 'unknown');
      site.responseEdits.clear();
      await site.run(3 * minuteMs);
      assert.equal(await outcome(), 'restorable');
    });

  for (const reader of ['savedConfig', 'guestConfig'] as const)
    it(`keeps the doubt about damaged backups while ${reader} cannot be read`, async () => {
      await start(6, { damagedVmid: 101 });
      await perform(site, [deleteBackups(101, 1), () => site.refresh(), wait(3 * minuteMs)]);
      site.responseEdits.set(reader, () =>
        Promise.reject(new HttpFailure('httpError', 'pve', 'busy', { httpStatus: 500 })),
      );
      for (const step of [runBackups(), restartAggregator]) {
        await perform(site, [step, () => site.refresh(), wait(6 * minuteMs)]);
        assert.notEqual((await vm()).health, 'ok');
        assert.ok((await uninspected()) > 0);
      }
      const events = site.sent.filter(({ incident }) => incident.alarm.kind === 'backupCorrupt');
      assert.deepEqual(
        events.map(({ change }) => change),
        ['started'],
      );
    });

  const failReads = (httpStatus: number) =>
    site.responseEdits.set('savedConfig', () =>
      Promise.reject(new HttpFailure('httpError', 'pve', 'failed', { httpStatus })),
    );

  it('remembers a damaged backup after a newer one was made and removed', async () => {
    await start(6, { damagedVmid: 101 });
    await perform(site, [deleteBackups(101, 1), () => site.refresh(), wait(2 * minuteMs)]);
    site.responseEdits.clear();
    await perform(site, [runBackups(), () => site.refresh(), wait(2 * minuteMs)]);
    assert.equal((await vm()).health, 'ok');
    failReads(500);
    const { volumes } = site.actualState;
    const backups = [...volumes.listByGuest(101)].filter(({ content }) => content === 'backup');
    volumes.free(backups.sort((a, b) => b.ctime - a.ctime)[0] ?? assert.fail('no backup'));
    await perform(site, [() => site.refresh(), wait(2 * minuteMs)]);
    assert.equal((await vm()).copies?.[0]?.verdict, 'damaged');
  });

  it('remembers a damaged backup across a restart if backups can no longer be read', async () => {
    await start(6, { damagedVmid: 101 });
    await perform(site, [deleteBackups(101, 1), () => site.refresh(), wait(2 * minuteMs)]);
    failReads(501);
    await perform(site, [skipTime(31 * minuteMs), restartAggregator, wait(3 * minuteMs)]);
    assert.equal((await vm()).copies?.[0]?.verdict, 'damaged');
  });

  for (const [title, pause, outcome] of [
    ['does not presume that older backups are usable if all inspected ones are damaged', skipTime, 'unknown'],
    ['knows that a guest has no backup if each one was found damaged when it was made', wait, 'lost'],
  ] as const)
    it(title, async () => {
      await start(6, { damagedVmid: 101 });
      for (let count = 0; count < 4; count++) await perform(site, [runBackups(), pause(20_000)]);
      await perform(site, [() => site.refresh(), wait(3 * minuteMs)]);
      assert.equal((await predict()).guests.find(({ vmid }) => vmid === 101)?.outcome, outcome);
      assert.ok(site.aggregator.alarms.all().some(({ kind }) => kind === 'backupCorrupt'));
    });

  it('lets the first list of what needs attention say that it is incomplete', async () => {
    await start(120);
    await site.run(10_000);
    const first = await site.request<Attention>('GET', '/fleet/attention');
    assert.ok(first.isLoading && first.notChecked.length > 0);
    assert.equal((await site.request<Attention>('GET', '/fleet/attention')).isLoading, false);
  });

  it('keeps good and bad results across a restart, without reading the backups again', async () => {
    await start(6);
    await perform(site, [
      deleteBackups(101),
      setDiskBackup(101, 'scsi0', false),
      runBackups(),
      setDiskBackup(101, 'scsi0', true),
      wait(2 * minuteMs),
    ]);
    assert.equal((await vm()).copies?.[0]?.verdict, 'noData');
    inspectedCount = 0;
    await site.start();
    await site.run(minuteMs);
    assert.deepEqual(
      [(await vm()).copies?.[0]?.verdict, await uninspected(), inspectedCount],
      ['noData', 0, 0],
    );
  });

  it('does not apply a saved result to a guest that has replaced the inspected one', async () => {
    await start(6);
    await site.run(minuteMs);
    assert.equal((await vm()).health, 'ok');
    site.guest(101).config.set('meta', `creation-qemu=9.0.2,ctime=${Math.floor(site.clock.now() / 1000)}`);
    await site.start();
    await site.run(minuteMs);
    assert.equal((await vm()).copies?.[0]?.verdict, 'otherGuest');
  });

  it('has as many guests as the summary after a restart during an outage', async () => {
    await start(6);
    await site.run(3 * minuteMs);
    await perform(site, setApiFault({ kind: 'down' }));
    await site.start();
    await site.run(minuteMs);
    const {
      clusters: [summary],
    } = await site.request<{ clusters: ClusterSummary[] }>('GET', '/fleet/summary');
    assert.deepEqual(
      [(await report()).guests.length, summary?.guests.unknown, summary?.backups?.unknown],
      [6, 6, 6],
    );
  });

  for (const [change, step, field] of [
    ['a rename', setGuest(101, { name: 'renamed' }), 'name'],
    ['a stop', operate(101, 'status/stop'), 'setup'],
    ['a failed backup', runBackups({ errors: new Map([[101, 'broken pipe']]) }), 'health'],
    ['deleted backups', deleteBackups(101), 'health'],
    ['an outage', setApiFault({ kind: 'down' }), 'health'],
  ] as const)
    it(`shows ${change} as soon as it has been read`, async () => {
      await start(6);
      await site.run(minuteMs);
      const before = await vm();
      await perform(site, step);
      await site.refresh();
      await site.run(25_000);
      assert.notDeepEqual((await vm())[field], before[field]);
    });
});
