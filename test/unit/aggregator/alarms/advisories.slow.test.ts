import assert from 'node:assert/strict';
import type { Attention } from '../../../../src/contract/alarms/attentionRoutes.ts';
import type { FleetAlarm } from '../../../../src/contract/model/alarms/fleetAlarm.ts';
import type { ClusterSummary } from '../../../../src/contract/model/fleetQueries.ts';
import { enableWrites } from '../../../support/alarmLifecycle/contradictions.ts';
import { operate } from '../../../support/alarmLifecycle/operate.ts';
import { perform } from '../../../support/alarmLifecycle/scenario.ts';
import { attentionScenarios } from '../../../support/alarmLifecycle/scenarios/attentionScenarios.ts';
import { recordedChannel, Site } from '../../../support/alarmLifecycle/site.ts';
import {
  dayMs,
  deleteBackups,
  destroy,
  editRows,
  fill,
  minuteMs,
  powerOff,
  restartAggregator,
  operate as runOnGuest,
  setBackupJob,
  setReachable,
  skipTime,
  wait,
} from '../../../support/alarmLifecycle/steps.ts';
import { clusterKey } from '../../../support/alarmSimulation/simulatedCluster.ts';
import { setPower } from '../../../support/recovery/recover.ts';

describe('advisories', () => {
  let site: Site;
  afterEach(() => site.dispose());

  type Listed = FleetAlarm & { endedMs?: number | null };
  const list = async (path: string) => (await site.request<{ alarms: Listed[] }>('GET', path)).alarms;
  const kindsOf = async (path: string) => (await list(path)).map(({ kind }) => kind);
  const find = async (kind: string) =>
    (await list('/fleet/alarms?advisories=true')).find((each) => each.kind === kind);
  const summary = async () =>
    (await site.request<{ clusters: ClusterSummary[] }>('GET', '/fleet/summary')).clusters[0];
  const refresh = [() => site.refresh(), wait(minuteMs)];

  describe('about a guest without a backup', () => {
    const loseBackups = (...vmids: number[]) =>
      perform(site, [
        setBackupJob({ excludedVmids: vmids }),
        ...vmids.map((vmid) => deleteBackups(vmid)),
        ...refresh,
      ]);
    beforeEach(async () => {
      site = new Site({ release: '8.4' });
      await perform(site, [
        setBackupJob({ excludedVmids: [101] }),
        deleteBackups(101),
        restartAggregator,
        wait(2 * minuteMs),
      ]);
    });

    const sentAdvisories = () => site.sent.filter(({ incident }) => incident.alarm.advisory !== undefined);
    const mark = (name: string, end = '') =>
      site.send('POST', `/fleet/clusters/${clusterKey}/intentionally-off${end}`, { type: 'advisory', name });
    const unbackedVmids = async () => (await find('noBackup'))?.guests.map(({ vmid }) => vmid);

    it('are in the list, the history, the metrics and the channels without an option', async () => {
      await perform(site, [skipTime(20 * minuteMs), wait(minuteMs)]);
      for (const path of ['/fleet/alarms', '/fleet/alarms/history'])
        assert.ok((await kindsOf(path)).includes('noBackup'), path);
      assert.match((await site.send('GET', '/metrics')).body, /^proxbox_alarms\{.*"warning"\} 1$/m);
      assert.ok(sentAdvisories().some(({ incident }) => incident.alarm.kind === 'noBackup'));
      assert.partialDeepStrictEqual(await summary(), { health: 'needsAttention', headline: null });
    });

    it('are in the first reply of an idle aggregator', async () => {
      site.config.notifications = { channels: [] };
      await perform(site, [() => site.stop(), skipTime(minuteMs), () => site.start()]);
      assert.ok((await kindsOf('/fleet/alarms?minSeverity=warning')).includes('noBackup'));
    });

    it('end with the mark "needs no backup", for that guest only, and return without it', async () => {
      assert.equal((await mark('noBackup:101')).statusCode, 200);
      await perform(site, [wait(minuteMs)]);
      assert.deepEqual(await kindsOf('/fleet/alarms'), []);
      await perform(site, [restartAggregator, wait(2 * minuteMs)]);
      assert.partialDeepStrictEqual(await summary(), { health: 'ok', backups: { missing: 0 } });
      await loseBackups(101, 102);
      assert.deepEqual(await unbackedVmids(), [102]);
      await mark('noBackup:101', '/end');
      await perform(site, [wait(minuteMs)]);
      assert.deepEqual(await unbackedVmids(), [101, 102]);
    });

    it('give a later guest with that VMID a day, but not the mark', async () => {
      await mark('noBackup:101');
      await perform(site, [
        wait(minuteMs),
        destroy(101),
        runOnGuest(102, 'clone', { newid: '101', full: '1' }),
        ...refresh,
        wait(minuteMs),
      ]);
      assert.equal(await unbackedVmids(), undefined);
      assert.partialDeepStrictEqual(await summary(), { backups: { awaitingFirst: 1 } });
      await perform(site, [skipTime(dayMs), ...refresh, wait(minuteMs)]);
      assert.deepEqual(await unbackedVmids(), [101]);
    });

    it('accept only a mark that can apply', async () => {
      for (const name of ['noBackup', 'noBackup:x', 'failureTolerance:101', 'storageFilling'])
        assert.equal((await mark(name)).statusCode, 422, name);
    });

    it('keep their row while the backup storage cannot be read', async () => {
      await perform(site, [setReachable('pbs', false), ...refresh, wait(minuteMs)]);
      assert.deepEqual(
        (await find('noBackup'))?.guests.map(({ vmid }) => vmid),
        [101],
      );
    });

    it('keep their row, without a fix, while the cluster is unreachable', async () => {
      assert.notEqual((await find('noBackup'))?.remedies, undefined);
      await setPower(site, false, site.nodes, 3 * minuteMs);
      const shown = site.aggregator.alarms.model.alarms.all().map(({ kind }) => kind);
      assert.deepEqual([shown[0], shown.includes('noBackup')], ['unreachable', true]);
      assert.equal((await find('noBackup'))?.remedies, undefined);
      assert.deepEqual((await site.request<Attention>('GET', '/fleet/attention')).items, []);
    });

    it('offer a backup only for the guests whose node is online', async () => {
      await loseBackups(100, 101);
      const offered = async () =>
        (await find('noBackup'))?.remedies?.find(({ verb }) => verb === 'backup')?.vmids;
      assert.deepEqual(await offered(), [100, 101]);
      await setPower(site, false, [site.node(1).name], 30_000);
      assert.deepEqual(await offered(), [100]);
    });

    it('keep their row if the listing fails before the storage is reported as offline', async () => {
      const available = editRows('resources', ({ type }) =>
        type === 'storage' ? { status: 'available' } : {},
      );
      await perform(site, [available, setReachable('pbs', false), ...refresh, wait(minuteMs)]);
      assert.notEqual(await find('noBackup'), undefined);
    });

    it('keep a row until a job exists, although the guest has got a backup', async () => {
      const steps = [{ verb: 'backup', vmid: 101, options: { storage: 'pbs' } }];
      await enableWrites(site);
      await operate(site, steps);
      await perform(site, refresh);
      assert.equal(await find('noBackup'), undefined);
      assert.equal((await find('backupsAtRisk'))?.remedies?.[0]?.verb, 'add_to_backup_job');
      const { model } = site.aggregator.alarms;
      assert.ok(!model.alarms.all().some(({ kind }) => kind === 'noBackupJob'));
      await perform(site, [setBackupJob({ excludedVmids: [] }), ...refresh]);
      assert.equal(await find('backupsAtRisk'), undefined);
      const history = await list('/fleet/alarms/history?advisories=true');
      const ends = history.filter(({ advisory }) => advisory?.subjects.includes('101'));
      assert.deepEqual(
        ends.map(({ kind, endedMs }) => [kind, endedMs !== null]),
        [
          ['backupsAtRisk', true],
          ['noBackup', true],
        ],
      );
    });

    it('stay dismissed across a restart, until they get worse or the dismissal expires', async () => {
      const dismiss = (untilMs: number) =>
        site.send('POST', '/fleet/clusters/sim/attention/dismissals', { id: 'noBackup', untilMs });
      const isSilenced = async () => (await find('noBackup'))?.acknowledgement != null;
      for (const days of [0, 400])
        assert.equal((await dismiss(site.clock.now() + days * dayMs)).statusCode, 422);
      await dismiss(site.clock.now() + dayMs);
      await perform(site, [restartAggregator, wait(2 * minuteMs)]);
      assert.ok(await isSilenced());
      await loseBackups(101, 102);
      assert.ok(!(await isSilenced()));
      await dismiss(site.clock.now() + 10 * minuteMs);
      assert.ok(await isSilenced());
      await perform(site, [skipTime(10 * minuteMs), wait(minuteMs)]);
      assert.ok(!(await isSilenced()));
    });

    it('are covered by a silence, which hides the attention item only if it names the kind', async () => {
      const isDismissed = async () =>
        (await site.request<Attention>('GET', '/fleet/attention')).items.find(
          ({ kind }) => kind === 'noBackup',
        )?.dismissed != null;
      const { id } = await site.request<{ id: string }>('POST', '/fleet/clusters/sim/silences', {
        vmid: 101,
      });
      assert.equal((await find('noBackup'))?.acknowledgement?.silenceId, id);
      assert.ok(!(await isDismissed()));
      await site.request('POST', '/fleet/clusters/sim/silences', { vmid: 101, kind: 'noBackup' });
      assert.ok(await isDismissed());
    });

    it('cannot be acknowledged, because that would outlast a worse state', async () => {
      const alarm = (await find('noBackup'))?.id;
      const reply = await site.send('POST', '/fleet/clusters/sim/acknowledgements', { alarm, guests: [101] });
      assert.equal(reply.statusCode, 422);
    });
  });

  it('are one message for ten guests without backups', async () => {
    site = new Site({ nodes: 1, guests: 10 });
    site.config.notifications = { channels: [{ ...recordedChannel, minSeverity: 'warning' }] };
    const vmids = site.guests.map(({ vmid }) => vmid);
    await perform(site, [
      setBackupJob({ excludedVmids: vmids }),
      ...vmids.map((vmid) => deleteBackups(vmid)),
    ]);
    await perform(site, [restartAggregator, wait(2 * minuteMs), skipTime(20 * minuteMs), wait(3 * minuteMs)]);
    assert.equal(site.messageCount, 1);
    assert.deepEqual(
      site.sent.map(({ incident: { alarm } }) => [alarm.kind, alarm.guests.length]),
      [['noBackup', 10]],
    );
  });

  it('about a filling storage survive failed reads and a restart, and end with their cause', async () => {
    site = new Site({ storage: 'ceph-vm', release: '8.4' });
    await perform(site, [fill('ceph-vm', 0.8), restartAggregator, wait(minuteMs)]);
    assert.equal((await summary())?.health, 'needsAttention');
    const occurrences = async () =>
      (await list('/fleet/alarms/history?advisories=true')).flatMap(({ kind, endedMs }) =>
        kind === 'storageFilling' ? endedMs !== null : [],
      );
    site.responseEdits.set('storageLoad', () => 'garbage');
    await perform(site, [skipTime(2 * 60 * minuteMs), wait(minuteMs)]);
    assert.ok(await find('storageFilling'));
    assert.deepEqual(site.aggregator.collector.records('sim')?.clusters[0]?.fillingStorages, [
      'storageFilling:ceph-vm',
    ]);
    await perform(site, [
      restartAggregator,
      wait(minuteMs),
      () => find('storageFilling'),
      wait(2 * minuteMs),
    ]);
    assert.deepEqual(await occurrences(), [false]);
    site.responseEdits.clear();
    await perform(site, [
      fill('ceph-vm', 0.3),
      wait(2 * minuteMs),
      () => find('storageFilling'),
      wait(2 * minuteMs),
    ]);
    assert.deepEqual(await occurrences(), [true]);
  });

  for (const nodes of [1, 2])
    it(`${nodes === 1 ? 'omit' : 'include'} the failure tolerance of a cluster with ${nodes === 1 ? 'one node' : 'two nodes'}`, async () => {
      site = new Site({ release: '9.2', nodes, guests: 2, ha: 1, spec: { standalone: false } });
      await perform(site, [restartAggregator, wait(2 * minuteMs), skipTime(20 * minuteMs), wait(minuteMs)]);
      const kinds = await kindsOf('/fleet/alarms?advisories=true');
      assert.equal(
        kinds.some((kind) => /failureTolerance/i.test(kind)),
        nodes === 2,
        kinds.join(),
      );
    });

  it('are not sent for the failure tolerance that an offline node has taken', async () => {
    site = new Site({ release: '8.4' });
    site.config.notifications = { channels: [{ ...recordedChannel, advisories: true }] };
    await perform(site, [restartAggregator, wait(minuteMs), powerOff(2), wait(3 * minuteMs)]);
    await perform(site, [skipTime(20 * minuteMs), wait(minuteMs)]);
    assert.equal((await find('failureTolerance'))?.advisory?.isImplied, true);
    const kinds = site.sent.map(({ incident }) => incident.alarm.kind);
    assert.ok(kinds.includes('nodeLost') && !kinds.includes('failureTolerance'), kinds.join());
  });

  it('cause no reads of snapshots or packages for the summary', async () => {
    site = new Site({ release: '8.4' });
    await perform(site, [attentionScenarios.oldSnapshots.fault, restartAggregator, wait(minuteMs)]);
    let readCount = 0;
    for (const reader of ['snapshots', 'packages'] as const)
      site.responseEdits.set(reader, (rows) => {
        readCount += 1;
        return rows;
      });
    await summary();
    assert.equal(readCount, 0);
    assert.ok(await find('oldSnapshots'));
    assert.ok(readCount > 0);
  });
});
