import assert from 'node:assert/strict';
import { pveApi } from '../../../src/pve/api/pveApi.ts';
import { refersTo, volumeLocations } from '../../../src/pve/volumeLocations.ts';

describe('the other names of a volume', () => {
  const cases = [
    [{ type: 'zfspool', pool: 'tank', mountpoint: '/data' }, 'subvol-1-disk-0', '/data/subvol-1-disk-0/home'],
    [{ type: 'btrfs', path: '/data' }, '1/vm-1-disk-0.raw', '/data/images/1/vm-1-disk-0/disk.raw'],
    [{ type: 'rbd' }, 'vm-1-disk-0', '/dev/rbd/rbd/vm-1-disk-0'],
    [{ type: 'rbd', monhost: 'ceph' }, 'vm-1-disk-0', 'b:vm-1-disk-0'],
    [{ type: 'cifs', server: 'nas', share: 'pve' }, '1/vm-1-disk-0.raw', 'b:1/vm-1-disk-0.raw'],
  ] as const;
  for (const [config, name, alias] of cases)
    it(`include ${alias} on ${config.type}`, async () => {
      const storages = await pveApi.storages.readAll(async () =>
        ['a', 'b'].map((storage) => ({ storage, ...config })),
      );
      const refers = (address: string) =>
        refersTo(volumeLocations(address, storages), volumeLocations(`a:${name}`, storages));
      assert.deepEqual([refers(alias), refers(alias.replace('disk-0', 'disk-01'))], [true, false]);
    });
});
