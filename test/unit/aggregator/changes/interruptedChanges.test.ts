import assert from 'node:assert/strict';
import { applyResultMessages } from '../../../../src/aggregator/changes/workflows/documents/apply/applyResultMessages.ts';
import type { IntentDiff } from '../../../../src/contract/intent/diff.ts';
import { FakeClock, settle } from '../../../support/fakeClock.ts';
import { messagePattern } from '../../../support/messagePattern.ts';
import { actorNamed, FakeCluster, lostResponse } from './fakeCluster.ts';
import { KillSwitch, startProcess, type World } from './killableProcess.ts';
import { MemoryJournal, MemoryStore } from './memoryStore.ts';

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

describe('an intent change interrupted by a crash', () => {
  let world: World;

  beforeEach(() => {
    const clock = new FakeClock();
    world = {
      cluster: new FakeCluster(),
      store: new MemoryStore(),
      journal: new MemoryJournal(clock),
      clock,
    };
    world.cluster.setNodeClock('pve1', clock);
    world.cluster.set('/nodes/pve1/tasks', []);
    world.cluster.set(`${task}/log`, []);
  });

  /** Kills the aggregator as soon as Proxmox has received the call, and then applies the effect of the call. */
  const killedAtCall = async (diff: IntentDiff, effect: () => void, response: unknown = null) => {
    const { cluster, clock, store } = world;
    const killSwitch = new KillSwitch(Number.POSITIVE_INFINITY, true);
    cluster.onWrite = async () => {
      effect();
      killSwitch.isDead = response === null;
      return response;
    };
    const command = { runUuid: 'run-1', planHash: null, diffs: [diff] };
    const first = startProcess('first', world, killSwitch);
    await first.apply.start(first.resolveCluster({ cluster: 'lab' }), actorNamed('mira'), command);
    await clock.advance(5_000);
    killSwitch.isDead = true;
    await clock.advance(31_000);
    const { cleanup } = startProcess('second', world);
    void cleanup.runOnce();
    await settle();
    return async (afterMs: number) => {
      await clock.advance(afterMs);
      const item = (await store.runs.find('run-1'))?.items[0];
      assert.ok(item);
      return item;
    };
  };
  const setGuestConfig = (config: object): void =>
    world.cluster.set('/nodes/pve1/qemu/106/config', { name: 'web-01', cores: 2, ...config });

  it('is reported as done immediately when all settings are applied', async () => {
    const itemAfter = await killedAtCall(update, () =>
      setGuestConfig({ name: 'web-9', tags: 'web', description: 'front' }),
    );
    const item = await itemAfter(1_000);
    assert.deepEqual([item.status, item.outcome], ['succeeded', 'done']);
    assert.equal(item.message, applyResultMessages.changed({ keys: 'name, description, tags' }));
    assert.ok(world.journal.lines.includes('mira intent_update_qemu qemu/106 succeeded'));
  });

  it('is pending a restart when Proxmox only saved it', async () => {
    const itemAfter = await killedAtCall(update, () =>
      world.cluster.set('/nodes/pve1/qemu/106/pending', [
        { key: 'name', value: 'web-9' },
        { key: 'tags', value: 'web' },
        { key: 'description', pending: 'front' },
      ]),
    );
    assert.equal((await itemAfter(1_000)).outcome, 'waits_for_restart');
  });

  it('is partly done and lists the missing settings when only some are applied', async () => {
    const itemAfter = await killedAtCall(update, () => setGuestConfig({ name: 'web-9' }));
    assert.match((await itemAfter(60_000)).message ?? '', messagePattern(applyResultMessages.searchingUntil));
    const item = await itemAfter(10 * 60_000);
    assert.deepEqual([item.status, item.outcome], ['failed', 'partly_done']);
    assert.equal(
      item.message,
      `${applyResultMessages.changed({ keys: 'name' })} ${applyResultMessages.notChanged({ keys: 'description, tags' })}`,
    );
  });

  it('is not done when no setting is applied after the timeout', async () => {
    const itemAfter = await killedAtCall(update, () => undefined);
    assert.equal((await itemAfter(9 * 60_000)).status, 'running', 'Proxmox may still start the task');
    const item = await itemAfter(60_000);
    assert.deepEqual([item.status, item.outcome, item.reason], ['failed', 'refused', 'interrupted']);
    assert.match(
      item.message ?? '',
      messagePattern(applyResultMessages.interruptedNotApplied, { keys: 'name, description, tags' }),
    );
  });

  it('is unknown when the guest cannot be read', async () => {
    const itemAfter = await killedAtCall(update, () =>
      world.cluster.set('/nodes/pve1/qemu/106/pending', lostResponse()),
    );
    assert.equal((await itemAfter(10 * 60_000)).outcome, 'unknown');
  });

  it('stores no secrets, and verifies the other settings', async () => {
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
    const itemAfter = await killedAtCall(diff, () => setGuestConfig({ name: 'web-9' }));
    const item = await itemAfter(1_000);
    assert.deepEqual([item.outcome, item.message], ['done', applyResultMessages.changed({ keys: 'name' })]);
    assert.doesNotMatch(item.options_json ?? '', /hunter2/);
    assert.match(item.options_json ?? '', /"hidden":\["description"\]/);
  });

  it('reports a guest without its settings after a crash during the clone', async () => {
    const { cluster } = world;
    cluster.set(`${task}/status`, { status: 'running' });
    const itemAfter = await killedAtCall(clone, () => undefined, upid);
    assert.equal((await itemAfter(1_000)).upid, upid);
    cluster.setConfig('pve1', 'qemu', 140, { name: 'web-4', cores: 1 });
    cluster.set(`${task}/status`, { status: 'stopped', exitstatus: 'OK' });
    const item = await itemAfter(2_000);
    assert.deepEqual([item.status, item.outcome], ['failed', 'partly_done']);
    assert.match(item.message ?? '', messagePattern(applyResultMessages.createdWithoutSettings));
  });

  it('finds and records the task of a creation', async () => {
    const { cluster, clock } = world;
    const itemAfter = await killedAtCall(clone, () => {
      cluster.set('/nodes/pve1/tasks', [{ upid, type: 'qmclone', starttime: clock.now() / 1000 }]);
      cluster.set(`${task}/log`, [{ n: 1, t: 'create full clone of drive scsi0 (vm-140-disk-0)' }]);
      cluster.set(`${task}/status`, { status: 'running' });
    });
    const item = await itemAfter(2_000);
    assert.deepEqual([item.status, item.upid], ['running', upid]);
  });

  it('reports no guest when the VMID is still free after the timeout', async () => {
    const itemAfter = await killedAtCall(clone, () => undefined);
    const item = await itemAfter(11 * 60_000);
    assert.deepEqual([item.outcome, item.reason], ['refused', 'interrupted']);
    assert.match(
      item.message ?? '',
      messagePattern(applyResultMessages.interruptedNotCreated, { guest: /VM 140.*?/ }),
    );
  });
});

