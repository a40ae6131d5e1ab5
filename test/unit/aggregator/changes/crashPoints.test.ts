import assert from 'node:assert/strict';
import { FakeClock, settle } from '../../../support/fakeClock.ts';
import { actorNamed, FakeCluster } from './fakeCluster.ts';
import { KillSwitch, startProcess } from './killableProcess.ts';
import { MemoryJournal, MemoryStore } from './memoryStore.ts';

const upid = 'UPID:pve1:0001:0002:69200000:qmdestroy:105:root@pam:';
const target = { vmid: 105, node: 'pve1', kind: 'qemu' } as const;

/** Returns a fake cluster whose tasks take some time and appear in its task list. */
function createWorld(clock: FakeClock) {
  const cluster = new FakeCluster();
  const statusPath = `/nodes/pve1/tasks/${encodeURIComponent(upid)}/status`;
  cluster.allowDeletions();
  cluster.setNodeClock('pve1', clock);
  cluster.set(`/nodes/pve1/tasks/${encodeURIComponent(upid)}/log`, []);
  cluster.onDestroy = async () => {
    cluster.set('/nodes/pve1/tasks', [{ upid, type: 'qmdestroy', starttime: clock.now() / 1000 }]);
    cluster.set(statusPath, { status: 'running' });
    clock.setTimeout(() => {
      cluster.change(105, null);
      cluster.set(statusPath, { status: 'stopped', exitstatus: 'OK' });
    }, 5_000);
    return upid;
  };
  return cluster;
}

describe('a process that is killed during a deletion', () => {
  const mira = actorNamed('mira', ['view', 'intent_delete_vm']);
  const tom = actorNamed('tom', ['view', 'authorize_deletion_request']);

  /** Executes an approved request in a process that dies after `contacts` I/O calls, then lets another take over. */
  const scenario = async (ioCalls: number, isKilledAfter: boolean) => {
    const clock = new FakeClock();
    const world = {
      cluster: createWorld(clock),
      store: new MemoryStore(),
      journal: new MemoryJournal(clock),
      clock,
    };
    const before = startProcess('before', world);
    await before.approvals.request(world.cluster, mira, { ...target, reason: 'gone', runUuid: null });
    await before.approvals.approve(1, tom, target);
    const killSwitch = new KillSwitch(ioCalls, isKilledAfter);
    const first = startProcess('first', world, killSwitch);
    void first.executor.execute(1, tom, target).catch(() => undefined);
    await settle();
    await clock.advance(10_000);
    const second = startProcess('second', world);
    for (let round = 0; round < 12; round += 1) {
      await clock.advance(15_000);
      void second.cleanup.runOnce();
    }
    await clock.advance(10 * 60_000);
    const record = await world.store.approvalRequests.find(1);
    return { died: killSwitch.isDead, record, destroys: world.cluster.destroys.length, world };
  };

  for (const isKilledAfter of [false, true]) {
    it(`deletes the guest once or leaves the request approved, when killed ${isKilledAfter ? 'right after' : 'before'} any I/O call`, async () => {
      const results = new Map<string, number>();
      let ioCalls = 0;
      for (; ; ioCalls += 1) {
        const { died, record, destroys, world } = await scenario(ioCalls, isKilledAfter);
        if (!died) break;
        const where = `killed at I/O call ${ioCalls}`;
        const isGone = !(world.cluster.responses.get('/cluster/resources') as { vmid?: number }[]).some(
          ({ vmid }) => vmid === 105,
        );
        assert.ok(destroys <= 1, `${where}: destroyed ${destroys} times`);
        assert.equal(isGone, destroys === 1, where);
        assert.ok(record, where);
        results.set(record.state, (results.get(record.state) ?? 0) + 1);
        if (record.state === 'succeeded')
          assert.equal(isGone, true, `${where}: succeeded, but the guest is there`);
        else assert.equal(isGone, false, `${where}: the guest is gone, but the request is ${record.state}`);
        const open = world.journal.entries.filter(({ result }) => result === null);
        assert.deepEqual(open, [], `${where}: an audit log entry is still open`);
        assert.ok(['approved', 'succeeded'].includes(record.state), `${where}: left ${record.state}`);
      }
      assert.ok(ioCalls > 15, `only ${ioCalls} crash points were tested`);
      // Every possible result must occur, or the test no longer covers the crash points.
      assert.deepEqual([...results.keys()].sort(), ['approved', 'succeeded']);
    });
  }
});
