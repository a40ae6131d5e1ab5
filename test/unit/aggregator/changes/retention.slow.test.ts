import assert from 'node:assert/strict';
import { renameSync } from 'node:fs';
import { sql } from 'kysely';
import { retentionMessages } from '../../../../src/aggregator/changes/workflows/operations/backupJobs/retentionMessages.ts';
import { dayMs, minuteMs } from '../../../../src/base/units.ts';
import type { Attention } from '../../../../src/contract/alarms/attentionRoutes.ts';
import type { ReclaimableSpace } from '../../../../src/contract/intent/reclaimableSpace.ts';
import { runBackupJob } from '../../../../src/simulator/world/backupJobs.ts';
import { nextRunMs } from '../../../../src/simulator/world/calendar.ts';
import { retentionLoss } from '../../../../src/ui/text/retentionText.ts';
import { enableWrites } from '../../../support/alarmLifecycle/contradictions.ts';
import {
  approveDeletion,
  executeDeletion,
  finishDeletion,
  listReclaimable,
  requestsPath,
  startDeletion,
} from '../../../support/alarmLifecycle/freeSpace.ts';
import { operate } from '../../../support/alarmLifecycle/operate.ts';
import {
  addDailyBackups,
  approveJobChange,
  backupsOn,
  damageNewest,
  previewRetention,
  requestOverwrite,
} from '../../../support/alarmLifecycle/retention.ts';
import { perform } from '../../../support/alarmLifecycle/scenario.ts';
import { Site } from '../../../support/alarmLifecycle/site.ts';
import { deleteBackups, fill, setBackupJob } from '../../../support/alarmLifecycle/steps.ts';
import { administer } from '../../../support/refusals/storageSteps.ts';
import { revoke } from '../../../support/refusals/withholdings.ts';

