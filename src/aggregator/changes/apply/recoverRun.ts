import type { Clock } from '../../../base/clock.ts';
import { isOperationName } from '../../../contract/operate/verbs.ts';
import type { AuditJournal } from '../../audit/auditJournal.ts';
import type { DeletionRecord } from '../../store/deletionRepository.ts';
import type { IntentStore } from '../../store/intentStore.ts';
import type { RunItemRecord, RunRecord } from '../../store/runRepository.ts';
import { changeServiceMessages } from '../changeServiceMessages.ts';
import type { IntentCluster } from '../intentCluster.ts';
import type { ChangeEnd } from '../judgeOutcome.ts';
import { completionOf, endItem } from '../runs/journaledItem.ts';
import { maxInterruptionMs } from '../runs/keepLease.ts';
import { queuedItem } from '../runs/queuedItem.ts';
import type { RunEngine } from '../runs/runEngine.ts';
import { filedText } from '../runs/runView.ts';
import type { DoItem, RunControl, RunWork } from '../runs/runWorker.ts';
import type { TaskContext } from '../tasks/taskJob.ts';
import type { TaskRunner } from '../tasks/taskRunner.ts';
import { readAnnounced } from './announcedChange.ts';
import { applyResultMessages } from './applyResultMessages.ts';
import { endOfInterrupted, interruptedUnknown } from './interruptedChange.ts';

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
    context: Pick<TaskContext, 'isStopped' | 'onTask' | 'isCancelled'>,
  ) => Promise<ChangeEnd | null>;
  /** How the remaining steps of a run are executed; `null` for a run that cannot continue. */
  readonly continuationOf: (run: RunRecord, cluster: IntentCluster) => RunWork | null;
}

/**
 * Takes over a run whose process stopped. A step that may have been sent is looked up and never sent again. A drain
 * or bulk run then continues with the steps that Proxmox never received; any other run cancels them.
 */
export async function recoverRun(uuid: string, options: RecoverRunOptions): Promise<void> {
  const run = (await options.store.runs.find(uuid))?.run;
  if (run === undefined) return;
  const cluster = options.clusterOf(run.cluster);
  const work = cluster === null ? null : options.continuationOf(run, cluster);
  if (work !== null) return options.runs.activate(uuid, { ...work, recoverItem: endOrRequeue(run, options) });
  // Another aggregator may have the cluster, or this one may get it once it has started completely.
  if (run.key_id !== null && options.clock.now() - (run.active_at_ms ?? 0) < maxInterruptionMs) return;
  const end: DoItem = (item, control) => endInterrupted(item, run, control, options);
  return options.runs.activate(uuid, { recoverItem: end, doItem: end });
}

function endOrRequeue(run: RunRecord, options: RecoverRunOptions): DoItem {
  return async (item, control) => {
    const { run_uuid, item_index, op, vmid, kind, name, node, options_json } = item;
    const queued = queuedItem({ run_uuid, item_index, op, vmid, kind, name, node, options_json });
    if (item.audit_entry_id !== null) {
      const end = await endInterrupted(item, run, control, options);
      if (end.reason !== 'not_sent') return end;
      await control.save(queued);
    }
    await control.patiently(() => options.store.runs.releaseMigration(item));
    return queued;
  };
}

/** Determines the result of an interrupted item and completes its audit log entry. */
async function endInterrupted(
  item: RunItemRecord,
  run: RunRecord,
  control: RunControl,
  options: RecoverRunOptions,
): Promise<RunItemRecord> {
  const end = await endOf(item, run, control, options);
  const { audit_entry_id: entry } = end;
  if (entry !== null) await control.patiently(() => options.journal.complete(entry, completionOf(end)));
  return end;
}

async function endOf(
  item: RunItemRecord,
  { run_uuid: uuid, cluster: clusterKey, key_id: keyId }: RunRecord,
  { save, isStopped, isCancelled }: RunControl,
  options: RecoverRunOptions,
): Promise<RunItemRecord> {
  const { clock } = options;
  const leftOut = (): RunItemRecord =>
    endItem(
      item,
      clock,
      'cancelled',
      'interrupted',
      isOperationName(item.op) ? applyResultMessages.stepNotStarted() : applyResultMessages.changeNotStarted(),
    );
  if (item.status === 'queued') return leftOut();
  if (item.op === 'delete') {
    const request = await requestOf(item, uuid, clusterKey, options.store);
    if (request === null) return leftOut();
    const filed = { ...item, deletion_request_id: request.id };
    const reason = 'delete_routed_to_deletion_request';
    return endItem(filed, clock, 'delete-pending-approval', reason, filedText(request.id));
  }
  // Nothing is sent to Proxmox until the item has recorded its audit log entry.
  if (item.audit_entry_id === null) return leftOut();
  let now: RunItemRecord = {
    ...item,
    message: applyResultMessages.recovering(),
  };
  await save(now);
  const endedWith = ({ status, reason, message, outcome }: ChangeEnd): RunItemRecord => ({
    ...endItem(now, clock, status, reason, message),
    outcome,
  });
  const unknown = (why: string): RunItemRecord => endedWith(interruptedUnknown(why));
  const cluster = options.clusterOf(clusterKey);
  if (cluster === null) return unknown(changeServiceMessages.clusterRemoved({ cluster: clusterKey }));
  const onTask = async (upid: string, progress: number | null): Promise<void> => {
    if (now.upid === upid && now.progress === progress) return;
    now = { ...now, upid, progress };
    await save(now);
  };
  const { taskRunner } = options;
  // A run of an earlier release sends nothing at all, not even a request to stop a task.
  const cancellation = keyId === null ? {} : { isCancelled };
  const announced = readAnnounced(item);
  const end =
    announced === null
      ? await options.recoverOperation(item, cluster, { isStopped, onTask, ...cancellation })
      : await endOfInterrupted(announced, item, taskRunner, { cluster, isStopped, onTask });
  if (end === null) return unknown(applyResultMessages.changeNotRecorded());
  return endedWith(end);
}

/** Finds the deletion request that an item created before its process died. */
async function requestOf(
  { vmid }: RunItemRecord,
  uuid: string,
  cluster: string,
  { deletions }: IntentStore,
): Promise<DeletionRecord | null> {
  if (vmid === null) return null;
  const ofGuest = await deletions.list({ cluster, vmid, limit: 100 });
  return ofGuest.find((request) => request.run_uuid === uuid) ?? null;
}
