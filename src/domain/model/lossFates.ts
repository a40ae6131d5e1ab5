import type { FatedResource } from '../../contract/model/whatIf.ts';

/** The predicted outcomes of the HA resources on a cluster's offline nodes. */
export interface LossFates {
  /** The names of the offline nodes, sorted. */
  readonly lost: readonly string[];
  /** The resources that were on those nodes, by sid (`vm:101`). */
  readonly fates: ReadonlyMap<string, FatedResource>;
}
