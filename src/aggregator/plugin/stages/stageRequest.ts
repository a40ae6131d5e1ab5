import type { StageName } from '../../../contract/plugin/stageRoutes.ts';
import type { Change } from '../../../netbox/plan.ts';
import type { ResolvedNetBox } from '../../netbox/resolveNetBox.ts';

/** A part of a cluster's objects. */
export interface StageChoice {
  /** Tells it from others. */
  readonly name: string;
  /** Key of the cluster, node or guest that NetBox must have in the end; `null` for none. */
  readonly object: string | null;
  /** @param ids numbers in NetBox by key */
  isWanted(change: Change, ids: ReadonlyMap<string, number>): boolean;
}

/** What a job of the plugin is going to ask for, in the order of the stages. */
export interface JobScope {
  readonly clusters: readonly string[];
  readonly stages: readonly StageName[];
}

export interface StageRequest {
  /** What the whole job is about, where the caller knows; `null` has it written stage by stage. Left out: NetBox is asked. */
  readonly scope?: JobScope | null;
  readonly stage: StageName;
  /** Key of the cluster. */
  readonly cluster: string;
  /** All clusters that the job may be about, each with NetBox's number of its endpoint where that is known. */
  readonly registered: ReadonlyMap<string, number | null>;
  readonly netbox: ResolvedNetBox;
  /** Schema of the branch of NetBox that is read and written instead; `null` for none. */
  readonly branch: string | null;
  /** Kinds of objects that are left alone, see `switchedOff`. */
  readonly off: readonly string[];
  /** What is written of the stage alone, or in its place; `null` for all of it. */
  readonly choice: StageChoice | null;
  /** Tells the job from others; the plugin sends it with the stage of machines only. */
  readonly job: string | null;
  /** Stands in NetBox's change log. */
  readonly startedBy: string;
}

/** A cluster cannot be used; others can. The message names it and says why. */
export class ClusterFailure extends Error {}