describe('the retention of a backup job', () => {
  const job = 'nightly';
  let site: Site;
  beforeEach(async () => {
    site = new Site({ nodes: 2, guests: 1 });
    site.actualState.backupJobs = [
      {
        id: job,
        storage: 'nas',
        schedule: '02:00',
        retention: 'keep-all=1',
        nextRunMs: site.clock.now() + dayMs,
      },
    ];
    await perform(site, addDailyBackups(100, 20));
    await site.start();
    await site.run(minuteMs);
    await enableWrites(site);
  });
  afterEach(() => site.dispose());

  const backups = () => backupsOn(site);
  const backUp = administer((admin) => admin.backUp(100, { storage: 'nas' }));
  const protectOldest = (isProtected: boolean) => Object.assign(backups()[0]?.backup ?? {}, { isProtected });
  const apply = async (change: Parameters<typeof approveJobChange>[1]) => {
    const { state, error } = await executeDeletion(site, await approveJobChange(site, change));
    assert.equal(state, 'succeeded', error ?? '');
  };

  it('removes in each run what its preview shows, also in a job that never pruned', async () => {
    await perform(site, setBackupJob({ settings: { remove: '0' } }));
    protectOldest(true);
    const change = { job, retention: 'keep-last=2,keep-daily=3,keep-weekly=2' };
    const shown = (await previewRetention(site, change)).guests.flatMap((guest) => guest.backups);
    assert.equal(shown.length, 20);
    await apply(change);
    let startMs = site.clock.now();
    for (let run = 1; run <= 10; run += 1) {
      startMs = nextRunMs('02:00', startMs + minuteMs) ?? assert.fail();
      runBackupJob(site.actualState, 'sim-n01', { startMs, endMs: startMs });
      const gone = shown.filter(({ volume }) => !backups().some(({ volid }) => volid === volume));
      assert.ok(gone.length > 0);
      assert.deepEqual(
        gone,
        shown.filter(({ removed_by_run: by }) => by !== null && by <= run),
      );
    }
  });

  it('says to thin out first if the storage has no room for the run that would prune', async () => {
    const change = { job, retention: 'keep-last=2' };
    const advice = retentionMessages.thinFirst({ storage: 'nas', retention: change.retention });
    const isAdvised = async () => (await previewRetention(site, change)).notes.includes(advice);
    assert.equal(await isAdvised(), false);
    await perform(site, fill('nas', 1));
    await site.run(minuteMs);
    assert.equal(await isAdvised(), true);
  });

  it('enables a paused job whose next run removes backups', async () => {
    await perform(site, setBackupJob({ isDisabled: true, retention: 'keep-last=2' }));
    await apply({ job, enable: true });
    assert.partialDeepStrictEqual(site.actualState.backupJobs, [
      { isDisabled: false, retention: 'keep-last=2' },
    ]);
  });

  it('replaces the old option maxfiles, which Proxmox refuses beside a retention', async () => {
    site.actualState.backupJobs = site.actualState.backupJobs.map(({ retention: _, ...rest }) => ({
      ...rest,
      settings: { maxfiles: '30' },
    }));
    await apply({ job, retention: 'keep-last=4' });
    const [{ retention, settings } = assert.fail()] = site.actualState.backupJobs;
    assert.deepEqual([retention, settings], ['keep-last=4', {}]);
  });

  it('creates a job for a guest that has backups', async () => {
    site.actualState.backupJobs = [];
    await apply({ create: { storage: 'nas', schedule: '03:00' }, vmids: [100], retention: 'keep-last=4' });
    assert.partialDeepStrictEqual(site.actualState.backupJobs, [{ vmids: [100], retention: 'keep-last=4' }]);
  });

  it('is not set if the job or a protection has changed since the approval', async () => {
    protectOldest(true);
    const request = await approveJobChange(site, { job, retention: 'keep-last=2' });
    const refusal = async () => JSON.parse((await startDeletion(site, request)).body).reason;
    protectOldest(false);
    assert.equal(await refusal(), 'backups_changed');
    await perform(site, setBackupJob({ schedule: '04:00' }));
    assert.equal(await refusal(), 'job_changed');
    assert.equal(site.actualState.backupJobs[0]?.retention, 'keep-all=1');
  });

  it('needs approval for the backups that a guest has left on another node', async () => {
    await perform(site, [
      setBackupJob({ storage: 'local' }),
      addDailyBackups(100, 3, { storage: 'local', node: 'sim-n02' }),
    ]);
    assert.partialDeepStrictEqual(await previewRetention(site, { job, retention: 'keep-last=1' }), {
      needs_approval: true,
      guests: [{ node: 'sim-n02', kept: 3, removed: 0 }],
    });
  });

  it('thins out backups only on demand, and keeps the one that has become the newest', async () => {
    await perform(site, [deleteBackups(100), backUp, backUp, backUp, backUp]);
    const ordinary = await listReclaimable(site, 'nas', null);
    assert.ok(ordinary.volumes.every(({ category }) => category !== 'old_backup'));
    const list = await site.request<ReclaimableSpace>(
      'GET',
      '/intent/clusters/sim/storages/nas/reclaimable?thin=keep-last%3D1',
    );
    assert.partialDeepStrictEqual(list.thinned, [{ kept: 1, removed: 3 }]);
    const request = await approveDeletion(site, list);
    const [, , third, ...newer] = backups();
    for (const backup of newer) site.actualState.volumes.free(backup);
    await executeDeletion(site, request);
    assert.deepEqual(backups(), [third]);
  });

  const approveThinning = async (count: number, retention: string) => {
    await perform(site, [deleteBackups(100), ...Array.from({ length: count }, () => backUp)]);
    return approveDeletion(site, await listReclaimable(site, 'nas', null, 'sim', retention));
  };

  it('leaves as many backups as a thinning has shown, although the kept ones were deleted', async () => {
    const request = await approveThinning(5, 'keep-last=2');
    const [, second, third, ...kept] = backups();
    for (const backup of kept) site.actualState.volumes.free(backup);
    await executeDeletion(site, request);
    assert.deepEqual(backups(), [second, third]);
  });

  for (const [title, goneCount] of [
    ['some', 1],
    ['all', 2],
  ] as const)
    it(`completes a thinning after a job has removed ${title} of its backups`, async () => {
      const request = await approveThinning(3, 'keep-last=1');
      const gone = backups().slice(0, goneCount);
      for (const backup of gone) site.actualState.volumes.free(backup);
      const { state, volumes = [] } = await executeDeletion(site, request);
      assert.deepEqual([state, ...volumes.map((row) => row.state)], ['succeeded', 'deleted', 'deleted']);
      assert.deepEqual(
        volumes.flatMap((row) => (row.was_gone ? row.volume : [])).sort(),
        gone.map(({ volid }) => volid),
      );
      assert.equal(backups().length, 1);
    });

  it('does not take a backup for gone that the token can no longer list', async () => {
    const request = await approveThinning(2, 'keep-last=1');
    await perform(site, revoke('VM.Backup', 'Datastore.Allocate'));
    assert.equal(JSON.parse((await startDeletion(site, request)).body).reason, 'volume_not_deletable');
  });

  it('keeps the backup of an overwrite that was requested after the thinning', async () => {
    const request = await approveThinning(3, 'keep-last=1');
    const [oldest, , newest] = backups();
    await perform(site, requestOverwrite());
    await executeDeletion(site, request);
    assert.deepEqual(backups(), [oldest, newest]);
  });

  it('is not set while its next run would remove the backup of a later overwrite', async () => {
    const request = await approveJobChange(site, { job, retention: 'keep-last=2' });
    await perform(site, requestOverwrite());
    assert.equal(JSON.parse((await startDeletion(site, request)).body).reason, 'backup_needed');
    assert.equal(site.actualState.backupJobs[0]?.retention, 'keep-all=1');
  });

  it('is set only once the last usable backup is protected, as its refusal advises', async () => {
    await perform(site, [deleteBackups(100), backUp, backUp, backUp]);
    const request = await approveJobChange(site, { job, retention: 'keep-last=3' });
    await perform(site, damageNewest(2));
    assert.partialDeepStrictEqual(await site.request('GET', `${requestsPath}/${request.id}/comparison`), {
      live: 'changed',
    });
    const { reason, detail } = JSON.parse((await startDeletion(site, request)).body);
    assert.equal(reason, 'backup_needed');
    const [, vmid, storage, backup] =
      /protect-backups (\d+) --storage (\S+) --backup ([^"]+)/.exec(detail) ?? [];
    const run = await operate(site, [
      { verb: 'protect_backups', vmid: Number(vmid), options: { storage, backup } },
    ]);
    assert.partialDeepStrictEqual(run.results, [{ status: 'succeeded' }]);
    assert.deepEqual(
      backups().map((each) => each.backup?.isProtected),
      [true, false, false],
    );
    assert.equal((await executeDeletion(site, request)).state, 'succeeded');
  });

  it('protects no backup that the guest does not have', async () => {
    const options = { storage: 'nas', backup: backups()[0]?.volid.replace('-100-', '-101-') };
    const run = await operate(site, [{ verb: 'protect_backups', vmid: 100, options }]);
    assert.partialDeepStrictEqual(run.results, [{ status: 'failed', reason: 'backup_not_found' }]);
  });

  it('shows what a guest on another node will lose when it returns', async () => {
    await perform(site, setBackupJob({ node: 'sim-n02' }));
    assert.partialDeepStrictEqual(await previewRetention(site, { job, retention: 'keep-last=2' }), {
      needs_approval: true,
      guests: [{ vmid: 100, kept: 1, removed: 19 }],
    });
  });

  it('is not set if the job is edited during the last preview', async () => {
    const request = await approveJobChange(site, { job, retention: 'keep-last=2' });
    const { leases } = site.store;
    const claim = leases.claim.bind(leases);
    // The last preview is made under the lease, and has read the job before it reads the backups.
    leases.claim = (...call) => {
      if (call[0].startsWith('backupJobs'))
        site.responseEdits.set('prunePreview', (rows) => {
          Object.assign(site.actualState.backupJobs[0] ?? {}, { storage: 'pbs' });
          site.actualState.revision += 1;
          return rows;
        });
      return claim(...call);
    };
    assert.equal(JSON.parse((await startDeletion(site, request)).body).reason, 'job_busy');
    assert.partialDeepStrictEqual(site.actualState.backupJobs, [{ storage: 'pbs', retention: 'keep-all=1' }]);
  });

  it('is missed on a filling share, but not on a backup server that may prune by itself', async () => {
    const isReported = async (storage: string) => {
      await perform(site, [setBackupJob({ storage }), fill(storage, 0.97)]);
      await site.run(10 * minuteMs);
      return (await site.request<Attention>('GET', '/fleet/attention')).items.some(
        ({ kind }) => kind === 'jobKeepsAll',
      );
    };
    assert.deepEqual([await isReported('nas'), await isReported('pbs')], [true, false]);
  });

  it("warns the approver that another job's backups are removed too", async () => {
    const { backupJobs } = site.actualState;
    backupJobs.push({ ...(backupJobs[0] ?? assert.fail()), id: 'archive', schedule: 'sun 05:00' });
    const { retention } = await approveJobChange(site, { job, retention: 'keep-last=2' });
    assert.match(retentionLoss(retention ?? assert.fail()), /archive/);
  });

  it('names the job in a run that needs no approval', async () => {
    await perform(site, deleteBackups(100));
    const run = await operate(site, [
      { verb: 'set_retention', node: 'sim-n01', options: { job, retention: 'keep-last=2' } },
    ]);
    assert.partialDeepStrictEqual(run.results, [{ status: 'succeeded', name: job }]);
  });

  it('keeps the newest test-restored backup when it thins out the others', async () => {
    await perform(site, [deleteBackups(100), backUp, backUp, backUp, backUp]);
    const [first, second, , newest] = backups();
    for (const [index, backup] of [second, first].entries()) {
      const run = await operate(site, [
        { verb: 'test_restore', vmid: 900 + index, node: 'sim-n01', options: { backup: backup?.volid } },
      ]);
      assert.partialDeepStrictEqual(run.results, [{ status: 'succeeded' }]);
    }
    const list = await site.request<ReclaimableSpace>(
      'GET',
      '/intent/clusters/sim/storages/nas/reclaimable?thin=keep-last%3D1',
    );
    await executeDeletion(site, await approveDeletion(site, list));
    assert.deepEqual(backups(), [second, newest]);
  });

  for (const hasArrived of [true, false])
    it(`is not sent again after a crash ${hasArrived ? 'after' : 'before'} Proxmox received it`, async () => {
      const request = await approveJobChange(site, { job, retention: 'keep-last=2' });
      let writes = 0;
      let release = (): void => undefined;
      for (const endpoint of site.endpoints) {
        const write = endpoint.write.bind(endpoint);
        endpoint.write = async (...call) => {
          writes += 1;
          if (hasArrived) await write(...call);
          return new Promise((resolve) => {
            release = () => resolve(null);
          });
        };
      }
      await startDeletion(site, request);
      await site.run(1_000);
      // A crash leaves the store as it is while the call is in flight.
      const file = site.config.store?.sqlite ?? assert.fail();
      await sql`vacuum into ${`${file}.crashed`}`.execute(site.store.db);
      release();
      await site.start(() => renameSync(`${file}.crashed`, file));
      const { state } = await finishDeletion(site, request);
      assert.deepEqual(
        [writes, state, site.actualState.backupJobs[0]?.retention],
        hasArrived ? [1, 'succeeded', 'keep-last=2'] : [1, 'failed', 'keep-all=1'],
      );
    });
});
