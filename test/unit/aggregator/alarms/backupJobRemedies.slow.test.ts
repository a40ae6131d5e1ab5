import assert from 'node:assert/strict';
import { backupJobStepMessages } from '../../../../src/aggregator/changes/workflows/operations/backupJobs/backupJobStepMessages.ts';
import type { Attention } from '../../../../src/contract/alarms/attentionRoutes.ts';
import type { StepCheck } from '../../../../src/contract/operate/operationRoutes.ts';
import { alarmMessages } from '../../../../src/domain/alarms/alarmMessages.ts';
import { proposedRetentions } from '../../../../src/domain/backups/proposeRetention.ts';
import { local, localZfs, nfs } from '../../../../src/simulator/world/defaultWorld/commonSpecs.ts';
import type { SimBackupJob } from '../../../../src/simulator/world/model.ts';
import { operate } from '../../../support/alarmLifecycle/operate.ts';
import { addDailyBackups, previewRetention } from '../../../support/alarmLifecycle/retention.ts';
import { perform } from '../../../support/alarmLifecycle/scenario.ts';
import { Site } from '../../../support/alarmLifecycle/site.ts';
import { dayMs } from '../../../support/alarmLifecycle/steps.ts';
import { watchSite } from '../../../support/recovery/recover.ts';

type Row = Record<string, unknown>;