describe('an operation interrupted by a crash', () => {
  it('keeps its new owner and its task for as long as the guest takes', async () => {
    const clock = new FakeClock();
    const world = {
      cluster: new FakeCluster(),
      store: new MemoryStore(),
      journal: new MemoryJournal(),
      clock,
    };
    const { cluster, store } = world;
    cluster.setNodeClock('pve1', clock);
    const start = 'UPID:pve1:0001:0002:69200000:qmstart:105:root@pam:';
    cluster.tasksStartWithNextCall = true;
    const killSwitch = new KillSwitch(Number.POSITIVE_INFINITY, true);
    cluster.onWrite = async () => {
      killSwitch.isDead = true;
      return start;
    };
    cluster.set('/nodes/pve1/tasks', [{ upid: start, type: 'qmstart', starttime: clock.now() / 1000 }]);
    const path = `/nodes/pve1/tasks/${encodeURIComponent(start)}`;
    cluster.set(`${path}/log`, []);
    // The task has ended, and the guest is not up yet.
    cluster.set(`${path}/status`, { status: 'stopped', exitstatus: 'OK' });
    const first = startProcess('first', world, killSwitch);
    const steps = [{ operation: 'start', vmid: 105 }] as const;
    await first.operate.start(first.resolveCluster({ cluster: 'lab' }), actorNamed('mira'), {
      runUuid: 'run-1',
      steps,
      concurrency: 1,
    });
    await clock.advance(31_000);
    void startProcess('second', world).cleanup.runOnce();
    for (let polls = 0; polls < 8; polls += 1) {
      await clock.advance(10_000);
      assert.deepEqual(await store.runs.listAbandoned(clock.now()), [], `after ${polls * 10} s`);
    }
    const item = async () => (await store.runs.find('run-1'))?.items[0];
    assert.deepEqual([(await item())?.status, (await item())?.upid], ['running', start]);
    cluster.change(105, { status: 'running' });
    await clock.advance(2_000);
    assert.deepEqual([(await item())?.status, (await item())?.upid], ['succeeded', start]);
  });
});
