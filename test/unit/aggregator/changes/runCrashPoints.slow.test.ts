import assert from 'node:assert/strict';
import type { IntentDiff } from '../../../../src/contract/intent/diff.ts';
import { FakeClock } from '../../../support/fakeClock.ts';
import { actorNamed, FakeCluster } from './fakeCluster.ts';
import { runKilledScenario, type World } from './killableProcess.ts';
import { MemoryJournal, MemoryStore } from './memoryStore.ts';

const upid = 'UPID:pve1:0001:0002:69200000:qmcreate:140:root@pam:';
const diffs: readonly IntentDiff[] = [
  { op: 'create', kind: 'qemu', payload: { vmid: 140, node: 'pve1', name: 'web-4', cores: 2 } },
  { op: 'update', kind: 'qemu', payload: { vmid: 106, node: 'pve1', tags: ['web'] } },
  { op: 'delete', kind: 'qemu', payload: { vmid: 105, node: 'pve1' }, reason: 'decommissioned' },
];

/** Returns a fake cluster in which writes take effect, and creations take some time. */
function createWorld(clock: FakeClock): World {
  const cluster = new FakeCluster();
  cluster.setNodeClock('pve1', clock);
  cluster.set('/nodes/pve1/tasks', []);
  const task = `/nodes/pve1/tasks/${encodeURIComponent(upid)}`;
  cluster.set(`${task}/log`, []);
  cluster.onWrite = async ({ method, path, params }) => {
    if (method === 'POST') {
      cluster.set(`${task}/status`, { status: 'running' });
      cluster.set('/nodes/pve1/tasks', [{ upid, type: 'qmcreate', starttime: clock.now() / 1000 }]);
      cluster.hidden.add(140);
      cluster.setConfig('pve1', 'qemu', 140, { name: 'web-4', cores: 2 });
      clock.setTimeout(() => cluster.set(`${task}/status`, { status: 'stopped', exitstatus: 'OK' }), 5_000);
      return upid;
    }
    cluster.set(path, { ...(cluster.responses.get(path) as object), ...params });
    return null;
  };
  return { cluster, store: new MemoryStore(), journal: new MemoryJournal(clock), clock };
}

describe('a process that is killed during an apply', () => {
  const mira = actorNamed('mira');

  const command = { runUuid: 'run-1', planHash: null, diffs };
  const scenario = (ioCalls: number, isKilledAfter: boolean) =>
    runKilledScenario(
      createWorld(new FakeClock()),
      { ioCalls, isKilledAfter, rounds: 4, taskPollMs: 5_000 },
      (service) => service.apply.start(service.resolveCluster({ cluster: 'lab' }), mira, command),
    );

  for (const isKilledAfter of [false, true]) {
    it(`finishes the run and reports each change correctly, when killed ${isKilledAfter ? 'right after' : 'before'} any I/O call`, async () => {
      const results = new Set<string>();
      let ioCalls = 0;
      for (; ; ioCalls += 1) {
        const { died, world, run } = await scenario(ioCalls, isKilledAfter);
        if (!died) break;
        const where = `killed at I/O call ${ioCalls}`;
        const { cluster, store, journal } = world;
        const sent = (path: string): number =>
          cluster.writes.filter((write) => write.path === path && write.params.tags !== 'prod;db').length;
        const open = journal.entries.filter(({ result }) => result === null);
        assert.deepEqual(open, [], `${where}: an audit log entry is still open`);
        const requests = await store.approvalRequests.list({ limit: 10 });
        const reported = [sent('/nodes/pve1/qemu'), sent('/nodes/pve1/qemu/106/config'), requests.length];
        assert.ok(
          reported.every((count) => count <= 1),
          `${where}: reported ${reported.join(', ')} times`,
        );
        assert.deepEqual(cluster.destroys, [], where);
        for (const [index, action] of [
          'intent_create_qemu',
          'intent_update_qemu',
          'deletion_request_create',
        ].entries()) {
          const entry = journal.entries.find((candidate) => candidate.action === action);
          if (entry?.result === 'failed')
            assert.equal(reported[index], 0, `${where}: ${action} is journaled as failed`);
          if (entry?.result === 'succeeded')
            assert.equal(reported[index], 1, `${where}: ${action} is journaled as succeeded`);
        }
        if (run === null) {
          assert.deepEqual(reported, [0, 0, 0], `${where}: there is no run, and something was done`);
          continue;
        }
        assert.equal(run.run.state, 'done', where);
        const events = await store.runs.events('run-1', 0);
        assert.deepEqual([events[0]?.name, events.at(-1)?.name], ['plan_summary', 'done'], where);
        for (const [index, { status, deletion_request_id: deletionRequestId }] of run.items.entries()) {
          const change = `${where}: change ${index} ended ${status}`;
          results.add(`${diffs[index]?.op} ${status}`);
          if (status === 'cancelled' || status === 'failed')
            assert.equal(reported[index], 0, `${change}, but Proxmox received the call`);
          else assert.equal(reported[index], 1, `${change}, but Proxmox received no call`);
          if (index === 2) assert.equal(deletionRequestId, requests[0]?.id ?? null, change);
        }
      }
      assert.ok(ioCalls > 40, `only ${ioCalls} crash points were tested`);
      // Every possible result must occur, or the test no longer covers the crash points.
      assert.deepEqual([...results].sort(), [
        'create cancelled',
        'create failed',
        'create succeeded',
        'delete cancelled',
        'delete delete-pending-approval',
        'update cancelled',
        'update failed',
        'update succeeded',
      ]);
    });
  }
});
