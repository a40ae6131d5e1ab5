import type { Disposable } from '../base/lifecycle.ts';
import {
  type AcknowledgeRequest,
  acknowledgementRoutes,
  type BackupServerSilenceRequest,
  type IntentionallyOffRequest,
  type SilenceRequest,
} from '../contract/alarms/acknowledgementRoutes.ts';
import { type ChannelTestResult, notificationRoutes } from '../contract/alarms/notificationRoutes.ts';
import type { RouteCaller } from '../contract/http/routeCall.ts';
import { routePath } from '../contract/http/routeDefinition.ts';
import type {
  ApprovalRequest,
  ApprovalRequestInput,
  RequestComparison,
  RequestConfirmation,
  RequestPreview,
} from '../contract/intent/approvalRequest.ts';
import {
  type AuditEntry,
  type AuditQuery,
  type AuditVerification,
  auditRoutes,
} from '../contract/intent/audit.ts';
import type { IntentDiff } from '../contract/intent/diff.ts';
import type { GuestKind } from '../contract/intent/guestPayload.ts';
import type { TokenCheck } from '../contract/intent/guidedChanges.ts';
import {
  type CreationSources,
  type GuestSettings,
  guidedChangeRoutes,
  type NodeResources,
  type PlacementRequest,
  type PlacementSuggestion,
  type TemplateCatalog,
} from '../contract/intent/guidedChanges.ts';
import { identityRoutes, type Me } from '../contract/intent/identity.ts';
import { intentRoutes } from '../contract/intent/intentRoutes.ts';
import type { PlanReply } from '../contract/intent/plan.ts';
import {
  applyProgressEventSchema,
  doneEventSchema,
  type IntentRun,
  planSummaryEventSchema,
  type RunItem,
} from '../contract/intent/run.ts';
import {
  type IntentSettings,
  type IntentSettingsPatch,
  settingsRoutes,
} from '../contract/intent/settings.ts';
import type { TaskLog } from '../contract/intent/taskLog.ts';
import type {
  IntentionallyOffMark,
  SharedAcknowledgement,
  Silence,
} from '../contract/model/alarms/acknowledgement.ts';
import type { Preview } from '../contract/operate/consequences.ts';
import type { DrainPlan, MaintenanceCheck } from '../contract/operate/drain.ts';
import type { GuestOperation } from '../contract/operate/guest/guestOperations.ts';
import {
  maxCheckedSteps,
  type OperationStep,
  operationRoutes,
  type StepCheck,
  toWireStep,
} from '../contract/operate/operationRoutes.ts';
import type { OptionChoices } from '../contract/operate/optionChoices.ts';
import type { ReplicationLog } from '../contract/operate/replicationLog.ts';
import type {
  BackupList,
  BackupQuery,
  RestorePreview,
  RestorePreviewRequest,
} from '../contract/operate/restore.ts';
import type { RiskKind } from '../contract/operate/risks.ts';
import type { PlannedTest, TestRestorePlanRequest } from '../contract/operate/testRestore.ts';
import { type AccessClient, createAccessClient } from './accessClient.ts';
import {
  createApiCaller,
  longTimeoutMs,
  parse,
  readServerFeature,
  ServerRejectionError,
} from './apiCaller.ts';
import { EventStreamParser } from './eventStream.ts';
import type { HttpClient } from './httpClient.ts';
import { createRollingClient, type RollingClient } from './rollingClient.ts';

/** The client for the aggregator's write API. */

export interface RunListeners {
  readonly onRun: (run: IntentRun) => void;
  readonly onItem: (item: RunItem) => void;
  /** Called once unless the caller disposes first. The error is `null` after a normal end. */
  readonly onEnd: (error: unknown) => void;
  /** Receives the ID of the latest event, from which {@link IntentClient.followRun} can resume. */
  readonly onId: (id: string) => void;
}

export interface Page<T> {
  readonly rows: readonly T[];
  /** Pass as `before` for the next page; `null` at the end. */
  readonly nextBefore: number | null;
}

/**
 * The client for one aggregator's write API: plans, runs, approvals, settings and the audit log. Promises reject with
 * {@link ServerRejectionError} if the server rejects the request, and with `ClientError` if it is unreachable or its
 * response is invalid.
 */
