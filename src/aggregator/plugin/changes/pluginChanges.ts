import type { DeletionTarget } from '../../../contract/intent/deletionRequest.ts';
import { type IntentDiff, readDiff } from '../../../contract/intent/diff.ts';
import type { PlanReply, PlanVerdict } from '../../../contract/intent/plan.ts';
import type { ApplyRequest, IntentRun } from '../../../contract/intent/run.ts';
import { toWireRun } from '../../intent/apply/runView.ts';
import type { IntentActor } from '../../intent/intentActor.ts';
import type { IntentCluster } from '../../intent/intentCluster.ts';
import { IntentRefusal } from '../../intent/intentRefusal.ts';
import type { IntentService } from '../../intent/intentService.ts';
import { asNetBoxMeans } from '../../intent/netBoxWish.ts';
import { blocked } from '../../intent/plan/findings.ts';
import { diffsHash } from '../../intent/plan/planHash.ts';
import { combinePlans, combineRuns, refusedRun, verdictOf } from './combinedReplies.ts';
import { type ChangeOrigin, type GuestResolver, orRefusal, type ResolvedChange } from './guestResolver.ts';

export interface PluginChangesOptions {
  readonly intent: IntentService;
  readonly openResolver: () => Promise<GuestResolver>;
}

/** A change with its position in the request. */
type Indexed<T> = T & { readonly index: number };

/** How long an apply is waited for. The plugin waits one hour and records an unfinished change as not applied. */
const applyWaitMs = 55 * 60_000;

/** Plans and applies what NetBox's plugin sends. Each change goes to the cluster of its NetBox object. */
export class PluginChanges {
  readonly #options: PluginChangesOptions;

  constructor(options: PluginChangesOptions) {
    this.#options = options;
  }

  /** Plans a branch. A change that cannot be resolved gets a blocking verdict. */
  plan(diffs: readonly IntentDiff[], branchId: number | null, actor: IntentActor): Promise<PlanReply> {
    return this.#withResolver(async (resolver) => {
      const { byCluster, refused } = await resolveAll(resolver, diffs, { branchId, runUuid: null });
      const verdicts: PlanVerdict[] = refused.map(({ diff, index, refusal }) =>
        verdictOf(diff, index, blocked(refusal.reason, refusal.detail)),
      );
      const plans = await Promise.all(
        [...byCluster].map(async ([cluster, changes]) => {
          const plan = await this.#options.intent.plan(
            cluster,
            actor,
            changes.map(({ diff }) => asNetBoxMeans(diff)),
          );
          verdicts.push(...withIndexes(plan.verdicts, changes));
          return plan;
        }),
      );
      return combinePlans(plans, verdicts, actor.actor);
    });
  }

  /**
   * Applies changes, as one run per cluster. A cluster that refuses its changes does not stop the others.
   *
   * @throws IntentRefusal before anything is done, when a change cannot be resolved or the only cluster refuses
   */
  apply(request: ApplyRequest, waits: boolean, actor: IntentActor): Promise<IntentRun> {
    return this.#withResolver(async (resolver) => {
      const origin = { branchId: request.branch_id ?? null, runUuid: request.run_uuid };
      const { byCluster, refused } = await resolveAll(resolver, request.diffs, origin);
      if (refused[0] !== undefined) throw refused[0].refusal;
      const runs = await Promise.all(
        [...byCluster].map(async ([cluster, changes]) => {
          const diffs = changes.map(({ diff }) => diff);
          // The plugin sends the changes of a branch one by one, all under the ID of its job.
          const uuid = `${request.run_uuid}.${diffsHash(cluster.key, diffs).slice(0, 12)}`;
          const { intent } = this.#options;
          const started = await orRefusal(
            intent.apply.start(cluster, actor, {
              runUuid: uuid,
              diffs: diffs.map(asNetBoxMeans),
              planHash: request.plan_hash ?? null,
            }),
          );
          if (started instanceof IntentRefusal && byCluster.size === 1) throw started;
          if (waits) await intent.runs.settledWithin(uuid, applyWaitMs);
          const run =
            started instanceof IntentRefusal
              ? refusedRun(uuid, diffs, started)
              : toWireRun((await intent.store.runs.find(uuid)) ?? started);
          return { ...run, results: withIndexes(run.results, changes) };
        }),
      );
      return combineRuns(request.run_uuid, runs);
    });
  }

  /** Returns the cluster of an operation button. @throws IntentRefusal */
  clusterOfOperation(endpointId: number, vmid: number): Promise<IntentCluster> {
    return this.#withResolver((resolver) => resolver.clusterOfOperation(endpointId, vmid));
  }

  /** Returns the cluster of a deletion request in NetBox. @throws IntentRefusal */
  clusterOfDeletion(target: DeletionTarget, requestId: number | null): Promise<IntentCluster> {
    return this.#withResolver((resolver) => resolver.clusterOfDeletion(target, requestId));
  }

  async #withResolver<T>(work: (resolver: GuestResolver) => Promise<T>): Promise<T> {
    const resolver = await this.#options.openResolver();
    return work(resolver).finally(() => resolver.dispose());
  }
}

async function resolveAll(resolver: GuestResolver, diffs: readonly IntentDiff[], origin: ChangeOrigin) {
  const byCluster = new Map<IntentCluster, Indexed<ResolvedChange>[]>();
  const refused: Indexed<{ readonly diff: IntentDiff; readonly refusal: IntentRefusal }>[] = [];
  const results = await resolver.resolve(diffs, origin);
  for (const [index, diff] of diffs.entries()) {
    const read = readDiff(diff, index);
    const result =
      diff.kind === 'firewall' && 'problem' in read
        ? new IntentRefusal(422, read.problem.code, read.problem.message)
        : results[index];
    if (result instanceof IntentRefusal) refused.push({ diff, index, refusal: result });
    else if (result !== undefined)
      byCluster.set(result.cluster, [...(byCluster.get(result.cluster) ?? []), { ...result, index }]);
  }
  return { byCluster, refused };
}

/** Replaces positions within one cluster's changes by positions in the request. */
function withIndexes<T extends { readonly index: number }>(
  rows: readonly T[],
  changes: readonly { readonly index: number }[],
): T[] {
  return rows.map((row) => ({ ...row, index: changes[row.index]?.index ?? row.index }));
}