describe('the remedies for guests without a backup job', () => {
  let site: Site;
  beforeEach(() => {
    site = new Site({ nodes: 1, guests: 2 });
  });
  afterEach(() => site.dispose());

  async function alarmWith(...jobs: Partial<SimBackupJob>[]) {
    const nextRunMs = site.clock.now() + dayMs;
    site.actualState.backupJobs = jobs.map((job, index) => ({
      id: `job${index}`,
      storage: 'local',
      nextRunMs,
      ...job,
    }));
    await watchSite(site);
    await site.run(60_000);
    const { remedies = [], nextStep } =
      site.aggregator.alarms.all().find(({ kind }) => kind === 'noBackupJob') ?? assert.fail();
    const storages = remedies.map(({ command }) => /--storage (\S+)/.exec(command ?? '')?.[1]);
    return { remedies, storages, asksForStorage: nextStep?.includes(alarmMessages.noJobStorage()) };
  }

  it('propose the backup server to a read-only token, and leave its retention to a preview', async () => {
    site.setPermissions([{ path: '/', privileges: ['Sys.Audit', 'VM.Audit', 'Datastore.Audit'] }]);
    const { remedies, storages, asksForStorage } = await alarmWith();
    assert.deepEqual([storages, asksForStorage], [['pbs', 'pbs'], false]);
    for (const { command } of remedies) assert.match(command ?? '', / --auto-retention/);
  });

  it('neither extend, enable nor copy a job on the system disk', async () => {
    assert.deepEqual((await alarmWith({ vmids: [100] }, { isDisabled: true })).storages, ['pbs', 'pbs']);
  });

  it('extend the job on other hardware', async () => {
    const [first] = (await alarmWith({ vmids: [100] }, { vmids: [100], storage: 'pbs' })).remedies;
    assert.deepEqual([first?.options, first?.advice], [{ job: 'job1' }, alarmMessages.jobMayKeepAll()]);
  });

  for (const [retention, outcome] of [
    ['keep-last=2', 'shared_retention'],
    ['keep-all=1', 'succeeded'],
  ] as const)
    it(`leave out a VMID that another cluster saves to the same share with ${retention}`, async () => {
      await site.dispose();
      const host = { nodes: 1, storage: 'local-zfs', spec: { storages: [local, localZfs, nfs] } } as const;
      site = new Site({ ...host, guests: 2 });
      site.addSpare({ ...host, guests: 1 });
      site.spare.actualState.backupJobs = [
        { id: 'other', storage: 'nas', nextRunMs: site.clock.now() + dayMs, retention },
      ];
      const [operation, command] = (await alarmWith()).remedies;
      assert.deepEqual([operation?.vmids, command?.vmids], [[101], [101]]);
      const outcomes = [];
      for (const vmid of [100, 101]) {
        const options = { storage: 'nas', schedule: '02:00' };
        const [result] = (await operate(site, [{ verb: 'create_backup_job', vmid, options }])).results;
        outcomes.push(result?.status === 'failed' ? result.reason : result?.status);
      }
      assert.deepEqual(outcomes, [outcome, 'succeeded']);
    });

  it("size a new job's retention by all disks that a backup includes", async () => {
    await site.dispose();
    site = new Site({
      nodes: 1,
      guests: 1,
      storage: 'local-zfs',
      spec: { storages: [local, localZfs, nfs] },
    });
    site.guest(100).config.set('scsi1', 'local-zfs:vm-100-disk-1,size=1T');
    site.guest(100).config.set('scsi2', 'local-zfs:vm-100-disk-2,size=9T,backup=0');
    await alarmWith();
    await site.run(600_000);
    const { remedies } =
      site.aggregator.alarms.all().find(({ kind }) => kind === 'noBackupJob') ?? assert.fail();
    const preview = await previewRetention(site, {
      create: { storage: 'nas', schedule: '02:00' },
      vmids: [100],
    });
    assert.deepEqual([remedies?.[0]?.options?.retention, preview.retention], ['keep-last=2', 'keep-last=2']);
    assert.equal(Math.floor((preview.estimated_bytes ?? 0) / 1024 ** 4), 3);
  });

  it("leave a new job's retention to the sizes of existing backups, as for an existing job", async () => {
    await site.dispose();
    site = new Site({
      nodes: 1,
      guests: 1,
      storage: 'local-zfs',
      spec: { storages: [local, localZfs, nfs] },
    });
    site.guest(100).config.set('scsi1', 'local-zfs:vm-100-disk-1,size=1T');
    await perform(site, addDailyBackups(100, 3));
    await alarmWith();
    await site.run(600_000);
    const { remedies = [] } =
      site.aggregator.alarms.all().find(({ kind }) => kind === 'noBackupJob') ?? assert.fail();
    assert.equal(remedies.length, 2);
    for (const { command } of remedies)
      assert.match(command ?? '', /--storage nas --schedule 02:00 --auto-retention/);
    const forNew = await previewRetention(site, {
      create: { storage: 'nas', schedule: '02:00' },
      vmids: [100],
    });
    site.actualState.backupJobs = [{ id: 'job', storage: 'nas', nextRunMs: site.clock.now() + dayMs }];
    site.actualState.revision += 1;
    const forExisting = await previewRetention(site, { job: 'job' });
    assert.deepEqual(
      [forNew.retention, forExisting.retention],
      [proposedRetentions[0], proposedRetentions[0]],
    );
  });

  it("propose other hardware for a second job if the first writes to the guest's own server", async () => {
    await site.dispose();
    site = new Site({
      nodes: 1,
      guests: 1,
      storage: 'local-zfs',
      spec: { storages: [local, localZfs, nfs] },
    });
    site.actualState.backupJobs = [{ id: 'own', storage: 'local', nextRunMs: site.clock.now() }];
    await watchSite(site);
    await site.run(600_000);
    const { items } = await site.request<Attention>('GET', '/fleet/attention');
    const [remedy] = items.find(({ kind }) => kind === 'backupOnSameHardware')?.remedies ?? [];
    assert.match(
      remedy?.command ?? '',
      /--storage nas --schedule 02:00 --auto-retention && .* --storage nas$/,
    );
  });

  it('are only the mark if no storage qualifies for a second job', async () => {
    await site.dispose();
    site = new Site({ nodes: 1, guests: 1, storage: 'local-zfs', spec: { storages: [local, localZfs] } });
    site.actualState.backupJobs = [{ id: 'own', storage: 'local', nextRunMs: site.clock.now() }];
    await watchSite(site);
    await site.run(600_000);
    const { items } = await site.request<Attention>('GET', '/fleet/attention');
    assert.deepEqual(
      items.find(({ kind }) => kind === 'backupOnSameHardware')?.remedies?.map(({ command }) => command),
      ['proxbox mark-intended --cluster sim backupOnSameHardware 100'],
    );
  });

  const directory = { plugintype: 'dir', shared: 0 };
  const cases: readonly (readonly [string, boolean, (node: Row) => Row])[] = [
    ['a second disk', true, () => directory],
    ['a directory on the system disk', false, ({ disk, maxdisk }) => ({ ...directory, disk, maxdisk })],
    ['a full storage', false, () => ({ disk: 97e9, maxdisk: 100e9 })],
    ['an inactive storage', false, () => ({ status: 'unknown' })],
  ];
  for (const [title, isProposed, change] of cases)
    it(isProposed ? `propose ${title}` : `ask for a new storage instead of ${title}`, async () => {
      site.responseEdits.set('resources', (data) => {
        const rows = data as Row[];
        const node = rows.find(({ type }) => type === 'node') ?? {};
        return rows.map((row) => (row.storage === 'pbs' ? { ...row, ...change(node) } : row));
      });
      const { storages, asksForStorage } = await alarmWith();
      assert.deepEqual(
        [storages, asksForStorage],
        isProposed ? [['pbs', 'pbs'], false] : [['STORAGE'], true],
      );
    });

  it('permit a chosen job on the system disk that keeps everything, and warn of both', async () => {
    await alarmWith({ vmids: [100], retention: 'keep-all=1' });
    const steps = [{ verb: 'add_to_backup_job', vmid: 101, options: { job: 'job0' } }];
    const {
      results: [result],
    } = await site.request<{ results: StepCheck[] }>('POST', '/operate/check', { cluster: 'sim', steps });
    const params = { storage: 'local', node: site.node(0).name };
    assert.equal(result?.verdict, 'ready');
    for (const note of [backupJobStepMessages.keepsAll(params), backupJobStepMessages.onSystemDisk(params)])
      assert.ok(result.notes?.includes(note), note);
  });
});
