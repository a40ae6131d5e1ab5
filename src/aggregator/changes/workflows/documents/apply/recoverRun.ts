import type { Clock } from '../../../../../base/clock.ts';
import { formatUtc } from '../../../../../base/formatTime.ts';
import { joinSentences } from '../../../../../base/text.ts';
import { isOperationName } from '../../../../../contract/operate/operations.ts';
import type { AuditJournal } from '../../../../store/audit/auditJournal.ts';
import type { ApprovalRequestRecord } from '../../../../store/repositories/approvalRequestRepository.ts';
import type { IntentStore } from '../../../../store/repositories/intentStore.ts';
import type { RunItemRecord, RunRecord } from '../../../../store/repositories/runRepository.ts';
import type { ChangeResult } from '../../../execution/changeResult.ts';
import { completionOf, finishItem } from '../../../execution/runs/auditedItem.ts';
import { queuedItem } from '../../../execution/runs/queuedItem.ts';
import type { RunEngine } from '../../../execution/runs/runEngine.ts';
import { maxInterruptionMs } from '../../../execution/runs/runLease.ts';
import { deletionRequestedText } from '../../../execution/runs/runView.ts';
import type { ItemExecutor, RunControl, RunWork } from '../../../execution/runs/runWorker.ts';
import type { TaskContext } from '../../../execution/tasks/taskJob.ts';
import type { TaskRunner } from '../../../execution/tasks/taskRunner.ts';
import { changeServiceMessages } from '../../../facts/changeServiceMessages.ts';
import type { IntentCluster } from '../../../facts/clusterAccess.ts';
import { withReadRetry } from '../../../facts/withReadRetry.ts';
import { applyResultMessages } from './applyResultMessages.ts';
import { interruptedChangeResult, interruptedUnknownResult } from './interruptedChange.ts';
import { parseRecordedChange } from './recordedChange.ts';

/** Recovers runs whose aggregator process stopped. */

export interface RecoverRunOptions {
  readonly store: IntentStore;
  readonly journal: AuditJournal;
  readonly clusterOf: (key: string) => IntentCluster | null;
  readonly clock: Clock;
  readonly runs: RunEngine;
  readonly taskRunner: TaskRunner;
  /** Determines the result of an interrupted operation; `null` for an item that is not an operation. */
  readonly recoverOperation: (
    item: RunItemRecord,
    cluster: IntentCluster,
    context: Pick<TaskContext, 'isStopped' | 'onTask' | 'onSearch' | 'isCancelled'>,
  ) => Promise<ChangeResult | null>;
  /** Returns the executor for the remaining steps of a run, or `null` if the run cannot be resumed. */
  readonly continuationOf: (run: RunRecord, cluster: IntentCluster) => RunWork | null;
}

/**
 * Takes over a run whose process stopped. A step that may have been sent is looked up and never sent again. A drain
 * or bulk run then continues with the steps that Proxmox never received; any other run cancels them.
 */
export async function recoverRun(uuid: string, services: RecoverRunOptions): Promise<void> {
  const { run, items } = (await services.store.runs.find(uuid)) ?? {};
  if (run === undefined) return;
  const isRestoring = items?.some(({ op }) => op === 'restore' || op === 'test_restore');
  const clusterOf = (key: string): IntentCluster | null => {
    const found = services.clusterOf(key);
    return found !== null && isRestoring ? withReadRetry(found) : found;
  };
  const options = { ...services, clusterOf };
  const cluster = clusterOf(run.cluster);
  const work = cluster === null ? null : options.continuationOf(run, cluster);
  if (work !== null)
    return options.runs.takeOver(uuid, { ...work, recoverItem: finishOrRequeue(run, options) });
  // The cluster may be configured on another aggregator, or become available here once startup has finished.
  if (run.key_id !== null && options.clock.now() - (run.active_at_ms ?? 0) < maxInterruptionMs) return;
  const finishInterruptedItem: ItemExecutor = (item, control) =>
    finishInterrupted(item, run, control, options);
  return options.runs.takeOver(uuid, {
    api: null,
    recoverItem: finishInterruptedItem,
    executeItem: finishInterruptedItem,
  });
}

