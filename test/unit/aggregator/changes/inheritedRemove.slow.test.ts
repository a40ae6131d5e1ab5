import assert from 'node:assert/strict';
import { dayMs, minuteMs } from '../../../../src/base/units.ts';
import type { Attention } from '../../../../src/contract/alarms/attentionRoutes.ts';
import type { RootCommand } from '../../../../src/contract/operate/operationRoutes.ts';
import { HttpFailure } from '../../../../src/http/httpFailure.ts';
import { runBackupJob } from '../../../../src/simulator/world/backupJobs.ts';
import { enableWrites } from '../../../support/alarmLifecycle/contradictions.ts';
import { executeDeletion, startDeletion } from '../../../support/alarmLifecycle/freeSpace.ts';
import { operate } from '../../../support/alarmLifecycle/operate.ts';
import {
  addDailyBackups,
  approveJobChange,
  previewRetention,
  turnOffPruning,
} from '../../../support/alarmLifecycle/retention.ts';
import { perform, type Step } from '../../../support/alarmLifecycle/scenario.ts';
import { Site } from '../../../support/alarmLifecycle/site.ts';
import { deleteBackups, fill, setBackupJob } from '../../../support/alarmLifecycle/steps.ts';
import { clusterKey as cluster } from '../../../support/alarmSimulation/simulatedCluster.ts';

