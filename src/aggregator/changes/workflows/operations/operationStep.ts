import { createHash } from 'node:crypto';
import type { Disposable } from '../../../../base/lifecycle.ts';
import { explanationsOf } from '../../../../contract/operate/findingCatalog.ts';
import type { OperationName } from '../../../../contract/operate/operations.ts';
import { effectsOf } from '../../../../contract/operate/operations.ts';
import { HttpFailure } from '../../../../http/httpFailure.ts';
import type { GuestAddress } from '../../../../pve/api/paths.ts';
import { parseUpid } from '../../../../pve/upid.ts';
import type { AuditJournal } from '../../../store/audit/auditJournal.ts';
import type { RenewedLease } from '../../../store/renewedLease.ts';
import type { AnyRequestRecord } from '../../../store/repositories/approvalRequestRepository.ts';
import type { IntentStore } from '../../../store/repositories/intentStore.ts';
import type { RunItemRecord } from '../../../store/repositories/runRepository.ts';
import { toRiskFinding } from '../../checks/findings/outageRiskFindings.ts';
import { guardMessages } from '../../checks/guards/guardMessages.ts';
import { claimOutage, type OutageDecision, outageOf } from '../../checks/guards/nodes/outageGuard.ts';
import { outageMessages } from '../../checks/guards/nodes/outageMessages.ts';
import { describeRisks } from '../../checks/guards/refuseRisks.ts';
import type { ChangeResult } from '../../execution/changeResult.ts';
import { finishItem, runAudited } from '../../execution/runs/auditedItem.ts';
import type { RunControl } from '../../execution/runs/runEngine.ts';
import { parseSentRecord, type SentRecord, unsentRecord } from '../../execution/runs/sentRecord.ts';
import type { Dispatch, TaskContext } from '../../execution/tasks/taskJob.ts';
import type { TaskRunner } from '../../execution/tasks/taskRunner.ts';
import { taskRunnerMessages } from '../../execution/tasks/taskRunnerMessages.ts';
import { changeServiceMessages } from '../../facts/changeServiceMessages.ts';
import type { IntentCluster } from '../../facts/clusterAccess.ts';
import type { IntentActor } from '../../facts/intentActor.ts';
import { type CheckOptions, checkStep, findingsOf, type ParsedStep } from './checkStep.ts';
import { describeRefusal } from './describeRefusal.ts';
import type { CallContext, FollowUpContext, StepBlocker } from './operation.ts';
import { OperationJob } from './operationJob.ts';
import { operationByName } from './operationRegistry.ts';
import { notSentResult, rejectedResult } from './operationResults.ts';
import { formatProxmoxError } from './proxmoxErrorText.ts';
import { type OperationCall, sendOperationCall } from './sendOperationCall.ts';
import { hasEffect, waitForServedStorages } from './storageOrder.ts';
import type { Subject } from './subject.ts';
import type { VmidAllocator } from './vmidAllocator.ts';

/** Executes and recovers a single operation of a run. */

export interface StepOptions extends RunControl, CheckOptions {
  readonly runUuid: string;
  readonly journal: AuditJournal;
  readonly store: IntentStore;
  readonly taskRunner: TaskRunner;
  readonly vmids: VmidAllocator;
  readonly requestDeletion: RequestDeletion;
  readonly finishRequest: FinishRequest;
  /** The lease on the operation's shared list. */
  readonly listLease: RenewedLease | null;
}

/** Files a deletion request and returns its ID. Rejects with `ChangeRejectedError`. */
export type RequestDeletion = (
  cluster: IntentCluster,
  actor: IntentActor,
  request: GuestAddress & { readonly reason: string; readonly runUuid: string; readonly isTestCopy: boolean },
) => Promise<{ readonly id: number }>;

/** Approves and executes a request with the usual checks, and returns it in its final state. */
export type FinishRequest = (
  id: number,
  actor: IntentActor,
  guest: GuestAddress,
) => Promise<AnyRequestRecord>;

class OutdatedCheckError extends Error {}

/** A read that a call depends on has failed. The task runner would take an `HttpFailure` for the result of the call. */
class UnbuiltCallError extends Error {}

