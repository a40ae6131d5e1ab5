import assert from 'node:assert/strict';
import { describeItem } from '../support/aggregatorApi.ts';
import { listBackups } from '../support/clusterState.ts';
import type { Guest } from '../support/guest.ts';
import type { AcceptanceTests, Lab } from '../support/lab.ts';

export default {
  runningGuests: 0,
  define: (lab) => describe('backup', () => defineTests(lab)),
} satisfies AcceptanceTests;

function defineTests(lab: Lab): void {
  const { aggregator, layout, pve } = lab;
  const storage = lab.settings.backupStorage;
  let container: Guest;
  before(async () => {
    container = await lab.createContainer(layout.nodeA);
  });
  after(() => lab.destroy(container));

  const backups = async (): Promise<string[]> =>
    (await listBackups(pve, layout.nodeA, storage))
      .filter(({ vmid }) => Number(vmid) === container.vmid)
      .map(({ volid }) => volid);

  it('creates a compressed backup of a container', async () => {
    const before = await backups();
    await aggregator.expectSuccess({ operation: 'backup', vmid: container.vmid, options: { storage } });
    const added = (await backups()).filter((volid) => !before.includes(volid));
    assert.equal(added.length, 1);
    assert.match(added[0] ?? '', /\.tar\.(zst|gz|lzo)$|:backup\/ct\//);
  });

  it('keeps older backups on a storage whose retention limit is reached', async function () {
    const limit = /^keep-last=([1-5])$/.exec((await lab.storageConfig(storage))['prune-backups'] ?? '')?.[1];
    if (limit === undefined)
      return lab.skip(this, `the retention of ${storage} is not keep-last=1 to keep-last=5`);
    // Archives are named by the second, so a fast backup can replace the previous one.
    await pve.until(`${limit} backups`, async () => {
      if ((await backups()).length >= Number(limit)) return true;
      await pve.write('POST', `/nodes/${layout.nodeA}/vzdump`, { vmid: container.vmid, storage, remove: 0 });
      return false;
    });
    const before = await backups();
    const result = await aggregator.attempt({
      operation: 'backup',
      vmid: container.vmid,
      options: { storage },
    });
    const after = await backups();
    assert.deepEqual(
      before.filter((volid) => !after.includes(volid)),
      [],
    );
    assert.deepEqual([result.reason, result.proxmox_upid], ['backup_limit', null], describeItem(result));

    await aggregator.expectSuccess({
      operation: 'backup',
      vmid: container.vmid,
      options: { storage, protected: true },
    });
    const withProtected = await backups();
    assert.equal(withProtected.length, after.length + 1);
    assert.ok(after.every((volid) => withProtected.includes(volid)));
  });
}
