import assert from 'node:assert/strict';
import type { IntentDiff } from '../../../../src/contract/intent/diff.ts';
import { FakeClock, settle } from '../../../support/fakeClock.ts';
import { actorNamed, FakeCluster, lost } from './fakeCluster.ts';
import { MemoryJournal, MemoryStore } from './memoryStore.ts';
import { Mortal, startProcess, type World } from './mortalProcess.ts';

const upid = 'UPID:pve1:0001:0002:69200000:qmclone:9000:root@pam:';
const task = `/nodes/pve1/tasks/${encodeURIComponent(upid)}`;
const update: IntentDiff = {
  op: 'update',
  kind: 'qemu',
  payload: { vmid: 106, node: 'pve1', name: 'web-9', tags: ['web'], description: 'front' },
};
const clone: IntentDiff = {
  op: 'create',
  kind: 'qemu',
  payload: { vmid: 140, node: 'pve1', name: 'web-4', template_vmid: 9000, cores: 4 },
};

describe('a change whose server was stopped', () => {
  let world: World;

  beforeEach(() => {
    const clock = new FakeClock();
    world = {
      cluster: new FakeCluster(),
      store: new MemoryStore(),
      journal: new MemoryJournal(clock),
      clock,
    };
    world.cluster.tellsTime('pve1', clock);
    world.cluster.set('/nodes/pve1/tasks', []);
    world.cluster.set(`${task}/log`, []);
  });

  /** The server is killed as soon as Proxmox has the call; what Proxmox does with it happens meanwhile. */
  const killedAtCall = async (diff: IntentDiff, happens: () => void, answer: unknown = null) => {
    const { cluster, clock, store } = world;
    const mortal = new Mortal(Number.POSITIVE_INFINITY, true);
    cluster.onWrite = async () => {
      happens();
      mortal.isDead = answer === null;
      return answer;
    };
    const command = { runUuid: 'run-1', planHash: null, diffs: [diff] };
    const first = startProcess('first', world, mortal);
    await first.apply.start(first.chooseCluster({ cluster: 'lab' }), actorNamed('mira'), command);
    await clock.advance(5_000);
    mortal.isDead = true;
    await clock.advance(31_000);
    const { keeper } = startProcess('second', world);
    void keeper.round();
    await settle();
    return async (afterMs: number) => {
      await clock.advance(afterMs);
      const item = (await store.runs.find('run-1'))?.items[0];
      assert.ok(item);
      return item;
    };
  };
  const guestHas = (config: object): void =>
    world.cluster.set('/nodes/pve1/qemu/106/config', { name: 'web-01', cores: 2, ...config });

  it('is done when the guest has all of it, and says so at once', async () => {
    const itemAfter = await killedAtCall(update, () =>
      guestHas({ name: 'web-9', tags: 'web', description: 'front' }),
    );
    const item = await itemAfter(1_000);
    assert.deepEqual([item.status, item.outcome], ['succeeded', 'done']);
    assert.equal(item.message, 'Changed name, description, tags.');
    assert.ok(world.journal.lines.includes('mira intent_update_qemu qemu/106 succeeded'));
  });

  it('waits for the next start when Proxmox saved it', async () => {
    const itemAfter = await killedAtCall(update, () =>
      world.cluster.set('/nodes/pve1/qemu/106/pending', [
        { key: 'name', value: 'web-9' },
        { key: 'tags', value: 'web' },
        { key: 'description', pending: 'front' },
      ]),
    );
    assert.equal((await itemAfter(1_000)).outcome, 'waits_for_restart');
  });

  it('is partly done when the guest has a part, and names what is missing', async () => {
    const itemAfter = await killedAtCall(update, () => guestHas({ name: 'web-9' }));
    assert.match((await itemAfter(60_000)).message ?? '', /being looked up/);
    const item = await itemAfter(10 * 60_000);
    assert.deepEqual([item.status, item.outcome], ['failed', 'partly_done']);
    assert.equal(item.message, 'Changed name. Not changed: description, tags.');
  });

  it('is not done when the guest has none of it long after', async () => {
    const itemAfter = await killedAtCall(update, () => undefined);
    assert.equal((await itemAfter(9 * 60_000)).status, 'running', 'Proxmox may still be about to begin');
    const item = await itemAfter(60_000);
    assert.deepEqual([item.status, item.outcome, item.reason], ['failed', 'refused', 'interrupted']);
    assert.match(
      item.message ?? '',
      /has none of it \(name, description, tags\)\. Nothing was changed\. Plan again/,
    );
  });

  it('is not known when the guest cannot be read', async () => {
    const itemAfter = await killedAtCall(update, () =>
      world.cluster.set('/nodes/pve1/qemu/106/pending', lost()),
    );
    assert.equal((await itemAfter(10 * 60_000)).outcome, 'unknown');
  });

  it('keeps no secret in the store, and compares the rest', async () => {
    const secret = 'hunter2-hunter2';
    const diff: IntentDiff = {
      ...update,
      payload: {
        vmid: 106,
        node: 'pve1',
        name: 'web-9',
        description: `password: ${secret}`,
      },
    };
    const itemAfter = await killedAtCall(diff, () => guestHas({ name: 'web-9' }));
    const item = await itemAfter(1_000);
    assert.deepEqual([item.outcome, item.message], ['done', 'Changed name.']);
    assert.doesNotMatch(item.options_json ?? '', /hunter2/);
    assert.match(item.options_json ?? '', /"hidden":\["description"\]/);
  });

  it('made a guest and not its settings when it died during the clone', async () => {
    const { cluster } = world;
    cluster.set(`${task}/status`, { status: 'running' });
    const itemAfter = await killedAtCall(clone, () => undefined, upid);
    assert.equal((await itemAfter(1_000)).upid, upid);
    cluster.setConfig('pve1', 'qemu', 140, { name: 'web-4', cores: 1 });
    cluster.set(`${task}/status`, { status: 'stopped', exitstatus: 'OK' });
    const item = await itemAfter(2_000);
    assert.deepEqual([item.status, item.outcome], ['failed', 'partly_done']);
    assert.match(item.message ?? '', /The guest was made; its settings were not\./);
  });

  it('finds the task of a guest that it was making, and keeps its name', async () => {
    const { cluster, clock } = world;
    const itemAfter = await killedAtCall(clone, () => {
      cluster.set('/nodes/pve1/tasks', [{ upid, type: 'qmclone', starttime: clock.now() / 1000 }]);
      cluster.set(`${task}/log`, [{ n: 1, t: 'create full clone of drive scsi0 (vm-140-disk-0)' }]);
      cluster.set(`${task}/status`, { status: 'running' });
    });
    const item = await itemAfter(2_000);
    assert.deepEqual([item.status, item.upid], ['running', upid]);
  });

  it('made no guest when nobody has its number long after', async () => {
    const itemAfter = await killedAtCall(clone, () => undefined);
    const item = await itemAfter(11 * 60_000);
    assert.deepEqual([item.outcome, item.reason], ['refused', 'interrupted']);
    assert.match(item.message ?? '', /nobody has VMID 140\. No guest was made/);
  });
});