export interface IntentClient {
  /** Calls any route. */
  readonly call: RouteCaller;
  readonly rolling: RollingClient;
  readonly access: AccessClient;
  me(): Promise<Me>;
  /** Acknowledges an alarm for all users of this server. `cluster` is `null` for an alarm about the aggregator. */
  acknowledge(cluster: string | null, request: AcknowledgeRequest): Promise<SharedAcknowledgement>;
  /** Sends a test message through each of the server's channels. */
  testChannels(): Promise<ChannelTestResult[]>;
  /** Removes the acknowledgment made at `atMs`. */
  removeAcknowledgement(
    cluster: string | null,
    acknowledgement: Pick<SharedAcknowledgement, 'alarm' | 'atMs'>,
  ): Promise<void>;
  silence(cluster: string, request: SilenceRequest): Promise<Silence>;
  silenceBackupServer(request: BackupServerSilenceRequest): Promise<Silence>;
  /** `cluster` is `null` for a silence of a backup server. */
  removeSilence(cluster: string | null, id: string): Promise<void>;
  /** Marks a node or a storage as intentionally off. */
  markIntentionallyOff(cluster: string, request: IntentionallyOffRequest): Promise<IntentionallyOffMark>;
  unmarkIntentionallyOff(cluster: string, mark: Pick<IntentionallyOffMark, 'type' | 'name'>): Promise<void>;
  settings(): Promise<IntentSettings>;
  changeSettings(patch: IntentSettingsPatch): Promise<IntentSettings>;
  plan(cluster: string, diffs: readonly IntentDiff[], isReadOnly?: boolean): Promise<PlanReply>;
  /** Starts a run and returns immediately. Repeating a `runUuid` returns the same run. */
  apply(
    cluster: string,
    request: {
      readonly runUuid: string;
      readonly diffs: readonly IntentDiff[];
      readonly planHash: string;
      readonly acceptedRisks?: readonly RiskKind[] | undefined;
    },
  ): Promise<IntentRun>;
  /** Starts a run of operations and returns immediately. Repeating a `runUuid` returns the same run. */
  operate(
    cluster: string,
    request: {
      readonly runUuid: string;
      readonly steps: readonly OperationStep[];
      readonly concurrency?: number;
      /** The `node` of the drain plan that the steps come from. */
      readonly drainNode?: string;
    },
  ): Promise<IntentRun>;
  /** Returns the possible values of an operation's option for a guest, given the options chosen so far. */
  optionChoices(
    guest: { readonly cluster: string; readonly vmid: number },
    operation: GuestOperation,
    option: string,
    chosen?: Readonly<Record<string, string>>,
  ): Promise<OptionChoices>;
  creationSources(cluster: string, kind: GuestKind): Promise<CreationSources>;
  nodeResources(cluster: string, node: string): Promise<NodeResources>;
  templateCatalog(cluster: string, node: string): Promise<TemplateCatalog>;
  /** Ranks the nodes for a new guest, and returns the next free VMID. */
  suggestPlacement(cluster: string, request: PlacementRequest): Promise<PlacementSuggestion>;
  /** Reads the editable settings of a guest from its node. */
  guestSettings(cluster: string, vmid: number): Promise<GuestSettings>;
  /** Exports guests as an intent document in YAML. `vmids` is comma-separated. Omitting a field resets it only with `isComplete`. */
  exportDocument(
    cluster: string,
    selection: { readonly vmids?: string | undefined; readonly pool?: string | undefined },
    options?: { readonly isComplete?: boolean | undefined },
  ): Promise<string>;
  /** Lists the privileges for operating that the cluster's token lacks. */
  tokenCheck(cluster: string): Promise<TokenCheck>;
  /** Checks the preconditions of steps without running them. */
  checkSteps(cluster: string, steps: readonly OperationStep[]): Promise<readonly StepCheck[]>;
  /** Predicts what steps do to failover, backups, replication, HA rules and addresses. */
  previewSteps(cluster: string, steps: readonly OperationStep[]): Promise<Preview>;
  /**
   * Checks and previews steps in one request. Returns neither result if there are too many steps, or if the server
   * is too old for that. The caller then requests each separately.
   */
  reviewSteps(
    cluster: string,
    steps: readonly OperationStep[],
  ): Promise<{ readonly results?: readonly StepCheck[]; readonly preview?: Preview | undefined }>;
  /** Returns the steps that would drain a node, without changing anything. */
  drainPlan(cluster: string, node: string): Promise<DrainPlan>;
  /** Checks the migrations that HA makes when a node enters or leaves maintenance mode. */
  checkMaintenance(cluster: string, node: string, action: 'enable' | 'disable'): Promise<MaintenanceCheck>;
  /** Returns the log of the last run of a guest's replication job to a node. */
  replicationLog(cluster: string, vmid: number, target: string): Promise<ReplicationLog>;
  /** Returns the steps that bring guests back to a drained node. */
  returnSteps(cluster: string, node: string): Promise<OperationStep[]>;
  /** Lists the backups that can be restored. Requires a server that lists `restore` in `guarded_actions`. */
  backups(cluster: string, query: BackupQuery): Promise<BackupList>;
  /** Suggests a target for a restore and checks it, without changing anything. */
  restorePreview(request: RestorePreviewRequest): Promise<RestorePreview>;
  /** Chooses the backup and the copy for a test restore of each guest, without changing anything. */
  planTestRestores(request: TestRestorePlanRequest): Promise<PlannedTest[]>;
  /** Returns `null` if the server has no such run. */
  run(runUuid: string): Promise<IntentRun | null>;
  runs(query: { readonly before?: number; readonly limit: number }): Promise<Page<IntentRun>>;
  cancelRun(runUuid: string): Promise<IntentRun>;
  /** Stops starting new steps until the run is resumed. */
  pauseRun(runUuid: string): Promise<IntentRun>;
  resumeRun(runUuid: string): Promise<IntentRun>;
  /** @param afterId the ID of the last received event, or an empty string for all events. */
  followRun(runUuid: string, afterId: string, listeners: RunListeners): Disposable;
  /** @param query `action` is supported only by servers that report it. See {@link Me.guarded_actions}. */
  approvalRequests(query: {
    readonly action?: 'any' | 'all';
    readonly states?: readonly string[];
    readonly before?: number;
    readonly limit: number;
  }): Promise<Page<ApprovalRequest>>;
  approvalRequest(id: number): Promise<ApprovalRequest>;
  /** Creates an approval request. Nothing happens until a second person approves it. */
  requestApproval(request: ApprovalRequestInput): Promise<ApprovalRequest>;
  /** Lists what a request would destroy, without creating it. */
  previewRequest(request: ApprovalRequestInput): Promise<RequestPreview>;
  compareRequest(id: number): Promise<RequestComparison>;
  approveRequest(id: number, target: RequestConfirmation): Promise<ApprovalRequest>;
  rejectRequest(id: number, reason: string): Promise<ApprovalRequest>;
  /** Starts the approved action in the background. The result appears in the request. */
  executeRequest(id: number, target: RequestConfirmation): Promise<void>;
  /** Fetches the log of a Proxmox task. */
  taskLog(cluster: string, upid: string): Promise<TaskLog>;
  audit(query: AuditQuery): Promise<Page<AuditEntry>>;
  verifyAudit(): Promise<AuditVerification>;
  /** Returns the whole audit log as the contents of a file. */
  exportAudit(format: 'json' | 'csv'): Promise<string>;
}

