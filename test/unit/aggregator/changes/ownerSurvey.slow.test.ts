import assert from 'node:assert/strict';
import { changeServiceMessages } from '../../../../src/aggregator/changes/facts/changeServiceMessages.ts';
import type { ReclaimableSpace } from '../../../../src/contract/intent/reclaimableSpace.ts';
import type { FleetAlarm } from '../../../../src/contract/model/alarms/fleetAlarm.ts';
import type { GuestBackups } from '../../../../src/contract/model/guests/guestFacts.ts';
import type { FleetBackups } from '../../../../src/contract/model/storage/backupCoverage.ts';
import { type BackupList, ownerVmidOf, withFormerBackups } from '../../../../src/contract/operate/restore.ts';
import { sendDestroy } from '../../../../src/pve/pveClient.ts';
import { attachBackups, reinstall } from '../../../../src/simulator/world/disasters.ts';
import { addBackupServers, pullWithout } from '../../../support/alarmLifecycle/backupServerSteps.ts';
import { disableWrites } from '../../../support/alarmLifecycle/contradictions.ts';
import { guestLives } from '../../../support/alarmLifecycle/guestLives.ts';
import { operate } from '../../../support/alarmLifecycle/operate.ts';
import { previewRetention } from '../../../support/alarmLifecycle/retention.ts';
import { perform } from '../../../support/alarmLifecycle/scenario.ts';
import { Site } from '../../../support/alarmLifecycle/site.ts';
import { dayMs } from '../../../support/alarmLifecycle/steps.ts';
import { planFor, recover, setPower, watchSite } from '../../../support/recovery/recover.ts';