describe('an order whose server was stopped', () => {
  it('stays with the server that took it over for as long as the guest takes, and keeps its task', async () => {
    const clock = new FakeClock();
    const world = {
      cluster: new FakeCluster(),
      store: new MemoryStore(),
      journal: new MemoryJournal(),
      clock,
    };
    const { cluster, store } = world;
    cluster.tellsTime('pve1', clock);
    const start = 'UPID:pve1:0001:0002:69200000:qmstart:105:root@pam:';
    cluster.tasksStartWithNextCall = true;
    const mortal = new Mortal(Number.POSITIVE_INFINITY, true);
    cluster.onWrite = async () => {
      mortal.isDead = true;
      return start;
    };
    cluster.set('/nodes/pve1/tasks', [{ upid: start, type: 'qmstart', starttime: clock.now() / 1000 }]);
    const path = `/nodes/pve1/tasks/${encodeURIComponent(start)}`;
    cluster.set(`${path}/log`, []);
    // The task has ended, and the guest is not up yet.
    cluster.set(`${path}/status`, { status: 'stopped', exitstatus: 'OK' });
    const first = startProcess('first', world, mortal);
    const steps = [{ verb: 'start', vmid: 105 }] as const;
    await first.operate.start(first.chooseCluster({ cluster: 'lab' }), actorNamed('mira'), {
      ...{ runUuid: 'run-1', steps, atOnce: 1 },
    });
    await clock.advance(31_000);
    void startProcess('second', world).keeper.round();
    for (let looks = 0; looks < 8; looks += 1) {
      await clock.advance(10_000);
      assert.deepEqual(await store.runs.abandoned(clock.now()), [], `after ${looks * 10} s`);
    }
    const item = async () => (await store.runs.find('run-1'))?.items[0];
    assert.deepEqual([(await item())?.status, (await item())?.upid], ['running', start]);
    cluster.change(105, { status: 'running' });
    await clock.advance(2_000);
    assert.deepEqual([(await item())?.status, (await item())?.upid], ['succeeded', start]);
  });
});
