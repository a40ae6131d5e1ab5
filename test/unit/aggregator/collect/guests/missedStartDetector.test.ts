import assert from 'node:assert/strict';
import { GuestConfigCache } from '../../../../../src/aggregator/collect/guestConfigs/guestConfigCache.ts';
import { MissedStartDetector } from '../../../../../src/aggregator/collect/guests/missedStartDetector.ts';
import { TaskHistory } from '../../../../../src/aggregator/collect/tasks/taskHistory.ts';
import { emptyRecords } from '../../../../../src/contract/model/fleet.ts';
import type { Guest } from '../../../../../src/contract/model/guests/guest.ts';
import { healthChecksSchema } from '../../../../../src/contract/model/healthChecks.ts';
import type { MissingPrivilege } from '../../../../../src/contract/model/missingPrivilege.ts';
import { FakeClock } from '../../../../support/fakeClock.ts';
import { buildCluster, buildGuest, buildNode } from '../../../../support/fleetBuilders.ts';
import { failure } from '../harness.ts';

const off = { status: 'stopped', haManaged: 'notManaged', node: 'pve1' } as const;

function createDetector(cache: GuestConfigCache): MissedStartDetector {
  const options = { get: cache.get, clock: cache.clock, changed: () => undefined };
  const history = new TaskHistory(options, { areTasksHidden: false, mayHave: () => true });
  return new MissedStartDetector(cache, history, () => false);
}

/** Runs the detector on two nodes that booted an hour ago. `tasks` lists each node's task types and their age. */
async function missed(
  tasks: Readonly<Record<string, readonly (readonly [type: string, minutesAgo: number])[]>>,
  {
    config = { onboot: 1 },
    guest = {},
    uptimeSeconds = 3_600,
    silent,
    guests = [101],
    missingReadPrivileges = [],
  }: {
    config?: object;
    guest?: Partial<Guest>;
    uptimeSeconds?: number;
    silent?: string;
    guests?: readonly number[];
    missingReadPrivileges?: MissingPrivilege[];
  } = {},
) {
  const clock = new FakeClock();
  const calls: string[] = [];
  const cache = new GuestConfigCache({
    clock,
    random: () => 0.5,
    get: async (path) => {
      calls.push(path);
      if (path.endsWith('/config')) return { digest: 'x', ...config };
      const node = path.split('/')[2] ?? '';
      if (node === silent) throw failure('timeout');
      const limit = Number(new URLSearchParams(path.split('?')[1]).get('limit'));
      return (tasks[node] ?? []).slice(0, limit).map(([type, minutesAgo]) => ({
        upid: `UPID:${node}:${minutesAgo}:1:1:${type}:101:root@pam:`,
        node,
        type,
        starttime: clock.now() / 1000 - minutesAgo * 60,
      }));
    },
  });
  const starts = createDetector(cache);
  cache.setEnabled(true);
  starts.update({
    ...emptyRecords(),
    clusters: [buildCluster('prod', { missingReadPrivileges })],
    nodes: ['pve1', 'pve2'].map((name) =>
      buildNode(name, { bootedAtMs: clock.now() - uptimeSeconds * 1000 }),
    ),
    guests: guests.map((vmid) => buildGuest(vmid, { ...off, ...guest })),
  });
  await clock.advance(5_000);
  const found = starts.list;
  cache.dispose();
  return { found, calls };
}

