import type { Clock } from '../../../base/clock.ts';
import type { Disposable } from '../../../base/lifecycle.ts';
import type { Logger } from '../../../base/logger.ts';
import { joinSentences, plainText } from '../../../base/text.ts';
import type { ConfirmedTarget } from '../../../contract/intent/approvalRequest.ts';
import { keyActorOf } from '../../../contract/intent/delegatedActor.ts';
import { type IntentDiff, parseDiff } from '../../../contract/intent/diff.ts';
import type { PlanReply, PlanVerdict } from '../../../contract/intent/plan.ts';
import type { ApplyRequest, IntentRun, RunItem } from '../../../contract/intent/run.ts';
import { diffsHash } from '../../changes/checks/documentEntries/planHash.ts';
import { blocked } from '../../changes/checks/findings/checkResult.ts';
import { toWireRun } from '../../changes/execution/runs/runView.ts';
import { ChangeRejectedError } from '../../changes/facts/changeRejectedError.ts';
import type { IntentCluster } from '../../changes/facts/clusterAccess.ts';
import { type IntentActor, onBehalfOf } from '../../changes/facts/intentActor.ts';
import { isPersonalKey } from '../../changes/workflows/approvals/keyTrust.ts';
import type { IntentService } from '../../changes/workflows/intentService.ts';
import { isNetBoxFailure } from '../../netbox/read/listRows.ts';
import { isSameActor } from '../../store/accounts/actorNames.ts';
import { adoptCreatedGuest } from './adoptCreatedGuest.ts';
import { branchChangeMessages } from './branchChangeMessages.ts';
import { type ApplyJob, readApplyJobs } from './branchChanges.ts';
import {
  combinePlans,
  combineRuns,
  rejectedRun,
  rejectedVerdict,
  verdictForPlugin,
} from './combinedReplies.ts';
import { type CompletedChange, completeChanges } from './completeChanges.ts';
import { readDeletionAuthors } from './deletionAuthors.ts';
import {
  type ChangeOrigin,
  catchRejection,
  type GuestResolver,
  type ResolvedChange,
  type ResolvedDeletion,
} from './guestResolver.ts';
import { getDiffName } from './matchVm.ts';
import { MergeWatcher, type PlannedDeletion } from './mergeWatcher.ts';
import { linkCreatedGuest } from './newVmids.ts';
import { describeUnsentParts } from './unappliedFields.ts';

/** Plans and applies the guest changes that the NetBox plugin sends. */

export interface PluginChangesOptions {
  readonly intent: IntentService;
  readonly openResolver: () => Promise<GuestResolver>;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** A change with its position in the request. */
type Indexed<T> = T & { readonly index: number };

/** Maximum wait for an apply. The plugin waits one hour and records an unfinished change as not applied. */
const applyWaitMs = 55 * 60_000;

/** Plans and applies the NetBox plugin's changes. Each change goes to the cluster of its NetBox object. */
export class PluginChanges implements Disposable {
  readonly #options: PluginChangesOptions;
  readonly #merges: MergeWatcher;
  /** VMIDs of the guests that are being created, by cluster. */
  readonly #reserved = new Map<string, Set<number>>();

