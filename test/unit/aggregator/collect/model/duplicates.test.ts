import assert from 'node:assert/strict';
import { duplicateCheckKey } from '../../../../../src/aggregator/collect/model/duplicates.ts';
import { emptyRecords } from '../../../../../src/contract/model/fleet.ts';
import { buildCluster, buildGuest, buildNode } from '../../../../support/fleetBuilders.ts';

describe('the comparison key of a cluster', () => {
  const nodes = ['pve1', 'pve2', 'pve3'].map((name) =>
    buildNode(name, { sslFingerprint: `print of ${name}` }),
  );
  const keyWith = (change: object): string =>
    duplicateCheckKey({
      ...emptyRecords(),
      clusters: [buildCluster()],
      nodes,
      guests: [buildGuest(100)],
      ...change,
    });

  it('changes with its identifying data, but not with the order of its nodes', () => {
    const before = keyWith({});
    assert.equal(keyWith({ nodes: nodes.toReversed(), guests: [buildGuest(101)] }), before);
    assert.notEqual(keyWith({ nodes: nodes.slice(1) }), before);
    assert.notEqual(
      keyWith({ nodes: [buildNode('pve1', { sslFingerprint: 'new' }), ...nodes.slice(1)] }),
      before,
    );
    assert.notEqual(keyWith({ guests: [] }), before);
    assert.notEqual(keyWith({ clusters: [buildCluster('prod', { caFingerprint: 'another' })] }), before);
  });
});