describe('a backup job that inherits "remove: 0" from vzdump.conf', () => {
  const job = 'nightly';
  const retention = 'keep-last=3';
  let site: Site;
  afterEach(() => site.dispose());

  /** The first of two nodes has the only guest, with five backups. */
  async function watch(prepare: Step): Promise<void> {
    site = new Site({ nodes: 2, guests: 1 });
    site.actualState.backupJobs = [
      {
        id: job,
        storage: 'nas',
        schedule: '02:00',
        retention,
        nextRunMs: site.clock.now() + dayMs,
        settings: {},
      },
    ];
    await perform(site, [addDailyBackups(100, 5), prepare]);
    await site.start();
    await site.run(minuteMs);
    await enableWrites(site);
  }
  const removeJobs: Step = ({ actualState }) => actualState.backupJobs.splice(0);
  const removeSetting = () => site.actualState.backupJobs[0]?.settings?.remove;
  const setRetention = (value = retention) => ({
    verb: 'set_retention',
    node: 'sim-n01',
    options: { job, retention: value },
  });
  const create = (options = {}) => ({
    verb: 'create_backup_job',
    vmid: 100,
    options: { storage: 'nas', schedule: '02:00', ...options },
  });
  const run = async (step: object) => (await operate(site, [step])).results[0] ?? assert.fail();
  const asRoot = (step: object) =>
    site.request<RootCommand>('POST', '/operate/root-command', { cluster, steps: [step] });
  const runJob = () => {
    const startMs = site.clock.now();
    runBackupJob(site.actualState, 'sim-n01', { startMs, endMs: startMs });
    return site.actualState.volumes.listByStorage('sim-n01', 'nas').filter(({ backup }) => backup).length;
  };

  for (const node of ['sim-n01', 'sim-n02'])
    it(`needs a request for the same or a longer retention if ${node} has that default`, async () => {
      await watch(turnOffPruning(node));
      for (const value of [retention, 'keep-last=30']) {
        assert.equal((await run(setRetention(value))).reason, 'retention_needs_approval');
        assert.equal((await asRoot(setRetention(value))).results[0]?.reason, 'retention_needs_approval');
        assert.equal((await previewRetention(site, { job, retention: value })).needs_approval, true);
      }
      assert.equal(removeSetting(), undefined);
    });

  it('prunes what the preview shows once the request is executed', async () => {
    await watch(turnOffPruning());
    assert.equal(runJob(), 5);
    const { guests } = await previewRetention(site, { job, retention });
    assert.equal(guests[0]?.backups.filter(({ removed_by_run: by }) => by === 1).length, 3);
    assert.equal(
      (await executeDeletion(site, await approveJobChange(site, { job, retention }))).state,
      'succeeded',
    );
    assert.equal(runJob(), 3);
    assert.equal((await run(setRetention())).status, 'skipped');
  });

  it('keeps its request open if Proxmox refuses the call, although the retention already matches', async () => {
    await watch(turnOffPruning());
    const request = await approveJobChange(site, { job, retention });
    for (const endpoint of site.endpoints)
      endpoint.write = () =>
        Promise.reject(new HttpFailure('forbidden', 'the node', 'Denied', { httpStatus: 403 }));
    assert.equal((await executeDeletion(site, request)).state, 'approved');
  });

  it('is not changed by a request that was approved without that default', async () => {
    await watch([]);
    const request = await approveJobChange(site, { job, retention: 'keep-last=2' });
    await perform(site, turnOffPruning('sim-n02'));
    assert.equal(JSON.parse((await startDeletion(site, request)).body).reason, 'job_changed');
    assert.equal(removeSetting(), undefined);
  });

  it('never gets remove=1 without a request, whenever the default appears during a run', async () => {
    await watch([]);
    for (let earlierReads = 0; earlierReads < 16; earlierReads += 1) {
      await perform(site, setBackupJob({ retention: 'keep-last=10' }));
      let reads = 0;
      site.responseEdits.set('backupDefaults', (data) => ({
        ...Object(data),
        remove: Number(reads++ < earlierReads),
      }));
      await run(setRetention('keep-last=30'));
      assert.equal(removeSetting(), undefined);
    }
    assert.equal(site.actualState.backupJobs[0]?.retention, 'keep-last=30');
  });

  it('gets remove=1 at once if no backup exists', async () => {
    await watch([turnOffPruning(), deleteBackups(100)]);
    assert.match((await asRoot(setRetention())).command ?? '', /--remove\W+1/);
    assert.equal((await run(setRetention())).status, 'succeeded');
    assert.equal(removeSetting(), '1');
  });

  const unaffected: Record<string, [prepare: Step, retention: string]> = {
    'no node has that default': [[], 'keep-last=30'],
    'it runs only on another node': [
      [turnOffPruning('sim-n02'), setBackupJob({ node: 'sim-n01' })],
      'keep-last=30',
    ],
    'it will keep everything': [turnOffPruning(), 'keep-all=1'],
  };
  for (const [title, [prepare, value]] of Object.entries(unaffected))
    it(`gets only its retention if ${title}`, async () => {
      await watch(prepare);
      assert.equal((await run(setRetention(value))).status, 'succeeded');
      assert.equal(removeSetting(), undefined);
    });

  it('is created with remove=1, after a request if backups exist', async () => {
    await watch([turnOffPruning(), removeJobs]);
    assert.equal((await run(create({ retention }))).reason, 'retention_needs_approval');
    const change = { create: { storage: 'nas', schedule: '02:00' }, vmids: [100], retention };
    assert.equal((await executeDeletion(site, await approveJobChange(site, change))).state, 'succeeded');
    assert.equal(runJob(), 3);
    await perform(site, [removeJobs, deleteBackups(100)]);
    assert.match((await asRoot(create({ retention }))).command ?? '', /--remove\W+1/);
    assert.equal((await run(create({ retention }))).status, 'succeeded');
    assert.equal(removeSetting(), '1');
  });

  it('is enabled without a request only if no node that its guest can move to prunes', async () => {
    const enable = { verb: 'enable_backup_job', vmid: 100, options: { job } };
    await watch([turnOffPruning('sim-n01'), setBackupJob({ isDisabled: true })]);
    assert.equal((await run(enable)).reason, 'shorter_retention');
    await perform(site, turnOffPruning());
    assert.equal((await previewRetention(site, { job, enable: true })).retention, 'keep-all=1');
    assert.equal((await run(enable)).status, 'succeeded');
    assert.equal(removeSetting(), undefined);
  });

  it('is reported on a filling storage until it prunes', async () => {
    const isReported = async () => {
      await site.run(11 * minuteMs);
      const { items } = await site.request<Attention>('GET', '/fleet/attention');
      return items.some(({ kind }) => kind === 'jobKeepsAll');
    };
    await watch([turnOffPruning('sim-n01'), fill('nas', 0.97)]);
    assert.equal(await isReported(), true);
    await executeDeletion(site, await approveJobChange(site, { job, retention }));
    assert.equal(await isReported(), false);
  });
});
