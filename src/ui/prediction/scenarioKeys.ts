import type { PredictionMode } from './predictionReport.ts';

/** The scenario that a prediction page shows: the failure of some nodes, or maintenance on one. */
export interface PredictionParams {
  readonly clusterId: string;
  readonly nodes: readonly string[];
  readonly mode: PredictionMode;
}

/** Returns the key that identifies the page for a scenario. */
export function predictionPageKey({ clusterId, nodes, mode }: PredictionParams): string {
  return JSON.stringify([clusterId, nodes, mode]);
}

/** What is lost for good. Without a storage, a node or a server, it is the whole cluster. */
export interface LossParams {
  readonly clusterId: string;
  readonly storage?: string | undefined;
  readonly node?: string | undefined;
  readonly server?: string | undefined;
}

/** Returns the key of the page that predicts a loss. */
export function dataLossPageKey({ clusterId, storage, node, server }: LossParams): string {
  return JSON.stringify({ clusterId, storage, node, server });
}

/** Whether a scenario's key is that of a loss, rather than of a failure or of maintenance. */
export function isLossKey(pageKey: string): boolean {
  return pageKey.startsWith('{');
}