/** Runs one step and returns the finished item. Proxmox errors become results, not rejections. */
export async function executeOperationStep(
  queued: RunItemRecord,
  requested: ParsedStep,
  options: StepOptions,
): Promise<RunItemRecord> {
  const { clock } = options;
  const started: RunItemRecord = { ...queued, status: 'running', started_at_ms: clock.now() };
  if (requested.subject.vmid !== null && hasEffect(requested.name, requested.options, 'runGuest'))
    await waitForServedStorages(
      requested.subject.vmid,
      options.cluster.api,
      clock,
      async () => options.isStopped() || options.isCancelled(),
    );
  const checkResult = await checkStep(requested, options);
  if (!('subject' in checkResult)) {
    const { rejectedSubject: subject, status, reason, message } = checkResult;
    const guest = subject?.kind == null ? {} : { kind: subject.kind, name: subject.name };
    return finishItem({ ...started, ...guest }, clock, status, reason, message);
  }
  const { subject } = checkResult;
  const step = { ...requested, options: checkResult.options };
  const { kind, vmid, node, name } = subject;
  const request = outageOf(effectsOf(step.name, step.options), subject.node, step.acceptedRisks);
  const decision = request && (await claimOutage(request, queued, options.store.runs, options));
  const item = { ...started, kind, vmid, node, name, sent_json: JSON.stringify(initialRecord(decision)) };
  if (decision?.refusal != null) {
    const message = `${decision.refusal.message} ${changeServiceMessages.stepChangedNothing()}`;
    return finishItem(item, clock, 'failed', decision.refusal.code, message);
  }
  // Checking may have taken longer than the lease.
  await options.assertOwnership();
  const accepted = [...(decision?.risks.map(toRiskFinding) ?? []), ...findingsOf(checkResult)].filter(
    ({ risk }) => risk !== undefined,
  );
  const risks = accepted.map(({ risk, explanation }) => ({ kind: risk, text: explanation, accepted: true }));
  const unchecked = explanationsOf(checkResult.cautions.filter(({ risk }) => risk === undefined));
  const remarks = [
    ...(accepted.length === 0 ? [] : [guardMessages.risksAccepted({ risks: describeRisks(accepted) })]),
    ...unchecked,
  ];
  const auditFields = {
    action: `operate_${step.name}`,
    target: subject.target,
    details: {
      node,
      name,
      options: step.operation.redactOptions?.(step.options) ?? step.options,
      ...((decision || risks.length > 0) && { risks }),
      ...(unchecked.length > 0 && { unchecked }),
    },
  };
  return runAudited(item, auditFields, options, async (onTask, update) => {
    const { cluster, isStopped, isCancelled } = options;
    let upid: string | null = null;
    let sentJson = item.sent_json;
    const context: TaskContext = {
      cluster,
      isStopped,
      isCancelled,
      onTask(task, progress) {
        upid = task;
        return onTask(task, progress);
      },
    };
    const stepId = stepIdOf(item);
    const result = await send(
      { ...step, stepId, unchecked: remarks },
      subject,
      decision,
      options,
      context,
      (record) => {
        sentJson = JSON.stringify(record);
        return update({ sent_json: sentJson });
      },
    );
    if (step.operation.followUp === undefined) return result;
    const live = liveFollowUp({ ...item, sent_json: sentJson }, options, update);
    return step.operation.followUp(result, step.options, {
      ...options,
      ...context,
      item: { ...item, upid, sent_json: sentJson },
      stepId,
      live,
      findRefusal: (...further) => checkFurtherCall({ ...item, name: null }, options, ...further),
    });
  });
}

/** Identifies a step among all runs. */
export function stepIdOf({ run_uuid: uuid, item_index: index }: RunItemRecord): string {
  return createHash('sha256').update(`${uuid}/${index}`).digest('hex').slice(0, 24);
}

/** Returns why another operation on the guest of a step is refused. The guest must have the name, if one is given. */
export async function checkFurtherCall(
  { vmid, node, name: expectedName }: RunItemRecord,
  checkOptions: CheckOptions,
  name: OperationName,
  options: object = {},
): Promise<StepBlocker | null> {
  const subject = { vmid, node, name: null };
  const result = await checkStep(
    { name, operation: operationByName(name), options, acceptedRisks: [], subject, expectedName },
    checkOptions,
  );
  return 'subject' in result ? null : { code: result.reason, message: describeRefusal(result) };
}

function liveFollowUp(
  { item_index: index, sent_json: sentJson }: RunItemRecord,
  options: StepOptions,
  update: (patch: Partial<RunItemRecord>) => Promise<void>,
): FollowUpContext['live'] {
  const { cluster, actor, runUuid } = options;
  const record = { ...parseSentRecord(sentJson) };
  return {
    async report(message) {
      await options.assertOwnership();
      await update({ message, progress: null });
    },
    record: (patch) => update({ sent_json: JSON.stringify(Object.assign(record, patch)) }),
    releaseWorker: () => options.releaseWorker?.(index) ?? [],
    async requestDeletion(guest, reason) {
      const { id } = await options.withStoreRetry(() =>
        options.requestDeletion(cluster, actor, { ...guest, reason, runUuid, isTestCopy: true }),
      );
      await update({ deletion_request_id: id });
      return id;
    },
    async finishDeletion(id, guest) {
      await options.assertOwnership();
      return options.finishRequest(id, actor, guest);
    },
  };
}

function initialRecord(decision: OutageDecision | undefined): SentRecord {
  return { ...unsentRecord, outage: decision && { risks: decision.risks } };
}

/** Adds the choices or risks with which a call was sent to its result. */
function withSentDetails(result: ChangeResult, { remark, unchecked = [] }: SentRecord): ChangeResult {
  const sentences = [result.message];
  if (remark !== undefined && result.status === 'succeeded') sentences.push(remark);
  return { ...result, message: [...sentences, ...unchecked].join(' ') };
}