function finishOrRequeue(run: RunRecord, options: RecoverRunOptions): ItemExecutor {
  return async (item, control) => {
    const { run_uuid, item_index, op, vmid, kind, name, node, options_json, dependencies_json } = item;
    const queued = queuedItem({
      run_uuid,
      item_index,
      op,
      vmid,
      kind,
      name,
      node,
      options_json,
      dependencies_json,
    });
    if (item.audit_entry_id !== null) {
      const finishedItem = await finishInterrupted(item, run, control, options);
      if (finishedItem.reason !== 'not_sent') return finishedItem;
      await control.save(queued);
    }
    await control.withStoreRetry(() => options.store.runs.releaseMigration(item));
    return queued;
  };
}

/** Determines the result of an interrupted item and completes its audit log entry. */
async function finishInterrupted(
  item: RunItemRecord,
  run: RunRecord,
  control: RunControl,
  options: RecoverRunOptions,
): Promise<RunItemRecord> {
  const finishedItem = await interruptedItemResult(item, run, control, options);
  const { audit_entry_id: entry } = finishedItem;
  if (entry !== null)
    await control.withStoreRetry(() => options.journal.complete(entry, completionOf(finishedItem)));
  return finishedItem;
}

async function interruptedItemResult(
  item: RunItemRecord,
  { run_uuid: uuid, cluster: clusterKey, key_id: keyId }: RunRecord,
  { save, isStopped, isCancelled }: RunControl,
  options: RecoverRunOptions,
): Promise<RunItemRecord> {
  const { clock } = options;
  const canceledItem = (): RunItemRecord =>
    finishItem(
      item,
      clock,
      'cancelled',
      'interrupted',
      isOperationName(item.op)
        ? applyResultMessages.stepNotStarted()
        : applyResultMessages.changeNotStarted(),
    );
  if (item.status === 'queued') return canceledItem();
  if (item.op === 'delete') {
    const request = await findDeletionRequest(item, uuid, clusterKey, options.store);
    if (request === null) return canceledItem();
    const linkedItem = { ...item, deletion_request_id: request.id };
    const reason = 'delete_routed_to_deletion_request';
    return finishItem(
      linkedItem,
      clock,
      'delete-pending-approval',
      reason,
      deletionRequestedText(request.id),
    );
  }
  // Nothing is sent to Proxmox until the item has recorded its audit log entry.
  if (item.audit_entry_id === null) return canceledItem();
  let current: RunItemRecord = {
    ...item,
    message: applyResultMessages.recovering(),
  };
  await save(current);
  const toFinishedItem = ({ status, reason, message, outcome }: ChangeResult): RunItemRecord => ({
    ...finishItem(current, clock, status, reason, message),
    outcome,
  });
  const unknown = (detail: string): RunItemRecord => toFinishedItem(interruptedUnknownResult(detail));
  const cluster = options.clusterOf(clusterKey);
  if (cluster === null) return unknown(changeServiceMessages.clusterRemoved({ cluster: clusterKey }));
  const onTask = async (upid: string, progress: number | null): Promise<void> => {
    if (current.upid === upid && current.progress === progress) return;
    current = { ...current, upid, progress };
    await save(current);
  };
  const onSearch = async (untilMs: number | null): Promise<void> => {
    // Only whole minutes are shown, so the time is rounded up.
    const message = joinSentences(
      applyResultMessages.recovering(),
      untilMs === null ? null : applyResultMessages.searchingUntil({ time: formatUtc(untilMs + 59_999) }),
    );
    if (current.message === message) return;
    current = { ...current, message };
    await save(current);
  };
  const { taskRunner } = options;
  // For a run started by an earlier release, recovery sends nothing, not even a request to stop a task.
  const cancellation = keyId === null ? {} : { isCancelled };
  const recorded = parseRecordedChange(item);
  const result =
    recorded === null
      ? await options.recoverOperation(item, cluster, { isStopped, onTask, onSearch, ...cancellation })
      : await interruptedChangeResult(recorded, item, taskRunner, { cluster, isStopped, onTask, onSearch });
  if (result === null) return unknown(applyResultMessages.changeNotRecorded());
  return toFinishedItem(result);
}

/** Finds the deletion request that an item created before its process died. */
async function findDeletionRequest(
  { vmid }: RunItemRecord,
  uuid: string,
  cluster: string,
  { approvalRequests }: IntentStore,
): Promise<ApprovalRequestRecord | null> {
  if (vmid === null) return null;
  const guestRequests = await approvalRequests.list({ cluster, vmid, limit: 100 });
  return guestRequests.find((request) => request.run_uuid === uuid) ?? null;
}
