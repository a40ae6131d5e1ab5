import { randomBytes } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import type { Clock } from '../../../base/clock.ts';
import type { Disposable } from '../../../base/lifecycle.ts';
import type { StageName } from '../../../contract/plugin/stageRoutes.ts';
import { sweepPlan } from '../../../netbox/reconcile/orphans.ts';
import type { NetBoxPlan, OrphanedVm } from '../../../netbox/reconcile/plan.ts';
import type { PluginEndpoint } from '../../../netbox/settings.ts';
import { isProtectiveMode } from '../../../netbox/syncModes.ts';
import { compareWithNetBox, type SyncProgress } from '../../netbox/compareWithNetBox.ts';
import type { NetBoxClient } from '../../netbox/netboxClient.ts';
import type { SyncFleetAccess } from '../../netbox/netboxRun.ts';
import { confirmOrphans } from '../../netbox/orphanConfirmation.ts';
import type { ResolvedNetBox } from '../../netbox/resolveNetBox.ts';
import type { SyncLocks } from '../../netbox/write/syncLocks.ts';
import { type WriteOutcome, writePlan } from '../../netbox/write/writePlan.ts';
import type { StageResult } from '../../serve/stream/stageStream.ts';
import type { ReportedOrphanStore } from '../../store/records/pluginRecord.ts';
import { discoverHardware } from '../hardware/discoverHardware.ts';
import { compareJob, type JobComparisonResult } from './compareJob.ts';
import { CompletedSyncJob } from './completedSyncJob.ts';
import { JobLock, type JobSession } from './jobLock.ts';
import { type ClusterOrphans, marksOrphans, OrphanTracker } from './orphanTracker.ts';
import { fullUpdateScope, readRunningJob } from './runningJob.ts';
import { StagedPlan } from './stagedPlan.ts';
import { ClusterUnavailableError, type JobScope, type StageRequest } from './stageRequest.ts';
import { formatPlanWarnings, mergeResults, missingReason, toStageResult } from './stageResult.ts';
import { stageOf, stageOrder } from './stageScope.ts';
import { syncStageMessages } from './syncStageMessages.ts';

/** Runs the stages of the NetBox plugin's sync jobs. */

export interface StageRunnerOptions {
  readonly openClient: (netbox: ResolvedNetBox) => NetBoxClient;
  /** Returns fleet access that is limited to the given clusters. */
  readonly openFleet: (
    clusters: readonly string[],
    onProgress: (progress: SyncProgress) => void,
  ) => SyncFleetAccess;
  readonly locks: SyncLocks;
  readonly store: ReportedOrphanStore;
  readonly clock: Clock;
}

/** The changes that a full update would write for one cluster, and the cluster's orphaned VMs. */
export interface ClusterPreview {
  readonly plan: NetBoxPlan;
  readonly orphans: readonly OrphanedVm[];
}

interface Comparison {
  /** Identifies the run in NetBox's change log. */
  readonly run: string;
  readonly plan: NetBoxPlan;
  readonly staged: StagedPlan;
  readonly completedStages: Set<StageName>;
}

/** The state that a job's stages share. */
interface JobState {
  /** Unset until it is looked up, and `null` if the lookup fails. */
  scope?: JobScope | null;
  completedJob: CompletedSyncJob | null;
  /** Key of the job's first cluster, if the job covers all clusters and stages. */
  fullUpdateFirstCluster?: string;
  /** Comparisons for stage-by-stage writes, by cluster and options. */
  readonly comparisons: Map<string, Comparison>;
  /** The orphaned VMs from each cluster's last comparison. */
  readonly orphans: Map<string, ClusterOrphans>;
  /** The plugin's endpoint of each cluster that was compared. */
  readonly endpoints: Map<string, PluginEndpoint>;
  /** Keys of the clusters whose last stage has ended. */
  readonly finishedClusters: Set<string>;
}

/** A request that holds the job lock. */
interface StageContext extends JobSession<JobState> {
  readonly request: StageRequest;
  readonly onProgress: (progress: SyncProgress) => void;
}

