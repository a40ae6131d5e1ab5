import { setImmediate as yieldToEventLoop } from 'node:timers/promises';
import type { ResourceOutcome, WhatIf } from '../../../../contract/model/whatIf.ts';
import { nodesToSimulate } from '../../../../domain/states/failureTolerance.ts';
import type { ClusterSnapshot } from '../../../../ha/prediction/clusterSnapshot.ts';
import { createFailurePredictor } from '../../../../ha/prediction/whatIf.ts';

/** The results of What If for one state of a cluster. */
export interface FailureScenarios {
  readonly snapshot: ClusterSnapshot;
  readonly predictions: readonly WhatIf[];
  /** What happens to each running HA resource when its own node fails, by service ID. */
  readonly outcomes: ReadonlyMap<string, ResourceOutcome>;
}

/** Simulates the failure of these nodes together, or else of each node alone. */
export async function simulateFailures(
  snapshot: ClusterSnapshot,
  failedNodes?: readonly string[],
): Promise<FailureScenarios> {
  const predict = createFailurePredictor(snapshot);
  const predictions: WhatIf[] = [];
  const outcomes = new Map<string, ResourceOutcome>();
  for (const nodes of failedNodes ? [failedNodes] : nodesToSimulate(snapshot).map((node) => [node])) {
    await yieldToEventLoop();
    const prediction = predict(nodes);
    predictions.push(prediction);
    for (const outcome of prediction.resources)
      if (nodes.includes(outcome.from ?? '')) outcomes.set(outcome.sid, outcome);
  }
  return { snapshot, predictions, outcomes };
}
