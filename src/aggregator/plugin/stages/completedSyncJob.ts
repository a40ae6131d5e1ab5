import type { StageName } from '../../../contract/plugin/stageRoutes.ts';
import type { Change, NetBoxPlan } from '../../../netbox/reconcile/plan.ts';
import type { WriteOutcome } from '../../netbox/write/writePlan.ts';
import type { StageResult } from '../../serve/stream/stageStream.ts';
import type { JobScope } from './stageRequest.ts';
import { formatPlanWarnings, toStageResult } from './stageResult.ts';
import { stageOf } from './stageScope.ts';

/** Splits the result of a sync that was written in one pass into the stages that the NetBox plugin requests. */

/**
 * A job that was written in one pass. Each stage that the plugin requests afterward gets its part of the result, once.
 */
export class CompletedSyncJob {
  readonly #plan: NetBoxPlan;
  readonly #outcome: WriteOutcome;
  /** The stages that have not been requested yet, by cluster. */
  readonly #remainingStages: Map<string, readonly StageName[]>;
  readonly #stages: readonly StageName[];
  #isFirst = true;

  constructor({ clusters, stages }: JobScope, plan: NetBoxPlan, outcome: WriteOutcome) {
    this.#plan = plan;
    this.#outcome = outcome;
    this.#stages = stages;
    this.#remainingStages = new Map(clusters.map((cluster) => [cluster, stages]));
  }

  /**
   * Returns a stage's result. Returns `null` for a repeated or out-of-scope stage, and for all later stages of that
   * cluster.
   */
  take(cluster: string, stage: StageName): StageResult | null {
    const remaining = this.#remainingStages.get(cluster) ?? [];
    const position = remaining.indexOf(stage);
    this.#remainingStages.set(cluster, position < 0 ? [] : remaining.slice(position + 1));
    if (position < 0) return null;
    // The plugin skips the stages of disabled sync modes.
    const pending = remaining.slice(0, position + 1);
    const isFirstOfCluster = remaining.length === this.#stages.length;
    const isFirst = this.#isFirst;
    this.#isFirst = false;
    const includesCluster = (key: string | null): boolean => (key === null ? isFirst : key === cluster);
    const belongsToStage = (change: Change): boolean => {
      if (change.cluster !== cluster) return includesCluster(change.cluster);
      const changeStage = stageOf(change);
      return changeStage !== null && this.#stages.includes(changeStage)
        ? pending.includes(changeStage)
        : isFirstOfCluster;
    };
    const { written, failed, ids } = this.#outcome;
    return toStageResult(
      {
        written: written.filter(belongsToStage),
        failed: failed.filter(({ change }) => belongsToStage(change)),
        ids,
      },
      isFirstOfCluster ? formatPlanWarnings(this.#plan, includesCluster) : [],
    );
  }
}
