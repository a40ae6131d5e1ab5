import assert from 'node:assert/strict';
import { approvalRequestSchema } from '../../../src/contract/intent/approvalRequest.ts';
import { backupListSchema, restorePreviewSchema } from '../../../src/contract/operate/restore.ts';
import { parseResponse } from '../../support/parseResponse.ts';
import { listBackups } from '../support/clusterState.ts';
import type { Guest } from '../support/guest.ts';
import type { AcceptanceTests, Lab } from '../support/lab.ts';

export default {
  runningGuests: 1,
  define(lab) {
    describe('restore of a container', () => defineTests(lab, 'lxc'));
    describe('restore of a VM', () => defineTests(lab, 'qemu'));
  },
} satisfies AcceptanceTests;

function defineTests(lab: Lab, kind: Guest['kind']): void {
  const { aggregator, pve, settings } = lab;
  const { cluster } = aggregator;
  const node = lab.layout.nodeA;
  const guests: Guest[] = [];
  let original: Guest;
  let backup: string;
  let skipReason: string | null = null;

  const macOf = async (guest: Guest) => /(?:\w\w:){5}\w\w/.exec(String((await guest.config()).net0))?.[0];
  const reserve = (): Guest => {
    const guest = lab.reserve(kind);
    guests.push(guest);
    return guest;
  };

  before(async () => {
    const net0 = kind === 'lxc' ? 'name=eth0,bridge=vmbr0' : 'virtio,bridge=vmbr0';
    const options = { net0, onboot: 1, cores: 1 };
    original = await (kind === 'lxc' ? lab.createContainer(node, options) : lab.createVm(node, options));
    guests.push(original);
    await original.write('PUT', '/config', { tags: `${lab.tag};proxbox-pending-deletion` });
    skipReason = await lab.tryBackUp(original);
    if (skipReason !== null) return;
    await original.write('PUT', '/config', { tags: lab.tag, cores: 2 });
    const route = `/operate/clusters/${cluster}/backups?vmid=${original.vmid}&storage=${settings.backupStorage}`;
    const { backups } = parseResponse(backupListSchema, await aggregator.ok('GET', route));
    backup = backups[0]?.volume ?? assert.fail('the aggregator lists no backup');
  });
  after(() => lab.destroy(...guests));

  const test = (title: string, body: () => Promise<void>): void =>
    void it(title, function () {
      return skipReason === null ? body() : lab.skip(this, skipReason);
    });

  test('creates a stopped guest with new MAC addresses under a new VMID', async () => {
    const copy = reserve();
    const { storage, findings } = parseResponse(
      restorePreviewSchema,
      await aggregator.ok('POST', '/operate/restore-preview', { cluster, backup, vmid: copy.vmid, node }),
    );
    assert.equal(storage, settings.sharedStorage);
    assert.deepEqual(
      findings.filter(({ verdict }) => verdict === 'blocked'),
      [],
    );
    await aggregator.expectSuccess({ operation: 'restore', vmid: copy.vmid, node, options: { backup } });
    const { cores, onboot, rootfs, scsi0 } = await copy.config();
    assert.deepEqual(
      [Number(cores), Number(onboot), await copy.status(), await copy.tags()],
      [1, 0, 'stopped', [lab.tag]],
    );
    assert.ok(String(rootfs ?? scsi0).startsWith(`${settings.sharedStorage}:`));
    assert.notEqual(await macOf(copy), await macOf(original));
  });

  test('restores to another storage with the network disconnected', async () => {
    const copy = reserve();
    const options = { backup, storage: settings.localStorage, disconnect_network: true };
    await aggregator.expectSuccess({ operation: 'restore', vmid: copy.vmid, node, options });
    const { net0, rootfs, scsi0 } = await copy.config();
    assert.match(String(net0), /link_down=1/);
    assert.ok(String(rootfs ?? scsi0).startsWith(`${settings.localStorage}:`));
    assert.ok(![undefined, await macOf(original)].includes(await macOf(copy)));
  });

  test('tests the backup with a disconnected copy, and leaves it stopped', async () => {
    const copy = reserve();
    const before = await original.config();
    try {
      await aggregator.expectSuccess({
        operation: 'test_restore',
        vmid: copy.vmid,
        node,
        options: { backup, agent_timeout_seconds: 5 },
      });
      const { net0 } = await copy.config();
      assert.ok(kind === 'qemu' ? net0 === undefined : String(net0).includes('link_down=1'));
      assert.deepEqual([await copy.status(), await original.config()], ['stopped', before]);
      const tasks = await pve.get<{ type: string }[]>(`/nodes/${node}/tasks?vmid=${copy.vmid}`);
      assert.ok(tasks.some(({ type }) => type.endsWith('start')));
    } finally {
      // A test replaces the tags, and the cleanup removes only guests with the tag of this run.
      await copy.write('PUT', '/config', { tags: lab.tag });
    }
  });

  test('refuses a VMID that is in use and a backup that does not exist', async () => {
    await aggregator.expectRejected({ operation: 'restore', vmid: original.vmid, node, options: { backup } });
    const options = { backup: backup.replace(/20\d\d(?=[_-]\d\d[_-]\d\d[-T])/, '2001') };
    await aggregator.expectRejected({ operation: 'restore', vmid: reserve().vmid, node, options });
    assert.equal(Number((await original.config()).cores), 2);
  });

  test('overwrites the guest only after a second person has approved', async () => {
    const mac = await macOf(original);
    const target = { action: 'restore', backup, vmid: original.vmid, node, kind };
    const request = parseResponse(
      approvalRequestSchema,
      await aggregator.ok('POST', '/intent/deletion-requests', { ...target, cluster }),
    );
    assert.equal(request.backup?.is_from_different_guest, false);
    await aggregator.approveAndExecute(request.id, target, async () =>
      assert.equal(Number((await original.config()).cores), 2),
    );
    const { cores, onboot } = await original.config();
    assert.deepEqual(
      [Number(cores), Number(onboot), await macOf(original), await original.status(), await original.tags()],
      [1, 1, mac, 'stopped', [lab.tag]],
    );
  });

  if (kind === 'lxc')
    test('protects the backup of a renumbered guest whose VMID is used again', async () => {
      const { vmid } = original;
      const { backupStorage: storage } = settings;
      await aggregator.expectSuccess({
        operation: 'restore',
        vmid: reserve().vmid,
        node,
        options: { backup },
      });
      await original.write('DELETE', '');
      await pve.write('POST', `/nodes/${node}/lxc`, {
        vmid,
        ostemplate: settings.ctTemplate,
        rootfs: `${settings.sharedStorage}:1`,
        unprivileged: 1,
        tags: lab.tag,
      });
      await aggregator.expectSuccess({ operation: 'protect_backups', vmid, options: { storage } });
      assert.ok((await listBackups(pve, node, storage)).find(({ volid }) => volid === backup)?.protected);
    });
}
