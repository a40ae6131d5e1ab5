import assert from 'node:assert/strict';
import {
  BackupInventory,
  type SavedGuest,
} from '../../../../../src/aggregator/collect/backups/backupInventory.ts';
import { createMemoryBackupInventories } from '../../../../../src/aggregator/store/repositories/backupInventoryRepository.ts';
import { FakeClock } from '../../../../support/fakeClock.ts';

describe('the inventory of a cluster that two aggregators watch', () => {
  const guest = (vmid: number, node = 'pve1'): SavedGuest => ({
    cluster: 'lab',
    vmid,
    kind: 'qemu',
    name: 'web',
    node,
    isTemplate: false,
    state: 'ok',
    copies: [],
    diskStorages: null,
    excludedDisks: null,
    storages: [],
  });
  const save = async (inventory: BackupInventory, minute: number, guests: readonly SavedGuest[]) => {
    await inventory.load('lab', 1_000);
    await inventory.save(
      'lab',
      {
        storages: [],
        hardware: { readAtMs: 0, nodes: [], guests: {}, datastores: {}, lastPlaces: {} },
        guests: new Map(guests.map((row) => [row.vmid, row])),
        hasAllGuests: true,
        readAtMs: minute * 60_000,
      },
      1_000,
    );
  };

  it('loses the rows that a stopped aggregator has left, and regains those that it removed', async () => {
    const repository = createMemoryBackupInventories();
    const open = () => new BackupInventory(repository, new FakeClock());
    const survivor = open();
    const actual = [guest(100), guest(101)];
    await save(survivor, 1, actual);
    await save(open(), 2, [guest(100, 'pve2'), guest(102), guest(103)]);
    await save(survivor, 7, actual);
    const saved = (await open().load('lab', 1_000)) ?? assert.fail();
    assert.deepEqual(
      [...saved.guests.values()].map(({ vmid, node }) => `${vmid} ${node}`),
      ['100 pve1', '101 pve1'],
    );
    assert.ok(saved.hasAllGuests);
  });
});
