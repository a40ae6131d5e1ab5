import type { Clock } from '../../../base/clock.ts';
import { Emitter, type Event } from '../../../base/event.ts';
import type { Logger } from '../../../base/logger.ts';
import { allClusters, type ClusterLimit } from '../../../contract/access/clusterLimit.ts';
import type { IntentDiff } from '../../../contract/intent/diff.ts';
import type { PlanReply } from '../../../contract/intent/plan.ts';
import type { TaskLog } from '../../../contract/intent/taskLog.ts';
import type { Preview } from '../../../contract/operate/consequences.ts';
import type { AuditJournal } from '../../store/audit/auditJournal.ts';
import type { IntentStore } from '../../store/repositories/intentStore.ts';
import { previewConsequences } from '../checks/consequences/previewConsequences.ts';
import type { Previewer, PreviewSources, Proposal } from '../checks/consequences/proposal.ts';
import { type Prediction, toPreview } from '../checks/consequences/proposal.ts';
import { RunEngine } from '../execution/runs/runEngine.ts';
import { TaskRunner } from '../execution/tasks/taskRunner.ts';
import { ChangeRejectedError } from '../facts/changeRejectedError.ts';
import { ClusterProbe } from '../facts/cluster/clusterProbe.ts';
import type { IntentCluster } from '../facts/clusterAccess.ts';
import type { ActorLookup, IntentActor, PermissionCheck } from '../facts/intentActor.ts';
import type { ReadIntentSettings } from '../facts/intentSettings.ts';
import { readTaskLog } from '../facts/readTaskLog.ts';
import { type ClusterSelector, selectCluster } from '../facts/selectCluster.ts';
import { ApprovalService } from './approvals/approvalService.ts';
import { ApproverCheck } from './approvals/approverCheck.ts';
import { RequestExecutor } from './approvals/requestExecutor.ts';
import { CleanupScheduler } from './cleanupScheduler.ts';
import { ApplyService } from './documents/apply/applyService.ts';
import { planDocument } from './documents/planDocument.ts';
import { makeReadOnlyPlan } from './documents/readOnlyPlan.ts';
import { classifyVerdicts } from './guestPlans/classifyVerdicts.ts';
import { fingerprintOf } from './guestPlans/makePlan.ts';
import { requestLookups } from './guestPlans/requestLookups.ts';
import { planJobChange } from './operations/backupJobs/planJobChange.ts';
import { OperationService, parseStep } from './operations/operationService.ts';
import { overwritePrecautions } from './operations/overwritePrecautions.ts';
import { requireValidReferences } from './operations/stepReferences.ts';
import { UploadService } from './uploads/uploadService.ts';

/** Wires together the services that change Proxmox. */

export interface IntentServiceOptions {
  readonly clusters: readonly IntentCluster[];
  readonly store: IntentStore;
  readonly journal: AuditJournal;
  readonly settings: ReadIntentSettings;
  /** Checks an actor's current permissions, for executions that outlive a process. */
  readonly hasAnyPermission: PermissionCheck;
  /** Looks up the API key that started an interrupted run, so that it can be resumed. Default: finds no key. */
  readonly findActorByKey?: ActorLookup;
  /** The clock shared by all processes that use the store. */
  readonly clock: Clock;
  /** Synchronizes that clock with the store. It is called before any lease is checked. */
  readonly syncClock?: () => Promise<void>;
  readonly logger: Logger;
  /** Identifies this process among those that share the store. */
  readonly owner: string;
  /** Whether an error means that the database server did not respond. Default: never. */
  readonly isStoreUnavailable?: (error: unknown) => boolean;
  /** Interval between polls of a task. Default: one second. */
  readonly taskPollMs?: number;
  /** How long a task may be unreachable. Default: two minutes. */
  readonly taskTimeoutMs?: number;
}

/** How long a plan may be applied. */
export const planTtlMs = 5 * 60_000;

const executionLeaseMs = 30_000;
const cleanupIntervalMs = 15_000;

