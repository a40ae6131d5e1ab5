import assert from 'node:assert/strict';
import { BackupResults } from '../../../../src/aggregator/collect/backupResults.ts';
import type { SeenTask } from '../../../../src/aggregator/history/historyStore.ts';

const task = (over: Partial<SeenTask>): SeenTask => ({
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

describe('results of backups', () => {
  let logs: Map<string, string[]>;
  let calls: number;
  let results: BackupResults;
  beforeEach(() => {
    logs = new Map();
    calls = 0;
    results = new BackupResults({
      hasGuest: (vmid) => vmid !== 999,
      get: async (path) => {
        calls += 1;
        const { pathname, searchParams } = new URL(path, 'http://node');
        const lines = logs.get(decodeURIComponent(pathname.split('/')[4] ?? ''));
        if (lines === undefined) throw new Error('no route to host');
        const start = Number(searchParams.get('start'));
        return lines.slice(start, start + Number(searchParams.get('limit'))).map((t) => ({ t }));
      },
    });
  });
  const job = (endMs: number, status: string, lines: string[]): SeenTask => {
    const seen = task({ endMs, status });
    logs.set(seen.upid, lines);
    return seen;
  };
  /** What is open after a list of tasks: guests, or the node where these are not known. */
  const openAfter = async (...tasks: SeenTask[]) => {
    await results.take(tasks);
    return results.failed?.map(
      ({ node, vmid, guests }) => vmid ?? guests?.map((guest) => guest.vmid) ?? node,
    );
  };

  it('are not known before a list was read', () => assert.equal(results.failed, null));

  it('hold what failed or ended with warnings until it works, also when Proxmox has forgotten the task', async () => {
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

  it('go by the newest, whatever the order of the list', async () => {
    assert.deepEqual(
      await openAfter(job(3_000, 'OK', [saved(101)]), job(2_000, 'job errors', [locked(101)])),
      [],
    );
  });

  it('name the guests that a job failed for, from however far down in its log, which is read once', async () => {
    const failed = job(2_000, 'job errors', [saved(101), ...Array(6_000).fill('INFO: 1%'), locked(102)]);
    await openAfter(failed);
    await openAfter(failed);
    assert.deepEqual(results.failed?.[0]?.guests, [{ vmid: 102, reason: 'VM is locked (snapshot)' }]);
    assert.equal(calls, 2);
  });

  it('are not made up for by a job over other guests of the same node', async () => {
    const own = task({ vmid: 105, endMs: 1_500, status: 'command failed' });
    const failed = job(2_000, 'job errors', [locked(101), locked(102)]);
    assert.deepEqual(await openAfter(own, failed, job(3_000, 'OK', [saved(103)])), [105, [101, 102]]);
    assert.deepEqual(await openAfter(job(4_000, 'OK', [saved(101), saved(105)])), [[102]]);
    assert.deepEqual(await openAfter(task({ vmid: 102, node: 'pve2', endMs: 5_000 })), []);
  });

  it('name a guest that fails every night once, and one that is gone until the next job', async () => {
    assert.deepEqual(await openAfter(job(2_000, 'job errors', [locked(101), locked(999)])), [[101, 999]]);
    assert.deepEqual(await openAfter(job(3_000, 'job errors', [locked(101)])), [[101]]);
  });

  it('do not take the log of a job that was cut short for all of its guests', async () => {
    assert.deepEqual(await openAfter(job(2_000, 'interrupted by signal', [locked(101)])), ['pve1']);
  });

  it('ask for no log while none has failed, and three times for one that does not come', async () => {
    await openAfter(task({ endMs: 500, status: 'WARNINGS: 1' }), task({ endMs: 1_000 }));
    assert.equal(calls, 0);
    for (let list = 0; list < 5; list += 1) await openAfter(task({ endMs: 2_000, status: 'job errors' }));
    assert.equal(calls, 3);
  });

  it('say nothing of backups that run, nor of other tasks', async () => {
    assert.deepEqual(
      await openAfter(task({ endMs: null, status: null }), task({ type: 'qmstart', status: 'no' })),
      [],
    );
  });
});
