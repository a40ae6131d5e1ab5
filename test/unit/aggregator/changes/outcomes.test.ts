import assert from 'node:assert/strict';
import { IntentService } from '../../../../src/aggregator/changes/intentService.ts';
import { nullLogger } from '../../../../src/base/logger.ts';
import type { IntentDiff } from '../../../../src/contract/intent/diff.ts';
import { HttpFailure } from '../../../../src/http/httpFailure.ts';
import { journalState } from '../../../../src/ui/activity/journalStates.ts';
import { FakeClock } from '../../../support/fakeClock.ts';
import { DeletionHarness, destroyUpid, mira, target, tom, wish } from './deletionHarness.ts';
import { actorNamed, FakeCluster, lost, settingsWith } from './fakeCluster.ts';
import { MemoryJournal, MemoryStore } from './memoryStore.ts';

const error = (message: string, httpStatus = 500) =>
  new HttpFailure('httpError', 'pve1', message, { httpStatus });

describe('the outcome of a change', () => {
  const upid = 'UPID:pve1:0001:0002:69200000:qmcreate:140:root@pam:';
  const create: IntentDiff = {
    op: 'create',
    kind: 'qemu',
    payload: { vmid: 140, node: 'pve1', name: 'web-4' },
  };
  const update: IntentDiff = {
    op: 'update',
    kind: 'qemu',
    payload: {
      vmid: 106,
      node: 'pve1',
      name: 'web-9',
      tags: ['web'],
      nics: [{ key: 'net0', model: 'virtio', bridge: 'vmbr0' }],
    },
  };
  let cluster: FakeCluster;

  beforeEach(() => {
    cluster = new FakeCluster();
  });

  const apply = async (diff: IntentDiff) => {
    const store = new MemoryStore();
    const clock = new FakeClock();
    const service = new IntentService({
      mayAct: () => Promise.resolve(true),
      clusters: [cluster],
      store,
      journal: new MemoryJournal(),
      settings: () => Promise.resolve(settingsWith()),
      clock,
      logger: nullLogger,
      owner: 'one',
    });
    await service.apply.start(cluster, actorNamed('mira'), { runUuid: 'r', planHash: null, diffs: [diff] });
    await clock.advance(130_000);
    const item = (await store.runs.find('r'))?.items[0];
    assert.ok(item);
    return item;
  };
  const pending = (rows: readonly object[]) => cluster.set('/nodes/pve1/qemu/106/pending', rows);
  const taskEnds = (exitstatus: string): void => {
    cluster.onWrite = async (write) => (write.method === 'POST' ? upid : cluster.take(write));
    cluster.set(`/nodes/pve1/tasks/${encodeURIComponent(upid)}/status`, { status: 'stopped', exitstatus });
  };

  it('is done when the guest has what was wanted', async () => {
    const item = await apply(update);
    assert.deepEqual([item.outcome, item.message], ['done', 'Changed name, tags, net0.']);
  });

  it('waits for the next start where Proxmox saved what a running guest cannot take', async () => {
    cluster.onWrite = async () => {
      pending([
        { key: 'name', value: 'web-9' },
        { key: 'tags', value: 'web' },
        { key: 'net0', pending: 'virtio=BC:24:11:00:00:09,bridge=vmbr0' },
      ]);
      return null;
    };
    const item = await apply(update);
    assert.deepEqual([item.outcome, item.status], ['waits_for_restart', 'succeeded']);
    assert.equal(item.message, 'Changed name, tags. net0 waits for the next start of the guest.');
  });

  it('names what was changed and what was not when Proxmox took a part', async () => {
    cluster.onWrite = async () => {
      pending([{ key: 'name', value: 'web-9' }]);
      throw error('hotplug problem');
    };
    const item = await apply(update);
    assert.deepEqual([item.outcome, item.status], ['partly_done', 'failed']);
    assert.equal(item.message, 'Changed name. Not changed: tags, net0. Proxmox: hotplug problem.');
  });

  it('says that a refused change is saved and will apply itself', async () => {
    cluster.onWrite = async () => {
      pending([
        { key: 'name', value: 'web-01', pending: 'web-9' },
        { key: 'tags', pending: 'web' },
        { key: 'net0', pending: 'virtio,bridge=vmbr0' },
      ]);
      throw error('hotplug problem');
    };
    const item = await apply(update);
    assert.equal(item.outcome, 'waits_for_restart');
    assert.match(item.message ?? '', /name, tags, net0 wait for the next start.*hotplug problem/);
  });

  it('is refused where nothing was changed', async () => {
    for (const status of [400, 500]) {
      cluster.onWrite = () => Promise.reject(error('no', status));
      const item = await apply(update);
      assert.deepEqual([item.outcome, item.message], ['refused', 'Proxmox: no. Nothing was changed.']);
    }
  });

  it('is not known where the guest cannot be read after the change', async () => {
    cluster.onWrite = async () => {
      cluster.set('/nodes/pve1/qemu/106/pending', error('no quorum'));
      return null;
    };
    const item = await apply(update);
    assert.deepEqual([item.outcome, item.status], ['unknown', 'outcome_unknown']);
  });

  it('of a new guest tells warnings, a clean refusal and what is left', async () => {
    taskEnds('WARNINGS: 2');
    const warned = await apply(create);
    assert.deepEqual([warned.outcome, warned.status], ['done_with_warnings', 'succeeded']);
    assert.match(warned.message ?? '', /2 warnings/);
    taskEnds('no space left');
    assert.deepEqual((await apply(create)).outcome, 'refused');
    cluster.onWrite = async () => {
      cluster.hidden.add(140);
      cluster.setConfig('pve1', 'qemu', 140, { lock: 'create' });
      return upid;
    };
    const left = await apply(create);
    assert.deepEqual([left.outcome, left.status], ['partly_done', 'failed']);
    assert.match(left.message ?? '', /Guest 140 is there on pve1, locked \(create\)/);
  });

  it('of a new guest never says that none was made while there is one', async () => {
    const happens = (config: object) => {
      cluster.onWrite = async () => {
        cluster.hidden.add(140);
        cluster.setConfig('pve1', 'qemu', 140, config);
        throw error('got timeout');
      };
    };
    happens({ lock: 'create' });
    const begun = await apply(create);
    assert.equal(begun.outcome, 'partly_done');
    assert.match(begun.message ?? '', /locked \(create\) and half made/);
    cluster.hidden.clear();
    happens({ name: 'web-4' });
    const same = await apply(create);
    assert.match(same.message ?? '', /may be half made, or somebody else's: look at it/);
    assert.doesNotMatch(same.message ?? '', /Remove it/);
  });

  it('of a new guest names the settings that it did not get', async () => {
    taskEnds('OK');
    cluster.onWrite = async ({ method }) => {
      if (method === 'POST') return upid;
      cluster.set('/nodes/pve1/qemu/140/pending', [{ key: 'cores', value: 4 }]);
      throw error('hotplug problem');
    };
    const payload = { vmid: 140, node: 'pve1', name: 'web-4', template_vmid: 9000, cores: 4, tags: ['web'] };
    const item = await apply({ ...create, payload });
    assert.equal(item.outcome, 'partly_done');
    assert.equal(
      item.message,
      'The guest was made. Changed cores. Not changed: tags. Proxmox: hotplug problem.',
    );
  });

  describe('of a larger disk', () => {
    const grow: IntentDiff = {
      op: 'update',
      kind: 'qemu',
      payload: { vmid: 105, node: 'pve1', disk_gb: 64 },
    };

    it('is looked up at the guest where the list of tasks proves nothing', async () => {
      cluster.set('/nodes/pve1/tasks', []);
      cluster.onWrite = async () => {
        cluster.setConfig('pve1', 'qemu', 105, { scsi0: 'local-lvm:vm-105-disk-0,size=64G' });
        throw error('got timeout');
      };
      assert.equal((await apply(grow)).outcome, 'done');
    });

    it('is not known when its worker died', async () => {
      taskEnds('unexpected status');
      cluster.onWrite = async () => upid;
      const item = await apply(grow);
      assert.equal(item.outcome, 'unknown');
      assert.match(item.message ?? '', /worker of its task died, and scsi0 has its former size/);
    });
  });

  it('of a new guest follows the task that Proxmox began before it answered with an error', async () => {
    cluster.tasksStartWithNextCall = true;
    taskEnds('OK');
    cluster.set('/nodes/pve1/tasks', [{ upid, type: 'qmcreate' }]);
    cluster.onWrite = async () => {
      cluster.setConfig('pve1', 'qemu', 140, { name: 'web-4' });
      throw error("can't lock file '.active.lock' - got timeout");
    };
    const item = await apply(create);
    assert.deepEqual([item.outcome, item.upid], ['done', upid]);
  });
});

describe('the outcome of an order without an answer', () => {
  const orderedFor = async (waitMs: number, then: (cluster: FakeCluster) => void = () => undefined) => {
    const { cluster, clock, service, store } = new DeletionHarness();
    cluster.onWrite = () => Promise.reject(lost());
    const steps = [{ verb: 'start', vmid: 105 }] as const;
    await service.operate.start(cluster, actorNamed('mira'), { runUuid: 'r', steps, atOnce: 1 });
    await clock.advance(waitMs);
    then(cluster);
    await clock.advance(2_000);
    return (await store.runs.find('r'))?.items[0];
  };

  it('is what the guest shows, also when Proxmox begins with it later', async () => {
    const item = await orderedFor(60_000, (cluster) => cluster.change(105, { status: 'running' }));
    assert.deepEqual([item?.status, item?.outcome], ['succeeded', 'done']);
  });

  it('is not known, and never "nothing was done", while Proxmox may still begin', async () => {
    const item = await orderedFor(150_000);
    assert.equal(item?.outcome, 'unknown');
    assert.match(item?.message ?? '', /no task for it yet\. It is stopped on pve1\. Look at it/);
  });
});

describe('the outcome of a destroy', () => {
  let harness: DeletionHarness;

  beforeEach(async () => {
    harness = new DeletionHarness();
    await harness.approved();
  });

  const gone = (): void => harness.cluster.change(105, null);
  const ended = async (exitstatus: string | undefined, then: () => void = () => undefined) => {
    await harness.service.executor.execute(1, tom, target);
    then();
    harness.taskIs({ status: 'stopped', exitstatus });
    await harness.clock.advance(5_000);
    const { state, outcome, error: why, warning } = await harness.record();
    return { state, outcome, text: why ?? warning ?? '' };
  };

  it('is done with warnings when disks may be left', async () => {
    const end = await ended('WARNINGS: 1', gone);
    assert.deepEqual([end.state, end.outcome], ['succeeded', 'done_with_warnings']);
    assert.match(end.text, /1 warning. Disks may be left: read the task's log/);
  });

  it('names the disks that Proxmox could not remove, also where it calls that a good end', async () => {
    const line = "Could not remove disk 'local-lvm:vm-105-disk-0', check manually: lvremove error";
    harness.cluster.set(`/nodes/pve1/tasks/${encodeURIComponent(destroyUpid)}/log`, [{ n: 1, t: line }]);
    const end = await ended('OK', gone);
    assert.deepEqual([end.state, end.outcome], ['succeeded', 'done_with_warnings']);
    assert.match(end.text, /could not remove local-lvm:vm-105-disk-0/);
  });

  it('is no failure when the guest is gone, whatever its task ended with', async () => {
    for (const status of ['cleanup of replication failed', undefined]) {
      const end = await ended(status, gone);
      assert.deepEqual([end.state, end.outcome], ['succeeded', 'done_with_warnings']);
      harness = new DeletionHarness();
      await harness.approved();
    }
  });

  it('names the entry that is left when the disks are gone', async () => {
    const end = await ended('got timeout', () =>
      harness.cluster.setConfig('pve1', 'qemu', 105, { name: 'db-01', vmgenid: 'a-105', lock: 'destroyed' }),
    );
    assert.deepEqual([end.state, end.outcome], ['failed', 'partly_done']);
    assert.match(end.text, /disks of guest 105 are gone and its entry is left on pve1/);
    const [entry] = (await harness.journal.list({ action: 'deletion_request_execute' })).entries;
    assert.ok(entry);
    assert.deepEqual([entry.message, journalState(entry).label], [end.text, 'partly done']);
  });

  it('is none when the guest is still there, and not known when the worker died', async () => {
    const refused = await ended('VM is locked (backup)');
    assert.deepEqual([refused.state, refused.outcome], ['approved', null]);
    assert.match(refused.text, /is locked.*nothing was destroyed/);
    harness = new DeletionHarness();
    await harness.approved();
    const died = await ended('unexpected status');
    assert.deepEqual([died.state, died.outcome], ['failed', 'unknown']);
    assert.match(died.text, /is not known/);
  });

  describe('that broke off with the configuration as it was', () => {
    const disks = ['local-lvm:vm-105-disk-0', 'ceph:vm-105-disk-1'];
    beforeEach(async () => {
      harness = new DeletionHarness();
      const config = harness.cluster.answers.get('/nodes/pve1/qemu/105/config') as object;
      harness.cluster.setConfig('pve1', 'qemu', 105, {
        ...config,
        scsi1: 'ceph:vm-105-disk-1,size=8G',
        ide2: 'local:iso/debian.iso,media=cdrom',
      });
      await harness.approved();
    });
    /** What the storages list afterwards; `null` where the token sees no disks. */
    const endedWith = (listed: readonly string[] | null) =>
      ended("unable to open file '/etc/pve/nodes/pve1/qemu-server/105.conf.tmp' - Permission denied", () => {
        for (const storage of ['local-lvm', 'ceph']) {
          const path = `/storage/${storage}`;
          const rights = { [listed === null ? 'Datastore.Audit' : 'Datastore.Allocate']: 1 };
          harness.cluster.set(`/access/permissions?path=${encodeURIComponent(path)}`, { [path]: rights });
          harness.cluster.set(
            `/nodes/pve1${path}/content?vmid=105`,
            (listed ?? []).filter((volid) => volid.startsWith(storage)).map((volid) => ({ volid })),
          );
        }
      });

    it('is told by the disks that are left', async () => {
      const part = await endedWith(disks.slice(1));
      assert.deepEqual([part.state, part.outcome], ['failed', 'partly_done']);
      assert.match(part.text, /scsi0 is gone, and scsi1, its entry are left/);
    });

    it('has taken all disks when none is left', async () => {
      const all = await endedWith([]);
      assert.deepEqual([all.state, all.outcome], ['failed', 'partly_done']);
      assert.match(all.text, /scsi0, scsi1 are gone, and its entry is left/);
    });

    it('leaves the approval when every disk is there', async () => {
      assert.equal((await endedWith(disks)).state, 'approved');
    });

    it('is not known to who sees no disks', async () => {
      const unreported = await endedWith(null);
      assert.deepEqual([unreported.state, unreported.outcome], ['failed', 'unknown']);
      assert.match(unreported.text, /whether its disks are all there was not reported/);
    });
  });

  it('waits for a guest that cannot be read when its task failed', async () => {
    const status = harness.cluster.answers.get('/cluster/status');
    const end = await ended('got timeout', () => {
      gone();
      harness.cluster.hidden.add(105);
      harness.cluster.set('/cluster/status', error('no answer in time'));
    });
    assert.equal(end.state, 'executing');
    harness.cluster.set('/cluster/status', status);
    harness.cluster.hidden.clear();
    await harness.clock.advance(5_000);
    assert.deepEqual((await harness.record()).outcome, 'done_with_warnings');
  });

  it('is not known when the guest of a failed task stays unreadable', async () => {
    const end = await ended('got timeout', () =>
      harness.cluster.set('/cluster/status', error('no answer in time')),
    );
    assert.equal(end.state, 'executing');
    await harness.clock.advance(15 * 60_000);
    const record = await harness.record();
    assert.deepEqual([record.state, record.outcome], ['failed', 'unknown']);
    assert.match(record.error ?? '', /got timeout/);
  });

  it('is followed when it runs although Proxmox answered with an error', async () => {
    harness.cluster.tasksStartWithNextCall = true;
    harness.cluster.onDestroy = () => Promise.reject(error('got lock timeout'));
    harness.tasksAre([{ upid: destroyUpid, type: 'qmdestroy', starttime: harness.clock.now() / 1000 }]);
    const execution = harness.service.executor.execute(1, tom, target);
    await harness.clock.advance(3_000);
    assert.equal((await execution).state, 'executing');
    gone();
    harness.taskIs({ status: 'stopped', exitstatus: 'OK' });
    await harness.clock.advance(5_000);
    assert.deepEqual(
      [(await harness.record()).state, (await harness.record()).upid],
      ['succeeded', destroyUpid],
    );
  });

  it('is not called undone after an error where the list of tasks proves nothing', async () => {
    harness.cluster.answers.delete('/nodes/pve1/time');
    harness.cluster.onDestroy = () => Promise.reject(error('got lock timeout'));
    const execution = harness.service.executor.execute(1, tom, target);
    await harness.clock.advance(3_000);
    assert.equal((await execution).state, 'executing');
    gone();
    await harness.clock.advance(3_000);
    assert.equal((await harness.record()).state, 'succeeded');
  });

  describe('that a stopped server did not send', () => {
    const stoppedAt = async (agoMs: number) => {
      const record = await harness.record();
      const nowMs = harness.clock.now();
      await harness.store.deletions.change(
        record,
        {
          state: 'executing',
          executed_by: 'tom',
          executed_at_ms: nowMs - agoMs,
          lease_owner: 'dead',
          lease_expires_at_ms: 0,
        },
        null,
      );
      await harness.service.keeper.round();
      await harness.clock.advance(1_000);
      return harness.record();
    };

    it('goes on, with a look at the guest', async () => {
      assert.equal((await stoppedAt(30_000)).destroy_sent_at_ms !== null, true);
      assert.equal(harness.cluster.destroys.length, 1);
    });

    const held: readonly (readonly [string, RegExp, () => void, () => void])[] = [
      [
        'its cluster is away',
        /cannot be read/,
        () => harness.cluster.set('/cluster/status', error('no route to host')),
        () => harness.cluster.set('/cluster/status', quorate),
      ],
      [
        'its cluster is not quorate',
        /not known to be quorate/,
        () => harness.cluster.set('/cluster/status', [{ type: 'cluster', quorate: 0 }]),
        () => harness.cluster.set('/cluster/status', quorate),
      ],
      [
        'the guest is locked',
        /is locked \(backup\)/,
        () => harness.cluster.change(105, { lock: 'backup' }),
        () => harness.cluster.change(105, { lock: undefined }),
      ],
    ];
    const quorate = new FakeCluster().answers.get('/cluster/status');
    for (const [what, reason, happens, passes] of held)
      it(`stays approved while ${what}, says so, and goes on after that`, async () => {
        happens();
        const record = await stoppedAt(30_000);
        assert.deepEqual([record.state, record.authorizer, record.executed_by], ['approved', 'tom', 'tom']);
        assert.match(record.error ?? '', reason);
        const steps = await harness.store.deletions.history(1);
        await harness.service.keeper.round();
        await harness.clock.advance(1_000);
        assert.deepEqual(await harness.store.deletions.history(1), steps, 'the same is not said again');
        passes();
        await harness.service.keeper.round();
        await harness.clock.advance(1_000);
        assert.deepEqual([(await harness.record()).state, harness.cluster.destroys.length], ['executing', 1]);
      });

    const stopped: readonly (readonly [string, RegExp, () => void, () => void])[] = [
      [
        'the guest runs by now',
        /is running/,
        () => harness.cluster.change(105, { status: 'running' }),
        () => harness.cluster.change(105, { status: 'stopped' }),
      ],
      [
        'the key of who gave the order was revoked',
        /^tom gave the order and has no key any more/,
        () => {
          harness.hasKeys = false;
        },
        () => {
          harness.hasKeys = true;
        },
      ],
      [
        'writing was switched off',
        /./,
        () => (harness.settings = settingsWith({ writesEnabled: false })),
        () => (harness.settings = settingsWith()),
      ],
    ];
    for (const [what, reason, happens, passes] of stopped)
      it(`stays approved for a person to execute when ${what}`, async () => {
        happens();
        const record = await stoppedAt(30_000);
        assert.deepEqual([record.state, record.authorizer, record.executed_by], ['approved', 'tom', null]);
        assert.match(record.error ?? '', reason);
        passes();
        await harness.service.keeper.round();
        await harness.clock.advance(1_000);
        assert.equal(harness.cluster.destroys.length, 0, 'nobody gave another order');
        const again = await harness.service.executor.execute(1, tom, target);
        assert.deepEqual([again.state, again.error, harness.cluster.destroys.length], ['executing', null, 1]);
      });

    it('does not go on when its approval no longer counts', async () => {
      harness = new DeletionHarness();
      harness.settings = settingsWith({ selfApprovalAllowed: true });
      await harness.service.deletions.request(harness.cluster, mira, wish);
      const both = actorNamed('mira', ['view', 'authorize_deletion_request']);
      await harness.service.deletions.approve(1, both, target);
      harness.settings = settingsWith();
      const { state, error: why } = await stoppedAt(30_000);
      assert.deepEqual([state, harness.cluster.destroys.length], ['approved', 0]);
      assert.match(why ?? '', /approved by the person who asked for it, which no longer counts/);
    });

    it('stays approved for a person when its cluster was away too long', async () => {
      harness.cluster.set('/cluster/status', error('no route to host'));
      await stoppedAt(30_000);
      await harness.clock.advance(15 * 60_000);
      await harness.service.keeper.round();
      await harness.clock.advance(1_000);
      const { state, executed_by: orderedBy, error: why } = await harness.record();
      assert.deepEqual([state, orderedBy], ['approved', null]);
      assert.match(why ?? '', /no route to host.*15 minutes old by now. Execute it again/);
    });

    it('stays approved and waits for a person when the order is old', async () => {
      const record = await stoppedAt(3_600_000);
      assert.deepEqual([record.state, record.authorizer], ['approved', 'tom']);
      assert.deepEqual(harness.cluster.destroys, []);
    });
  });
});