/** The entry point for all changes: plans, applies, operations, approval requests and their background cleanup. */
export class IntentService {
  readonly runs: RunEngine;
  readonly apply: ApplyService;
  readonly operate: OperationService;
  readonly approvals: ApprovalService;
  readonly approvers: ApproverCheck;
  readonly executor: RequestExecutor;
  readonly uploads: UploadService;
  readonly cleanup: CleanupScheduler;
  readonly store: IntentStore;
  readonly settings: ReadIntentSettings;
  /** Returns the cached data that previews use. The server sets it, because it owns the collector. */
  previewSources: (cluster: string) => PreviewSources = () => ({
    readSnapshot: async () => null,
    readAddresses: async () => [],
  });
  readonly #options: IntentServiceOptions;
  readonly #runChanged = new Emitter<string>();

  constructor(options: IntentServiceOptions) {
    this.#options = options;
    this.store = options.store;
    this.settings = options.settings;
    const { store, journal, settings, clock, logger, owner } = options;
    const shared = { journal, settings, clock, logger, owner };
    const taskRunner = new TaskRunner({
      clock,
      pollMs: options.taskPollMs ?? 1_000,
      timeoutMs: options.taskTimeoutMs ?? 120_000,
      isClaimed: (upid) => store.runs.isTaskClaimed(upid),
    });
    const tasks = { taskRunner };
    const clusterOf = (key: string): IntentCluster | null => this.clusterOf(key);
    const onDidChangeRun = (uuid: string): void => this.#runChanged.fire(uuid);
    const preview: Previewer = (cluster, proposal) => this.predict(cluster, proposal);
    this.approvals = new ApprovalService({
      planJobChange,
      precautions: overwritePrecautions(() => this.operate, store.runs),
      ...shared,
      preview,
      store: store.approvalRequests,
      clusterOf,
    });
    this.runs = new RunEngine({
      ...shared,
      store,
      isStoreUnavailable: options.isStoreUnavailable ?? (() => false),
      onDidChangeRun,
    });
    this.apply = new ApplyService({
      ...shared,
      ...tasks,
      store,
      approvals: this.approvals,
      runs: this.runs,
      executeOperation: (...args) => this.operate.executeItem(...args),
      previewSources: (cluster) => this.previewSources(cluster),
    });
    this.operate = new OperationService({
      ...shared,
      ...tasks,
      store,
      runs: this.runs,
      preview,
      findActorByKey: options.findActorByKey ?? (() => Promise.resolve(null)),
      requestCopies: (...args) => this.approvals.requestCopies(...args),
      requestDeletion: (...args) => this.approvals.request(...args),
      finishRequest: (...args) => this.executor.approveAndExecute(...args),
    });
    this.approvers = new ApproverCheck({
      ...shared,
      store: store.approvalRequests,
      listPeople: async () => (await options.settings()).people ?? [],
      hasAnyPermission: options.hasAnyPermission,
    });
    this.executor = new RequestExecutor({
      leases: store.leases,
      approvers: this.approvers,
      ...shared,
      ...tasks,
      store: store.approvalRequests,
      requests: this.approvals,
      hasAnyPermission: options.hasAnyPermission,
      leaseMs: executionLeaseMs,
    });
    this.uploads = new UploadService({ ...shared, ...tasks, leases: store.leases });
    this.cleanup = new CleanupScheduler({
      store,
      journal,
      clock,
      logger,
      requests: this.approvals,
      approvers: this.approvers,
      executor: this.executor,
      recovery: {
        ...shared,
        ...tasks,
        store,
        clusterOf,
        recoverOperation: (item, cluster, context) => this.operate.recoverItem(item, cluster, context),
        continuationOf: (run, cluster) => this.operate.continuationOf(run, cluster),
        runs: this.runs,
      },
      syncClock: options.syncClock ?? (() => Promise.resolve()),
      intervalMs: cleanupIntervalMs,
    });
  }

  /** Fires with the ID of a run that changed in this process. */
  get onDidChangeRun(): Event<string> {
    return this.#runChanged.event;
  }

  /** The clock used for all timestamps in the store. */
  get clock(): Clock {
    return this.#options.clock;
  }

