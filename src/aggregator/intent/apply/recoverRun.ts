import { randomUUID } from 'node:crypto';
import type { Clock } from '../../../base/clock.ts';
import type { Logger } from '../../../base/logger.ts';
import type { AuditJournal } from '../../audit/auditJournal.ts';
import type { DeletionRecord } from '../../store/deletionRepository.ts';
import type { IntentStore } from '../../store/intentStore.ts';
import type { OwnRun, RunItemRecord, RunRecord } from '../../store/runRepository.ts';
import type { IntentCluster } from '../intentCluster.ts';
import type { ChangeEnd } from '../judgeOutcome.ts';
import type { TaskRunner } from '../tasks/taskRunner.ts';
import { readAnnounced } from './announcedChange.ts';
import { endOfInterrupted, interruptedUnknown } from './interruptedChange.ts';
import { completionOf, endItem } from './journaledItem.ts';
import { keepLease, leaseMs } from './keepLease.ts';
import { RunLost, RunPaused } from './runLost.ts';
import { doneEvent, filedText, overallOf, progressEvent, runCompletion } from './runView.ts';

export interface RecoverRunOptions {
  readonly store: IntentStore;
  readonly journal: AuditJournal;
  readonly clusterOf: (key: string) => IntentCluster | null;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly owner: string;
  readonly taskRunner: TaskRunner;
  /** How a verb ended that was announced; `null` for what is none. */
  readonly endOfVerb: (
    item: RunItemRecord,
    cluster: IntentCluster,
    how: {
      readonly isStopped: () => boolean;
      readonly onTask: (upid: string, progress: number | null) => Promise<void>;
    },
  ) => Promise<ChangeEnd | null>;
  readonly onDidChangeRun: (uuid: string) => void;
  /** Whether this process is at work on the run itself. */
  readonly isWorkingOn: (uuid: string) => boolean;
  /** Ends the following early; the run is taken up again after the next start. */
  readonly isStopped: () => boolean;
}

/**
 * Brings a run whose process died to its end: a task that was started is followed, a request that was filed is named, an
 * item that may have been sent is judged by its guest, and what had not begun is left out. Nothing is sent
 * to Proxmox.
 */
export async function recoverRun(uuid: string, options: RecoverRunOptions): Promise<void> {
  const { clock, store } = options;
  const { runs } = store;
  if (options.isWorkingOn(uuid)) return;
  const owner = `${options.owner}/${randomUUID()}`;
  if (!(await runs.takeOver(uuid, owner, clock.now(), clock.now() + leaseMs))) return;
  const own = { run_uuid: uuid, lease_owner: owner };
  const lease = keepLease(own, { ...options, runs });
  try {
    await bringToEnd(own, options);
  } catch (error) {
    if (error instanceof RunPaused) await runs.change(own, { lease_expires_at_ms: 0 });
    else if (!(error instanceof RunLost)) throw error;
  } finally {
    lease.dispose();
  }
}

/** Rejects with `RunPaused` when this process ends, and with `RunLost` when another has the run. */
async function bringToEnd(own: OwnRun, options: RecoverRunOptions): Promise<void> {
  const { store, clock, journal } = options;
  const { runs } = store;
  const { run_uuid: uuid } = own;
  const found = await runs.find(uuid);
  if (found === null) return;
  const save = async (item: RunItemRecord): Promise<void> => {
    if (!(await runs.saveItem(own, item, progressEvent(item)))) throw new RunLost(uuid);
    options.onDidChangeRun(uuid);
  };
  const bringItemToEnd = async (item: RunItemRecord): Promise<RunItemRecord> => {
    if (item.ended_at_ms !== null) return item;
    const end = await endOf(item, found.run, save, options);
    if (end.audit_entry_id !== null) await journal.complete(end.audit_entry_id, completionOf(end));
    await save(end);
    return end;
  };
  // One that takes minutes to be found out about holds up no other.
  const settled = await Promise.allSettled(found.items.map(bringItemToEnd));
  const ended = settled.map((one) => {
    if (one.status === 'rejected') throw one.reason;
    return one.value;
  });
  const overall = overallOf(ended);
  if (found.run.audit_entry_id !== null)
    await journal.complete(found.run.audit_entry_id, {
      ...runCompletion(ended),
      message: 'The server at work stopped; another one ended the run.',
    });
  const end = { state: 'done', overall, ended_at_ms: clock.now() } as const;
  const last = doneEvent({ run: { ...found.run, ...end }, items: ended });
  if (await runs.change(own, end, last)) options.onDidChangeRun(uuid);
}

/** How an item ended. */
async function endOf(
  item: RunItemRecord,
  { run_uuid: uuid, cluster: clusterKey }: RunRecord,
  save: (item: RunItemRecord) => Promise<void>,
  options: RecoverRunOptions,
): Promise<RunItemRecord> {
  const { clock } = options;
  const leftOut = (): RunItemRecord =>
    endItem(
      item,
      clock,
      'cancelled',
      'interrupted',
      'The server stopped before this began. Nothing was done for it. Plan again.',
    );
  if (item.status === 'queued') return leftOut();
  if (item.op === 'delete') {
    const request = await requestOf(item, uuid, clusterKey, options.store);
    if (request === null) return leftOut();
    const filed = { ...item, deletion_request_id: request.id };
    const reason = 'delete_routed_to_deletion_request';
    return endItem(filed, clock, 'delete-pending-approval', reason, filedText(request.id));
  }
  // Proxmox is asked only after the item names its entry in the journal.
  if (item.audit_entry_id === null) return leftOut();
  let now: RunItemRecord = {
    ...item,
    message: 'The server stopped while this was under way. What became of it is being looked up.',
  };
  await save(now);
  const endedWith = ({ status, reason, message, outcome }: ChangeEnd): RunItemRecord => ({
    ...endItem(now, clock, status, reason, message),
    outcome,
  });
  const unknown = (why: string): RunItemRecord => endedWith(interruptedUnknown(why));
  const cluster = options.clusterOf(clusterKey);
  if (cluster === null) return unknown(`it no longer has the cluster ${clusterKey}`);
  const onTask = async (upid: string, progress: number | null): Promise<void> => {
    if (now.upid === upid && now.progress === progress) return;
    now = { ...now, upid, progress };
    await save(now);
  };
  const { isStopped, taskRunner } = options;
  const announced = readAnnounced(item);
  const end =
    announced === null
      ? await options.endOfVerb(item, cluster, { isStopped, onTask })
      : await endOfInterrupted(announced, item, taskRunner, { cluster, isStopped, onTask });
  if (end === null) return unknown('what it was to do was not written down');
  return endedWith(end);
}

/** The deletion request that an item filed before its process died. */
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
