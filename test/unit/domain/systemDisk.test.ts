import assert from 'node:assert/strict';
import { isOnSystemDisk } from '../../../src/domain/model/systemDisk.ts';
import { buildNode, buildStorage } from '../../support/fleetBuilders.ts';

describe('a storage on the system disk', () => {
  it('is a local directory with the same size and usage', () => {
    const node = buildNode('pve1', { diskBytes: 97.5e9, maxDiskBytes: 100.2e9 });
    const local = { node: 'pve1', type: 'dir', maxBytes: 100e9, usedRatio: 0.97 };
    const variants = [{}, { type: 'lvmthin' }, { maxBytes: 200e9 }, { usedRatio: 0.5 }, { node: null }];
    assert.deepEqual(
      variants.map((variant) => isOnSystemDisk(buildStorage('local', { ...local, ...variant }), node)),
      [true, false, false, false, false],
    );
  });
});
