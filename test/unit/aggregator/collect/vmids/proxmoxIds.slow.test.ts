import assert from 'node:assert/strict';
import { uniqueVmidsCommand } from '../../../../../src/contract/config/pveumCommands.ts';
import type { PlanReply } from '../../../../../src/contract/intent/plan.ts';
import type { FleetAlarm } from '../../../../../src/contract/model/alarms/fleetAlarm.ts';
import type { FleetBackups } from '../../../../../src/contract/model/storage/backupCoverage.ts';
import { registrationIn } from '../../../../../src/simulator/world/guestUid.ts';
import { type ReleaseName, releaseOf } from '../../../../../src/simulator/world/release.ts';
import { guestLives } from '../../../../support/alarmLifecycle/guestLives.ts';
import { Site } from '../../../../support/alarmLifecycle/site.ts';
import { watchSite } from '../../../../support/recovery/recover.ts';

describe("Proxmox's own IDs", function () {
  this.timeout(120_000);
  let site: Site;
  let admin: ReturnType<typeof guestLives>;
  afterEach(() => site.dispose());

  const net0 = 'name=eth0,bridge=vmbr0,hwaddr=BC:24:11:00:00:01';
  async function start(release: ReleaseName, kind: 'qemu' | 'lxc' = 'lxc'): Promise<void> {
    site = new Site({ nodes: 1, guests: 0, storage: 'local-zfs', release });
    admin = guestLives(site, site, 'local-zfs');
    await admin.create(kind, 100, 'wiki', kind === 'lxc' ? { net0 } : {});
    await watchSite(site);
    await site.run(120_000);
  }
  const uidOf = (vmid: number) => registrationIn(site.guest(vmid).config)?.uid;

  for (const kind of ['qemu', 'lxc'] as const)
    it(`keep the first edit of a ${kind} guest after an upgrade in its history`, async () => {
      await start('9.2', kind);
      const countEdits = async () => {
        const { events } = await site.request<{ events: { kind: string }[] }>(
          'GET',
          '/fleet/history?cluster=sim&vmid=100',
        );
        return events.filter((event) => event.kind === 'config').length;
      };
      assert.equal(await countEdits(), 0);
      site.actualState.release = releaseOf('9.3');
      await admin.rename(100, 'docs');
      await site.run(180_000);
      assert.ok(uidOf(100));
      assert.equal(await countEdits(), 1);
    });

  it('tie an exported entry to its container, and not to a new one with its MAC address', async () => {
    await start('9.3');
    const { text } = await site.request<{ text: string }>('GET', '/intent/clusters/sim/document?vmids=100');
    const identity = `uid=${uidOf(100)}`;
    assert.ok(text.includes(identity), text);
    const isBlocked = async () => {
      const diffs = [{ op: 'update', kind: 'lxc', payload: { vmid: 100, identity, cores: 2 } }];
      const plan = await site.request<{ verdicts: { verdict: string }[] }>('POST', '/intent/plan', {
        cluster: 'sim',
        diffs,
      });
      return plan.verdicts[0]?.verdict === 'blocked';
    };
    const backup = await admin.backUp(100);
    await admin.destroy(100);
    await admin.restore(backup, 100);
    assert.equal(await isBlocked(), false);
    await admin.destroy(100);
    await admin.create('lxc', 100, 'wiki', { net0 });
    assert.equal(await isBlocked(), true);
  });

  for (const kind of ['qemu', 'lxc'] as const)
    it(`leave a ${kind} guest its backups after an older node has dropped its uid`, async () => {
      await start('9.3', kind);
      await admin.backUp(100);
      await site.run(240_000);
      const uid = uidOf(100);
      site.guest(100).config.delete('meta');
      site.guest(100).config.set('cores', '3');
      await site.run(900_000);
      const { events } = await site.request<{ events: { kind: string }[] }>(
        'GET',
        '/fleet/history?cluster=sim&vmid=100',
      );
      assert.equal(events.filter((event) => event.kind === 'config').length, 1);
      await admin.rename(100, 'wiki');
      await site.run(600_000);
      assert.notEqual(uidOf(100) ?? uid, uid);
      assert.deepEqual(
        site.aggregator.alarms.all().filter((alarm) => alarm.kind === 'guestsLost'),
        [],
      );
      const { guests } = await site.request<FleetBackups>('GET', '/fleet/backups');
      assert.equal(guests[0]?.copies?.[0]?.usableCount, 1);
    });

  for (const isOwnBackup of [true, false])
    it(`${isOwnBackup ? 'keep' : 'end'} an entry's tie after an overwrite with ${isOwnBackup ? 'its own' : "another guest's"} backup`, async () => {
      await start('9.3');
      await admin.create('lxc', 101, 'mail', { net0: net0.replace(/01$/, '02') });
      await site.run(120_000);
      const exportIdentity = async () => {
        const { text } = await site.request<{ text: string }>(
          'GET',
          '/intent/clusters/sim/document?vmids=100',
        );
        return /identity: ["']?([^\s"']+)/.exec(text)?.[1] ?? assert.fail(text);
      };
      const isBlocked = async (identity: string) => {
        const diffs = [{ op: 'update', kind: 'lxc', payload: { vmid: 100, identity, cores: 2 } }];
        const { verdicts } = await site.request<PlanReply>('POST', '/intent/plan', { cluster: 'sim', diffs });
        return verdicts[0]?.verdict === 'blocked';
      };
      const before = await exportIdentity();
      await admin.restore(await admin.backUp(isOwnBackup ? 100 : 101), 100, {
        force: 1,
        'allow-identity-mismatch': 1,
      });
      await site.run(120_000);
      assert.equal(before, `uid=${uidOf(100)}`);
      assert.deepEqual(
        [await isBlocked(before), await isBlocked(await exportIdentity())],
        [!isOwnBackup, false],
      );
    });

  for (const [release, isEnforced, isOffered] of [
    ['9.3', false, true],
    ['9.3', true, false],
    ['9.2', false, false],
  ] as const)
    it(`${isOffered ? 'are' : 'are not'} offered as unique VMIDs on ${release}${isEnforced ? ' again' : ''}`, async () => {
      await start(release);
      await site.request('PATCH', '/intent/settings', { netbox_to_proxmox_enabled: false });
      await admin.backUp(100);
      await site.run(180_000);
      admin.lose(100);
      await site.run(120_000);
      await admin.create('lxc', 100, 'other');
      if (isEnforced) site.actualState.nextId = { unique: 1, enforce: 1 };
      const nextRunMs = site.clock.now() + 86_400_000;
      site.actualState.backupJobs = [{ id: 'all', storage: 'pbs', nextRunMs, retention: 'keep-last=1' }];
      await site.refresh();
      await site.run(240_000);
      const { alarms } = await site.request<{ alarms: FleetAlarm[] }>('GET', '/fleet/alarms');
      const { remedies = [] } = alarms.find(({ kind }) => kind === 'backupsExposed') ?? assert.fail();
      assert.equal(
        remedies.some(({ command }) => command === uniqueVmidsCommand),
        isOffered,
      );
    });

  it('count no backup that a copy on another host has made since its restore', async () => {
    await start('9.3');
    const volid = await admin.backUp(100);
    const { volumes } = site.actualState;
    const own = volumes.find('', volid) ?? assert.fail();
    const backup = own.backup ?? assert.fail();
    await site.run(600_000);
    const ctime = Math.floor(site.clock.now() / 1000);
    volumes.put({
      ...own,
      ctime,
      volid: volid.replace(/[^/]+$/, `${new Date(ctime * 1000).toISOString().slice(0, 19)}Z`),
      backup: { ...backup, config: backup.config.replace(/rtime=\d+/, `rtime=${ctime * 1000 - 60_000}`) },
    });
    await site.refresh();
    const readCopy = async () => {
      await site.run(60_000);
      const { guests } = await site.request<FleetBackups>('GET', '/fleet/backups');
      return guests[0]?.copies?.[0];
    };
    await readCopy();
    const copy = await readCopy();
    assert.deepEqual([copy?.usableCount, `pbs:${copy?.backup}`], [1, volid]);
  });
});