/**
 * Creates the client. `client` is called for each request, because the HTTP client is replaced after a key change or
 * a restart.
 */
export function createIntentClient(client: () => Promise<HttpClient>): IntentClient {
  const { call, callText } = createApiCaller(client);
  return {
    call,
    rolling: createRollingClient(client),
    access: createAccessClient(client),
    me: () => call(identityRoutes.me),
    acknowledge: (cluster, body) =>
      cluster === null
        ? call(acknowledgementRoutes.acknowledgeAggregatorAlarm, { body })
        : call(acknowledgementRoutes.acknowledge, { params: { cluster }, body }),
    testChannels: async () => (await call(notificationRoutes.test, { timeoutMs: longTimeoutMs })).channels,
    async removeAcknowledgement(cluster, body) {
      if (cluster === null) await call(acknowledgementRoutes.removeAggregatorAcknowledgement, { body });
      else await call(acknowledgementRoutes.removeAcknowledgement, { params: { cluster }, body });
    },
    silence: (cluster, body) => call(acknowledgementRoutes.silence, { params: { cluster }, body }),
    silenceBackupServer: (body) => call(acknowledgementRoutes.silenceBackupServer, { body }),
    async removeSilence(cluster, id) {
      if (cluster === null) await call(acknowledgementRoutes.removeBackupServerSilence, { body: { id } });
      else await call(acknowledgementRoutes.removeSilence, { params: { cluster }, body: { id } });
    },
    markIntentionallyOff: (cluster, body) =>
      call(acknowledgementRoutes.markIntentionallyOff, { params: { cluster }, body }),
    async unmarkIntentionallyOff(cluster, { type, name }) {
      await call(acknowledgementRoutes.unmarkIntentionallyOff, { params: { cluster }, body: { type, name } });
    },
    settings: () => call(settingsRoutes.intentSettings),
    changeSettings: (patch) => call(settingsRoutes.changeIntentSettings, { body: patch }),
    plan: (cluster, diffs, isReadOnly) =>
      call(intentRoutes.plan, {
        body: { cluster, diffs, ...(isReadOnly && { read_only: true }) },
        timeoutMs: longTimeoutMs,
      }),
    apply: (cluster, { runUuid, diffs, planHash, acceptedRisks = [] }) =>
      call(intentRoutes.apply, {
        query: { cluster, wait: 'false' },
        body: {
          run_uuid: runUuid,
          diffs,
          plan_hash: planHash,
          ...(acceptedRisks.length > 0 && { accept_risks: [...acceptedRisks] }),
        },
        timeoutMs: longTimeoutMs,
      }),
    operate: (cluster, { runUuid, steps, concurrency, drainNode }) =>
      call(operationRoutes.operate, {
        body: {
          cluster,
          run_uuid: runUuid,
          steps: steps.map(toWireStep),
          ...(concurrency === undefined ? {} : { at_once: concurrency }),
          ...(drainNode === undefined ? {} : { drain_node: drainNode }),
        },
      }),
    drainPlan: (cluster, node) =>
      call(operationRoutes.drainPlan, { params: { cluster, node }, timeoutMs: longTimeoutMs }),
    checkMaintenance: (cluster, node, action) =>
      call(operationRoutes.maintenanceCheck, {
        params: { cluster, node },
        query: { action },
        timeoutMs: longTimeoutMs,
      }),
    replicationLog: (cluster, vmid, target) =>
      call(operationRoutes.replicationLog, { params: { cluster, vmid, target }, timeoutMs: longTimeoutMs }),
    async returnSteps(cluster, node) {
      const params = { cluster, node };
      const { steps } = await call(operationRoutes.returnPlan, { params, timeoutMs: longTimeoutMs });
      return steps.map(({ verb, ...target }) => ({ operation: verb, ...target }));
    },
    backups: (cluster, query) =>
      call(operationRoutes.backups, { params: { cluster }, query, timeoutMs: longTimeoutMs }),
    restorePreview: (body) => call(operationRoutes.restorePreview, { body, timeoutMs: longTimeoutMs }),
    planTestRestores: async (body) =>
      (
        await call(operationRoutes.testRestorePlan, {
          body,
          timeoutMs: longTimeoutMs * Math.ceil(body.vmids.length / 10),
        })
      ).tests,
    creationSources: (cluster, kind) =>
      call(guidedChangeRoutes.creationSources, {
        params: { cluster },
        query: { kind },
        timeoutMs: longTimeoutMs,
      }),
    suggestPlacement: (cluster, body) =>
      call(guidedChangeRoutes.suggestPlacement, { params: { cluster }, body, timeoutMs: longTimeoutMs }),
    nodeResources: (cluster, node) =>
      call(guidedChangeRoutes.nodeResources, { params: { cluster, node }, timeoutMs: longTimeoutMs }),
    templateCatalog: (cluster, node) =>
      call(guidedChangeRoutes.templateCatalog, { params: { cluster, node }, timeoutMs: longTimeoutMs }),
    async exportDocument(cluster, selection, { isComplete } = {}) {
      const hasBaseline = await readServerFeature(call, 'exportBaseline');
      const { text } = await call(guidedChangeRoutes.exportDocument, {
        params: { cluster },
        query: {
          ...selection,
          ...(hasBaseline && { baseline: 'true' }),
          ...(isComplete && { complete: 'true' }),
        },
        timeoutMs: longTimeoutMs,
      });
      return text;
    },
    guestSettings: (cluster, vmid) =>
      call(guidedChangeRoutes.guestSettings, { params: { cluster, vmid }, timeoutMs: longTimeoutMs }),
    tokenCheck: (cluster) =>
      call(guidedChangeRoutes.tokenCheck, { params: { cluster }, timeoutMs: longTimeoutMs }),
    previewSteps: (cluster, steps) =>
      call(operationRoutes.preview, {
        body: { cluster, steps: steps.map(toWireStep) },
        timeoutMs: longTimeoutMs,
      }),
    checkSteps: async (cluster, steps) =>
      (
        await call(operationRoutes.check, {
          body: { cluster, steps: steps.map(toWireStep) },
          timeoutMs: longTimeoutMs,
        })
      ).results,
    async reviewSteps(cluster, steps) {
      if (steps.length > maxCheckedSteps || !(await readServerFeature(call, 'previewInCheck'))) return {};
      return call(operationRoutes.check, {
        body: { cluster, steps: steps.map(toWireStep), preview: true },
        timeoutMs: longTimeoutMs,
      });
    },
    optionChoices: ({ cluster, vmid }, operation, option, chosen = {}) =>
      call(operationRoutes.optionChoices, {
        params: { cluster, vmid, verb: operation, option },
        query: chosen,
      }),
    async run(runUuid) {
      try {
        return await call(intentRoutes.run, { params: { run_uuid: runUuid } });
      } catch (error) {
        if (error instanceof ServerRejectionError && error.reason === 'run_unknown') return null;
        throw error;
      }
    },
    async runs(query) {
      const { runs, next_before: nextBefore } = await call(intentRoutes.runs, { query: { ...query } });
      return { rows: runs, nextBefore };
    },
    cancelRun: (runUuid) => call(intentRoutes.cancelRun, { params: { run_uuid: runUuid } }),
    pauseRun: (runUuid) => call(intentRoutes.pauseRun, { params: { run_uuid: runUuid } }),
    resumeRun: (runUuid) => call(intentRoutes.resumeRun, { params: { run_uuid: runUuid } }),
    followRun: (runUuid, afterId, listeners) => followRunEvents(client, runUuid, afterId, listeners),
    async approvalRequests({ states, ...query }) {
      const { requests, next_before: nextBefore } = await call(intentRoutes.approvalRequests, {
        query: { ...query, state: states?.join(',') },
      });
      return { rows: requests, nextBefore };
    },
    requestApproval: (body) => call(intentRoutes.createApprovalRequest, { body, timeoutMs: longTimeoutMs }),
    approvalRequest: (id) => call(intentRoutes.approvalRequest, { params: { id } }),
    previewRequest: (body) => call(intentRoutes.previewApprovalRequest, { body, timeoutMs: longTimeoutMs }),
    compareRequest: (id) => call(intentRoutes.compareRequest, { params: { id }, timeoutMs: longTimeoutMs }),
    approveRequest: (id, target) =>
      call(intentRoutes.approveRequest, { params: { id }, body: target, timeoutMs: longTimeoutMs }),
    rejectRequest: (id, reason) => call(intentRoutes.rejectRequest, { params: { id }, body: { reason } }),
    async executeRequest(id, target) {
      await call(intentRoutes.executeRequest, {
        params: { id },
        body: target,
        timeoutMs: longTimeoutMs,
      });
    },
    taskLog: (cluster, upid) => call(intentRoutes.taskLog, { params: { cluster, upid } }),
    async audit(query) {
      const { entries, next_before: nextBefore } = await call(auditRoutes.audit, { query });
      return { rows: entries, nextBefore };
    },
    verifyAudit: () => call(auditRoutes.auditVerify, { timeoutMs: longTimeoutMs }),
    exportAudit: (format) =>
      callText(auditRoutes.auditExport, { query: { format }, timeoutMs: longTimeoutMs }),
  };
}

