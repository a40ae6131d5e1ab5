import { createHash } from 'node:crypto';
import * as z from 'zod';
import { type Clock, delay } from '../../../../base/clock.ts';
import type { DrainPlan } from '../../../../contract/operate/drain.ts';
import { acceptRisksField } from '../../../../contract/operate/finding.ts';
import {
  type OperationStep,
  type StepCheck,
  toWireStep,
} from '../../../../contract/operate/operationRoutes.ts';
import { operationOptionsSchema } from '../../../../contract/operate/operationSchemas.ts';
import { isOperationName, operations } from '../../../../contract/operate/operations.ts';
import type { ReplicationLog } from '../../../../contract/operate/replicationLog.ts';
import type {
  BackupList,
  BackupQuery,
  RestorePreview,
  RestorePreviewRequest,
} from '../../../../contract/operate/restore.ts';
import type { PlannedTest, TestRestorePlanRequest } from '../../../../contract/operate/testRestore.ts';
import { parseWithinLimits } from '../../../../contract/schemas/sizeLimits.ts';
import type { StepResult } from '../../../../domain/alarms/futileRemedies.ts';
import type { ClusterSnapshot } from '../../../../ha/prediction/clusterSnapshot.ts';
import { HttpFailure } from '../../../../http/httpFailure.ts';
import type { AuditJournal } from '../../../store/audit/auditJournal.ts';
import { RenewedLease } from '../../../store/renewedLease.ts';
import type { IntentStore } from '../../../store/repositories/intentStore.ts';
import type { RunItemRecord, RunRecord, RunWithItems } from '../../../store/repositories/runRepository.ts';
import type { Previewer } from '../../checks/consequences/proposal.ts';
import { previewRestoreWithConsequences } from '../../checks/consequences/restoreConsequences.ts';
import { listOwnedBackups } from '../../checks/restore/listOwnedBackups.ts';
import { PlannedVmids } from '../../checks/restore/plannedVmids.ts';
import { planTestRestores, reserveCopyVmid } from '../../checks/restore/planTestRestores.ts';
import type { ChangeResult } from '../../execution/changeResult.ts';
import { RunInterruptedError } from '../../execution/runErrors.ts';
import { finishItem } from '../../execution/runs/auditedItem.ts';
import { dependenciesOf, withImplicitDependencies } from '../../execution/runs/dependencies.ts';
import type { RunEngine } from '../../execution/runs/runEngine.ts';
import type { ItemExecutor, RunControl, RunWork } from '../../execution/runs/runWorker.ts';
import { parseSentRecord } from '../../execution/runs/sentRecord.ts';
import type { TaskContext } from '../../execution/tasks/taskJob.ts';
import type { TaskRunner } from '../../execution/tasks/taskRunner.ts';
import { ChangeRejectedError } from '../../facts/changeRejectedError.ts';
import { changeServiceMessages } from '../../facts/changeServiceMessages.ts';
import { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import type { IntentCluster } from '../../facts/clusterAccess.ts';
import { adviceForFailedRead } from '../../facts/clusterUnreadable.ts';
import type { ActorLookup, IntentActor } from '../../facts/intentActor.ts';
import { type ReadIntentSettings, requireWrites } from '../../facts/intentSettings.ts';
import type { DrillCopies } from '../approvals/createVolumeRequest.ts';
import { requireOneOf } from '../approvals/requestGuards.ts';
import { checkFutureStep } from './checkFutureStep.ts';
import { type CheckOptions, checkSteps, type ParsedStep } from './checkStep.ts';
import { requireDependentPermissions } from './dependentPermissions.ts';
import { planDrain } from './drainPlan.ts';
import { operationByName } from './operationRegistry.ts';
import {
  checkFurtherCall,
  executeOperationStep,
  type FinishRequest,
  type RequestDeletion,
  recoverStep,
  stepIdOf,
} from './operationStep.ts';
import { operationStepMessages } from './operationStepMessages.ts';
import { createOperationWork, type OperationWorkOptions } from './operationWork.ts';
import { type OrderedStep, queueOperations, subjectNameOf } from './queueOperations.ts';
import { readReplicationLog } from './readReplicationLog.ts';
import { guestSourceOf, requireValidReferences } from './stepReferences.ts';
import { drillOf } from './testRestore/drillOrder.ts';
import { VmidAllocator } from './vmidAllocator.ts';

/** Implements the `/operate` routes, which check and start operations on guests, nodes and HA. */

export interface OperationServiceOptions {
  readonly preview: Previewer;
  readonly runs: RunEngine;
  readonly store: IntentStore;
  readonly findActorByKey: ActorLookup;
  readonly requestDeletion: RequestDeletion;
  readonly finishRequest: FinishRequest;
  readonly requestCopies: (cluster: IntentCluster, actor: IntentActor, drill: DrillCopies) => Promise<void>;
  readonly journal: AuditJournal;
  readonly settings: ReadIntentSettings;
  readonly clock: Clock;
  readonly taskRunner: TaskRunner;
}

export interface OperationCommand {
  readonly runUuid: string;
  readonly steps: readonly OrderedStep[];
  readonly concurrency: number;
  /** The node that the run drains. */
  readonly drainNode?: string | null;
}

const leaseRetryMs = 250;

/** Starts and checks runs of operations, and recovers their steps after a crash. */
export class OperationService {
  /** Gets the result of each step that this process has run. */
  stepListener: (cluster: string, result: StepResult) => void = () => undefined;
  readonly #options: OperationServiceOptions;
  readonly #plannedVmids: PlannedVmids;
  readonly #vmids = new VmidAllocator();

  constructor(options: OperationServiceOptions) {
    this.#options = options;
    this.#plannedVmids = new PlannedVmids(options.clock, options.store.leases);
  }

  /**
   * Starts a run, or returns the run that the same request started earlier. Rejects with {@link ChangeRejectedError} before
   * any change: 403 when the key may run none of the steps, or not a dependent one, or write access is disabled,
   * 409 when the run ID was used
   * for another request, 422 for invalid options or references, and 502 when the VMIDs after a clone cannot be checked.
   */
  async start(cluster: IntentCluster, actor: IntentActor, command: OperationCommand): Promise<RunWithItems> {
    const { runs, settings } = this.#options;
    const { runUuid, concurrency, drainNode = null } = command;
    requireOneOf(
      actor,
      command.steps.map(({ operation }) => operations[operation].permission),
    );
    const requestHash = createHash('sha256')
      .update(
        JSON.stringify(['operate', cluster.key, actor.actor, concurrency, command.steps.map(toWireStep)]),
      )
      .update(drainNode ?? '')
      .digest('hex');
    const existingRun = await runs.findExisting(runUuid, requestHash);
    if (existingRun !== null) return existingRun;
    requireWrites(await settings(), cluster);
    requireValidReferences(command.steps);
    const steps = command.steps.map(parseStep);
    const items = await mapReadErrors(cluster, queueOperations(runUuid, command.steps, cluster.api));
    await mapReadErrors(
      cluster,
      requireDependentPermissions(
        actor,
        withImplicitDependencies(items),
        steps,
        new ClusterProbe(cluster.api),
      ),
    );
    // A single operation is not resumed after an interruption, because the user may no longer expect it to run.
    const canContinue = steps.length > 1 || drainNode !== null || steps[0]?.name === 'await_move';
    return runs.begin(
      {
        uuid: runUuid,
        cluster,
        actor,
        requestHash,
        planHash: null,
        items,
        action: 'operate',
        concurrency,
        canContinue,
        drainNode,
      },
      this.#createRunWork(
        { cluster, drainNode, canContinue, wasInterrupted: false },
        (item, control) => {
          const step = steps[item.item_index];
          if (step === undefined) throw new Error('A run item must have a step');
          // The item has the guest that an earlier step created.
          const resolved = dependenciesOf(item).guestFrom === undefined ? step : storedStep(item);
          return this.#executeStep(item, resolved, control, cluster, actor);
        },
        async () => actor,
      ),
    );
  }

  /**
   * Returns the executor that resumes an interrupted run with the API key that started it, or `null` if the run cannot
   * be resumed.
   */
  continuationOf(
    { key_id: keyId, actor: name, drain_node: drainNode }: RunRecord,
    cluster: IntentCluster,
  ): RunWork | null {
    if (keyId === null) return null;
    const { findActorByKey, clock } = this.#options;
    return this.#createRunWork(
      { cluster, drainNode, canContinue: true, wasInterrupted: true },
      async (item, control) => {
        const actor = await control.withStoreRetry(() => findActorByKey(keyId, name, cluster.key));
        if (actor !== null) return this.#executeStep(item, storedStep(item), control, cluster, actor);
        return finishItem(
          item,
          clock,
          'failed',
          'key_revoked',
          `${operationStepMessages.keyRevoked({ actor: name })} ${changeServiceMessages.stepChangedNothing()}`,
        );
      },
      () => findActorByKey(keyId, name, cluster.key),
    );
  }

  /** Checks, sends and verifies an operation that is part of another service's run. */
  executeItem(
    item: RunItemRecord,
    step: OperationStep,
    control: RunControl,
    cluster: IntentCluster,
    actor: IntentActor,
  ): Promise<RunItemRecord> {
    const work = this.#createRunWork(
      { cluster, drainNode: null, canContinue: false, wasInterrupted: false },
      () => this.#executeStep(item, parseStep(step), control, cluster, actor),
    );
    return work.executeItem(item, control);
  }

  #createRunWork(
    run: Omit<OperationWorkOptions, 'claims' | 'clock' | 'executeStep'>,
    executeStep: ItemExecutor,
    findActor?: () => Promise<IntentActor | null>,
  ): RunWork {
    const { store, clock, requestCopies } = this.#options;
    return {
      ...createOperationWork({ ...run, claims: store.runs, clock, executeStep }),
      async cleanUp(items) {
        const tests = items.filter(drillOf);
        const [first] = tests;
        const actor = first && (await findActor?.());
        if (first === undefined || actor == null) return;
        const copies = tests.flatMap((item) =>
          item.vmid === null
            ? []
            : {
                vmid: item.vmid,
                stepId: stepIdOf(item),
                fingerprint: parseSentRecord(item.sent_json)?.copyFingerprint ?? null,
                contents: parseSentRecord(item.sent_json)?.copyContents ?? null,
              },
        );
        await requestCopies(run.cluster, actor, { runUuid: first.run_uuid, copies }).catch(
          (error: unknown) => {
            // The report of the drill names the copies without a request.
            if (!(error instanceof ChangeRejectedError)) throw error;
          },
        );
      },
    };
  }

  async #executeStep(
    item: RunItemRecord,
    step: ParsedStep,
    control: RunControl,
    cluster: IntentCluster,
    actor: IntentActor,
  ): Promise<RunItemRecord> {
    const { sharedList } = step.operation;
    const listLease =
      sharedList === undefined ? null : await this.#waitForLease(`${sharedList}:${cluster.key}`, control);
    try {
      const finished = await executeOperationStep(item, step, {
        ...this.#options,
        ...control,
        cluster,
        actor,
        runUuid: item.run_uuid,
        vmids: this.#vmids,
        listLease,
      });
      const { vmid, status, reason, message } = finished;
      const { name: operation, options } = step;
      this.stepListener(cluster.key, {
        operation,
        vmid,
        options,
        isSuccess: status === 'succeeded',
        reason,
        message,
      });
      return finished;
    } finally {
      await listLease?.release();
    }
  }

  async #waitForLease(name: string, { withStoreRetry, isStopped }: RunControl): Promise<RenewedLease> {
    const { store, clock } = this.#options;
    while (!isStopped()) {
      const lease = await withStoreRetry(() => RenewedLease.tryAcquire(name, store.leases, clock));
      if (lease !== null) return lease;
      await delay(clock, leaseRetryMs);
    }
    throw new RunInterruptedError(`a step that waits for ${name}`);
  }

  /** Checks the preconditions of steps without running them. Rejects with {@link ChangeRejectedError} like {@link start}. */
  async check(
    cluster: IntentCluster,
    actor: IntentActor,
    steps: readonly OperationStep[],
  ): Promise<StepCheck[]> {
    requireOneOf(
      actor,
      steps.map(({ operation }) => operations[operation].permission),
    );
    requireValidReferences(steps);
    const options = this.#checkOptions(cluster, actor);
    const results = await checkSteps(
      steps.filter((step) => step.guest_from === undefined).map(parseForCheck),
      options,
    );
    for (const [index, step] of steps.entries()) {
      const source = guestSourceOf(step, steps);
      if (source !== undefined)
        results.splice(index, 0, await checkFutureStep(step, parseForCheck(step), source, options));
    }
    return results;
  }

  /**
   * Plans the drain of a node. Rejects with {@link ChangeRejectedError}: 404 for an unknown node, 409 when it is offline,
   * and 502 when the cluster cannot be read.
   */
  async drainPlan(
    cluster: IntentCluster,
    node: string,
    snapshot: ClusterSnapshot | null,
  ): Promise<DrainPlan> {
    const plan = await mapReadErrors(cluster, planDrain(cluster, node, this.#options.clock, snapshot));
    if (plan !== null) return plan;
    throw new ChangeRejectedError(
      404,
      'node_unknown',
      operationStepMessages.nodeUnknown({ cluster: cluster.key, node }),
    );
  }

  /** Reads the log of a replication job's last run. Rejects with a 404 or 502 {@link ChangeRejectedError}. */
  replicationLog(cluster: IntentCluster, vmid: number, target: string): Promise<ReplicationLog> {
    return mapReadErrors(cluster, readReplicationLog(cluster.api, vmid, target));
  }

  /** Lists the backups that can be restored. Rejects with a 502 {@link ChangeRejectedError} when the cluster cannot be read. */
  backups(cluster: IntentCluster, query: BackupQuery): Promise<BackupList> {
    return mapReadErrors(cluster, listOwnedBackups(cluster.api, query));
  }

  /**
   * Previews a restore. Rejects with {@link ChangeRejectedError}: 409 when the backup cannot be restored, and 502 when
   * the cluster cannot be read.
   */
  restorePreview(cluster: IntentCluster, request: RestorePreviewRequest): Promise<RestorePreview> {
    return mapReadErrors(cluster, previewRestoreWithConsequences(cluster, request, this.#options.preview));
  }

  /** Plans test restores. Rejects with a 502 {@link ChangeRejectedError} when the cluster cannot be read. */
  async planTestRestores(cluster: IntentCluster, request: TestRestorePlanRequest): Promise<PlannedTest[]> {
    const queued = await this.#queuedCopies(cluster);
    return mapReadErrors(cluster, planTestRestores(cluster, request, this.#plannedVmids, queued));
  }

  /** Returns a VMID for a test copy on a node, which no other plan gets. Rejects like {@link planTestRestores}. */
  async reserveCopyVmid(cluster: IntentCluster, node: string): Promise<number> {
    const queued = await this.#queuedCopies(cluster);
    return mapReadErrors(cluster, reserveCopyVmid(cluster, node, this.#plannedVmids, queued));
  }

  async #queuedCopies({ key }: IntentCluster): Promise<(number | null)[]> {
    const steps = await this.#options.store.runs.listUnfinishedTestRestores();
    return steps.filter((step) => step.cluster === key).map(({ vmid }) => vmid);
  }

  /**
   * Determines the result of an interrupted step from its task and its subject, without sending it again. Returns
   * `null` for an item that is not an operation.
   */
  async recoverItem(
    item: RunItemRecord,
    cluster: IntentCluster,
    options: Pick<TaskContext, 'isStopped' | 'onTask' | 'onSearch' | 'isCancelled'>,
  ): Promise<ChangeResult | null> {
    if (!isOperationName(item.op) || item.started_at_ms === null) return null;
    const { clock, taskRunner, store, settings } = this.#options;
    return recoverStep(item, storedStep(item), {
      ...options,
      cluster,
      clock,
      taskRunner,
      store,
      settings,
      findRefusal: async (...further) => {
        const actor = await this.#findActorOf(item, cluster);
        return actor === null
          ? { code: 'key_revoked', message: operationStepMessages.accessEnded() }
          : checkFurtherCall(item, this.#checkOptions(cluster, actor), ...further);
      },
    });
  }

  /** Uses the journal, because a run of one step stores no key. */
  async #findActorOf(item: RunItemRecord, { key }: IntentCluster): Promise<IntentActor | null> {
    const { journal, findActorByKey } = this.#options;
    const { entries } = await journal.list({ cluster: key, targets: [`${item.kind}/${item.vmid}`] });
    const entry = entries.find(({ entry_id: id }) => id === item.audit_entry_id);
    return entry?.key_id == null || entry.actor === null
      ? null
      : findActorByKey(entry.key_id, entry.actor, key);
  }

  #checkOptions(cluster: IntentCluster, actor: IntentActor): CheckOptions {
    return { ...this.#options, cluster, actor, withStoreRetry: (work) => work() };
  }
}

/** Turns a failure to read the cluster into a 502. */
export async function mapReadErrors<T>(cluster: IntentCluster, request: Promise<T>): Promise<T> {
  try {
    return await request;
  } catch (error) {
    if (!(error instanceof HttpFailure)) throw error;
    throw new ChangeRejectedError(
      502,
      'cluster_unreachable',
      [
        changeServiceMessages.clusterUnreadable({ cluster: cluster.key, error: error.message }),
        changeServiceMessages.nothingChanged(),
        adviceForFailedRead(error),
      ].join(' '),
    );
  }
}

function storedStep({ op, vmid, node, name, options_json: options }: RunItemRecord): ParsedStep {
  if (!isOperationName(op)) throw new Error(`${op} is not an operation`);
  return parseStep({
    operation: op,
    ...(vmid === null ? {} : { vmid }),
    ...(node === null ? {} : { node }),
    ...(name === null ? {} : { name }),
    options: options === null ? {} : (JSON.parse(options) as Record<string, unknown>),
  });
}

/** Validates the subject and the options of a step. Throws a 422 {@link ChangeRejectedError}. */
export function parseStep(step: OperationStep): ParsedStep {
  const { accept_risks: _, ...options } = step.options ?? {};
  return withOptions(step, parseOptions(step, operationOptionsSchema(step.operation), options));
}

const riskOptionSchema = z.object({ accept_risks: acceptRisksField() });

function parseOptions<Options>(
  { operation }: OperationStep,
  schema: z.ZodType<Options>,
  options: unknown,
): Options {
  const parsed = parseWithinLimits(schema, options);
  if (parsed.success) return parsed.data;
  const [issue] = parsed.error.issues;
  const option = issue?.path.join('.') ?? '';
  const params = { operation, problem: issue?.message.replace(/\.$/, '') ?? '' };
  throw new ChangeRejectedError(
    422,
    'options_invalid',
    option === ''
      ? operationStepMessages.invalidOptions(params)
      : operationStepMessages.invalidOption({ ...params, option }),
  );
}

function parseForCheck(step: OperationStep): ParsedStep {
  // Powering off a node needs no options, so none of its checks is skipped.
  return step.options === undefined && operations[step.operation].nodePower !== 'off'
    ? withOptions(step, undefined)
    : parseStep(step);
}

function withOptions(step: OperationStep, options: unknown): ParsedStep {
  const operation = operationByName(step.operation);
  const kind = options === undefined ? null : (operation.newGuestKind?.(options) ?? null);
  const subject = { vmid: step.vmid ?? null, node: step.node ?? null, name: subjectNameOf(step), kind };
  if (step.guest_from === undefined && operation.subjectKind.label(subject) === null)
    throw new ChangeRejectedError(
      422,
      'subject_missing',
      operationStepMessages.subjectMissing({ operation: step.operation }),
    );
  const { accept_risks: acceptedRisks = [] } = parseOptions(step, riskOptionSchema, step.options ?? {});
  return {
    name: step.operation,
    operation,
    options,
    acceptedRisks,
    subject,
    expectedName: step.name ?? null,
  };
}
