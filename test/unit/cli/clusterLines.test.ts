import assert from 'node:assert/strict';
import { clusterLines } from '../../../src/cli/operator/overview/fleetCommands.ts';
import { summarizeCluster } from '../../../src/domain/queries/fleetQueries.ts';
import { buildCluster } from '../../support/fleetBuilders.ts';
import { openModel } from '../ui/support.ts';

describe('the table of clusters', () => {
  it('prints zeros only for a cluster that has been read', () => {
    const { model, clock } = openModel({ server: { clusters: [buildCluster('prod')] } });
    const summary = summarizeCluster(model, model.clusters()[0] ?? assert.fail(), clock.now());
    const counts = (ageMs: number | null) =>
      clusterLines([{ ...summary, ageMs }])[1]
        ?.split(/ +/)
        .slice(2, 7)
        .join(' ');
    assert.deepEqual([counts(0), counts(null)], ['0 0 0 0 0/0', '- - - - -']);
  });
});
