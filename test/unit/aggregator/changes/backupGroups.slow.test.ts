import assert from 'node:assert/strict';
import { mock } from 'node:test';
import { doubtMessages } from '../../../../src/aggregator/changes/checks/guards/volumes/spaceScanMessages.ts';
import { listReclaimable as listOnServer } from '../../../../src/aggregator/changes/checks/space/listReclaimable.ts';
import { BackupInventory } from '../../../../src/aggregator/collect/backups/backupInventory.ts';
import { storeBackup } from '../../../../src/simulator/world/backups.ts';
import { reinstall } from '../../../../src/simulator/world/disasters.ts';
import { dataLossWarning } from '../../../../src/ui/changes/requestActions.ts';
import {
  approveDeletion,
  executeDeletion,
  listReclaimable,
  requestsPath,
} from '../../../support/alarmLifecycle/freeSpace.ts';
import { guestLives } from '../../../support/alarmLifecycle/guestLives.ts';
import { Site } from '../../../support/alarmLifecycle/site.ts';
import { dayMs } from '../../../support/alarmLifecycle/steps.ts';
import { recover, watchSite } from '../../../support/recovery/recover.ts';

describe('the backups of a storage by guest', () => {
  let site: Site;
  let admin: ReturnType<typeof guestLives>;
  beforeEach(async () => {
    site = new Site({ nodes: 1, guests: 0, addressing: 'everyNode', storage: 'local-lvm' });
    site.addSpare({ nodes: 1, guests: 0 });
    await watchSite(site);
    admin = guestLives(site);
  });
  afterEach(() => site.dispose());

  const list = () => listReclaimable(site, 'pbs', null);
  const rows = async () =>
    (await list()).backup_groups?.map(
      ({ vmid, name, verdict, count, deletable }) =>
        `${vmid} ${name} ${verdict} ${deletable.length}/${count}`,
    );
  const exists = (volume: string) => site.actualState.volumes.find(site.node(0).name, volume) !== undefined;
  const request = (volume: string, options = {}) =>
    site.send('POST', `${requestsPath}/volumes`, {
      cluster: 'sim',
      storage: 'pbs',
      volumes: [volume],
      ...options,
    });
  const isRefused = async (volume: string, options: object = { unknown_owner: true }) =>
    (await request(volume, options)).body.includes('volume_not_deletable');
  async function saveGuests(): Promise<void> {
    await site.run(130_000);
    await site.request('GET', '/fleet/backups');
  }
  async function addGuest(vmid: number, name: string, lives = admin): Promise<string> {
    await lives.create('lxc', vmid, name, {
      net0: `name=eth0,bridge=vmbr0,hwaddr=BC:24:11:00:0${name.length}:${(vmid % 90) + 10}`,
    });
    await lives.backUp(vmid);
    return lives.backUp(vmid);
  }
  /** Leaves the backups of a guest that the aggregator has never saved, and no task. */
  function addStranger(vmid: number, name: string, count = 2): string[] {
    const config = new Map([
      ['hostname', name],
      ['rootfs', `local-lvm:vm-${vmid}-disk-0,size=1G`],
      ['net0', 'name=eth0,hwaddr=BC:24:11:EE:EE:01'],
    ]);
    return Array.from({ length: count }, (_, index) => {
      const place = {
        node: site.node(0).name,
        storage: 'pbs',
        startedMs: site.clock.now() - (index + 1) * dayMs,
      };
      const guest = { ...site.guest(300), vmid, name, config };
      return storeBackup(site.actualState, {
        ...place,
        guest,
        sizeBytes: 1024,
        notes: null,
        isProtected: false,
      }).volid;
    });
  }
  async function approveOptional() {
    const found = await list();
    return approveDeletion(site, { ...found, volumes: found.optional_volumes ?? [] });
  }

  it('have one row for each guest, with the deletable ones first', async () => {
    await addGuest(300, 'wiki');
    await addGuest(301, 'mail');
    await admin.destroy(301);
    await addGuest(301, 'docs2');
    await addGuest(302, 'gone');
    await admin.destroy(302);
    addStranger(300, 'before');
    assert.deepEqual(
      (await rows())?.map((row) => row.split(' ')[2]),
      ['deleted', 'deleted', 'unknown_owner', 'in_use', 'in_use'],
    );
    assert.deepEqual((await rows())?.sort(), [
      '300 before unknown_owner 2/2',
      '300 wiki in_use 0/2',
      '301 docs2 in_use 0/2',
      '301 mail deleted 2/2',
      '302 gone deleted 2/2',
    ]);
    assert.deepEqual(
      (await list()).volumes.map(({ vmid }) => vmid),
      [302, 302],
    );
  });

  it('are kept for a lost guest, and in use once it is recovered under another VMID', async () => {
    const backup = await addGuest(300, 'wiki');
    await saveGuests();
    reinstall(site.actualState);
    await saveGuests();
    assert.deepEqual([await rows(), await isRefused(backup)], [['300 wiki lost 0/2'], true]);
    await recover(site, { source: 'sim', target: 'sim', guests: [{ vmid: 300, new_vmid: 400 }] });
    await saveGuests();
    assert.deepEqual([await rows(), await isRefused(backup)], [['400 wiki in_use 0/2'], true]);
    assert.ok((await list()).kept.every(({ message }) => message.includes('CT 400')));
  });

  it('can be deleted once their lost guest is marked as not needed', async () => {
    const backup = await addGuest(300, 'wiki');
    await saveGuests();
    reinstall(site.actualState);
    await saveGuests();
    await site.request('POST', '/fleet/clusters/sim/lost-guests/dismissals', {});
    assert.deepEqual(await rows(), ['300 wiki not_needed 2/2']);
    await executeDeletion(site, await approveOptional());
    assert.ok(!exists(backup));
  });

  it('are in use if another cluster has their guest', async () => {
    const backup = await addGuest(500, 'secret', guestLives(site, site.spare));
    for (const volume of site.spare.actualState.volumes.listByStorage('', 'pbs'))
      site.actualState.volumes.put({ ...volume });
    await saveGuests();
    assert.deepEqual([await rows(), await isRefused(backup)], [['500 secret in_use 0/2'], true]);
    const cluster = site.aggregator.changes?.intent.clusterOf('sim') ?? assert.fail();
    const limited = await listOnServer(cluster, { storage: 'pbs' }, site.clock.now(), false);
    assert.equal(limited.backup_groups?.[0]?.verdict, 'in_use');
    assert.doesNotMatch(JSON.stringify(limited), /secret|spare/);
  });

  it('are in use if the cluster that made them has given their guest another name and address', async () => {
    const backup = await addGuest(500, 'before', guestLives(site, site.spare));
    for (const volume of site.spare.actualState.volumes.listByStorage('', 'pbs'))
      site.actualState.volumes.put({ ...volume });
    const guest = site.spare.actualState.guests.get(500) ?? assert.fail();
    guest.name = 'after';
    guest.config.set('hostname', 'after').set('net0', 'name=eth0,bridge=vmbr0,hwaddr=BC:24:11:77:77:77');
    await site.run(3_700_000);
    await saveGuests();
    assert.deepEqual([await rows(), await isRefused(backup)], [['500 before in_use 0/2'], true]);
    await guestLives(site, site.spare).destroy(500);
    await saveGuests();
    assert.deepEqual(await rows(), ['500 before unknown_owner 2/2']);
  });

  it('are kept for a lost guest that had another name and address then', async () => {
    const backup = await addGuest(300, 'wiki');
    await saveGuests();
    site.guest(300).name = 'after';
    site
      .guest(300)
      .config.set('hostname', 'after')
      .set('net0', 'name=eth0,bridge=vmbr0,hwaddr=BC:24:11:77:77:77');
    await site.run(3_700_000);
    await saveGuests();
    reinstall(site.actualState);
    await saveGuests();
    assert.ok(await isRefused(backup), String(await rows()));
    await site.request('POST', '/fleet/clusters/sim/lost-guests/dismissals', {});
    assert.ok(!(await isRefused(backup)));
  });

  it("are not thinned out if one is the newest usable backup of another cluster's copy", async () => {
    const source = await addGuest(300, 'wiki');
    for (const volume of site.actualState.volumes.listByStorage('', 'pbs'))
      site.spare.actualState.volumes.put({ ...volume });
    const spare = guestLives(site, site.spare);
    await spare.restore(source, 300);
    await admin.backUp(300);
    await saveGuests();
    await saveGuests();
    assert.ok(await isRefused(source, { old_backups: true }));
    await spare.backUp(300);
    await site.run(3_700_000);
    await saveGuests();
    await saveGuests();
    assert.ok(!(await isRefused(source, { old_backups: true })));
  });

  it('of a guest that has vanished alone cannot be deleted', async () => {
    const backup = await addGuest(300, 'wiki');
    await addGuest(301, 'mail');
    await addGuest(302, 'docs2');
    await saveGuests();
    site.actualState.guests.delete(300);
    await saveGuests();
    assert.ok(await isRefused(backup));
  });

  it('of a guest that has vanished before it was saved are kept if the approval named another doubt', async () => {
    await addGuest(301, 'mail');
    await addGuest(302, 'docs2');
    await saveGuests();
    await site.stop();
    const backup = await addGuest(300, 'wiki');
    site.actualState.guests.delete(300);
    await site.start();
    await saveGuests();
    const approved = await approveOptional();
    assert.ok(
      dataLossWarning(approved, site.clock.now()).includes(
        doubtMessages.vanished({ guest: 'CT 300 (wiki)' }),
      ),
    );
    // Without its task, the backup may also be another host's.
    site.actualState.tasks.clear();
    await executeDeletion(site, approved);
    assert.ok(exists(backup));
  });

  it('of an unknown owner are deleted only with the option, by a request that names the doubt', async () => {
    await addGuest(300, 'wiki');
    const [backup = ''] = addStranger(310, 'stray');
    for (const options of [{}, { old_backups: true }, { unknown_owner: false }])
      assert.ok(await isRefused(backup, options));
    const { volumes, kept, optional_volumes: optional } = await list();
    assert.deepEqual([volumes, kept.length, optional?.map(({ command }) => command)], [[], 2, [null, null]]);
    const approved = await approveOptional();
    assert.ok(
      dataLossWarning(approved, site.clock.now()).includes(
        doubtMessages.foreignBackup({ guest: 'CT 310 (stray)' }),
      ),
    );
    assert.equal((await executeDeletion(site, approved)).state, 'succeeded');
    assert.ok(!exists(backup));
  });

  it('of an unknown owner are kept if their guest is restored after the approval', async () => {
    await addGuest(300, 'wiki');
    const backups = addStranger(310, 'stray');
    const approved = await approveOptional();
    await admin.restore(backups[0] ?? '', 311);
    await executeDeletion(site, approved);
    assert.deepEqual(backups.map(exists), [true, true]);
  });

  it('of an unknown owner are kept while the saved clusters cannot be loaded', async () => {
    await addGuest(300, 'wiki');
    const [backup = ''] = addStranger(310, 'stray');
    const load = mock.method(BackupInventory.prototype, 'loadLatest', async () => undefined);
    try {
      assert.deepEqual([(await rows())?.[0], await isRefused(backup)], ['310 stray not_checked 0/2', true]);
    } finally {
      load.mock.restore();
    }
  });

  it('are sampled in a long list', async () => {
    await addGuest(300, 'wiki');
    addStranger(310, 'stray', 150);
    let reads = 0;
    site.responseEdits.set('savedConfig', (config) => {
      reads += 1;
      return config;
    });
    assert.equal((await rows())?.[0], '310 stray unknown_owner 150/150');
    assert.ok(reads < 10, String(reads));
  });
});
