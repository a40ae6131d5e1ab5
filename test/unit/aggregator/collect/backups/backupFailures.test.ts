import assert from 'node:assert/strict';
import { buildGuest } from '../../../../support/fleetBuilders.ts';
import {
  BackupCluster,
  finishedLine,
  hourMs,
  jobStartLine,
  lockErrorLine,
  nightly,
} from './backupCluster.ts';

const toPbs = jobStartLine('--all 1 --storage pbs');
const jobErrors = { status: 'job errors' };

describe('failed backups', () => {
  let cluster: BackupCluster;
  beforeEach(() => {
    cluster = new BackupCluster();
    cluster.jobs = [nightly];
  });

  it('are unknown until a task list has been read', async () => {
    assert.equal(cluster.tracker.summary.failed, null);
    for (const node of ['pve1', 'pve2']) cluster.responses.set(`/nodes/${node}/tasks`, new Error('timeout'));
    assert.equal(await cluster.failures(), undefined);
  });

  it("are found in the node's history and in a log of several pages, which is read once", async () => {
    cluster.addTask(
      10,
      [toPbs, finishedLine(101), ...Array(6_000).fill('INFO: 1%'), lockErrorLine(102)],
      jobErrors,
    );
    await cluster.read();
    await cluster.read();
    assert.deepEqual(cluster.tracker.summary.failed?.[0]?.guests, [
      { vmid: 102, reason: 'VM is locked (snapshot)' },
    ]);
    assert.equal(cluster.logRequests, 2);
  });

  it('last until the guest is backed up to the same storage, also after a restart', async () => {
    cluster.addTask(10, [toPbs, lockErrorLine(101), lockErrorLine(102), finishedLine(103)], jobErrors);
    cluster.addRun(8, 'local');
    cluster.addTask(7, [jobStartLine('101 --storage local'), finishedLine(101)], { vmid: 101 });
    assert.deepEqual(await cluster.failures(), [[101, 102]]);
    cluster.addTask(1, [jobStartLine('101 --storage pbs'), finishedLine(101)], { vmid: 101, node: 'pve2' });
    assert.deepEqual(await cluster.failures(), [[102]]);
    cluster.restart();
    assert.deepEqual(await cluster.failures(), [[102]]);
  });

  it('are reported once per guest and storage', async () => {
    cluster.jobs.push({ ...nightly, id: 'second', storage: 'nas' });
    cluster.addTask(34, [toPbs, lockErrorLine(101), lockErrorLine(102)], jobErrors);
    cluster.addTask(10, [toPbs, lockErrorLine(101), finishedLine(102)], jobErrors);
    cluster.addTask(9, [jobStartLine('--all 1 --storage nas'), lockErrorLine(101)], jobErrors);
    await cluster.read();
    assert.deepEqual(
      cluster.tracker.summary.failed?.map(({ storage, guests }) => [storage, guests?.length]),
      [
        ['pbs', 1],
        ['nas', 1],
      ],
    );
  });

  it('end with any later backup, but not with time, if no job writes to that storage', async () => {
    for (const vmid of [101, 102])
      cluster.addTask(5, [jobStartLine(`${vmid} --storage usb`), lockErrorLine(vmid)], {
        vmid,
        ...jobErrors,
      });
    cluster.addTask(4, [jobStartLine('101 --storage local'), finishedLine(101)], { vmid: 101 });
    assert.deepEqual(await cluster.failures(), [[102]]);
    await cluster.clock.advance(7 * 24 * hourMs);
    assert.deepEqual(await cluster.failures(), [[102]]);
  });

  const aborted = { status: "could not activate storage 'pbs': Connection refused" };

  for (const [kind, result] of [
    ['failed', jobErrors],
    ['was aborted', { status: 'interrupted by signal' }],
  ] as const)
    it(`last until a success if the guest leaves a job that ${kind}, but stays in another`, async () => {
      cluster.jobs = [
        { ...nightly, exclude: '101' },
        { ...nightly, id: 'second', storage: 'nas' },
      ];
      cluster.addRun(40, 'nas');
      cluster.addTask(34, result === jobErrors ? [toPbs, lockErrorLine(101)] : [toPbs], result);
      cluster.addTask(10, [
        jobStartLine('--all 1 --exclude 101 --storage pbs'),
        finishedLine(102),
        finishedLine(103),
      ]);
      assert.deepEqual(await cluster.failures(), [[101]]);
      cluster.addRun(1, 'nas');
      assert.deepEqual(await cluster.failures(), []);
      const target = { jobId: null, storage: 'pbs', sinceMs: cluster.clock.now() - 33 * hourMs };
      const index = cluster.tracker.reader.index();
      assert.deepEqual(
        [101, 102].map((vmid) => index.hasLeftTarget(vmid, target)),
        [true, false],
      );
    });

  it('do not return for a guest that is created after the job has recovered', async () => {
    cluster.addTask(34, [], aborted);
    cluster.addRun(10);
    cluster.records = {
      ...cluster.records,
      guests: [...cluster.records.guests, buildGuest(104, { node: 'pve1' })],
    };
    assert.deepEqual(await cluster.failures(), []);
  });

  it('keep the guests of an aborted task when one migrates and another is created', async () => {
    cluster.addTask(10, [], aborted);
    await cluster.read();
    const guests = [101, 102, 103, 104].map((vmid) =>
      buildGuest(vmid, { node: vmid === 101 ? 'pve2' : 'pve1' }),
    );
    cluster.records = { ...cluster.records, guests };
    assert.deepEqual(await cluster.failures(), [[101, 102, 103]]);
  });

  it('outlast many newer failures of another guest', async () => {
    cluster.addTask(10, [toPbs, lockErrorLine(101)], jobErrors);
    await cluster.read();
    for (let count = 1; count <= 25; count++)
      cluster.addTask(count / 4, [jobStartLine('102 --storage pbs'), lockErrorLine(102)], {
        vmid: 102,
        ...jobErrors,
      });
    assert.deepEqual(await cluster.failures(), [[101], [102]]);
  });

  it('are in the record of their guest and storage, also before its first backup', async () => {
    cluster.addTask(10, [toPbs, lockErrorLine(101)], jobErrors);
    await cluster.read();
    assert.partialDeepStrictEqual(cluster.record(101).copies, [
      { storage: 'pbs', usableMs: null, lastFailure: { reason: 'VM is locked (snapshot)' } },
    ]);
  });

  it('include a deleted guest only while a job names it', async () => {
    cluster.jobs = [{ ...nightly, all: 0, vmid: '101,999' }];
    cluster.addTask(
      10,
      [jobStartLine('101 999 --storage pbs'), finishedLine(101), lockErrorLine(999)],
      jobErrors,
    );
    assert.deepEqual(await cluster.failures(), [[999]]);
    cluster.jobs = [{ ...nightly, all: 0, vmid: '101' }];
    assert.deepEqual(await cluster.failures(), []);
  });

  for (const [options, missed] of [
    ['101 102 103 201 --storage pbs --quiet 1', [102, 103]],
    ["--exclude '103,201' --all 1 --notes-template '{{guestname}} --pool web' --storage pbs", [102]],
    ['--quiet 1 --pool web --storage pbs', [103]],
  ] as const)
    it(`include the guests that an aborted task did not reach: vzdump ${options}`, async () => {
      cluster.addTask(10, [jobStartLine(options), finishedLine(101)], { status: 'interrupted by signal' });
      assert.deepEqual(await cluster.failures(), [missed]);
      assert.equal(cluster.tracker.summary.failed?.[0]?.isUpperBound, false);
      cluster.addRun(1);
      assert.deepEqual(await cluster.failures(), []);
    });

  it('include the guests of the jobs for a storage that could not be activated', async () => {
    cluster.jobs = [
      { id: 'nightly', schedule: '02:00', storage: 'pbs', vmid: '101,102,201' },
      { ...nightly, id: 'off', enabled: 0 },
      { ...nightly, id: 'elsewhere', node: 'pve2' },
      { id: 'hourly', schedule: 'hourly', storage: 'nas', vmid: '103' },
    ];
    cluster.addTask(10, [], { status: "could not activate storage 'pbs': timeout" });
    assert.deepEqual(await cluster.failures(), [[101, 102]]);
    assert.equal(cluster.tracker.summary.failed?.[0]?.isUpperBound, true);
  });

  it('name only the node if the log cannot be read, until the next job', async () => {
    cluster.addTask(34, null, jobErrors);
    assert.deepEqual(await cluster.failures(), ['pve1']);
    cluster.addRun(10);
    assert.deepEqual(await cluster.failures(), []);
  });

  it('carry the warnings of the log, until the job runs again', async () => {
    cluster.addTask(34, [toPbs, 'WARN: old certificates', 'WARN: old certificates'], {
      status: 'WARNINGS: 2',
    });
    await cluster.read();
    const [{ hasFailed, warnings } = {}] = cluster.tracker.summary.failed ?? [];
    assert.deepEqual([hasFailed, warnings], [false, ['old certificates']]);
    cluster.addRun(10);
    assert.deepEqual(await cluster.failures(), []);
  });

  it('cost one log per job and node in a healthy cluster', async () => {
    for (let day = 0; day < 30; day += 1) cluster.addRun(10 + 24 * day);
    await cluster.read();
    assert.equal(cluster.logRequests, 2);
  });
});
