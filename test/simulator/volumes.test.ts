import assert from 'node:assert/strict';
import type { SimStorage } from '../../src/simulator/world/storage.ts';
import { StorageError, VolumeStore } from '../../src/simulator/world/volumes.ts';

const gib = 1024 ** 3;

describe('space on ZFS', () => {
  const pool = (configuration: SimStorage['configuration']) =>
    new VolumeStore([
      {
        storage: 'zfs',
        type: 'zfspool',
        content: 'images,rootdir',
        shared: false,
        nodes: null,
        totalBytes: 100 * gib,
        usedBytes: new Map(),
        configuration,
      },
    ]);
  const disk = (type: 'qemu' | 'lxc', sizeGib: number) => ({
    vmid: 100,
    type,
    sizeBytes: sizeGib * gib,
    nowMs: 0,
  });

  it('is reserved for VM disks, including when they are resized', () => {
    const volumes = pool({});
    assert.throws(() => volumes.allocate('pve1', 'zfs', disk('qemu', 200)), StorageError);
    const created = volumes.allocate('pve1', 'zfs', disk('qemu', 40));
    assert.throws(() => volumes.resize(created, 200 * gib), /out of space/);
    assert.equal(volumes.freeBytes('pve1', 'zfs'), 60 * gib);
  });

  it('is not reserved on a sparse storage or for containers', () => {
    for (const [volumes, type] of [
      [pool({ sparse: 1 }), 'qemu'],
      [pool({}), 'lxc'],
    ] as const) {
      const created = volumes.allocate('pve1', 'zfs', disk(type, 200));
      volumes.resize(created, 500 * gib);
      assert.equal(created.sizeBytes, 500 * gib);
      assert.ok(volumes.freeBytes('pve1', 'zfs') > 90 * gib);
    }
  });
});
