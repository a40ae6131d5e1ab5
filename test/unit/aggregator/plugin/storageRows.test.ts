import assert from 'node:assert/strict';
import { storageRows } from '../../../../src/aggregator/plugin/storageRows.ts';

describe('the storage rows for the plugin', () => {
  const disk = (storage: string, node: string, used: number, more: object = {}): object => ({
    type: 'storage',
    storage,
    node,
    disk: used,
    maxdisk: 100,
    ...more,
  });

  it('sum local storages, count a shared one once, and omit those of unknown size', () => {
    const configured = [
      { storage: 'local', type: 'dir' },
      { storage: 'nas', shared: 1 },
      { storage: 'away' },
    ];
    const resources = [
      disk('local', 'pve1', 10),
      disk('local', 'pve2', 20),
      disk('nas', 'pve1', 30, { shared: 1 }),
      disk('nas', 'pve2', 30, { shared: 1 }),
      { type: 'storage', storage: 'away', node: 'pve1' },
      { type: 'node', node: 'pve1', disk: 5, maxdisk: 10 },
    ];
    assert.deepEqual(storageRows('lab', configured, resources), [
      { storage: 'local', type: 'dir', cluster: 'lab', total: 200, used: 30 },
      { storage: 'nas', shared: 1, cluster: 'lab', total: 100, used: 30 },
    ]);
    assert.deepEqual(storageRows('lab', null, { not: 'a list' }), []);
  });
});
