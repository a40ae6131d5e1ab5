import assert from 'node:assert/strict';
import { backupMessages } from '../../../../../src/aggregator/collect/backups/backupMessages.ts';
import { defaultThresholds } from '../../../../../src/contract/model/usageLevel.ts';
import { buildCluster, buildGuest, buildNode } from '../../../../support/fleetBuilders.ts';
import {
  BackupCluster,
  finishedLine,
  hourMs,
  jobStartLine,
  lockErrorLine,
  nightly,
} from './backupCluster.ts';

const all = (state: string): string[] => Array(4).fill(state);

describe('backup schedules', () => {
  let cluster: BackupCluster;
  beforeEach(() => {
    cluster = new BackupCluster();
    cluster.jobs = [nightly];
  });

  it('are missed an hour after a run was due, also after a restart', async () => {
    cluster.addRun(10);
    await cluster.clock.advance(14.9 * hourMs);
    assert.deepEqual(await cluster.states(), all('ok'));
    await cluster.clock.advance(0.2 * hourMs);
    cluster.restart();
    const [job] = (await cluster.read()).jobs ?? [];
    assert.deepEqual([job?.missedVmids, job?.missedAtMs], [[101, 102, 103, 201], Date.UTC(2026, 5, 11, 2)]);
  });

  describe("have their job's own result", () => {
    const jobStates = async () => (await cluster.read()).jobs?.map(({ state }) => state);
    const single = (id: string) => ({ id, schedule: '02:00', storage: 'pbs', vmid: '101' });
    const run = (hoursAgo: number, options: string, isOk: boolean): void =>
      cluster.addTask(
        hoursAgo,
        [jobStartLine(`101 --storage pbs ${options}`), isOk ? finishedLine(101) : lockErrorLine(101)],
        { vmid: 101, status: isOk ? 'OK' : 'job errors' },
      );

    it('or none, if only other backups were made', async () => {
      cluster.addTask(1, [jobStartLine('101 --storage pbs'), finishedLine(101)], { vmid: 101 });
      assert.deepEqual(await jobStates(), ['notRun']);
      cluster.addRun(0.5);
      assert.deepEqual(await jobStates(), ['ok']);
    });

    it('beside a job that fails on the same storage', async () => {
      cluster.jobs = [single('first'), single('second')];
      run(2, '--job-id first', true);
      run(1, '--job-id second', false);
      assert.deepEqual(await jobStates(), ['ok', 'failed']);
      assert.equal(cluster.record(101).state, 'failed');
      run(0.5, '--job-id first', true);
      assert.deepEqual(await jobStates(), ['ok', 'failed']);
      run(0.2, '--job-id second', true);
      assert.deepEqual(await jobStates(), ['ok', 'ok']);
    });

    it('and cover no guest if they write to a directory that is no storage', async () => {
      const dump = { id: 'dump', schedule: '02:00', dumpdir: '/mnt/dump', all: 1 };
      cluster.jobs = [dump];
      cluster.addTask(1, [jobStartLine('101 --storage nas'), finishedLine(101)], { vmid: 101 });
      assert.deepEqual([await jobStates(), await cluster.states()], [['notRun'], all('noJob')]);
      cluster.jobs = [dump, nightly];
      cluster.addRun(0.5);
      assert.ok(!(await cluster.states()).includes('noJob'));
    });
  });

  it('are judged per node, and not on an offline one', async () => {
    cluster.addRun(34);
    cluster.addTask(10, [jobStartLine('--all 1 --storage pbs'), ...[101, 102, 103].map(finishedLine)]);
    assert.deepEqual(await cluster.states(), ['ok', 'ok', 'ok', 'missed']);
    cluster.records = {
      ...cluster.records,
      nodes: [buildNode('pve1'), buildNode('pve2', { online: false })],
    };
    assert.deepEqual(await cluster.states(), ['ok', 'ok', 'ok', 'unknown']);
  });

  it('stay healthy on an offline node until their next run is due', async () => {
    cluster.addRun(10);
    await cluster.read();
    cluster.records = {
      ...cluster.records,
      nodes: [buildNode('pve1'), buildNode('pve2', { online: false })],
    };
    await cluster.clock.advance(2 * hourMs);
    assert.deepEqual(await cluster.states(), all('ok'));
    await cluster.clock.advance(13 * hourMs);
    assert.equal((await cluster.states()).at(-1), 'unknown');
  });

  it('name every offline node whose tasks cannot be read', async () => {
    const names = ['pve1', 'pve2'];
    cluster.records = { ...cluster.records, nodes: names.map((name) => buildNode(name, { online: false })) };
    const { unknown } = await cluster.read();
    for (const node of names) assert.ok(unknown.includes(backupMessages.nodeOffline({ node })), node);
  });

  for (const schedule of ['02-30 02:00', '2026-01-01 02:00'])
    it(`cover no guest if they never trigger again, like "${schedule}"`, async () => {
      cluster.jobs = [{ ...nightly, schedule }];
      cluster.addRun(10);
      assert.deepEqual(await cluster.states(), all('noJob'));
      const { jobs, uncoveredCount } = await cluster.read();
      assert.deepEqual([jobs?.[0]?.state, uncoveredCount], ['disabled', 4]);
    });

  it('report a missed final run before the job counts as disabled', async () => {
    cluster.jobs = [{ ...nightly, schedule: '2026-06-11 02:00' }];
    assert.deepEqual(await cluster.states(), all('notRun'));
    await cluster.clock.advance(16 * hourMs);
    assert.deepEqual(await cluster.states(), all('missed'));
    await cluster.clock.advance(48 * hourMs);
    assert.deepEqual(await cluster.states(), all('noJob'));
  });

  it("apply in the node's time zone", async () => {
    // The last run was on Friday at 23:00 UTC, which is Saturday in Tokyo.
    cluster.jobs = [{ ...nightly, schedule: 'sat 08:00' }];
    cluster.addRun(4 * 24 + 13);
    cluster.responses.set('/nodes/pve1/time', { timezone: 'Asia/Tokyo' });
    cluster.responses.set('/nodes/pve2/time', { timezone: 'Asia/Tokyo' });
    await cluster.clock.advance(61 * hourMs);
    assert.equal((await cluster.read()).jobs?.[0]?.missedAtMs, Date.UTC(2026, 5, 12, 23));
  });

  it('are not met by another job, whether it has the same storage or the same guests', async () => {
    cluster.jobs = [
      { id: 'hourly', schedule: 'hourly', storage: 'pbs', vmid: '101' },
      { id: 'database', schedule: '02:00', storage: 'pbs', vmid: '102' },
      { ...nightly, id: 'local', storage: 'local' },
    ];
    cluster.addTask(58, [jobStartLine('102 --storage pbs'), finishedLine(102)], { vmid: 102 });
    for (let hour = 0; hour < 30; hour += 1)
      cluster.addTask(hour, [jobStartLine('101 --storage pbs'), finishedLine(101)], { vmid: 101 });
    cluster.addRun(10, 'local');
    assert.deepEqual(
      (await cluster.read()).jobs?.map(({ state }) => state),
      ['ok', 'missed', 'ok'],
    );
  });

  it('find the last run of a weekly job behind those of an hourly one', async () => {
    cluster.jobs = [
      { id: 'hourly', schedule: '*:30', storage: 'nas', vmid: '101' },
      { ...nightly, schedule: 'fri 02:00' },
    ];
    cluster.addRun(5 * 24 + 10);
    for (let hour = 0.5; hour < 140; hour += 1)
      cluster.addTask(hour, [jobStartLine('101 --storage nas'), finishedLine(101)], { vmid: 101 });
    assert.deepEqual(await cluster.states(), all('ok'));
  });

  it('are missed although a frequent job has pushed the last run far back', async () => {
    cluster.jobs = [{ id: 'hourly', schedule: 'hourly', storage: 'nas', vmid: '101' }, nightly];
    cluster.addRun(8 * 24 + 10);
    for (let hour = 0; hour < 220; hour += 1)
      cluster.addTask(hour, [jobStartLine('101 --storage nas'), finishedLine(101)], { vmid: 101 });
    assert.deepEqual(await cluster.states(), all('missed'));
  });

  it('are missed if no task has started, even if the old logs are gone', async () => {
    for (const node of ['pve1', 'pve2']) cluster.addTask(100, null, { node });
    assert.deepEqual(await cluster.states(), all('missed'));
  });

  it('do not count a guest as missed that was created or migrated after the last run', async () => {
    cluster.jobs = [{ ...nightly, all: 0, vmid: '101,202' }];
    cluster.addTask(250, [jobStartLine('101 202 --storage pbs')], { node: 'pve2' });
    cluster.addTask(10, [jobStartLine('101 --storage pbs'), finishedLine(101)], { vmid: 101 });
    cluster.records = {
      ...cluster.records,
      guests: [101, 202].map((vmid) => buildGuest(vmid, { node: 'pve2' })),
    };
    assert.deepEqual(await cluster.states(), ['ok', 'notRun']);
  });

  it('start when a job is first seen or enabled, which survives a restart', async () => {
    cluster.addRun(10 + 24 * 12);
    cluster.jobs = [
      { ...nightly, enabled: 0 },
      { ...nightly, id: 'new', storage: 'nas' },
    ];
    await cluster.read();
    cluster.jobs = [nightly, { ...nightly, id: 'new', storage: 'nas' }];
    const states = async () => (await cluster.read()).jobs?.map(({ state }) => state);
    assert.deepEqual(await states(), ['ok', 'notRun']);
    const observations = cluster.tracker.reader.observations ?? [];
    await cluster.clock.advance(16 * hourMs);
    cluster.restart();
    cluster.tracker.reader.restore(observations);
    assert.deepEqual(await states(), ['missed', 'missed']);
  });

  it('report a task that runs for twice as long as any before as stalled, instead of the runs that it blocks', async () => {
    cluster.addTask(82, [jobStartLine('--all 1 --storage pbs'), finishedLine(101)], {
      durationMs: 20 * hourMs,
    });
    cluster.addTask(34, [jobStartLine('--all 1 --storage pbs')], { status: null });
    assert.deepEqual((await cluster.read()).stalled, []);
    await cluster.clock.advance(7 * hourMs);
    const { stalled, jobs } = await cluster.read();
    assert.deepEqual(
      stalled.map(({ node, vmids }) => [node, vmids]),
      [['pve1', [101, 102, 103]]],
    );
    assert.deepEqual(jobs?.[0]?.missedVmids, []);
  });

  for (const line of ['suspend vm to make snapshot', 'suspending guest'])
    it(`report a task that keeps a container frozen after "${line}", but not for a brief freeze`, async () => {
      const guests = [buildGuest(101, { node: 'pve1', kind: 'lxc', lock: 'backup' })];
      cluster.records = { ...cluster.records, guests };
      const log = [
        jobStartLine('--all 1 --storage pbs'),
        'INFO: Starting Backup of VM 101 (lxc)',
        `INFO: ${line}`,
      ];
      cluster.addTask(0, log, { status: null });
      const frozenAfter = async (minutes: number) => {
        await cluster.clock.advance(minutes * 60_000);
        return (await cluster.read()).stalled.map(({ frozenVmid }) => frozenVmid);
      };
      assert.deepEqual(await frozenAfter(0), []);
      assert.deepEqual(await frozenAfter(1), []);
      assert.deepEqual(await frozenAfter(5), [101]);
      log.push('INFO: resume vm', 'INFO: guest is online again after 400 seconds');
      assert.deepEqual(await frozenAfter(5), []);
    });

  it('report backups that exceed the age threshold although the schedule is met', async () => {
    cluster.jobs = [{ ...nightly, schedule: 'mon 02:00', exclude: '103' }];
    cluster.addRun(58);
    assert.deepEqual((await cluster.read()).tooOldVmids, []);
    const thresholds = { ...defaultThresholds, backupAgeHours: 48 };
    cluster.records = { ...cluster.records, clusters: [{ ...buildCluster(), thresholds }] };
    assert.deepEqual((await cluster.read()).tooOldVmids, [101, 102, 201]);
    cluster.records = {
      ...cluster.records,
      nodes: [buildNode('pve1'), buildNode('pve2', { online: false })],
    };
    assert.equal((await cluster.states()).at(-1), 'unknown');
  });

  it('leave a guest uncovered if its job is disabled or limited to another node', async () => {
    cluster.jobs = [
      { ...nightly, enabled: 0 },
      { id: 'pool', schedule: 'daily', pool: 'web' },
      { id: 'pinned', schedule: 'daily', vmid: '101,201', node: 'pve2' },
    ];
    const { uncoveredCount, uncoveredVmids } = await cluster.read();
    assert.deepEqual([uncoveredCount, uncoveredVmids], [2, [101, 102]]);
  });

  describe('are unknown, with the reason,', () => {
    beforeEach(() => cluster.addRun(10 + 24 * 12));
    const assertUnknown = async (states: string[], reason: string): Promise<void> => {
      assert.deepEqual(await cluster.states(), states);
      const { unknown } = await cluster.read();
      assert.ok(unknown.includes(reason), unknown.join());
    };

    it('if the jobs cannot be read', async () => {
      cluster.responses.set('/cluster/backup', new Error('denied'));
      await assertUnknown(all('unknown'), backupMessages.jobsUnreadable({ reason: 'denied' }));
      assert.equal((await cluster.read()).uncoveredCount, null);
    });

    it('if the schedule cannot be parsed', async () => {
      cluster.jobs = [{ ...nightly, schedule: 'full moon' }];
      await assertUnknown(
        all('unknown'),
        backupMessages.scheduleUnknown({ job: 'nightly', schedule: 'full moon' }),
      );
    });

    it('on a node whose time zone cannot be read', async () => {
      cluster.responses.set('/nodes/pve2/time', new Error('denied'));
      const reason = backupMessages.timeZoneUnknown({ node: 'pve2', reason: 'denied' });
      await assertUnknown(['missed', 'missed', 'missed', 'unknown'], reason);
    });

    it('on a node whose tasks are hidden', async () => {
      cluster.permissions = { '/': { 'Sys.Audit': 1 }, '/nodes/pve2': { 'VM.Audit': 1 } };
      await assertUnknown(
        ['missed', 'missed', 'missed', 'unknown'],
        backupMessages.tasksHidden({ node: 'pve2' }),
      );
    });

    it('on a node whose newer log cannot be read', async () => {
      cluster.addTask(10, null, { node: 'pve2' });
      await assertUnknown(
        ['missed', 'missed', 'missed', 'unknown'],
        backupMessages.logUnreadable({ node: 'pve2' }),
      );
    });

    it("if a job's pool is hidden", async () => {
      cluster.jobs = [{ id: 'pool', schedule: 'daily', pool: 'secret' }];
      cluster.permissions = { '/': { 'Sys.Audit': 1 } };
      await assertUnknown(all('unknown'), backupMessages.poolHidden({ pool: 'secret' }));
    });
  });
});
