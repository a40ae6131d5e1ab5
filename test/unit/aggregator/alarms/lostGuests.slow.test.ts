import assert from 'node:assert/strict';
import { loadVanished } from '../../../../src/aggregator/collect/backups/backupInventory.ts';
import { toFleetStatus } from '../../../../src/cli/status/fleetStatus.ts';
import type { Attention } from '../../../../src/contract/alarms/attentionRoutes.ts';
import { lostGuestMessages as messages } from '../../../../src/domain/alarms/rules/lostGuestMessages.ts';
import { installMedia, local } from '../../../../src/simulator/world/defaultWorld/commonSpecs.ts';
import { attachBackups, reinstall } from '../../../../src/simulator/world/disasters.ts';
import { addGuest, removeGuest } from '../../../../src/simulator/world/guestLifecycle.ts';
import { addFiles } from '../../../../src/simulator/world/storageSpec.ts';
import { guestLives } from '../../../support/alarmLifecycle/guestLives.ts';
import { perform } from '../../../support/alarmLifecycle/scenario.ts';
import { pollIntervalMs, Site } from '../../../support/alarmLifecycle/site.ts';
import type { SiteOptions } from '../../../support/alarmLifecycle/siteOptions.ts';
import {
  dayMs,
  deleteBackups,
  destroy,
  endTask,
  migrate,
  rename,
  runBackups,
  setBackupJob,
} from '../../../support/alarmLifecycle/steps.ts';
import { enableAllWrites, planFor, recover, setPower } from '../../../support/recovery/recover.ts';

const inPlace = { source: 'sim', target: 'sim' };
const dismissals = '/fleet/clusters/sim/lost-guests/dismissals';
const auditor = { path: '/', privileges: ['Sys.Audit', 'VM.Audit', 'Datastore.Audit', 'Pool.Audit'] };
/** Covers one save of the guests. */
const saveMs = 140_000;

