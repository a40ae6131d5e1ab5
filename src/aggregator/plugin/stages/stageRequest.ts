import type { StageName } from '../../../contract/plugin/stageRoutes.ts';
import type { Change } from '../../../netbox/reconcile/plan.ts';
import type { ResolvedNetBox } from '../../netbox/resolveNetBox.ts';

/** Request types for sync stages. The NetBox plugin syncs in stages, with one backend call per kind of object. */

/** A subset of a cluster's objects. */
export interface StageSelection {
  /** Identifies the selection. */
  readonly name: string;
  /** Key of the cluster, node or guest that must exist in NetBox afterward, or `null`. */
  readonly requiredObjectKey: string | null;
  /** @param ids NetBox IDs by key */
  isSelected(change: Change, ids: ReadonlyMap<string, number>): boolean;
}

/** The clusters and stages that a plugin job will request, in order. */
export interface JobScope {
  readonly clusters: readonly string[];
  readonly stages: readonly StageName[];
}

export interface StageRequest {
  /**
   * The job's scope, if the caller knows it. With `null`, each stage writes only its own objects. If omitted, the scope
   * is looked up in NetBox.
   */
  readonly scope?: JobScope | null;
  readonly stage: StageName;
  /** Key of the cluster. */
  readonly cluster: string;
  /** All clusters that the job may cover, each with its endpoint's NetBox ID if known. */
  readonly netboxIdsByCluster: ReadonlyMap<string, number | null>;
  readonly netbox: ResolvedNetBox;
  /** Schema ID of the NetBox branch to read and write, or `null` for the main schema. */
  readonly branch: string | null;
  /** The objects to write instead of the whole stage, or `null` for the whole stage. */
  readonly selection: StageSelection | null;
  /** Identifies the job. The plugin sends it only with the VM stage. */
  readonly jobId: string | null;
  /** Recorded in NetBox's change log. */
  readonly startedBy: string;
}

/** One cluster cannot be synced, but others still can. The message includes the cluster and the reason. */
export class ClusterUnavailableError extends Error {}
