import type { ResourceOutcome } from '../../contract/model/whatIf.ts';

/** The predicted outcomes of the HA resources on a cluster's offline nodes. */
export interface RecoveryPrediction {
  /** The names of the offline nodes, sorted. */
  readonly offlineNodes: readonly string[];
  /** The resources that were on those nodes, by sid (`vm:101`). */
  readonly outcomes: ReadonlyMap<string, ResourceOutcome>;
}

/** The predicted outcome of an HA resource if its node fails. */
export interface FailoverTarget extends Pick<ResourceOutcome, 'from' | 'to' | 'outcome' | 'reason'> {
  readonly isExact: boolean;
}
