import assert from 'node:assert/strict';
import {
  type GuestDraft,
  startupOf,
} from '../../../../src/aggregator/changes/workflows/recovery/planContext.ts';
import { startServersFirst } from '../../../../src/aggregator/changes/workflows/recovery/startServersFirst.ts';
import { toGuestProfile } from '../../../../src/aggregator/collect/backups/guestProfiles.ts';
import { buildCoverage, buildStorageMap } from '../../../support/backupFixtures.ts';

/** Returns the start orders in a recovery of a NAS, its user and another guest, which had these `startup` settings. */
function ordersOf(...startups: (string | undefined)[]): number[] {
  const guests = ['vms', 'tank', 'vms'].map((storage, index) => {
    const config = { scsi0: `${storage}:disk`, ...(startups[index] && { startup: startups[index] }) };
    return buildCoverage(100 + index, { profile: toGuestProfile('qemu', config) });
  });
  const map = buildStorageMap(
    [{ name: 'tank', type: 'nfs', hardware: 'remote', isShared: true, address: 'nas' }],
    {
      guests,
      declarations: [{ storage: 'tank', on: 'guest:100' }],
    },
  );
  const drafts = guests.map((guest) => ({ guest }) as unknown as GuestDraft);
  startServersFirst(drafts, map);
  return drafts.map((draft) => startupOf(draft).order);
}

describe('the start order of a recovery', () => {
  it('puts a guest before the users of its storage', () => {
    assert.deepEqual(ordersOf('order=9', 'order=3', 'order=1'), [2, 3, 1]);
    const [server = 0, user = 0] = ordersOf();
    assert.ok(server < user);
  });

  it('stays as configured if that guest comes first anyway', () => {
    assert.deepEqual(ordersOf('order=1', 'order=5', 'order=3'), [1, 5, 3]);
  });
});