describe('the owners of backups', () => {
  let site: Site;
  let admin: ReturnType<typeof guestLives>;
  afterEach(() => site.dispose());

  async function open(
    kind: 'qemu' | 'lxc',
    { nodes = 1, hasSpare = false, hasServers = false } = {},
  ): Promise<string> {
    site = new Site({ nodes, guests: 0, addressing: 'everyNode', storage: 'local-lvm' });
    if (hasSpare) site.addSpare({ nodes: 1, guests: 0 });
    if (hasServers) await perform(site, addBackupServers);
    await watchSite(site);
    admin = guestLives(site);
    await admin.create(kind, 300, 'wiki');
    await admin.backUp(300);
    return admin.backUp(300);
  }
  async function report(): Promise<FleetBackups> {
    await site.run(130_000);
    return site.request<FleetBackups>('GET', '/fleet/backups');
  }
  async function usableCountOf(vmid: number, cluster = 'sim'): Promise<number> {
    const { copies = [] } =
      (await report()).guests.find((row) => row.vmid === vmid && row.cluster === cluster) ?? assert.fail();
    return copies.reduce((sum, { usableCount }) => sum + usableCount, 0);
  }
  async function isRaised(alarm = 'backupsExposed'): Promise<boolean> {
    await report();
    await site.run(360_000);
    const { alarms } = await site.request<{ alarms: FleetAlarm[] }>('GET', '/fleet/alarms');
    return alarms.some(({ kind }) => kind === alarm);
  }
  function addJob(fields = {}): void {
    site.actualState.backupJobs = [
      { id: 'all', storage: 'pbs', nextRunMs: site.clock.now() + dayMs, retention: 'keep-last=2', ...fields },
    ];
  }

  /** Gives the second cluster the first one's backups, under the same storage name. */
  function shareAsPbs(): void {
    for (const volume of site.actualState.volumes.listByStorage('', 'pbs'))
      site.spare.actualState.volumes.put({ ...volume });
  }

  for (const kind of ['qemu', 'lxc'] as const) {
    it(`counts them for a renumbered ${kind} guest with new IDs and a new name, but not for a clone`, async () => {
      const backup = await open(kind);
      await admin.restore(backup, 301, { unique: 1 });
      await admin.rename(301, 'docs');
      assert.deepEqual([await usableCountOf(300), await usableCountOf(301)], [2, 0]);
      await admin.destroy(300);
      assert.equal(await usableCountOf(301), 2);
      await admin.restore(await admin.backUp(301), 302, { unique: 1 });
      await admin.destroy(301);
      assert.equal(await usableCountOf(302), 3);
      admin.loseTaskLogs();
      await site.start();
      assert.equal(await usableCountOf(302), 3);
      await admin.create(kind, 300, 'wiki');
      await admin.backUp(300);
      assert.deepEqual([await usableCountOf(300), await usableCountOf(302)], [1, 3]);
    });

    it(`recovers a renumbered ${kind} guest from the backup of its former VMID`, async () => {
      const backup = await open(kind);
      await admin.restore(backup, 301, { unique: 1 });
      await admin.destroy(300);
      await report();
      reinstall(site.actualState);
      await report();
      assert.match(JSON.stringify(await planFor(site, { source: 'sim', target: 'sim' })), new RegExp(backup));
      await recover(site, { source: 'sim', target: 'sim' });
      assert.equal(await usableCountOf(301), 2);
    });

    it(`warns of a job that will prune a lost ${kind} guest, and protects only that guest's`, async () => {
      await open(kind);
      admin.lose(300);
      admin.loseTaskLogs();
      await admin.create(kind, 300, 'test');
      await admin.backUp(300);
      addJob({ isDisabled: true });
      assert.equal(await isRaised(), false);
      addJob();
      assert.equal(await isRaised(), true);
      const run = await operate(site, [{ verb: 'protect_backups', vmid: 300, options: { storage: 'pbs' } }]);
      assert.equal(run.overall, 'succeeded', JSON.stringify(run.results));
      assert.deepEqual(
        site.actualState.volumes.listByGuest(300).flatMap(({ backup }) => backup?.isProtected ?? []),
        [true, true, false],
      );
      assert.equal(await isRaised(), false);
    });
  }

  describe('that are at risk', () => {
    const sent = (kind: string) => site.sent.filter(({ incident }) => incident.alarm.kind === kind);
    const backups = () => site.actualState.volumes.listByGuest(300).filter(({ backup }) => backup);
    beforeEach(async () => {
      await open('lxc');
      admin.lose(300);
      admin.loseTaskLogs();
      await admin.create('lxc', 300, 'test');
      await admin.backUp(300);
      addJob();
      assert.equal(await isRaised(), true);
    });
    async function expectEnd(lostName: string | null): Promise<void> {
      assert.equal(await isRaised(), false);
      const [loss] = sent('backupsPruned');
      assert.deepEqual(
        loss?.incident.alarm.guests.map(({ name }) => name),
        lostName === null ? undefined : [lostName],
      );
      const end = sent('backupsExposed').at(-1);
      assert.deepEqual([end?.change, end?.harm], ['resolved', loss?.incident.alarm.summary]);
    }

    it('end in a reported loss if a retention removes them', async () => {
      await admin.backUp(300, { remove: 1, 'prune-backups': 'keep-last=1' });
      await expectEnd('wiki');
    });

    it("end in a reported loss if they are protected, and the present guest's only backup vanishes", async () => {
      const own = backups().at(-1) ?? assert.fail();
      for (const { backup } of backups()) if (backup) backup.isProtected = true;
      site.actualState.volumes.free(own);
      await expectEnd('test');
    });

    it('are resolved if they are protected before the retention runs', async () => {
      await operate(site, [{ verb: 'protect_backups', vmid: 300, options: { storage: 'pbs' } }]);
      await admin.backUp(300, { remove: 1, 'prune-backups': 'keep-last=1' });
      await expectEnd(null);
    });

    it('are resolved if a user deletes them', async () => {
      for (const { volid } of backups().slice(0, 2)) {
        await site.operatorApi[sendDestroy](
          `/nodes/sim-n01/storage/pbs/content/${encodeURIComponent(volid)}`,
        );
        await site.run(5_000);
      }
      await expectEnd(null);
    });

    it('announce a further guest', async () => {
      await admin.create('lxc', 301, 'files');
      await admin.backUp(301);
      admin.lose(301);
      await admin.create('lxc', 301, 'other');
      await isRaised();
      assert.deepEqual(
        sent('backupsExposed').map(({ incident }) => incident.alarm.guests.map(({ vmid }) => vmid)),
        [[300], [300, 301]],
      );
    });
  });

  it("protects the newest backup, and reports the others, at the storage's limit", async () => {
    await open('lxc');
    admin.lose(300);
    admin.loseTaskLogs();
    await admin.create('lxc', 300, 'test');
    site.storage('pbs').configuration['max-protected-backups'] = 1;
    const run = await operate(site, [{ verb: 'protect_backups', vmid: 300, options: { storage: 'pbs' } }]);
    assert.notEqual(run.overall, 'succeeded');
    assert.match(run.results[0]?.message ?? '', /max-protected-backups/);
    assert.ok(!run.results[0]?.message?.includes(changeServiceMessages.stepChangedNothing()));
    assert.deepEqual(
      site.actualState.volumes.listByGuest(300).flatMap(({ backup }) => backup?.isProtected ?? []),
      [false, true],
    );
  });

  for (const vmid of [300, 305])
    it(`takes no new container ${vmid} with a lost one's MAC address for its copy`, async () => {
      const backup = await open('lxc');
      const net0 = site.guest(300).config.get('net0') ?? '';
      await report();
      admin.lose(300);
      admin.loseTaskLogs();
      await report();
      await admin.create('lxc', vmid, 'wiki', { net0, start: 1 });
      await admin.backUp(vmid);
      assert.equal(await isRaised('guestsLost'), true);
      const choices = { source: 'sim', target: 'sim' };
      assert.partialDeepStrictEqual((await planFor(site, choices)).guests, [
        { status: 'ready', start: false, backup },
      ]);
      const started = await planFor(site, { ...choices, guests: [{ vmid: 300, start: true }] });
      assert.equal(started.guests[0]?.status, 'blocked');
      await recover(site, choices);
      assert.deepEqual(site.guests.map(({ status }) => status).sort(), ['running', 'stopped']);
      assert.deepEqual([await isRaised('guestsLost'), await isRaised('originalReturned')], [false, false]);
    });

  it('ends a loss after a restore with new IDs and a new name', async () => {
    const backup = await open('lxc');
    await report();
    reinstall(site.actualState);
    assert.equal(await isRaised('guestsLost'), true);
    await admin.restore(backup, 301, { unique: 1, hostname: 'docs' });
    assert.equal(await isRaised('guestsLost'), false);
  });

  it('does not end the loss of a guest when another with its name is restored', async () => {
    await open('lxc');
    await admin.create('lxc', 301, 'wiki');
    const ofNamesake = await admin.backUp(301);
    await report();
    reinstall(site.actualState);
    await report();
    await admin.restore(ofNamesake, 300);
    addJob();
    assert.deepEqual(
      [await isRaised('guestsLost'), await isRaised(), await usableCountOf(300)],
      [true, true, 1],
    );
  });

  it('lists backups to restore, and their synced copies, under their guest', async () => {
    const backup = await open('lxc', { hasServers: true });
    await admin.restore(backup, 301, { unique: 1 });
    await admin.destroy(300);
    await admin.create('lxc', 300, 'test');
    await admin.backUp(300);
    await perform(site, pullWithout());
    await site.run(1_800_000);
    assert.deepEqual([await usableCountOf(300), await usableCountOf(301)], [2, 4]);
    const ownersUnder = async (vmid: number) =>
      withFormerBackups(
        await site.request<BackupList>('GET', `/operate/clusters/sim/backups?vmid=${vmid}`),
      ).map(ownerVmidOf);
    assert.deepEqual(await ownersUnder(300), [300, 301, 301]);
    assert.deepEqual(await ownersUnder(301), [301, 301]);
    const { volumes } = site.actualState;
    volumes.free(volumes.listByGuest(300).find(({ volid }) => volid === backup) ?? assert.fail());
    const page = await site.request<GuestBackups>('GET', '/fleet/clusters/sim/guests/301/backups');
    assert.deepEqual(
      page.backups?.map(({ hasFormerVmid }) => hasFormerVmid),
      [true],
    );
  });

  it("previews a retention separately for a deleted guest and its VMID's new guest", async () => {
    await open('lxc');
    await admin.destroy(300);
    await admin.create('lxc', 300, 'test');
    await admin.backUp(300);
    addJob({ retention: 'keep-all=1' });
    await report();
    const change = { job: 'all', retention: 'keep-last=2' };
    assert.partialDeepStrictEqual((await previewRetention(site, change)).guests, [
      { name: 'wiki', is_other_guest: true, kept: 0, removed: 2 },
      { name: 'test', kept: 1, removed: 0 },
    ]);
  });

  it('warns about a renumbered guest until it has a backup under its new VMID', async () => {
    const backup = await open('lxc');
    await admin.restore(backup, 301);
    await admin.destroy(300);
    await admin.create('lxc', 300, 'test');
    addJob();
    assert.equal(await isRaised(), true);
    await admin.backUp(301);
    assert.equal(await isRaised(), false);
  });

  it('does not take a copy that was kept beside a lost guest for that guest', async () => {
    const backup = await open('qemu');
    await admin.restore(backup, 900);
    await admin.rename(900, 'staging');
    await admin.backUp(900);
    await admin.backUp(300);
    await report();
    reinstall(site.actualState);
    await report();
    await recover(site, { source: 'sim', target: 'sim', only: [900] });
    await admin.create('qemu', 300, 'new');
    addJob();
    assert.deepEqual(
      [await isRaised('guestsLost'), await isRaised(), await usableCountOf(900)],
      [true, true, 1],
    );
  });

  it('does not take an empty container with the old name and address for the lost one', async () => {
    await open('lxc');
    const net0 = site.guest(300).config.get('net0') ?? assert.fail();
    await report();
    admin.lose(300);
    await admin.create('lxc', 300, 'wiki');
    site.guest(300).config.set('net0', net0);
    assert.equal(await isRaised('guestsLost'), true);
  });

  it("notices another host's backup that is followed closely by an own one", async () => {
    await open('qemu');
    await disableWrites(site);
    addJob();
    await report();
    const foreign =
      site.actualState.volumes.find(site.node(0).name, await admin.backUp(300))?.backup ?? assert.fail();
    Object.assign(foreign, { config: foreign.config.replace(/ctime=\d+/, 'ctime=1') });
    admin.loseTaskLogs();
    await admin.backUp(300);
    assert.deepEqual([await isRaised(), await usableCountOf(300)], [true, 3]);
  });

  it('allows a retention once the guest that another host saved under the VMID is recovered', async () => {
    site = new Site({ nodes: 1, guests: 0, addressing: 'everyNode', storage: 'local-lvm' });
    site.addSpare({ nodes: 1, guests: 0 });
    await watchSite(site);
    await guestLives(site, site.spare).create('qemu', 300, 'build');
    await site.run(60_000);
    admin = guestLives(site);
    await admin.create('qemu', 300, 'wiki', { net0: 'virtio=BC:24:11:77:00:01,bridge=vmbr0' });
    const volume = site.actualState.volumes.find(site.node(0).name, await admin.backUp(300));
    Object.assign(volume?.backup ?? assert.fail(), { isProtected: true });
    shareAsPbs();
    const job = { id: 'own', storage: 'pbs', vmids: [300], retention: 'keep-all=1' };
    site.spare.actualState.backupJobs = [{ ...job, nextRunMs: site.clock.now() + dayMs }];
    await report();
    const refusal = async () =>
      (await previewRetention(site, { job: 'own', retention: 'keep-last=2' }, 'spare')).blocker?.code;
    assert.equal(await refusal(), 'shared_retention');
    await setPower(site, false, site.nodes);
    await recover(site, { source: 'sim', target: 'spare' });
    assert.equal(await refusal(), undefined);
  });

  it('counts the earlier backups of a guest that was migrated from another cluster', async () => {
    const backup = await open('qemu', { hasSpare: true });
    shareAsPbs();
    await guestLives(site, site.spare).restore(backup, 300);
    // A remote migration leaves only this task on its target, whose log is older than the backups.
    const { tasks } = site.spare.actualState;
    const node = site.spare.node(0).name;
    tasks.clear();
    for (const [type, id, atMs] of [
      ['startall', '', site.clock.now() - 30 * dayMs],
      ['qmtunnel', '300', site.clock.now()],
    ] as const)
      tasks.finish(tasks.start(node, type, id, atMs), atMs);
    await site.start();
    await report();
    await site.run(600_000);
    assert.equal(await usableCountOf(300, 'spare'), 2);
    const job = { id: 'all', storage: 'pbs', retention: 'keep-all=1' };
    site.spare.actualState.backupJobs = [{ ...job, nextRunMs: site.clock.now() + dayMs }];
    const { blocker } = await previewRetention(site, { job: 'all', retention: 'keep-last=2' }, 'spare');
    assert.equal(blocker, null);
  });

  it('refuses a retention while another host saves the same VMID, even if its backups are protected', async () => {
    await open('qemu');
    addJob({ retention: 'keep-all=1' });
    const foreign =
      site.actualState.volumes.find(site.node(0).name, await admin.backUp(300))?.backup ?? assert.fail();
    Object.assign(foreign, { config: foreign.config.replace(/ctime=\d+/, 'ctime=1'), isProtected: true });
    admin.loseTaskLogs();
    const blocker = async () =>
      (await previewRetention(site, { job: 'all', retention: 'keep-last=2' })).blocker;
    assert.equal((await blocker())?.code, 'shared_retention');
    site.clock.sleep(9 * dayMs);
    await site.run(60_000);
    assert.equal(await blocker(), null);
  });

  for (const [fate, isOffered] of [
    ['deleted', true],
    ['renumbered', true],
    ['copied and lost', false],
  ] as const)
    it(`${isOffered ? 'lets the user delete' : 'keeps'} the backup of a ${fate} guest whose VMID is used again`, async () => {
      const backup = await open('lxc');
      if (fate !== 'deleted') {
        await admin.restore(backup, 301);
        await admin.backUp(301);
      }
      await admin[isOffered ? 'destroy' : 'lose'](300);
      await admin.create('lxc', 300, 'test');
      const { volumes } = await site.request<ReclaimableSpace>(
        'GET',
        `/intent/clusters/sim/storages/pbs/reclaimable?backup=${encodeURIComponent(backup)}`,
      );
      assert.equal(volumes.length, Number(isOffered));
    });

  it('thins out and counts the backups of each guest that has had a VMID separately', async () => {
    await open('lxc');
    await disableWrites(site);
    await admin.restore(await admin.backUp(300), 301);
    await admin.destroy(300);
    await admin.create('lxc', 300, 'test');
    for (const vmid of [301, 300, 300, 300]) await admin.backUp(vmid);
    await report();
    const { thinned } = await site.request<ReclaimableSpace>(
      'GET',
      '/intent/clusters/sim/storages/pbs/reclaimable?thin=keep-last%3D2',
    );
    assert.match(thinned?.find(({ vmid }) => vmid === 301)?.volumes.join() ?? '', /\/300\//);
    assert.deepEqual(
      thinned?.map(({ vmid, kept, removed }) => [vmid, kept, removed]),
      [
        [300, 2, 1],
        [301, 3, 1],
      ],
    );
  });

  it('keeps the last backup of each container that had the same VMID and name', async () => {
    await open('lxc');
    for (let generation = 0; generation < 3; generation += 1) {
      await admin.destroy(300);
      await admin.create('lxc', 300, 'same');
      for (let count = 0; count < 2; count += 1) await admin.backUp(300);
    }
    await report();
    const { thinned = [] } = await site.request<ReclaimableSpace>(
      'GET',
      '/intent/clusters/sim/storages/pbs/reclaimable?thin=keep-last%3D1',
    );
    assert.deepEqual(
      thinned
        .filter(({ name }) => name === 'same')
        .map(({ is_other_guest = false, kept, removed }) => [is_other_guest, kept, removed])
        .sort(),
      [
        [false, 1, 1],
        [true, 1, 1],
        [true, 1, 1],
      ],
    );
  });

  it('tells a lost guest from its copy by their overlapping backups alone', async () => {
    const backup = await open('qemu');
    await admin.restore(backup, 900);
    admin.loseTaskLogs();
    const ofCopy = await admin.backUp(900);
    await admin.backUp(300);
    admin.lose(300);
    await admin.restore(ofCopy, 900, { force: 1 });
    await admin.create('qemu', 300, 'new');
    addJob();
    assert.equal(await isRaised(), true);
  });

  it('remembers a deletion after the task log is gone', async () => {
    await open('lxc');
    await report();
    await admin.destroy(300);
    await report();
    admin.loseTaskLogs();
    await admin.create('lxc', 300, 'test');
    addJob();
    assert.equal(await isRaised(), false);
  });

  it('counts them neither for a new container with the old name and address, nor for one of two copies', async () => {
    const backup = await open('lxc');
    const net0 = site.guest(300).config.get('net0') ?? assert.fail();
    await admin.destroy(300);
    await admin.create('lxc', 301, 'wiki');
    site.guest(301).config.set('net0', net0);
    assert.equal(await usableCountOf(301), 0);
    for (const vmid of [302, 303]) await admin.restore(backup, vmid, { unique: 1 });
    assert.deepEqual([await usableCountOf(302), await usableCountOf(303)], [0, 0]);
  });

  it('counts them for a recovered guest whose original is still listed', async () => {
    await open('qemu', { nodes: 3 });
    await report();
    const node = site.node(0).name;
    await setPower(site, false, [node], 180_000);
    await recover(site, {
      source: 'sim',
      target: 'sim',
      source_node: node,
      guests: [{ vmid: 300, new_vmid: 400 }],
    });
    assert.equal(await usableCountOf(400), 2);
  });

  it('counts them in another cluster once the original is deleted', async () => {
    const backup = await open('lxc', { hasSpare: true });
    await report();
    attachBackups(site.spare.actualState, site.actualState, 'pbs');
    await guestLives(site, site.spare).restore(`old-${backup}`, 400);
    assert.equal(await usableCountOf(400, 'spare'), 0);
    await admin.destroy(300);
    await site.run(600_000);
    assert.equal(await usableCountOf(400, 'spare'), 2);
  });

  describe('of a guest that was restored in another cluster with its VMID', () => {
    const share = (): void => attachBackups(site.spare.actualState, site.actualState, 'pbs');
    /** Returns the backups of the original before and after the restore, and that of the copy between them. */
    async function copyGuest(): Promise<string[]> {
      const before = await open('qemu', { hasSpare: true });
      await disableWrites(site);
      await report();
      share();
      const other = guestLives(site, site.spare);
      await other.restore(`old-${before}`, 300);
      const own = await other.backUp(300, { storage: 'old-pbs' });
      const after = await admin.backUp(300);
      share();
      await site.run(1_800_000);
      return [`old-${before}`, own, `old-${after}`];
    }

    it("counts none of the original's later backups, and warns of a job that prunes them", async () => {
      await copyGuest();
      assert.deepEqual([await usableCountOf(300), await usableCountOf(300, 'spare')], [3, 3]);
      const job = { id: 'all', storage: 'old-pbs', retention: 'keep-last=2' };
      site.spare.actualState.backupJobs = [{ ...job, nextRunMs: site.clock.now() + dayMs }];
      assert.equal(await isRaised(), true);
      guestLives(site, site.spare).loseTaskLogs();
      await site.start();
      assert.equal(await usableCountOf(300, 'spare'), 3);
    });

    it("deletes neither the original's backups nor the copy's newest", async () => {
      for (const backup of await copyGuest()) {
        const { volumes } = await site.request<ReclaimableSpace>(
          'GET',
          `/intent/clusters/spare/storages/old-pbs/reclaimable?backup=${encodeURIComponent(backup)}`,
        );
        assert.deepEqual(volumes, []);
      }
    });

    it('ends the alarm and the refusal once the original is deleted, also without its logs', async () => {
      const before = await open('qemu', { hasSpare: true });
      await disableWrites(site);
      await report();
      shareAsPbs();
      await guestLives(site, site.spare).restore(before, 300);
      await site.run(60_000);
      await admin.backUp(300);
      shareAsPbs();
      const job = { id: 'all', storage: 'pbs', retention: 'keep-last=2' };
      site.spare.actualState.backupJobs = [{ ...job, nextRunMs: site.clock.now() + dayMs }];
      await site.run(1_800_000);
      const refusal = async () =>
        (await previewRetention(site, { job: 'all', retention: 'keep-last=1' }, 'spare')).blocker?.code;
      assert.deepEqual([await isRaised(), await refusal()], [true, 'shared_retention']);
      await admin.destroy(300);
      await site.run(600_000);
      assert.deepEqual([await isRaised(), await refusal()], [false, undefined]);
      admin.loseTaskLogs();
      await site.start();
      assert.deepEqual([await isRaised(), await refusal()], [false, undefined]);
      assert.equal(await usableCountOf(300, 'spare'), 2);
    });

    it('recovers the copy from its own backup', async () => {
      const [, own] = await copyGuest();
      await report();
      reinstall(site.spare.actualState);
      await report();
      await admin.backUp(300);
      share();
      const { guests } = await planFor(site, { source: 'spare', target: 'spare' });
      assert.equal(guests[0]?.backup, own);
    });
  });

  it('gives no new guest the VMID of a lost one whose backups are not listed', async () => {
    await open('qemu');
    await admin.create('qemu', 100, 'mail');
    await report();
    reinstall(site.actualState);
    await report();
    await admin.create('qemu', 500, 'base');
    await operate(site, [{ verb: 'clone', vmid: 500, options: { name: 'copy' } }]);
    assert.deepEqual([...site.actualState.guests.keys()].sort(), [101, 500]);
  });
});
