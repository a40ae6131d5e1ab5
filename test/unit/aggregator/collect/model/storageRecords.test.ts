import assert from 'node:assert/strict';
import { buildStorages } from '../../../../../src/aggregator/collect/model/storageRecords.ts';
import { parseResources } from '../../../../../src/pve/clusterResources.ts';

const row = (node: string, storage: string, rest: object = {}) => ({
  type: 'storage',
  node,
  storage,
  status: 'available',
  shared: 0,
  plugintype: 'dir',
  content: 'iso,backup',
  disk: 250,
  maxdisk: 1000,
  ...rest,
});
const storagesOf = (...rows: object[]) => buildStorages(parseResources(rows).storages.rows, 'prod');

describe('storage records', () => {
  it('exist once per node for local storages, and once for shared storages', () => {
    const storages = storagesOf(
      row('pve2', 'local'),
      row('pve1', 'local', { disk: 999 }),
      row('pve10', 'nas', { shared: 1 }),
      row('pve2', 'nas', { shared: 1 }),
    );
    assert.deepEqual(
      storages.map(({ id, node, nodes, usedRatio }) => [id, node, nodes.join(), usedRatio]),
      [
        ['storage:prod/local@pve2', 'pve2', 'pve2', 0.25],
        ['storage:prod/local@pve1', 'pve1', 'pve1', 0.99],
        ['storage:prod/nas', null, 'pve2,pve10', 0.25],
      ],
    );
    assert.deepEqual(storages[0]?.content, ['backup', 'iso']);
  });

  it('use the highest reported usage and list the nodes that report none', () => {
    const [nas] = storagesOf(
      row('pve1', 'nas', { shared: 1, disk: 0 }),
      row('pve2', 'nas', { shared: 1, disk: 970 }),
      row('pve3', 'nas', { shared: 1, status: 'unknown', disk: undefined, maxdisk: undefined }),
    );
    assert.deepEqual([nas?.usedRatio, nas?.maxBytes, nas?.unresponsiveNodes], [0.97, 1000, ['pve3']]);
  });

  it('leave unreported values unknown', () => {
    const [odd] = storagesOf({
      type: 'storage',
      node: 'pve1',
      storage: 'odd',
      status: 'unknown',
      maxdisk: 0,
    });
    assert.deepEqual(
      [odd?.usedRatio, odd?.type, odd?.content, odd?.unresponsiveNodes],
      [null, null, [], ['pve1']],
    );
    assert.deepEqual(buildStorages(null, 'prod'), []);
  });
});