/**
 * Runs the stages of the plugin's sync jobs, which request one cluster and one stage at a time. If the job's scope can
 * be read from NetBox, the whole job is written with its first stage, so that each kind of object needs one request for
 * all clusters. Otherwise, each cluster is compared once and written stage by stage. A retried stage compares its
 * cluster again.
 */
export class StageRunner implements Disposable {
  readonly #options: StageRunnerOptions;
  readonly #jobLock: JobLock<JobState>;
  readonly #orphanTracker: OrphanTracker;
  /**
   * The first cluster of the last full update. It is cleared when a job starts with the same cluster and stage, and
   * restored if that job turns out to be a full update too.
   */
  #fullUpdateFirstCluster: string | null = null;
  #lastWriteAtMs: number | null = null;
  #reportedLastWriteAtMs: number | null = null;

  constructor(options: StageRunnerOptions) {
    this.#options = options;
    this.#orphanTracker = new OrphanTracker(options.store);
    this.#jobLock = new JobLock<JobState>({
      ...options,
      createState: () => ({
        completedJob: null,
        comparisons: new Map(),
        orphans: new Map(),
        endpoints: new Map(),
        finishedClusters: new Set(),
      }),
    });
  }

  /** The time of the last write by a finished job, in epoch milliseconds, or `null` if there was none. */
  get lastWriteAtMs(): number | null {
    if (!this.#jobLock.isHeld) this.#reportedLastWriteAtMs = this.#lastWriteAtMs;
    return this.#reportedLastWriteAtMs;
  }

  /** Discards all cached data, so that the following stages read again. */
  startNewJob(): void {
    this.#jobLock.invalidate();
  }

  /**
   * Runs one stage.
   *
   * @throws ClusterUnavailableError if the cluster cannot be read
   * @throws Error with a user-facing message if NetBox is unreachable
   */
  async run(
    request: StageRequest,
    onProgress: (progress: SyncProgress) => void,
    signal: AbortSignal,
  ): Promise<StageResult> {
    const { stage, cluster, netboxIdsByCluster, netbox, branch, selection } = request;
    const onWaiting = (): void => onProgress({ step: 'waiting', done: 0, total: null });
    const session = await this.#jobLock.acquire(netbox, branch, onWaiting, signal);
    const stop = (): void => session.client.dispose();
    signal.addEventListener('abort', stop, { once: true });
    let keepLock = false;
    try {
      const context = { ...session, request, onProgress };
      const result =
        (selection === null ? await this.#resultFromJob(context) : null) ?? (await this.#writeStage(context));
      const orphanResults =
        stage === 'virtual-machines' && selection === null ? [await this.#handleOrphans(context)] : [];
      const hardwareResults =
        stage === 'network-interfaces' && selection === null
          ? await this.#discoverHardware(context, signal)
          : [];
      const { scope, finishedClusters } = session.state;
      if (stage === (scope?.stages ?? stageOrder).at(-1)) finishedClusters.add(cluster);
      const isFinished = (scope?.clusters ?? [...netboxIdsByCluster.keys()]).every((key) =>
        finishedClusters.has(key),
      );
      if (isFinished)
        this.#fullUpdateFirstCluster = session.state.fullUpdateFirstCluster ?? this.#fullUpdateFirstCluster;
      keepLock = !isFinished && (selection?.requiredObjectKey ?? null) === null;
      return mergeResults([...orphanResults, result, ...hardwareResults]);
    } catch (error) {
      keepLock = error instanceof ClusterUnavailableError && session.state.completedJob !== null;
      throw error;
    } finally {
      signal.removeEventListener('abort', stop);
      await this.#jobLock.release(keepLock && !signal.aborted);
    }
  }

  /**
   * Compares the request's cluster with NetBox and writes nothing.
   *
   * @throws ClusterUnavailableError when the cluster cannot be read
   */
  async preview(request: StageRequest, signal: AbortSignal): Promise<ClusterPreview> {
    const session = await this.#jobLock.acquire(request.netbox, request.branch, () => undefined, signal);
    const stop = (): void => session.client.dispose();
    signal.addEventListener('abort', stop, { once: true });
    try {
      const { staged } = await this.#compare({ ...session, request, onProgress: () => undefined });
      return {
        plan: staged.take((change) => stageOf(change) !== null),
        orphans: session.state.orphans.get(request.cluster)?.orphans ?? [],
      };
    } finally {
      signal.removeEventListener('abort', stop);
      await this.#jobLock.release(false);
    }
  }

  dispose(): void {
    this.#jobLock.dispose();
  }

  /**
   * Returns this stage's part of a job that is written in one pass, or `null` if the stage must be written separately.
   */
  async #resultFromJob(context: StageContext): Promise<StageResult | null> {
    const { state, request } = context;
    if (state.scope === undefined) await this.#writeJob(context);
    return state.completedJob?.take(request.cluster, request.stage) ?? null;
  }

  /**
   * Writes the whole job. A job that starts with the same cluster and stage as the last _Full Update_ is assumed to be
   * a full update too. Its scope is then looked up only if there is something to write.
   */
  async #writeJob(context: StageContext): Promise<void> {
    const { client, state, request, onProgress } = context;
    const compare = (scope: JobScope): Promise<JobComparisonResult | null> =>
      compareJob({ ...context, scope, fleet: this.#options.openFleet(scope.clusters, onProgress) });
    const isLikelyFullUpdate =
      request.scope === undefined &&
      request.cluster === this.#fullUpdateFirstCluster &&
      request.stage === stageOrder[0];
    if (isLikelyFullUpdate) this.#fullUpdateFirstCluster = null;
    const fullScope = fullUpdateScope(request);
    const fullComparison = isLikelyFullUpdate ? await compare(fullScope) : null;
    const hasNoChanges = fullComparison?.planToWrite.changes.length === 0;
    const knownScope = request.scope !== undefined ? request.scope : hasNoChanges ? fullScope : undefined;
    const scope = knownScope === undefined ? await readRunningJob(client, request) : knownScope;
    state.scope = scope;
    if (scope === null) return;
    const job =
      isLikelyFullUpdate && isDeepStrictEqual(scope, fullScope) ? fullComparison : await compare(scope);
    if (job === null) return;
    for (const [cluster, orphans] of job.orphans) state.orphans.set(cluster, orphans);
    for (const [cluster, endpoint] of job.endpoints) state.endpoints.set(cluster, endpoint);
    state.completedJob = new CompletedSyncJob(
      job.scope,
      job.plan,
      await this.#write(context, job.planToWrite, newRunId()),
    );
    if (isDeepStrictEqual(scope, fullScope)) state.fullUpdateFirstCluster = request.cluster;
  }

  async #writeStage(context: StageContext): Promise<StageResult> {
    const { request, state } = context;
    const { stage, selection } = request;
    const key = JSON.stringify([request.cluster, request.netbox, selection?.name]);
    const existing = state.comparisons.get(key);
    const isReusable =
      existing !== undefined &&
      [...existing.completedStages].every((done) => stageOrder.indexOf(done) < stageOrder.indexOf(stage));
    const comparison = isReusable ? existing : await this.#compare(context);
    const { run, plan, staged } = comparison;
    const { ids } = staged;
    const part = staged.take((change) =>
      selection === null ? stageOf(change) === stage : selection.isSelected(change, ids),
    );
    const outcome = await this.#write(context, part, run);
    staged.updateIds(outcome.ids);
    comparison.completedStages.add(stage);
    if (outcome.failed.length === 0) state.comparisons.set(key, comparison);
    const result = toStageResult(outcome, isReusable ? [] : formatPlanWarnings(plan));
    const requiredKey = selection?.requiredObjectKey ?? null;
    return requiredKey === null || outcome.ids.has(requiredKey)
      ? result
      : { ...result, failed: [...result.failed, missingReason(requiredKey, plan)] };
  }

  /** Runs hardware discovery if the plugin's settings enable it. The nodes' interfaces must be written first. */
  async #discoverHardware(
    { client, state, request }: StageContext,
    signal: AbortSignal,
  ): Promise<StageResult[]> {
    const endpoint = state.endpoints.get(request.cluster);
    if (endpoint?.features?.discoversHardware !== true) return [];
    const { modes, overwrite } = endpoint.syncOptions;
    if ([modes.sync_mode_node, modes.sync_mode_cluster].includes('disabled')) return [];
    const mayChange = !isProtectiveMode(modes.sync_mode_node);
    const result = await discoverHardware({
      client,
      endpointId: endpoint.id,
      addressPolicy: endpoint.features.addressPolicy,
      shouldWriteMacs: endpoint.features.discoversMacs,
      overwritesDevices: mayChange && overwrite.device_custom_fields,
      overwritesInterfaces: mayChange && overwrite.node_interface_custom_fields,
      message: `Proxbox hardware discovery, started in NetBox by ${request.startedBy}`,
      signal,
    });
    return [result];
  }

  /** Reports or marks the orphaned VMs. */
  async #handleOrphans(context: StageContext): Promise<StageResult> {
    const { request, state } = context;
    const currentOrphans = (): ClusterOrphans =>
      state.orphans.get(request.cluster) ?? { orphans: [], marksOrphans: false };
    const findDue = () => this.#orphanTracker.findDue(request, currentOrphans());
    const report = (marked: readonly OrphanedVm[]) =>
      this.#orphanTracker.report(request, currentOrphans(), marked);
    if ((await findDue()).length === 0) return { ...mergeResults([]), warnings: await report([]) };
    // The job's comparison may be outdated by now.
    const freshComparison = await this.#compare(context);
    const pending = await findDue();
    const outcome = await this.#write(
      context,
      sweepPlan(pending, false, freshComparison.plan),
      freshComparison.run,
    );
    const marked = pending.filter(({ id }) =>
      outcome.written.some((change) => change.kind === 'vm' && change.id === id),
    );
    return toStageResult(outcome, await report(marked));
  }

  async #compare({ client, state, request, onProgress }: StageContext): Promise<Comparison> {
    const { cluster, netbox, selection } = request;
    state.finishedClusters.delete(cluster);
    const fleet = this.#options.openFleet([cluster], onProgress);
    const { plan, unavailableClusters, endpoints } = await compareWithNetBox({
      client,
      config: netbox,
      fleet,
      changed: null,
      shouldAdopt: () => false,
      onProgress,
    });
    const [missing] = unavailableClusters;
    if (missing !== undefined)
      throw new ClusterUnavailableError(
        syncStageMessages.clusterUnavailable({ cluster: missing.cluster, reason: missing.reason }),
      );
    for (const [key, endpoint] of endpoints) state.endpoints.set(key, endpoint);
    if (selection === null)
      state.orphans.set(cluster, {
        orphans: await confirmOrphans(plan.orphans, fleet.apiClients),
        marksOrphans: marksOrphans(endpoints.get(cluster)),
      });
    return {
      run: newRunId(),
      plan,
      staged: new StagedPlan(plan),
      completedStages: new Set(),
    };
  }

  async #write(
    { client, state, request, onProgress }: StageContext,
    part: NetBoxPlan,
    run: string,
  ): Promise<WriteOutcome> {
    const { clock } = this.#options;
    // Cached plans may create the same shared objects, such as tags.
    if (part.changes.length > 0) state.comparisons.clear();
    const outcome = await writePlan(part, client, {
      clock,
      message: `Proxbox run ${run}, started in NetBox by ${request.startedBy}`,
      onWritten: (done, total) => onProgress({ step: 'writing', done, total }),
    });
    if (outcome.written.length > 0) this.#lastWriteAtMs = clock.now();
    return outcome;
  }
}

function newRunId(): string {
  return randomBytes(4).toString('hex');
}
