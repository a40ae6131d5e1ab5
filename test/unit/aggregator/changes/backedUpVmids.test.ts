import assert from 'node:assert/strict';
import {
  BackedUpVmids,
  readUnconfirmedVmids,
} from '../../../../src/aggregator/changes/facts/cluster/backedUpVmids.ts';
import { FakeClock } from '../../../support/fakeClock.ts';

const withNas = (available: boolean) => ({
  nodes: [{ name: 'pve1', online: true }],
  storages: [{ node: 'pve1', storage: 'nas', content: ['backup'], shared: true, available }],
});

describe('the VMIDs that a new guest avoids while a backup storage is off', () => {
  it('include those that the storage listed before', async () => {
    const vmids = new BackedUpVmids(
      async () => [{ volid: 'nas:backup/old.vma', vmid: 105 }],
      new FakeClock(),
    );
    await vmids.read(withNas(true));
    assert.deepEqual([...(await vmids.read(withNas(false)))], [[105, 'nas']]);
  });

  it('include those of deleted guests', async () => {
    const get = async () => [
      {
        upid: 'UPID:pve1:00000001:00000001:6B35F02C:qmdestroy:105:root@pam:',
        type: 'qmdestroy',
        id: '105',
        starttime: 1,
      },
    ];
    assert.deepEqual([...(await readUnconfirmedVmids(get, withNas(false)))], [105]);
    assert.equal((await readUnconfirmedVmids(get, withNas(true))).size, 0);
  });
});