  constructor(options: PluginChangesOptions) {
    this.#options = options;
    this.#merges = new MergeWatcher({
      ...options,
      readJobs: (branchId) =>
        this.#withResolver(
          async (resolver) => (await readApplyJobs(await resolver.mainClient(), 'branch_id', branchId)) ?? [],
        ),
    });
  }

  /** Plans a branch. A change that cannot be resolved gets a blocking verdict. */
  plan(diffs: readonly IntentDiff[], branchId: number | null, actor: IntentActor): Promise<PlanReply> {
    return this.#withResolver(async (resolver) => {
      const { byCluster, rejected } = await resolveAll(resolver, diffs, { branchId, runUuid: null });
      const verdicts: PlanVerdict[] = [];
      const reject = (
        { diff, index }: Indexed<{ readonly diff: IntentDiff }>,
        { reason, detail }: ChangeRejectedError,
      ) => verdicts.push(rejectedVerdict(diff, index, blocked(reason, detail)));
      for (const change of rejected) reject(change, change.rejection);
      const deletions: PlannedDeletion[] = [];
      let jobs: Promise<ApplyJob[] | null> | undefined;
      const readJobs = (): Promise<ApplyJob[] | null> => {
        jobs ??= resolver
          .mainClient()
          .then((client) => readApplyJobs(client, 'branch_id', branchId ?? 0))
          .catch(() => null);
        return jobs;
      };
      const planCluster = async (cluster: IntentCluster, changes: readonly Indexed<ResolvedChange>[]) => {
        const results = await completeChanges(changes, resolver, new Set(this.#reserved.get(cluster.key)));
        const completedChanges = changes.flatMap((change, position) => {
          const result = results[position];
          if (result instanceof ChangeRejectedError) reject(change, result);
          return result === undefined || result instanceof ChangeRejectedError
            ? []
            : { ...change, ...result };
        });
        const plan = await this.#options.intent.plan(
          cluster,
          actor,
          completedChanges.map(({ diff }) => diff),
        );
        for (const [position, { diff, index, source, warnings }] of completedChanges.entries()) {
          const verdict = plan.verdicts[position];
          if (verdict === undefined) continue;
          if (diff.op === 'delete' && verdict.verdict !== 'blocked' && 'vm' in source) {
            // Only the branch's own change log is certain to name the author, and it cannot be read after the merge.
            const authors = await readDeletionAuthors(source.client, source.vm.id);
            const { name } = source.vm;
            if (authors.length === 0 || (await readJobs()) === null) {
              const finding = blocked('changes_unknown', branchChangeMessages.deletionHidden({ vm: name }));
              verdicts.push(rejectedVerdict(diff, index, finding));
              continue;
            }
            deletions.push({
              name,
              createRequest: (job) => this.#requestDeletion(cluster, { diff, authors }, job, actor),
            });
          }
          verdicts.push(verdictForPlugin({ ...verdict, index }, cluster.key, warnings));
        }
        return plan;
      };
      const plans = await Promise.all(
        [...byCluster].map(([cluster, changes]) => planCluster(cluster, changes)),
      );
      const combined = combinePlans(plans, verdicts, actor.actor);
      const [branchChanges = null] = [...byCluster.values()]
        .flat()
        .flatMap(({ source }) => ('vm' in source ? [source.changes] : []));
      const plan = {
        ...combined,
        summary: joinSentences(combined.summary, describeUnsentParts(branchChanges)),
      };
      if (plan.permitted && branchId !== null && deletions.length > 0)
        this.#merges.watch(branchId, deletions, (await readJobs()) ?? []);
      return plan;
    });
  }

  /**
   * Applies changes as one run per cluster. A cluster that rejects its changes does not stop the others.
   *
   * @throws ChangeRejectedError before anything is changed, if a change cannot be resolved or the only cluster rejects it
   */
  apply(request: ApplyRequest, shouldWait: boolean, key: IntentActor): Promise<IntentRun> {
    return this.#withResolver(async (resolver) => {
      const origin = { branchId: request.branch_id ?? null, runUuid: request.run_uuid };
      const { byCluster, rejected } = await resolveAll(resolver, request.diffs, origin);
      if (rejected[0] !== undefined) throw rejected[0].rejection;
      const deletedNames = request.diffs.filter(({ op }) => op === 'delete').map(getDiffName);
      const authors = await resolver.deletedBy(request.run_uuid, deletedNames);
      const actor = applyingActor(key, request, await resolver.mergedBy(request.run_uuid), authors);
      const runs = await Promise.all(
        [...byCluster].map(async ([cluster, changes]) => {
          const diffs = changes.map(({ diff }) => diff);
          // The plugin sends the changes of a branch one by one, all under the ID of its job.
          const runUuid = `${request.run_uuid}.${diffsHash(cluster.key, diffs).slice(0, 12)}`;
          const command = { runUuid, planHash: request.plan_hash ?? null, shouldWait };
          const result = await catchRejection(this.#applyTo(cluster, changes, command, actor, resolver));
          if (result instanceof ChangeRejectedError && byCluster.size === 1) throw result;
          const run = result instanceof ChangeRejectedError ? rejectedRun(runUuid, diffs, result) : result;
          const results = run.results.map((item) => ({
            ...item,
            index: changes[item.index]?.index ?? item.index,
          }));
          return { ...run, results };
        }),
      );
      return combineRuns(request.run_uuid, runs);
    });
  }

  /** Returns the target cluster of a request from one of the plugin's operation buttons. @throws ChangeRejectedError */
  clusterOfOperation(endpointId: number, vmid: number): Promise<IntentCluster> {
    return this.#withResolver((resolver) => resolver.resolveOperationCluster(endpointId, vmid));
  }

  /** Returns a deletion request in NetBox and its cluster. @throws ChangeRejectedError */
  resolveDeletion(target: ConfirmedTarget, requestId: number | null): Promise<ResolvedDeletion> {
    return this.#withResolver((resolver) => resolver.resolveDeletion(target, requestId));
  }

  dispose(): void {
    this.#merges.dispose();
  }

  async #applyTo(
    cluster: IntentCluster,
    changes: readonly ResolvedChange[],
    {
      runUuid,
      planHash,
      shouldWait,
    }: { readonly runUuid: string; readonly planHash: string | null; readonly shouldWait: boolean },
    actor: IntentActor,
    resolver: GuestResolver,
  ): Promise<IntentRun> {
    const { intent } = this.#options;
    const reserved = this.#reserved.get(cluster.key) ?? new Set();
    this.#reserved.set(cluster.key, reserved);
    // Reuse the existing run for a repeated request, because completing the changes again would choose another VMID.
    const existingRun = await intent.store.runs.find(runUuid);
    const isRepeated = existingRun !== null && keyActorOf(existingRun.run.actor) === keyActorOf(actor.actor);
    const results = isRepeated ? null : await completeChanges(changes, resolver, reserved);
    const completed =
      results?.filter((result): result is CompletedChange => !(result instanceof ChangeRejectedError)) ?? [];
    try {
      const rejection = results?.find((result) => result instanceof ChangeRejectedError);
      if (rejection !== undefined) throw rejection;
      const diffs = completed.map(({ diff }) => diff);
      const started =
        results === null && existingRun !== null
          ? existingRun
          : await intent.apply.start(cluster, actor, { runUuid, diffs, planHash });
      if (shouldWait) await intent.runs.waitUntilSettled(runUuid, applyWaitMs);
      const run = toWireRun((await intent.store.runs.find(runUuid)) ?? started);
      const items: RunItem[] = [];
      for (const item of run.results) {
        const linkWarnings = await this.#link(item, changes[item.index], resolver);
        const sentences = [
          item.message ?? [],
          completed[item.index]?.warnings.map(({ message }) => message) ?? [],
          linkWarnings,
        ].flat();
        items.push({ ...item, message: sentences.length === 0 ? null : sentences.join(' ') });
      }
      return { ...run, results: items };
    } finally {
      for (const { diff } of completed) if (diff.op === 'create') reserved.delete(Number(diff.payload?.vmid));
    }
  }

  /** Links a newly created guest to its NetBox VM. Returns a warning if that fails. */
  async #link(item: RunItem, change: ResolvedChange | undefined, resolver: GuestResolver): Promise<string[]> {
    const { op, status, outcome, vmid, kind, node } = item;
    const exists = op === 'create' && (status === 'succeeded' || outcome === 'partly_done');
    if (!exists || change === undefined || 'readError' in change.source || kind === 'unknown') return [];
    let describeFailure = branchChangeMessages.vmidNotSaved;
    try {
      const guest = { vmid: vmid ?? 0, kind, node: node ?? '' };
      await linkCreatedGuest(await resolver.netbox(), change.cluster.key, change.source.vm, guest);
      // An incomplete guest must not overwrite the values that it lacks, nor a repeated request the sync's record.
      if (status !== 'succeeded' || change.source.vm.synced?.vmid === vmid) return [];
      describeFailure = branchChangeMessages.partsNotAdopted;
      await adoptCreatedGuest(await resolver.mainClient(), change.source.vm, kind);
      return [];
    } catch (error) {
      if (!isNetBoxFailure(error)) throw error;
      return [describeFailure({ vmid: String(vmid), reason: error.message })];
    }
  }

  /**
   * Applies a deletion, which creates an approval request. The run ID is deterministic, so that two aggregators cannot
   * both create it.
   */
  async #requestDeletion(
    cluster: IntentCluster,
    { diff, authors }: { readonly diff: IntentDiff; readonly authors: readonly string[] },
    job: ApplyJob,
    planner: IntentActor,
  ): Promise<void> {
    const actor = await planner.refresh();
    if (actor === null) throw new Error("NetBox's key is no longer valid");
    const reason = branchChangeMessages.deletedByMerge({
      branch: plainText(job.branch_name ?? String(job.branch_id), 100),
    });
    const requester = onBehalfOf(
      actor,
      await this.#withResolver((resolver) => resolver.mergedBy(job.run_uuid)),
      authors,
    );
    await this.#options.intent.apply.start(cluster, requester, {
      runUuid: `${job.run_uuid}.delete-${diff.netbox_id}`,
      diffs: [{ ...diff, reason }],
      planHash: null,
    });
  }

  async #withResolver<T>(work: (resolver: GuestResolver) => Promise<T>): Promise<T> {
    const resolver = await this.#options.openResolver();
    return work(resolver).finally(() => resolver.dispose());
  }
}

