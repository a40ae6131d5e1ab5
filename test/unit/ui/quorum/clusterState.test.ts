import assert from 'node:assert/strict';
import { clusterState } from '../../../../src/ui/quorum/clusterState.ts';
import { buildFleet, buildStorage } from '../../../support/fleetBuilders.ts';
import { openModel } from '../support.ts';

describe('the state of a cluster', () => {
  it('names its alarm before it explains it, for hovers and search show it alone', () => {
    const storages = [buildStorage('local-lvm', { usedRatio: 1 })];
    const { model } = openModel({ demo: { ...buildFleet('prod'), storages } });
    const id = 'cluster:demo.prod';
    const { explanation } = clusterState(model, model.context(id) ?? assert.fail(), id);
    assert.match(explanation, /^storage local-lvm on pve1 100 % full .*\. \w/);
  });
});