describe('missed start detection', () => {
  it('reports guests that no task has stopped since the node booted', async () => {
    assert.deepEqual((await missed({ pve1: [['qmstart', 3_000]] })).found, [101]);
    assert.deepEqual((await missed({ pve1: [['qmshutdown', 65]] })).found, [101]);
    assert.deepEqual((await missed({ pve1: [['qmstart', 55]] })).found, [101]);
    assert.deepEqual(
      (
        await missed({
          pve1: [
            ['qmstart', 55],
            ['qmstop', 20],
          ],
        })
      ).found,
      [],
    );
  });

  it('waits for the status after a lock is released, but not for a stale lock', async () => {
    const clock = new FakeClock();
    const start = {
      upid: 'UPID:pve1:1:1:1:qmstart:101:root@pam:',
      node: 'pve1',
      type: 'qmstart',
      starttime: 1,
    };
    const cache = new GuestConfigCache({
      clock,
      random: () => 0.5,
      get: async (path) => (path.endsWith('/config') ? { digest: 'x', onboot: 1 } : [start]),
    });
    const starts = createDetector(cache);
    cache.setEnabled(true);
    const observe = async (lock: string | null, staleLocks: number[] = []) => {
      starts.update({
        ...emptyRecords(),
        clusters: [buildCluster('prod', { checks: healthChecksSchema.parse({ staleLocks }) })],
        nodes: [buildNode('pve1', { bootedAtMs: 0 })],
        guests: [buildGuest(101, { ...off, lock })],
      });
      await clock.advance(15_000);
      return starts.list;
    };
    assert.deepEqual([await observe('backup'), await observe(null)], [[], []]);
    assert.deepEqual(
      [await observe('snapshot', [101]), await observe(null), await observe('backup')],
      [[101], [101], [101]],
    );
    cache.dispose();
  });

  it('waits for the status of a guest that has just been started', async () => {
    assert.deepEqual((await missed({ pve1: [['qmstart', 0.1]] })).found, []);
  });

  it('ignores backup tasks', async () => {
    const backups = Array.from({ length: 40 }, (_, day) => ['vzdump', day + 1] as const);
    assert.deepEqual((await missed({ pve1: [...backups, ['qmstart', 3_000]] })).found, [101]);
  });

  it('reports nothing while another node is not responding, and still checks the other guests', async () => {
    const { found, calls } = await missed(
      { pve1: [['qmstart', 3_000]] },
      { silent: 'pve2', guests: [101, 102, 103] },
    );
    assert.deepEqual(found, []);
    assert.equal(calls.filter((path) => path.endsWith('/config')).length, 3);
  });

  it('checks nothing if the token sees only its own tasks', async () => {
    const right = { part: 'load', extent: 'all', privilege: 'Sys.Audit', path: '/nodes' } as const;
    const { found, calls } = await missed({ pve1: [['qmstart', 3_000]] }, { missingReadPrivileges: [right] });
    assert.deepEqual([found, calls], [[], []]);
  });

  it('checks a guest once, and again after its node reboots', async () => {
    const clock = new FakeClock();
    const calls: string[] = [];
    const cache = new GuestConfigCache({
      clock,
      random: () => 0.5,
      get: (path) => {
        calls.push(path);
        return Promise.resolve({ digest: 'x' });
      },
    });
    const starts = createDetector(cache);
    const see = (bootedAtMs: number): void =>
      starts.update({
        ...emptyRecords(),
        clusters: [buildCluster()],
        nodes: [buildNode('pve1', { bootedAtMs })],
        guests: [buildGuest(101, off)],
      });
    cache.setEnabled(true);
    see(0);
    await clock.advance(3 * 60 * 60_000);
    see(0);
    await clock.advance(5_000);
    assert.equal(calls.length, 1);
    see(clock.now() - 700_000);
    await clock.advance(5_000);
    assert.equal(calls.length, 2);
    cache.dispose();
  });

  it('does not trust the uptime of a node in the first minute after its return', async () => {
    const clock = new FakeClock();
    const start = {
      upid: 'UPID:pve1:1:1:1:qmstart:101:root@pam:',
      node: 'pve1',
      type: 'qmstart',
      starttime: 1,
    };
    const cache = new GuestConfigCache({
      clock,
      random: () => 0.5,
      get: async (path) => (path.endsWith('/config') ? { digest: 'x', onboot: 1 } : [start]),
    });
    const starts = createDetector(cache);
    cache.setEnabled(true);
    const returnedAtMs = clock.now() + 5_000;
    const observe = async (online: boolean, durationMs: number) => {
      starts.update({
        ...emptyRecords(),
        clusters: [buildCluster('prod')],
        nodes: [buildNode('pve1', { online, bootedAtMs: 0, returnedAtMs })],
        guests: [buildGuest(101, off)],
      });
      await clock.advance(durationMs);
      return starts.list;
    };
    assert.deepEqual(await observe(false, 5_000), []);
    assert.deepEqual(await observe(true, 60_000), []);
    assert.deepEqual(await observe(true, 5_000), [101]);
    cache.dispose();
  });

  it('ignores a guest that was stopped on another node and then migrated', async () => {
    assert.deepEqual(
      (
        await missed({
          pve1: [['qmstart', 9_000]],
          pve2: [
            ['qmshutdown', 30],
            ['qmigrate', 20],
          ],
        })
      ).found,
      [],
    );
  });

  it('ignores a stopped guest that was moved to a node which had rebooted in between', async () => {
    const pve2 = [
      ['qmshutdown', 90],
      ['qmigrate', 20],
    ] as const;
    assert.deepEqual((await missed({ pve2 })).found, []);
    assert.deepEqual((await missed({ pve2, pve1: [['qmstart', 19]] })).found, [101]);
  });

  it('ignores a guest without start or stop tasks, or without onboot', async () => {
    assert.deepEqual((await missed({ pve1: [['vncproxy', 10]] })).found, []);
    const { found, calls } = await missed({ pve1: [['qmstart', 3_000]] }, { config: {} });
    assert.deepEqual([found, calls], [[], ['/nodes/pve1/qemu/101/config']]);
  });

  it('checks only stopped, unmanaged guests on nodes that have finished booting', async () => {
    for (const guest of [
      { status: 'running' },
      { template: true },
      { lock: 'backup' },
      { haManaged: 'managed' },
      { haManaged: 'unknown' },
    ] as const)
      assert.deepEqual((await missed({}, { guest })).calls, [], JSON.stringify(guest));
    assert.deepEqual((await missed({}, { uptimeSeconds: 500 })).calls, []);
  });
});
