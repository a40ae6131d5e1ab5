import assert from 'node:assert/strict';
import { BackupFailureTracker } from '../../../../src/aggregator/collect/backupFailureTracker.ts';
import type { ClusterTask } from '../../../../src/aggregator/history/historyStore.ts';

const task = (over: Partial<ClusterTask>): ClusterTask => ({
  upid: `UPID:${over.node ?? 'pve1'}:${over.endMs}:`,
  type: 'vzdump',
  node: 'pve1',
  vmid: null,
  user: 'root@pam',
  startMs: 0,
  endMs: 1_000,
  status: 'OK',
  ...over,
});

const saved = (vmid: number): string => `INFO: Finished Backup of VM ${vmid} (00:00:01)`;
const locked = (vmid: number): string => `ERROR: Backup of VM ${vmid} failed - VM is locked (snapshot)`;

const begun = (options: string): string => `INFO: starting new backup job: vzdump ${options}`;

describe('backup failure tracking', () => {
  let logs: Map<string, string[]>;
  let jobs: object[];
  let guests: { vmid: number; node: string; pool: string | null }[];
  let calls: number;
  let results: BackupFailureTracker;
  beforeEach(() => {
    logs = new Map();
    jobs = [];
    guests = [101, 102, 103, 105, 201].map((vmid) => ({
      vmid,
      node: vmid < 200 ? 'pve1' : 'pve2',
      pool: vmid === 103 || vmid === 201 ? 'web' : null,
    }));
    calls = 0;
    results = new BackupFailureTracker({
      guests: () => guests,
      get: async (path) => {
        if (path === '/cluster/backup') return jobs;
        calls += 1;
        const { pathname, searchParams } = new URL(path, 'http://node');
        const lines = logs.get(decodeURIComponent(pathname.split('/')[4] ?? ''));
        if (lines === undefined) throw new Error('no route to host');
        const start = Number(searchParams.get('start'));
        return lines.slice(start, start + Number(searchParams.get('limit'))).map((t) => ({ t }));
      },
    });
  });
  const job = (endMs: number, status: string, lines: string[]): ClusterTask => {
    const seen = task({ endMs, status });
    logs.set(seen.upid, lines);
    return seen;
  };
  /** Returns the unresolved failures after a task list: their guests, or the node if the guests are unknown. */
  const openAfter = async (...tasks: ClusterTask[]) => {
    await results.update(tasks);
    return results.failed?.map(
      ({ node, vmid, guests }) => vmid ?? guests?.map((guest) => guest.vmid) ?? node,
    );
  };

  it('reports nothing before the first task list', () => assert.equal(results.failed, null));

  it('keeps failures and warnings until a backup succeeds, even after the task leaves the list', async () => {
    await openAfter(
      task({ endMs: 2_000, status: 'job errors' }),
      task({ node: 'pve2', endMs: 2_000, status: 'WARNINGS: 1' }),
    );
    assert.deepEqual(await openAfter(), ['pve1', 'pve2']);
    assert.deepEqual(
      results.failed?.map(({ hasFailed }) => hasFailed),
      [true, false],
    );
    assert.deepEqual(await openAfter(task({ endMs: 3_000 })), ['pve2']);
  });

  it('orders jobs by end time, not by list position', async () => {
    assert.deepEqual(
      await openAfter(job(3_000, 'OK', [saved(101)]), job(2_000, 'job errors', [locked(101)])),
      [],
    );
  });

  it('reads the whole log once to find the failed guests', async () => {
    const failed = job(2_000, 'job errors', [saved(101), ...Array(6_000).fill('INFO: 1%'), locked(102)]);
    await openAfter(failed);
    await openAfter(failed);
    assert.deepEqual(results.failed?.[0]?.guests, [{ vmid: 102, reason: 'VM is locked (snapshot)' }]);
    assert.equal(calls, 2);
  });

  it('does not clear a failure after a job for other guests on the same node', async () => {
    const own = task({ vmid: 105, endMs: 1_500, status: 'command failed' });
    const failed = job(2_000, 'job errors', [locked(101), locked(102)]);
    assert.deepEqual(await openAfter(own, failed, job(3_000, 'OK', [saved(103)])), [105, [101, 102]]);
    assert.deepEqual(await openAfter(job(4_000, 'OK', [saved(101), saved(105)])), [[102]]);
    assert.deepEqual(await openAfter(task({ vmid: 102, node: 'pve2', endMs: 5_000 })), []);
  });

  it('reports a repeatedly failing guest once, and a deleted guest until the next job', async () => {
    assert.deepEqual(await openAfter(job(2_000, 'job errors', [locked(101), locked(999)])), [[101, 999]]);
    assert.deepEqual(await openAfter(job(3_000, 'job errors', [locked(101)])), [[101]]);
  });

  it('does not treat the log of an aborted job as complete', async () => {
    assert.deepEqual(await openAfter(job(2_000, 'interrupted by signal', [locked(101)])), ['pve1']);
  });

  for (const [options, missed] of [
    ['101 102 103 201 --storage pbs --quiet 1', [102, 103]],
    ["--mode snapshot --exclude 103,201 --all 1 --notes-template '{{guestname}} 7'", [102, 105]],
    ['--quiet 1 --pool web', [103]],
  ] as const)
    it(`reports the guests that an aborted job did not reach: vzdump ${options}`, async () => {
      const broken = job(2_000, 'interrupted by signal', [begun(options), saved(101)]);
      assert.deepEqual(await openAfter(broken), [missed]);
      assert.equal(results.failed?.[0]?.mayBeFewer, false);
      assert.deepEqual(await openAfter(job(3_000, 'OK', [saved(101)])), [missed]);
      assert.deepEqual(await openAfter(job(4_000, 'OK', missed.map(saved))), []);
    });

  it('attributes a storage failure to the jobs scheduled for that storage', async () => {
    jobs = [
      { id: 'nightly', storage: 'pbs', vmid: '101,102,201' },
      { id: 'off', storage: 'pbs', enabled: 0, all: 1 },
      { id: 'elsewhere', storage: 'pbs', node: 'pve2', all: 1 },
      { id: 'hourly', storage: 'nas', vmid: '105' },
    ];
    const refused = (endMs: number) => job(endMs, "could not activate storage 'pbs': timeout", []);
    assert.deepEqual(await openAfter(refused(2_000), job(3_000, 'OK', [saved(105)])), [[101, 102]]);
    assert.equal(results.failed?.[0]?.mayBeFewer, true);
    assert.deepEqual(await openAfter(refused(4_000)), [[101, 102]]);
    assert.deepEqual(await openAfter(job(5_000, 'OK', [saved(101), saved(102)])), []);
  });

  it('keeps an aborted job until the guest list is available', async () => {
    const listed = guests;
    guests = [];
    await openAfter(job(2_000, 'unexpected status', [begun('--pool web')]), job(3_000, 'OK', [saved(101)]));
    guests = listed;
    assert.deepEqual(await openAfter(), [[103]]);
  });

  it('requests no log without a failure, and an unavailable log three times', async () => {
    await openAfter(task({ endMs: 500, status: 'WARNINGS: 1' }), task({ endMs: 1_000 }));
    assert.equal(calls, 0);
    for (let list = 0; list < 5; list += 1) await openAfter(task({ endMs: 2_000, status: 'job errors' }));
    assert.equal(calls, 3);
  });

  it('ignores running backups and other tasks', async () => {
    assert.deepEqual(
      await openAfter(task({ endMs: null, status: null }), task({ type: 'qmstart', status: 'no' })),
      [],
    );
  });
});
