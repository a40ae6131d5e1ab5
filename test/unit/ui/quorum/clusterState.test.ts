import assert from 'node:assert/strict';
import { clusterState } from '../../../../src/domain/summary/clusterState.ts';
import { buildFleet, buildStorage } from '../../../support/fleetBuilders.ts';
import { assertStartsWith, fullStorageHeadline } from '../expectedTexts.ts';
import { openModel } from '../support.ts';

describe('the state of a cluster', () => {
  it("starts its explanation with the alarm's headline, because tooltips and search show nothing else", () => {
    const storages = [buildStorage('local-lvm', { usedRatio: 1 })];
    const { model } = openModel({ demo: { ...buildFleet('prod'), storages } });
    const id = 'cluster:demo.prod';
    const { explanation } = clusterState(model, model.context(id) ?? assert.fail(), id);
    assertStartsWith(explanation, fullStorageHeadline('local-lvm', 'pve1'));
    assert.match(explanation, /\. \w/);
  });
});
