import assert from 'node:assert/strict';
import { mock } from 'node:test';
import { backupKeepReasons } from '../../../../src/aggregator/changes/checks/guards/volumes/spaceScanMessages.ts';
import { BackupInventory } from '../../../../src/aggregator/collect/backups/backupInventory.ts';
import { attachBackups } from '../../../../src/simulator/world/disasters.ts';
import {
  approveDeletion,
  executeDeletion,
  listReclaimable,
  requestsPath,
} from '../../../support/alarmLifecycle/freeSpace.ts';
import { guestLives } from '../../../support/alarmLifecycle/guestLives.ts';
import { operate } from '../../../support/alarmLifecycle/operate.ts';
import { Site } from '../../../support/alarmLifecycle/site.ts';
import { recover, setPower, watchSite } from '../../../support/recovery/recover.ts';
import { checkStep } from '../../../support/refusals/attempts.ts';

describe('freeing the backups of a deleted VMID', () => {
  let site: Site;
  let admin: ReturnType<typeof guestLives>;
  let backup: string;
  afterEach(() => site.dispose());

  async function open(
    kind: 'qemu' | 'lxc',
    { hasSpare = false, storage = 'pbs', nodes = 1 } = {},
  ): Promise<void> {
    site = new Site({ nodes, guests: 0, addressing: 'everyNode', storage: 'local-lvm' });
    if (hasSpare) site.addSpare({ nodes: 1, guests: 0 });
    await watchSite(site);
    admin = guestLives(site);
    await admin.create(kind, 300, 'wiki');
    backup = await admin.backUp(300, { storage });
  }
  async function verdictOn(volume = backup): Promise<string | undefined> {
    const { volumes, kept } = await listReclaimable(site, volume.split(':')[0] ?? '', null);
    return volumes.some((row) => row.volume === volume)
      ? 'offered'
      : kept.find((row) => row.volume === volume)?.code;
  }
  async function saveGuests(): Promise<void> {
    await site.run(90_000);
    await site.request('GET', '/fleet/backups');
  }
  async function moveToSpare(params = {}): Promise<ReturnType<typeof guestLives>> {
    attachBackups(site.spare.actualState, site.actualState, 'pbs');
    const other = guestLives(site, site.spare);
    await other.restore(`old-${backup}`, 400, params);
    await other.rename(400, 'secret');
    await admin.destroy(300);
    return other;
  }
  async function powerOffSpare(): Promise<void> {
    await saveGuests();
    site.spare.command((world, nowMs) => world.setNodePower(site.spare.node(0).name, false, nowMs));
    await site.run(60_000);
  }

  for (const [kind, storage] of [
    ['qemu', 'pbs'],
    ['lxc', 'local'],
  ] as const) {
    it(`keeps those of a renumbered ${kind} guest with new IDs and a new name, until it is deleted`, async () => {
      await open(kind, { storage });
      await admin.restore(await admin.backUp(300), 301, { unique: 1 });
      await admin.rename(301, 'docs');
      await admin.destroy(300);
      assert.equal(await verdictOn(), 'guest_not_deleted');
      await admin.restore(await admin.backUp(301, { storage }), 302, { unique: 1 });
      await admin.destroy(301);
      assert.equal(await verdictOn(), 'guest_not_deleted');
      await admin.destroy(302);
      await saveGuests();
      assert.equal(await verdictOn(), 'offered');
    });

    it(`offers those of a deleted ${kind} guest that was rolled back, and whose name is used again`, async () => {
      await open(kind, { storage });
      await admin.restore(backup, 300, { force: 1 });
      await saveGuests();
      await admin.destroy(300);
      await admin.create(kind, 301, 'wiki');
      assert.equal(await verdictOn(), 'offered');
    });

    for (const [fate, code] of [
      ['lost', 'earlier_guest'],
      ['renumbered', 'guest_not_deleted'],
      ['deleted', 'offered'],
    ])
      it(`tells a ${fate} ${kind} guest from the next one with its VMID`, async () => {
        await open(kind, { storage });
        if (fate === 'renumbered') await admin.restore(backup, 301);
        if (fate === 'lost') admin.lose(300);
        else await admin.destroy(300);
        await admin.create(kind, 300, 'test');
        const newer = await admin.backUp(300, { storage });
        await admin.destroy(300);
        assert.deepEqual([await verdictOn(), await verdictOn(newer)], [code, 'offered']);
      });

    it(`keeps those of a ${kind} guest in another cluster, without a task log and after its loss`, async () => {
      await open(kind, { hasSpare: true });
      const other = await moveToSpare();
      other.loseTaskLogs();
      assert.equal(await verdictOn(), 'owner_unknown');
      await saveGuests();
      other.lose(400);
      await saveGuests();
      assert.equal(await verdictOn(), 'owner_unknown');
    });
  }

  it('neither deletes nor accepts a request for one that was restored after its approval', async () => {
    await open('lxc');
    await admin.destroy(300);
    const request = await approveDeletion(site, await listReclaimable(site, 'pbs', null));
    const node = site.node(0).name;
    const run = await operate(site, [{ verb: 'restore', vmid: 301, node, options: { backup } }]);
    assert.equal(run.overall, 'succeeded');
    await executeDeletion(site, request);
    assert.ok(site.actualState.volumes.find(node, backup));
    const reply = await site.send('POST', `${requestsPath}/volumes`, {
      cluster: 'sim',
      storage: 'pbs',
      volumes: [backup],
    });
    assert.match(reply.body, /CT 301/);
  });

  it('keeps them, and creates no job, while the saved clusters cannot be loaded', async () => {
    await open('lxc');
    await admin.destroy(300);
    await admin.create('lxc', 301, 'mail');
    const createJob = checkStep({
      verb: 'create_backup_job',
      vmid: 301,
      options: { storage: 'local', schedule: '02:00' },
    });
    const load = mock.method(BackupInventory.prototype, 'loadLatest', async () => undefined);
    try {
      assert.deepEqual(
        [await verdictOn(), (await createJob(site)).code],
        ['owner_unknown', 'retention_unknown'],
      );
    } finally {
      load.mock.restore();
    }
  });

  it('tells a lost guest from a clone that took its VMID', async () => {
    await open('qemu');
    for (const vmid of [310, 311]) await admin.create('qemu', vmid, 'base');
    admin.lose(300);
    await admin.clone(310, 300);
    const newer = await admin.backUp(300);
    await admin.clone(310, 312);
    await admin.backUp(300);
    await admin.destroy(300);
    await saveGuests();
    assert.deepEqual([await verdictOn(), await verdictOn(newer)], ['earlier_guest', 'offered']);
  });

  it('keeps those of a renumbered guest that was lost afterward', async () => {
    await open('lxc');
    await admin.restore(backup, 301, { unique: 1 });
    await admin.destroy(300);
    admin.lose(301);
    assert.equal(await verdictOn(), 'guest_not_deleted');
  });

  it('keeps those of a guest that was recovered from a lost node', async () => {
    await open('qemu', { nodes: 3 });
    await saveGuests();
    const node = site.node(0).name;
    await setPower(site, false, [node], 180_000);
    await recover(site, { source: 'sim', target: 'sim', source_node: node });
    await setPower(site, true, [node], 180_000);
    await admin.destroy(300);
    assert.equal(await verdictOn(), 'guest_not_deleted');
  });

  it('says the same about a guest in another cluster, whether or not that is reachable', async () => {
    await open('lxc', { hasSpare: true });
    await moveToSpare({ unique: 1 });
    await saveGuests();
    const reasons = async () => (await listReclaimable(site, 'pbs', null)).kept.map(({ message }) => message);
    assert.deepEqual(await reasons(), [backupKeepReasons.inUseElsewhere()]);
    await powerOffSpare();
    assert.deepEqual(await reasons(), [backupKeepReasons.inUseElsewhere()]);
  });

  it('offers them although another cluster has restored its own guest with that VMID, or is down', async () => {
    await open('lxc', { hasSpare: true, storage: 'local' });
    const other = guestLives(site, site.spare);
    await other.create('lxc', 300, 'mail');
    await other.restore(await other.backUp(300), 301);
    await admin.destroy(300);
    assert.equal(await verdictOn(), 'offered');
    await powerOffSpare();
    assert.equal(await verdictOn(), 'offered');
  });

  it('keeps one while its configuration or the log of a restore cannot be read', async () => {
    await open('lxc');
    await admin.create('lxc', 310, 'mail');
    await admin.restore(await admin.backUp(310), 311);
    await admin.destroy(300);
    assert.equal(await verdictOn(), 'offered');
    site.responseEdits.set('taskLog', (rows, path) => (path.includes('restore') ? null : rows));
    assert.equal(await verdictOn(), 'guest_not_deleted');
    site.responseEdits.set('savedConfig', () => null);
    assert.equal(await verdictOn(), 'backup_unreadable');
  });
});