/**
 * Returns the actor of an apply. The user comes from NetBox's records, never from the request. If a deletion claims a
 * user whom NetBox does not confirm, its requester is recorded as unknown.
 */
function applyingActor(
  key: IntentActor,
  { actor: claimed, diffs }: ApplyRequest,
  user: string | null,
  authors: readonly string[],
): IntentActor {
  const isForAnotherUser = claimed != null && !isSameActor(claimed, key.actor) && !isPersonalKey(key);
  return user !== null || (isForAnotherUser && diffs.some(({ op }) => op === 'delete'))
    ? onBehalfOf(key, user, authors)
    : key;
}

async function resolveAll(resolver: GuestResolver, diffs: readonly IntentDiff[], origin: ChangeOrigin) {
  const byCluster = new Map<IntentCluster, Indexed<ResolvedChange>[]>();
  const rejected: Indexed<{ readonly diff: IntentDiff; readonly rejection: ChangeRejectedError }>[] = [];
  const results = await resolver.resolve(diffs, origin);
  for (const [index, diff] of diffs.entries()) {
    const result = rejectUnsupported(diff, index) ?? results[index];
    if (result instanceof ChangeRejectedError) rejected.push({ diff, index, rejection: result });
    else if (result !== undefined)
      byCluster.set(result.cluster, [...(byCluster.get(result.cluster) ?? []), { ...result, index }]);
  }
  return { byCluster, rejected };
}

function rejectUnsupported(diff: IntentDiff, index: number): ChangeRejectedError | null {
  const parsed = parseDiff(diff, index);
  if (diff.kind === 'firewall' && 'problem' in parsed)
    return new ChangeRejectedError(422, parsed.problem.code, parsed.problem.message);
  const isSupported =
    ['create', 'update', 'delete'].includes(diff.op) && ['qemu', 'lxc', 'virtualmachine'].includes(diff.kind);
  return isSupported
    ? null
    : new ChangeRejectedError(422, 'unsupported_change', branchChangeMessages.unsupportedChange());
}