  get clusters(): readonly IntentCluster[] {
    return this.#options.clusters;
  }

  clusterOf(key: string): IntentCluster | null {
    return this.#options.clusters.find((cluster) => cluster.key === key) ?? null;
  }

  /**
   * Selects a cluster by key or by endpoint ID. An unknown cluster is a 403 rather than a 404, as in proxbox-api.
   *
   * @param limit the clusters that the caller may access. All others are reported as unknown.
   */
  resolveCluster(selector: ClusterSelector, limit: ClusterLimit = allClusters): IntentCluster {
    return selectCluster(this.#options.clusters, selector, limit);
  }

  /** Creates a plan against the live cluster and stores it, so that an apply can be bound to it. */
  async plan(cluster: IntentCluster, actor: IntentActor, diffs: readonly IntentDiff[]): Promise<PlanReply> {
    const { store, clock } = this.#options;
    const settings = await this.settings();
    const plan = await planDocument(
      diffs,
      {
        cluster: { ...cluster, api: { ...cluster.api, canView: actor.canView } },
        actor,
        settings,
        ...requestLookups(store, cluster.key),
        previewSources: this.previewSources(cluster.key),
      },
      clock.now(),
    );
    const createdMs = clock.now();
    const expiresMs = createdMs + planTtlMs;
    await store.plans.save({
      plan_hash: plan.hash,
      diffs_hash: plan.diffsHash,
      cluster: cluster.key,
      actor: actor.actor,
      seen_json: JSON.stringify(plan.changes.map(fingerprintOf)),
      created_at_ms: createdMs,
      expires_at_ms: expiresMs,
    });
    return {
      permitted: plan.permitted,
      ...classifyVerdicts(plan.verdicts),
      plan_hash: plan.hash,
      cluster: cluster.key,
      created_at: createdMs / 1000,
      expires_at: expiresMs / 1000,
      actor: actor.actor,
      blockers: [...plan.blockers],
      quorum: { quorate: plan.quorate, ...(cluster.api.onlyMyGuests && { required: false }) },
    };
  }

  /** Compares changes with the live cluster. Nothing is stored, so the result cannot be applied. */
  compare(cluster: IntentCluster, actor: IntentActor, diffs: readonly IntentDiff[]): Promise<PlanReply> {
    const { store, clock } = this.#options;
    return makeReadOnlyPlan(
      diffs,
      {
        cluster,
        actor,
        previewSources: this.previewSources(cluster.key),
        ...requestLookups(store, cluster.key),
      },
      clock.now(),
    );
  }

  /** Like {@link predict}, as a reply. */
  async preview(cluster: IntentCluster, proposal: Proposal): Promise<Preview> {
    return toPreview(await this.predict(cluster, proposal));
  }

  /** Predicts the consequences of operations. Rejects with a 422 {@link ChangeRejectedError} for invalid options. */
  async predict({ api, key }: IntentCluster, proposal: Proposal): Promise<Prediction> {
    requireValidReferences(proposal.steps);
    for (const step of proposal.steps) parseStep(step);
    return previewConsequences(proposal, {
      probe: new ClusterProbe(api),
      sources: this.previewSources(key),
      nowMs: this.#options.clock.now(),
    });
  }

  /** Returns the current log of a Proxmox task. */
  taskLog(cluster: IntentCluster, upid: string): Promise<TaskLog> {
    return readTaskLog(cluster, upid, this.#options.clock);
  }

  /** Resolves when this process has no runs or approved requests in progress. */
  async allSettled(): Promise<void> {
    // Either kind of work can start while the other is awaited.
    while (this.runs.isBusy || this.executor.isBusy)
      await Promise.all([this.runs.allSettled(), this.executor.allSettled()]);
  }

  /** Stops starting new work, and resolves when the work in progress has stopped. */
  async dispose(): Promise<void> {
    this.cleanup.dispose();
    await Promise.all([this.runs.dispose(), this.executor.dispose(), this.uploads.dispose()]);
    await this.cleanup.waitUntilSettled();
    this.#runChanged.dispose();
  }
}
