import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { delay } from '../../../../src/base/clock.ts';
import { apiKeyHeader } from '../../../../src/contract/http/routeDefinition.ts';
import type { FleetEvents } from '../../../../src/contract/model/fleetEvent.ts';
import type { StepCheck } from '../../../../src/contract/operate/operationRoutes.ts';
import { runBackupJob } from '../../../../src/simulator/world/backupJobs.ts';
import type { SimBackupJob } from '../../../../src/simulator/world/model.ts';
import { createRandom, type Random } from '../../../../src/simulator/world/random.ts';
import { enableWrites } from '../../../support/alarmLifecycle/contradictions.ts';
import { beginRun, finishRun, operate } from '../../../support/alarmLifecycle/operate.ts';
import { Site } from '../../../support/alarmLifecycle/site.ts';
import { dayMs, minuteMs } from '../../../support/alarmLifecycle/steps.ts';
import { clusterKey as cluster } from '../../../support/alarmSimulation/simulatedCluster.ts';
import { putBackup } from '../../../support/putGuest.ts';

const vmids = [100, 101, 102, 103, 104, 105];
const pool = 'team';

describe('the operations on backup jobs', () => {
  let site: Site;
  beforeEach(async () => {
    site = new Site();
    await site.start();
    await site.run(minuteMs);
    await enableWrites(site);
  });
  afterEach(() => site.dispose());

  const jobs = () => site.actualState.backupJobs;
  function setJobs(...list: readonly Partial<SimBackupJob>[]): void {
    site.actualState.backupJobs = list.map((fields, index) => ({
      id: `job${index}`,
      storage: 'pbs',
      nextRunMs: site.clock.now() + dayMs,
      settings: { comment: 'kept' },
      ...fields,
    }));
  }
  const add = (vmid: number, job = 'job0') => ({ verb: 'add_to_backup_job', vmid, options: { job } });
  const enable = (vmid: number) => ({ verb: 'enable_backup_job', vmid, options: { job: 'job0' } });
  const create = (vmid: number, options: object = {}) => ({
    verb: 'create_backup_job',
    vmid,
    options: { storage: 'pbs', schedule: 'sat 02:00', ...options },
  });
  const outcomes = async (...steps: object[]) =>
    (await operate(site, steps)).results.map(({ status, reason }) => (status === 'failed' ? reason : status));
  const notesOf = async (step: object) =>
    (
      await site.request<{ results: StepCheck[] }>('POST', '/operate/check', { cluster, steps: [step] })
    ).results[0]?.notes?.join('\n') ?? '';
  const backups = () =>
    vmids
      .flatMap((vmid) => site.actualState.volumes.listByGuest(vmid))
      .filter(({ backup }) => backup)
      .map(({ volid }) => volid);

  /** Lists which job would back up which guest, by running each job without a storage. */
  function coverage(): string[] {
    const { actualState } = site;
    const startMs = site.clock.now();
    const pairs = jobs().flatMap((job) =>
      [...(job.isDisabled ? [] : actualState.nodes.keys())].flatMap((node) => {
        const task = runBackupJob(actualState, node, {
          job: { ...job, storage: null },
          startMs,
          endMs: startMs,
        });
        return [...(task?.log.join('\n') ?? '').matchAll(/Starting Backup of VM (\d+)/g)].map(
          ([, vmid]) => `${job.id} ${vmid}`,
        );
      }),
    );
    return pairs.sort();
  }
  const otherSettings = () =>
    jobs().map(({ id, storage, node, retention, settings, isDisabled }) => [
      id,
      storage,
      node,
      retention,
      settings,
      isDisabled === true,
    ]);

  function randomSelection(random: Random, type: number): Partial<SimBackupJob> {
    const some = random.shuffle(vmids).slice(0, random.between(1, 4));
    return [{ vmids: [...some, 999] }, { excludedVmids: some }, { pool }, {}][type % 4] ?? {};
  }

  /** Calls `edit` after the aggregator's nth read of the jobs from now on has been answered. */
  function afterRead(count: number, edit: () => void): void {
    let reads = 0;
    site.responseEdits.set('backupJobs', (data) => {
      if (++reads === count) edit();
      return data;
    });
  }

  it('keep the edits of two aggregators when the first write is slow', async () => {
    setJobs({ vmids: [100] });
    const { api } = site.aggregator.changes?.intent.resolveCluster({ cluster }) ?? assert.fail();
    const { write } = api;
    api.write = (...call) => delay(site.clock, 5_000).then(() => write(...call));
    const other = await site.openAggregator();
    try {
      await other.app.ready();
      const first = beginRun(site, [add(101)]);
      await first();
      const payload = { run_uuid: randomUUID(), cluster, steps: [add(102)] };
      const headers = { [apiKeyHeader]: site.apiKey };
      await site.waitFor(other.app.inject({ method: 'POST', url: '/operate', headers, payload }));
      assert.deepEqual(jobs()[0]?.vmids, [100]);
      await finishRun(site, first);
      await finishRun(site, () => site.request('POST', '/operate', payload));
      assert.deepEqual(jobs()[0]?.vmids, [100, 101, 102]);
    } finally {
      await site.waitFor(other.dispose());
    }
  });

  it('create one job for all guests with exclusions and a retention', async () => {
    setJobs();
    const options = { storage: 'nas', all: true, exclude: '102', retention: 'keep-weekly=2,keep-last=3' };
    assert.deepEqual(await outcomes(create(100, options), create(101, options), create(102, options)), [
      'succeeded',
      'skipped',
      'not_in_job',
    ]);
    assert.partialDeepStrictEqual(jobs(), [{ excludedVmids: [102], retention: 'keep-last=3,keep-weekly=2' }]);
    assert.equal(coverage().length, vmids.length - 1);
  });

  it('create no job whose retention could remove an existing backup', async () => {
    setJobs();
    assert.deepEqual(await outcomes(create(100, { retention: 'keep-last=99' })), [
      'retention_needs_approval',
    ]);
    assert.deepEqual(jobs(), []);
  });

  it('keep a guest backed up when it gets a job to a storage that was never listed', async () => {
    const health = () =>
      site.aggregator.collector.records(cluster)?.guests.find(({ vmid }) => vmid === 101)?.backup?.health;
    await site.run(5 * minuteMs);
    assert.equal(health(), 'ok');
    assert.deepEqual(await outcomes(create(101, { storage: 'local' })), ['succeeded']);
    await site.run(minuteMs);
    assert.equal(health(), 'ok');
  });

  async function offeredVerbs(): Promise<string[] | undefined> {
    await site.run(5 * minuteMs);
    return site.aggregator.alarms
      .all()
      .find(({ kind }) => kind === 'noBackupJob')
      ?.remedies?.flatMap(({ verb }) => verb ?? []);
  }

  it('neither offer nor enable a job whose storage is gone', async () => {
    setJobs({ storage: 'gone', isDisabled: true }, { vmids: [100] });
    assert.deepEqual(await offeredVerbs(), ['add_to_backup_job', 'create_backup_job']);
    assert.deepEqual(await outcomes(enable(101)), ['storage_unusable']);
  });

  it('prefer the job that has replaced a disabled one', async () => {
    setJobs({ vmids: [100], retention: 'keep-last=7' }, { isDisabled: true, retention: 'keep-last=7' });
    assert.equal((await offeredVerbs())?.[0], 'add_to_backup_job');
    assert.deepEqual(await outcomes(add(101)), ['succeeded']);
  });

  it('add no guest to a job that would keep fewer of its backups', async () => {
    setJobs(
      { vmids: [100], retention: 'keep-last=1' },
      { vmids: [101], isDisabled: true, retention: 'keep-last=30' },
    );
    putBackup(site.actualState, 102, { storage: 'pbs' });
    assert.deepEqual(await outcomes(add(101), add(102), add(104)), [
      'shorter_retention',
      'shorter_retention',
      'succeeded',
    ]);
  });

  it('keep every backup of a day, whether they add a guest or enable a job', async () => {
    const { volumes } = site.actualState;
    const [first = assert.fail()] = volumes.listByGuest(102).filter(({ backup }) => backup);
    volumes.put({ ...first, volid: `${first.volid}-2`, ctime: first.ctime + 1 });
    setJobs({ vmids: [100], retention: 'keep-daily=7' });
    assert.deepEqual(await outcomes(add(102)), ['shorter_retention']);
    setJobs({ vmids: [101, 102], isDisabled: true, retention: 'keep-daily=7' });
    assert.deepEqual(await outcomes(enable(101)), ['shorter_retention']);
    volumes.free(first);
    assert.deepEqual(await outcomes(enable(101)), ['succeeded']);
  });

  it("keep all backups in a run beyond the storage's limit", async () => {
    site.storage('pbs').configuration['prune-backups'] = 'keep-last=1';
    const count = () => site.actualState.volumes.listByGuest(101).filter(({ backup }) => backup).length;
    const before = count();
    const step = (options: object) => ({
      verb: 'backup' as const,
      vmid: 101,
      options: { storage: 'pbs', ...options },
    });
    assert.deepEqual(await outcomes(step({})), ['backup_limit']);
    assert.deepEqual([await outcomes(step({ at_limit: 'exceed' })), count()], [['succeeded'], before + 1]);
  });

  it('give only the named guests a job, for every type of selection', async () => {
    site.guest(100).pool = pool;
    const seen = new Set<unknown>();
    for (let seed = 0; seed < 24; seed += 1) {
      const random = createRandom(seed);
      const limit = [{}, { node: 'sim-n02' }, { isDisabled: true }][seed % 3];
      setJobs(
        { ...randomSelection(random, seed), ...limit, retention: 'keep-last=3' },
        { ...randomSelection(random, random.between(0, 3)), storage: random.pick(['pbs', 'nas', 'nas']) },
      );
      const before = coverage();
      const settings = otherSettings();
      const chosen = random.shuffle(vmids).slice(0, 3);
      const results = await outcomes(...chosen.map((vmid) => add(vmid)));
      const gained = chosen
        .filter((_, index) => results[index] === 'succeeded')
        .map((vmid) => `job0 ${vmid}`);
      assert.deepEqual(coverage(), [...before, ...gained].sort(), `seed ${seed}`);
      assert.deepEqual(otherSettings(), settings, `seed ${seed}`);
      for (const [index, result] of results.entries()) {
        assert.equal(result === 'skipped', before.includes(`job0 ${chosen[index]}`), `seed ${seed}`);
        seen.add(result);
      }
    }
    assert.deepEqual([...seen].sort(), [
      'job_disabled',
      'job_on_other_node',
      'job_selects_pool',
      'shared_retention',
      'skipped',
      'succeeded',
    ]);
  });

  it('keep the edit of a second administrator who saves before the last read', async () => {
    site.guest(100).pool = pool;
    for (let seed = 0; seed < 24; seed += 1) {
      const random = createRandom(seed);
      setJobs(seed < 12 ? { vmids: [100] } : { excludedVmids: [101, 102] });
      const theirs = randomSelection(random, seed);
      let expected: string[] = [];
      afterRead(1 + (seed % 3), () => {
        setJobs(theirs);
        expected = coverage();
      });
      const [result] = await outcomes(add(101));
      if (result === 'succeeded') expected.push('job0 101');
      assert.deepEqual(coverage(), [...new Set(expected)].sort(), `seed ${seed}`);
      assert.equal(expected.includes('job0 101'), theirs.pool === undefined, `seed ${seed}`);
    }
  });

  it('fail if a second administrator undoes the edit at once', async () => {
    setJobs({ vmids: [100] });
    site.responseEdits.set('backupJobs', (rows) =>
      (rows as object[]).map((row) => ({ ...row, vmid: '100' })),
    );
    assert.deepEqual(await outcomes(add(101)), ['proxmox_error']);
  });

  it('lose no guest to a concurrent step or run', async () => {
    setJobs({ vmids: [100] });
    const body = { run_uuid: 'parallel', cluster, at_once: 3, steps: [add(101), add(102), add(103)] };
    const runs = [() => site.request<never>('POST', '/operate', body), beginRun(site, [add(104), add(105)])];
    await Promise.all(runs.map((read) => read()));
    for (const read of runs) await finishRun(site, read);
    assert.deepEqual(jobs()[0]?.vmids?.toSorted(), vmids);
  });

  it('refuse a job that is unknown, writes to a directory, or has a storage that the node lacks', async () => {
    setJobs({ vmids: [100], storage: null }, { vmids: [100], storage: 'gone' });
    assert.deepEqual(await outcomes(add(101), add(101, 'job1'), add(101, 'job2')), [
      'job_root_only',
      'storage_unusable',
      'job_unknown',
    ]);
  });

  it('list the valid IDs if a job is unknown', async () => {
    setJobs({ id: 'nightly', vmids: [100] }, { id: 'weekly', vmids: [100] });
    const { results } = await operate(site, [add(101), enable(100)]);
    assert.deepEqual(
      results.map(({ reason }) => reason),
      ['job_unknown', 'job_unknown'],
    );
    for (const { message } of results) assert.match(message ?? '', /nightly.*weekly/);
  });

  it('name the retention that will apply to the existing backups', async () => {
    setJobs({ vmids: [100], retention: 'keep-last=2' });
    assert.match(await notesOf(add(101)), /keep-last=2/);
  });

  it('create one job for several guests, which runs on schedule and removes no backup', async () => {
    setJobs();
    const before = backups();
    assert.equal((await notesOf(create(101))).match(/\d{4}-\d\d-\d\d \d\d:\d\d/g)?.length, 3);
    const steps = [101, 103, 101].map((vmid) => create(vmid, { schedule: '*/5' }));
    assert.deepEqual(await outcomes(...steps), ['succeeded', 'succeeded', 'skipped']);
    assert.deepEqual(
      jobs().map((job) => [job.vmids, job.retention]),
      [[[101, 103], 'keep-all=1']],
    );
    await site.run(6 * minuteMs);
    assert.deepEqual(
      before.filter((volid) => !backups().includes(volid)),
      [],
    );
    assert.ok(backups().length >= before.length + 2);
  });

  it('create no job that shares a retention, takes over another job or has an invalid schedule', async () => {
    setJobs({ vmids: [100], retention: 'keep-last=3' });
    const before = JSON.stringify(jobs());
    assert.deepEqual(
      await outcomes(create(100), create(101, { job: 'job0' }), create(101, { schedule: '25:00' })),
      ['shared_retention', 'job_exists', 'invalid_schedule'],
    );
    assert.equal(JSON.stringify(jobs()), before);
  });

  it('enable a job after naming all of its guests', async () => {
    setJobs({ excludedVmids: [105], isDisabled: true });
    const notes = await notesOf(enable(101));
    assert.deepEqual(await outcomes(enable(105), enable(101)), ['not_in_job', 'succeeded']);
    assert.deepEqual(
      coverage(),
      [...notes.matchAll(/(?:VM|CT) (\d+)/g)].map(([, vmid]) => `job0 ${vmid}`),
    );
    assert.equal(coverage().length, 5);
  });

  it("enable no job that would prune another job's backups", async () => {
    setJobs({ isDisabled: true, retention: 'keep-last=1' }, { vmids: [104], retention: 'keep-all=1' });
    assert.deepEqual(await outcomes(enable(101)), ['shared_retention']);
  });

  it('offer only the remedies that can work', async () => {
    const offered = async (...list: Partial<SimBackupJob>[]) => {
      setJobs(...list);
      await site.run(3 * minuteMs);
      const alarm = site.aggregator.alarms.all().find(({ kind }) => kind === 'backupJobLost');
      return alarm?.remedies?.map(({ verb, type }) => verb ?? type);
    };
    const fallbacks = ['create_backup_job', 'rootCommand'];
    assert.deepEqual(await offered({ vmids: [100] }), ['add_to_backup_job', ...fallbacks]);
    assert.deepEqual(await offered({ isDisabled: true }), ['enable_backup_job', ...fallbacks]);
    assert.deepEqual(await offered({ node: 'sim-n01' }, { vmids: [100], storage: null }), fallbacks);
    assert.deepEqual(await offered(), fallbacks);
  });

  it('appear in History when they are made in Proxmox', async () => {
    const request = { id: 'extra', storage: 'pbs', schedule: '03:00', vmid: '100' };
    for (const edit of [
      () => site.operatorApi.write('POST', '/cluster/backup', request),
      () => site.operatorApi.write('PUT', '/cluster/backup/extra', { vmid: '100,101', enabled: 0 }),
      async () => jobs().pop(),
    ]) {
      await site.waitFor<unknown>(edit());
      await site.run(3 * minuteMs);
    }
    const { events } = await site.request<FleetEvents>('GET', `/fleet/history?cluster=${cluster}&kind=rule`);
    assert.deepEqual(events.map(({ subject, to }) => `${subject} ${to}`).reverse(), [
      'backup-job:extra schedule 03:00; storage pbs; guests 100',
      'backup-job:extra disabled; schedule 03:00; storage pbs; guests 100, 101',
      'backup-job:extra removed',
    ]);
  });
});