async function send(
  step: ParsedStep & { readonly stepId: string; readonly unchecked: readonly string[] },
  subject: Subject,
  decision: OutageDecision | undefined,
  stepOptions: StepOptions,
  context: TaskContext,
  saveRecord: (record: SentRecord) => Promise<void>,
): Promise<ChangeResult> {
  const { operation, options, stepId, unchecked } = step;
  const { actor, clock, taskRunner, vmids, listLease } = stepOptions;
  const { cluster } = context;
  let record: SentRecord = {
    ...initialRecord(decision),
    statusBefore: subject.status ?? null,
    ...(unchecked.length > 0 && { unchecked }),
  };
  const reservations: Disposable[] = [];
  const reserveVmid = async (requested?: number): Promise<number> => {
    const reservation = await vmids.reserve(cluster, requested);
    reservations.push(reservation);
    record = { ...record, newVmid: reservation.vmid };
    return reservation.vmid;
  };
  const saveChoice: CallContext['saveChoice'] = (choice) => {
    record = { ...record, ...choice };
    return saveRecord(record);
  };
  const buildCall = async (): Promise<OperationCall> => {
    try {
      return await operation.call(subject, options, {
        api: cluster.api,
        stepId,
        isUrgent: actor.isUrgent,
        reserveVmid,
        saveChoice,
      });
    } catch (error) {
      throw error instanceof HttpFailure ? new UnbuiltCallError(error.message) : error;
    }
  };
  try {
    const call = await buildCall();
    const job = new OperationJob({
      operation,
      options,
      subject,
      clock,
      context,
      record: () => record,
      isRecovery: false,
      async repeat() {
        if ((await stepOptions.isCancelled()) || !('subject' in (await checkStep(step, stepOptions)))) return;
        await stepOptions.assertOwnership();
        await sendOperationCall(cluster, call);
      },
    });
    const sendIfCurrent = async (): Promise<unknown> => {
      if (decision?.isOutdated() === true) throw new OutdatedCheckError();
      if (listLease === null) return sendOperationCall(cluster, call);
      if (!(await listLease.confirm())) throw new OutdatedCheckError();
      // Storing the send time can take long, and another administrator may edit the list meanwhile.
      return sendOperationCall(cluster, await buildCall());
    };
    const result = await taskRunner.run(job, sendIfCurrent, {
      ...context,
      onSending(sent) {
        record = { ...record, ...sent };
        return saveRecord(record);
      },
    });
    return withSentDetails(result, record);
  } catch (error) {
    if (error instanceof UnbuiltCallError)
      return rejectedResult(
        `${formatProxmoxError(error.message)} ${changeServiceMessages.stepChangedNothing()}`,
      );
    if (!(error instanceof OutdatedCheckError)) throw error;
    return { ...notSentResult(), message: outageMessages.checkOutdated() };
  } finally {
    for (const reservation of reservations) reservation.dispose();
  }
}

/**
 * Determines the result of a step whose process died after journaling it. Only a follow-up sends calls. The reason `not_sent` means that it is
 * safe to run the step again.
 */
export async function recoverStep(
  item: RunItemRecord,
  { operation, options }: ParsedStep,
  {
    clock,
    taskRunner,
    store,
    settings,
    ...context
  }: TaskContext & Pick<FollowUpContext, 'clock' | 'taskRunner' | 'store' | 'settings' | 'findRefusal'>,
): Promise<ChangeResult> {
  const { vmid, node, name, upid } = item;
  const record = parseSentRecord(item.sent_json) ?? { ...unsentRecord, sentMs: item.started_at_ms };
  const { sentMs, earlierTasks } = record;
  if (sentMs === null) return notSentResult();
  const job = new OperationJob({
    operation,
    options,
    clock,
    context,
    subject: { vmid, node, name },
    record: () => record,
    isRecovery: true,
  });
  // The stored task may be one that HA started for the step. Then the call itself has succeeded.
  const isOwnTask = upid !== null && operation.taskTypes.includes(parseUpid(upid).type);
  const dispatch: Dispatch =
    upid === null
      ? {
          state: 'interrupted',
          reason: taskRunnerMessages.aggregatorStopped(),
          sent: { sentMs, earlierTasks },
        }
      : { state: 'accepted', upid: isOwnTask ? upid : null, isAdopted: false };
  let lastUpid = upid;
  const onTask: TaskContext['onTask'] = (task, progress) => {
    lastUpid = task;
    return context.onTask(task, progress);
  };
  const result = withSentDetails(await taskRunner.finish(job, dispatch, { ...context, onTask }), record);
  const services = { clock, taskRunner, store, settings, stepId: stepIdOf(item), live: null };
  return (
    operation.followUp?.(result, options, { ...context, ...services, item: { ...item, upid: lastUpid } }) ??
    result
  );
}
