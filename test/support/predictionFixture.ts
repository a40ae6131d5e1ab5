import assert from 'node:assert/strict';
import type { MapBlock } from '../../src/contract/pages/clusterMap.ts';
import type { ClusterSnapshot } from '../../src/ha/prediction/clusterSnapshot.ts';
import type { PageContent } from '../../src/ui/pages/pageController.ts';
import { openPredictionPage } from '../../src/ui/prediction/predictionPage.ts';
import type { PredictionMode } from '../../src/ui/prediction/predictionReport.ts';
import { predictionPageKey } from '../../src/ui/prediction/scenarioKeys.ts';
import { openModel } from '../unit/ui/support.ts';
import { buildFleet } from './fleetBuilders.ts';

export const clusterId = 'cluster:demo.prod';

/** Loads a cluster into a model, and opens prediction pages on it. */
export function openPredictions({ cluster, nodes, rules, resources, guests }: ClusterSnapshot) {
  const fixture = openModel({
    demo: {
      ...buildFleet('prod'),
      clusters: [cluster],
      nodes: [...nodes],
      rules: [...rules],
      resources: [...resources],
      guests: [...guests],
    },
  });
  const services = { ...fixture, run: async () => undefined, copy: async () => undefined };
  return {
    fixture,
    entry: fixture.model.clusterEntry(clusterId) ?? assert.fail(),
    open: (failed: readonly string[], mode: PredictionMode = 'failure') =>
      openPredictionPage(predictionPageKey({ clusterId, nodes: failed, mode }), services) ?? assert.fail(),
  };
}

/** Returns the cluster map of a page. */
export function mapOf({ blocks }: PageContent): MapBlock {
  return blocks.find((block) => block.kind === 'map') ?? assert.fail('The page has no map.');
}
