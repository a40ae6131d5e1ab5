import type { FatedResource } from '../../contract/model/whatIf.ts';

/** What becomes of the HA resources on nodes that are lost now, as What If foresees it. */
export interface LossFates {
  /** Names of the nodes that are lost, in order. */
  readonly lost: readonly string[];
  /** Those that were on one of them, by id (`vm:101`). */
  readonly fates: ReadonlyMap<string, FatedResource>;
}