describe('lost guests', function () {
  this.timeout(120_000);
  let site: Site;
  afterEach(async () => {
    await site.dispose();
    assert.deepEqual(site.errors, []);
  });

  async function open(options: SiteOptions = {}, prepare?: () => unknown): Promise<void> {
    site = new Site({ nodes: 1, guests: 3, storage: 'local-zfs', ...options });
    await prepare?.();
    await site.start();
    await enableAllWrites(site);
    await site.run(saveMs);
  }
  async function lose(): Promise<void> {
    reinstall(site.actualState);
    await site.run(30_000);
  }
  const alarm = () => site.aggregator.alarms.all().find(({ kind }) => kind === 'guestsLost');
  const sent = () =>
    site.sent.flatMap(({ change, incident }) => (incident.alarm.kind === 'guestsLost' ? change : []));
  async function expectLost(...vmids: number[]): Promise<void> {
    await site.run(60_000);
    assert.deepEqual(alarm()?.guests.map(({ vmid }) => vmid) ?? [], vmids);
  }
  async function expectQuiet(): Promise<void> {
    await site.run(saveMs);
    assert.deepEqual([alarm(), sent()], [undefined, []]);
  }
  const create = (vmid: number, name: string) =>
    site.operatorApi.write('POST', '/nodes/sim-n01/qemu', { vmid, name, net0: 'virtio,bridge=vmbr0' });
  async function backUp(vmid: number): Promise<void> {
    await site.operatorApi.write('POST', '/nodes/sim-n01/vzdump', { vmid, storage: 'pbs', remove: 0 });
    await site.run(saveMs);
    await site.refresh();
    await site.run(saveMs);
  }
  const newestBackupOf = (vmid: number): string =>
    site.actualState.volumes.listByStorage('', 'pbs').findLast((row) => row.vmid === vmid)?.volid ??
    assert.fail();
  function restoreByHand(vmid: number, options = {}): Promise<unknown> {
    const archive = newestBackupOf(vmid);
    return site.operatorApi.write('POST', '/nodes/sim-n01/qemu', { vmid, archive, ...options });
  }

  it('are recovered with a setting that Proxbox changed shortly before the loss', async () => {
    await open({ guests: 6 });
    const { type: kind, vmid, onboot } = site.guests.find(({ type }) => type === 'lxc') ?? assert.fail();
    const diffs = [{ op: 'update', kind, payload: { vmid, node: site.nodes[0], onboot: !onboot } }];
    await site.request('POST', '/intent/apply?cluster=sim', { run_uuid: 'edit', diffs });
    await site.run(saveMs);
    await lose();
    assert.equal((await recover(site, inPlace)).state, 'succeeded');
    assert.equal(site.guest(vmid).onboot, !onboot);
  });

  it('are critical with a read-only token, and are named in the all-clear of the outage', async () => {
    await open({}, () => site.setPermissions([auditor]));
    await setPower(site, false, site.nodes, 120_000);
    reinstall(site.actualState);
    await setPower(site, true, site.nodes, 120_000);
    await expectLost(100, 101, 102);
    const { alarms, collector } = site.aggregator;
    assert.equal(toFleetStatus({ ...collector.snapshot(), alarms: [...alarms.all()] }, []).state, 'critical');
    assert.deepEqual(
      alarm()?.remedies?.map(({ command }) => command),
      ['proxbox recover --cluster sim --former-jobs', 'proxbox dismiss-lost --cluster sim'],
    );
    const end = site.sent.find(
      ({ change, incident }) => change === 'resolved' && incident.alarm.kind === 'unreachable',
    );
    assert.ok(end?.remaining.some(({ summary }) => summary === alarm()?.summary));
    site.setPermissions(null);
    await site.refresh();
    await recover(site, inPlace);
    await expectLost();
    assert.deepEqual(sent(), ['started', 'resolved']);
  });

  const fates = {
    'is lost': [lose, true],
    'is lost during an outage': [
      async () => {
        await setPower(site, false, site.nodes, 120_000);
        reinstall(site.actualState);
        await setPower(site, true, site.nodes, 120_000);
      },
      true,
    ],
    'is deleted': [() => perform(site, destroy(101)), undefined],
  } as const;
  for (const [fate, [end, isLost]] of Object.entries(fates))
    it(`${isLost ? 'do not resolve' : 'resolve'} the failed backup of a guest that ${fate}`, async () => {
      await open();
      await perform(site, runBackups({ errors: new Map([[101, 'broken pipe']]) }));
      await site.run(saveMs);
      await end();
      await site.refresh();
      await site.run(saveMs);
      assert.deepEqual(
        site.sent
          .filter(({ change, incident }) => change === 'resolved' && incident.alarm.kind === 'backupFailed')
          .map(({ isUnmonitored, harm }) => [isUnmonitored, harm?.includes('101')]),
        [[undefined, isLost]],
      );
    });

  it('include a VM that a failed overwrite has emptied, whose last backup is then protected', async () => {
    await open();
    await site.operatorApi.write('POST', '/nodes/sim-n01/qemu/100/status/stop', {});
    await backUp(100);
    const backups = site.actualState.volumes.listByStorage('', 'pbs').filter(({ vmid }) => vmid === 100);
    const intact = backups.at(-2)?.backup ?? assert.fail();
    Object.assign(backups.at(-1)?.backup ?? assert.fail(), { damage: 'data' });
    await restoreByHand(100, { force: 1 });
    await site.run(saveMs);
    await expectLost(100);
    assert.ok(backups.some(({ backup }) => backup?.isProtected));
    await restoreByHand(100, { force: 1, archive: backups.find(({ backup }) => backup === intact)?.volid });
    await site.run(saveMs);
    await expectLost();
  });

  it('have their backup protected soon after a job gets the guest with their VMID', async () => {
    await open();
    await perform(site, setBackupJob({ excludedVmids: [100] }));
    removeGuest(site.actualState, site.guest(100));
    await expectLost(100);
    await create(100, 'other');
    await site.run(250_000);
    const isProtected = () =>
      site.actualState.volumes.listByStorage('', 'pbs').some(({ backup }) => backup?.isProtected);
    assert.equal(isProtected(), false);
    await perform(site, setBackupJob({ excludedVmids: [] }));
    await site.run(60_000);
    assert.equal(isProtected(), true);
  });

  for (const isDeleted of [false, true])
    it(`${isDeleted ? 'omit a guest that is deleted' : 'include a guest that vanishes'} four polls after its creation`, async () => {
      await open();
      await create(103, 'new');
      await site.run(4 * pollIntervalMs);
      if (isDeleted) await perform(site, destroy(103));
      else reinstall(site.actualState);
      await site.run(saveMs);
      await expectLost(...(isDeleted ? [] : [100, 101, 102, 103]));
    });

  it('include a single guest, while the others of its node remain', async () => {
    await open();
    removeGuest(site.actualState, site.guest(101));
    await expectLost(101);
  });

  for (const isRecovered of [true, false])
    it(`are ${isRecovered ? 'resolved by a recovery' : 'not resolved by marking them as not needed'}`, async () => {
      await open();
      await lose();
      await expectLost(100, 101, 102);
      await (isRecovered ? recover(site, inPlace) : site.request('POST', dismissals, {}));
      await expectLost();
      const end = site.sent.findLast(({ incident }) => incident.alarm.kind === 'guestsLost');
      assert.deepEqual([end?.change, end?.isUnmonitored === true], ['resolved', !isRecovered]);
    });

  it('delay the all-clear while the tasks cannot be read', async () => {
    await open();
    await setPower(site, false, site.nodes, 120_000);
    reinstall(site.actualState);
    site.degrader.current = { reader: 'nodeTasks', mode: 'failed' };
    await setPower(site, true, site.nodes, 0);
    while (site.aggregator.alarms.all().some(({ kind }) => kind === 'unreachable')) await site.run(5_000);
    await site.run(30_000);
    assert.deepEqual(
      site.sent.filter(({ change }) => change === 'resolved'),
      [],
    );
    site.degrader.current = null;
    await expectLost(100, 101, 102);
  });

  it('include an only guest without a backup, as one problem with its attention item', async () => {
    await open({ guests: 1 }, () => perform(site, deleteBackups(100)));
    const { name } = site.guest(100);
    await lose();
    assert.ok(alarm()?.explanation.includes(messages.withoutBackup({ guests: name })));
    await site.request('POST', '/fleet/clusters/sim/attention/dismissals', { id: 'guestsLost' });
    const [item] = (await site.request<Attention>('GET', '/fleet/attention')).items.filter(
      ({ kind }) => kind === 'guestsLost',
    );
    assert.ok(item?.dismissed);
    assert.equal(alarm()?.acknowledgement, null);
  });

  it('outlast a partial recovery, a reused VMID, months, a restart and a second reinstallation', async () => {
    await open();
    await lose();
    await recover(site, { ...inPlace, only: [101, 102] });
    await create(100, 'other');
    await expectLost(100);
    await site.start(() => site.clock.sleep(100 * dayMs));
    await expectLost(100);
    await perform(site, destroy(100));
    await site.run(saveMs);
    await lose();
    await expectLost(100, 101, 102);
    await recover(site, inPlace);
    await expectLost();
    assert.deepEqual(
      sent().filter((change) => change !== 'worsened'),
      ['started', 'resolved'],
    );
  });

  /** Loses all guests, and then a new one with the VMID, name and MAC address of the first. */
  async function loseLookAlike(): Promise<void> {
    await open();
    const { name, config } = site.guest(100);
    await lose();
    await site.operatorApi.write('POST', '/nodes/sim-n01/qemu', {
      vmid: 100,
      name,
      net0: String(config.get('net0')),
    });
    await site.run(saveMs);
    await lose();
    await expectLost(100, 100, 101, 102);
  }

  it('that look alike stay recoverable from their backup after they are marked as not needed', async () => {
    await loseLookAlike();
    await site.request('POST', dismissals, {});
    const { guests } = await planFor(site, { ...inPlace, only: [100] });
    assert.deepEqual(
      guests.map(({ status }) => status),
      ['ready'],
    );
  });

  it('include a new guest that looks like one that is still lost', async () => {
    await loseLookAlike();
    await recover(site, inPlace);
    await expectLost(100);
    await site.request('POST', dismissals, {});
    await expectLost();
  });

  /** Replaces a lost container with a clone that has its VMID, name and MAC address, and whose task names no VMID. */
  async function cloneLookAlike(): Promise<number> {
    await open({ release: '8.4', guests: 6 });
    const { vmid, name, config } = site.guests.find(({ type }) => type === 'lxc') ?? assert.fail();
    const write = async (method: 'POST' | 'PUT', path: string, params: Record<string, string | number>) => {
      await site.operatorApi.write(method, `/nodes/sim-n01/lxc${path}`, params);
      await site.run(30_000);
    };
    await site.stop();
    reinstall(site.actualState, site.clock.now());
    await site.run(60_000);
    const template = installMedia.find(({ content }) => content === 'vztmpl') ?? assert.fail();
    addFiles(site.actualState, [{ ...local, files: [template] }], site.clock.now());
    await write('POST', '', {
      vmid: 110,
      ostemplate: `local:vztmpl/${template.name}`,
      rootfs: 'local-zfs:1',
    });
    await write('POST', '/110/clone', { newid: vmid, hostname: name, full: 1 });
    await write('PUT', `/${vmid}/config`, { net0: String(config.get('net0')) });
    await site.start();
    await site.run(saveMs);
    return vmid;
  }

  for (const isRecovered of [true, false])
    it(`include a clone that looks like a guest that ${isRecovered ? 'was recovered beside it' : 'is still lost'}`, async () => {
      const vmid = await cloneLookAlike();
      if (isRecovered) await recover(site, inPlace);
      await site.run(saveMs);
      await lose();
      await site.run(60_000);
      await recover(site, inPlace);
      await expectLost(vmid, 110);
    });

  it('include a clone that looks like a guest that was restored beside it by hand', async () => {
    const vmid = await cloneLookAlike();
    await guestLives(site, site, 'local-zfs').restore(newestBackupOf(vmid), 200);
    await site.run(saveMs);
    await site.refresh();
    await site.run(saveMs);
    await lose();
    await site.run(60_000);
    await recover(site, inPlace);
    await expectLost(vmid, 110);
  });

  for (const [what, name, keepsMac, start] of [
    ['MAC address', 'other', true, false],
    ['name but another address', undefined, false, true],
  ] as const)
    it(`${start ? 'start' : 'stay off'} beside a new VM with their ${what}`, async () => {
      await open();
      const lost = site.guest(100);
      const net0 = keepsMac ? String(lost.config.get('net0')) : 'virtio,bridge=vmbr0';
      await lose();
      await site.run(saveMs);
      await guestLives(site, site, 'local-zfs').create('qemu', 100, name ?? lost.name, { net0 });
      await site.run(saveMs);
      const { guests } = await planFor(site, { ...inPlace, only: [100] });
      assert.partialDeepStrictEqual(guests, [{ name: lost.name, status: 'ready', start }]);
    });

  it('do not get the backup of a clone that has taken their former VMID and looks like them', async () => {
    const vmid = await cloneLookAlike();
    const { name } = site.guest(vmid);
    await recover(site, inPlace);
    await backUp(vmid);
    await lose();
    await site.run(60_000);
    const alike = (await planFor(site, inPlace)).guests.filter((guest) => guest.name === name);
    assert.deepEqual(
      alike.map(({ status }) => status),
      ['ready', 'ready'],
    );
    assert.notDeepEqual(alike[0]?.backup, alike[1]?.backup);
  });

  /** Loses all guests, and puts one container back by hand, with its disks. */
  async function copyBack() {
    await open({ guests: 6 });
    const guest = site.guests.find(({ type }) => type === 'lxc') ?? assert.fail();
    const saved = { ...guest };
    const state = site.actualState;
    const disks = state.volumes.listByGuest(guest.vmid).filter(({ backup }) => !backup);
    await lose();
    await site.run(saveMs);
    for (const disk of disks) state.volumes.put(disk);
    state.guests.set(guest.vmid, Object.assign(guest, saved));
    state.store.guestNodes.set(guest.vmid, site.node(0).name);
    state.revision += 1;
    await site.run(saveMs);
    return guest;
  }

  for (const isRecovered of [true, false])
    it(`come back after a second loss if they were copied back by hand${isRecovered ? ', and recovered beside that' : ''}`, async () => {
      const guest = await copyBack();
      if (isRecovered) await recover(site, inPlace);
      await site.run(saveMs);
      await lose();
      await site.run(60_000);
      await recover(site, inPlace);
      await expectLost();
      assert.equal(site.guest(guest.vmid).name, guest.name);
    });

  it('get the backup that was made after they were copied back by hand', async () => {
    const { vmid } = await copyBack();
    await backUp(vmid);
    await lose();
    await site.run(60_000);
    const { guests } = await planFor(site, { ...inPlace, only: [vmid] });
    assert.deepEqual(
      guests.map(({ backup }) => backup),
      [newestBackupOf(vmid)],
    );
  });

  it('are offered a backup that was made unobserved after they were copied back by hand', async () => {
    const { vmid } = await copyBack();
    await site.stop();
    const newest = await guestLives(site).backUp(vmid);
    await lose();
    await site.start();
    await site.run(saveMs);
    const choices = { ...inPlace, only: [vmid] };
    const [proposed] = (await planFor(site, choices)).guests;
    assert.equal(proposed?.backups[0]?.volume, newest);
    assert.partialDeepStrictEqual(proposed.findings, [{ code: 'backup_not_newest' }]);
    const { guests } = await planFor(site, { ...choices, guests: [{ vmid, backup: newest }] });
    assert.partialDeepStrictEqual(guests, [{ status: 'ready', backup: newest }]);
  });

  it('are found if guests were restored and created before the host was reconnected', async () => {
    await open();
    const { name } = site.guest(100);
    site.degrader.current = { reader: 'resources', mode: 'failed' };
    await lose();
    await create(100, name);
    for (const vmid of [101, 102]) await restoreByHand(vmid);
    await site.run(saveMs);
    site.degrader.current = null;
    await site.start();
    await expectLost(100);
  });

  it('are back after restores in Proxmox, also with another VMID or address, and may then be deleted', async () => {
    await open();
    await lose();
    await restoreByHand(100);
    await restoreByHand(101, { vmid: 201 });
    await expectLost(102);
    await restoreByHand(102, { vmid: 202, unique: 1 });
    await expectLost();
    await perform(site, [100, 201, 202].map(destroy));
    await expectLost();
  });

  it('are back after a recovery on another cluster, but not after a drill', async () => {
    await open({ guests: 2 }, () => {
      site.addSpare({ nodes: 1, guests: 0 });
      attachBackups(site.spare.actualState, site.actualState, 'pbs');
    });
    await lose();
    await recover(site, inPlace, true);
    await expectLost(100, 101);
    await recover(site, { source: 'sim', target: 'spare' });
    await expectLost();
  });

  it('can be marked as not needed, stay recoverable, and can be lost again', async () => {
    await open();
    await lose();
    assert.equal((await site.send('POST', dismissals, { vmids: [100, 999] })).statusCode, 422);
    await site.request('POST', dismissals, { vmids: [100] });
    await expectLost(101, 102);
    assert.deepEqual((await planFor(site, inPlace)).guests.map(({ vmid }) => vmid).sort(), [101, 102]);
    assert.deepEqual(await site.request('POST', dismissals, {}), { vmids: [101, 102] });
    await site.start();
    await expectLost();
    assert.match((await site.send('GET', '/audit')).body, /lost_guests_dismiss/);
    await recover(site, { ...inPlace, only: [100] });
    await site.run(saveMs);
    await lose();
    await expectLost(100);
  });

  for (const [ageDays, vmids] of [
    [2, [100, 101, 102]],
    [40, []],
  ] as const)
    it(`that 0.7.0 saved ${ageDays} days ago are ${vmids.length > 0 ? 'reported' : 'only kept'}`, async () => {
      await open();
      await lose();
      await site.run(saveMs);
      const { backupInventories } = site.store;
      const stored = await loadVanished(backupInventories, 'sim');
      const lastSeenMs = site.clock.now() - ageDays * dayMs;
      const guests = stored.guests.map(({ loss: _loss, ...row }) => ({ ...row, lastSeenMs }));
      await backupInventories.save('vanished:sim', lastSeenMs, JSON.stringify({ ...stored, guests }));
      await site.start();
      await expectLost(...vmids);
      assert.equal((await planFor(site, inPlace)).guests.length, 3);
    });

  describe('do not include guests that were', () => {
    it('renamed, and then deleted', async () => {
      await open();
      await perform(site, [100, 101].map(rename));
      await expectQuiet();
      await perform(site, [100, 101].map(destroy));
      await expectQuiet();
      assert.deepEqual((await planFor(site, inPlace)).guests, []);
    });

    it('deleted while the aggregator was stopped', async () => {
      await open();
      await site.start(() => {
        const { tasks } = site.actualState;
        for (const guest of [...site.guests]) {
          tasks.finish(
            tasks.start('sim-n01', 'qmdestroy', String(guest.vmid), site.clock.now()),
            site.clock.now(),
            'OK',
          );
          removeGuest(site.actualState, guest);
        }
        site.clock.sleep(40 * dayMs);
      });
      await expectQuiet();
    });

    it('deleted and replaced at once', async () => {
      await open({ guests: 1 });
      await perform(site, destroy(100));
      await create(100, 'other');
      await expectQuiet();
    });

    it('deleted and replaced at once, under the same name', async () => {
      await open({ guests: 1 });
      for (const [index, livesMs] of [2_200, 3_100, 4_300, 6_000].entries()) {
        await create(300 + index, `twin${index}`);
        await site.run(livesMs);
        await perform(site, destroy(300 + index));
        await create(300 + index, `twin${index}`);
        await site.run(61_700);
      }
      await site.refresh();
      await site.run(600_000);
      await expectQuiet();
    });

    it("overwritten with their own backup, or with another guest's", async () => {
      await open();
      for (const vmid of [100, 101]) {
        await site.operatorApi.write('POST', `/nodes/sim-n01/qemu/${vmid}/status/stop`, {});
        await site.run(30_000);
        await restoreByHand(100, { vmid, force: 1 });
      }
      await expectQuiet();
    });

    it("overwritten with another guest's backup, and deleted before the next poll", async () => {
      await open();
      await site.operatorApi.write('POST', '/nodes/sim-n01/qemu/101/status/stop', {});
      await site.run(saveMs);
      await site.stop();
      await guestLives(site, site, 'local-zfs').restore(newestBackupOf(100), 101, { force: 1 });
      await guestLives(site).destroy(101);
      await site.start();
      await expectQuiet();
    });

    it('migrated, also to another cluster', async () => {
      await open({ nodes: 3, storage: 'nas' });
      await perform(site, [migrate(101, 0), endTask(102, 'qmigrate')]);
      removeGuest(site.actualState, site.guest(102));
      await expectQuiet();
    });

    it('hidden from the token for months', async () => {
      await open();
      site.setPermissions([{ path: '/', privileges: ['Sys.Audit', 'Datastore.Audit'] }]);
      await expectQuiet();
      site.clock.sleep(100 * dayMs);
      await expectQuiet();
      site.setPermissions(null);
      await expectQuiet();
    });

    it('left unfinished by a failed creation', async () => {
      await open({ guests: 0 });
      const guest = addGuest(site.actualState, {
        vmid: 100,
        type: 'lxc',
        node: 'sim-n01',
        lock: 'create',
        pool: null,
        nowMs: site.clock.now(),
      });
      await site.run(saveMs);
      removeGuest(site.actualState, guest);
      await expectQuiet();
    });
  });
});