function followRunEvents(
  client: () => Promise<HttpClient>,
  runUuid: string,
  afterId: string,
  { onRun, onItem, onEnd, onId }: RunListeners,
): Disposable {
  let inner: Disposable | null = null;
  let hasEnded = false;
  const end = (error: unknown): void => {
    if (hasEnded) return;
    hasEnded = true;
    inner?.dispose();
    onEnd(error);
  };
  const parser = new EventStreamParser(({ event, data, id }) => {
    try {
      if (event === 'plan_summary') onRun(parse(planSummaryEventSchema, data).run);
      else if (event === 'apply_progress') onItem(parse(applyProgressEventSchema, data).item);
      else if (event === 'done') onRun(parse(doneEventSchema, data).run);
      onId(id);
    } catch (error) {
      end(error);
    }
  });
  client().then(
    (http) => {
      if (hasEnded) return;
      inner = http.stream(
        routePath(intentRoutes.runEvents.path, { run_uuid: runUuid }),
        afterId === '' ? {} : { 'last-event-id': afterId },
        {
          onOpen: () => undefined,
          onText(text) {
            try {
              parser.push(text);
            } catch (error) {
              end(error);
            }
          },
          onEnd: end,
        },
      );
    },
    (error: unknown) => end(error),
  );
  return {
    dispose() {
      hasEnded = true;
      inner?.dispose();
    },
  };
}
