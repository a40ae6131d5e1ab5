import assert from 'node:assert/strict';
import { readExtras } from '../../../../src/aggregator/netbox/read/readExtras.ts';
import type { ClusterExtras } from '../../../../src/netbox/source.ts';
import { buildNode } from '../../../support/fleetBuilders.ts';

describe('the backups that are read for the plugin', () => {
  const restoring = { '/storage': { 'Datastore.AllocateSpace': 1 }, '/vms': { 'VM.Backup': 1 } };
  const backup = (storage: string) => ({ volid: `${storage}:backup/a`, vmid: 101, content: 'backup' });

  /** @param off the offline nodes */
  const read = (permissions: object, ...off: string[]): Promise<ClusterExtras> => {
    const answers: Record<string, unknown> = {
      '/access/permissions': permissions,
      '/storage': [
        { storage: 'local', type: 'dir', content: 'backup' },
        { storage: 'nas', type: 'nfs', content: 'backup', shared: 1 },
      ],
      '/nodes/pve1/storage/local/content?content=backup': [backup('local')],
      '/nodes/pve1/storage/nas/content?content=backup': [backup('nas')],
      '/nodes/pve2/storage/local/content?content=backup': [],
    };
    const get = async (path: string): Promise<unknown> => answers[path] ?? assert.fail(path);
    const nodes = ['pve1', 'pve2'].map((name) => buildNode(name, { online: !off.includes(name) }));
    return readExtras({ key: 'prod', get }, { nodes });
  };

  it('are complete if the token may restore them and all nodes with backup storage are online', async () => {
    const { backups, hasAllBackups } = await read(restoring);
    assert.deepEqual([backups.map(({ storage }) => storage), hasAllBackups], [['local', 'nas'], true]);
    assert.equal((await read({ '/storage': { 'Datastore.Allocate': 1 } })).hasAllBackups, true);
    const withoutOne = await read(restoring, 'pve2');
    assert.deepEqual([withoutOne.backups.length, withoutOne.hasAllBackups], [2, false]);
  });

  it('may be incomplete for an audit-only token', async () => {
    const auditor = { '/storage': { 'Datastore.Audit': 1 }, '/vms': { 'VM.Audit': 1 } };
    assert.equal((await read(auditor)).hasAllBackups, false);
  });
});

describe('the storages that are read for the plugin', () => {
  it("use the plugin's field names, sort their lists, and omit other settings", async () => {
    const row = {
      storage: 'pbs',
      type: 'pbs',
      content: 'iso,backup',
      port: 8007,
      'prune-backups': 'keep-last=3',
      password: 'hunter2',
    };
    const get = async (path: string): Promise<unknown> => (path === '/storage' ? [row] : []);
    const { storages } = await readExtras({ key: 'prod', get }, { nodes: [] });
    assert.partialDeepStrictEqual(storages, [
      { name: 'pbs', content: 'backup,iso', port: 8007, prune_backups: 'keep-last=3' },
    ]);
    assert.doesNotMatch(JSON.stringify(storages), /hunter2/);
  });
});
