import { randomUUID } from 'node:crypto';
import type { Clock } from '../../../../base/clock.ts';
import { redactText } from '../../../../base/redact.ts';
import type { AuditCompletion, AuditJournal } from '../../../store/audit/auditJournal.ts';
import type { RunItemRecord } from '../../../store/repositories/runRepository.ts';
import { changeServiceMessages } from '../../facts/changeServiceMessages.ts';
import type { IntentCluster } from '../../facts/clusterAccess.ts';
import type { IntentActor } from '../../facts/intentActor.ts';
import type { ChangeResult } from '../changeResult.ts';
import type { RunControl } from './runEngine.ts';
import { runEngineMessages } from './runEngineMessages.ts';
import { parseSentRecord } from './sentRecord.ts';

/** Executes a run item, and records its start and result in the audit log. */

export interface AuditedItemOptions extends Pick<RunControl, 'withStoreRetry' | 'save'> {
  readonly journal: AuditJournal;
  readonly actor: IntentActor;
  readonly cluster: IntentCluster;
  readonly runUuid: string;
  readonly clock: Clock;
}

/** The fields that describe an item in the audit log. */
export interface ItemAuditFields {
  readonly action: string;
  readonly target: string;
  readonly details: Readonly<Record<string, unknown>>;
}

/** Receives the UPID as soon as Proxmox returns it, and the progress afterward. */
export type OnTask = (upid: string, progress: number | null) => Promise<void>;

/** Returns a copy of the item with its final status and a redacted message. */
export function finishItem(
  item: RunItemRecord,
  clock: Clock,
  status: RunItemRecord['status'],
  reason: string | null,
  message: string,
): RunItemRecord {
  return {
    ...item,
    status,
    reason,
    message: redactText(message),
    progress: null,
    ended_at_ms: clock.now(),
  };
}

const journalResults: Readonly<Partial<Record<RunItemRecord['status'], AuditCompletion['result']>>> = {
  succeeded: 'succeeded',
  failed: 'failed',
  cancelled: 'failed',
  skipped: 'skipped',
};

/** Returns the audit log completion for a finished item. */
export function completionOf({ status, upid, outcome, message, sent_json }: RunItemRecord): AuditCompletion {
  const newVmid = parseSentRecord(sent_json)?.newVmid;
  return {
    result: journalResults[status] ?? 'outcome_unknown',
    message,
    outcome: { upid, outcome, message, ...(newVmid != null && { new_vmid: newVmid }) },
  };
}

/**
 * Runs the work of an item between the start and the completion of its audit log entry. Nothing is sent if the entry
 * cannot be written.
 */
export async function runAudited(
  started: RunItemRecord,
  { details, ...auditFields }: ItemAuditFields,
  options: AuditedItemOptions,
  work: (onTask: OnTask, update: (patch: Partial<RunItemRecord>) => Promise<void>) => Promise<ChangeResult>,
): Promise<RunItemRecord> {
  const { journal, actor, cluster, runUuid, clock, withStoreRetry, save } = options;
  let entry: string;
  try {
    const action = {
      ...auditFields,
      entryId: randomUUID(),
      actor: actor.actor,
      keyId: actor.keyId,
      cluster: cluster.key,
      details: { ...details, run_uuid: runUuid },
    };
    entry = await withStoreRetry(() => journal.begin(action));
  } catch {
    return finishItem(
      started,
      clock,
      'failed',
      'journal_unavailable',
      changeServiceMessages.auditLogUnavailable(),
    );
  }
  let item: RunItemRecord = { ...started, audit_entry_id: entry };
  await save(item);
  const update = (patch: Partial<RunItemRecord>): Promise<void> => {
    item = { ...item, ...patch };
    return save(item);
  };
  const onTask: OnTask = async (upid, progress) => {
    if (item.upid !== upid || item.progress !== progress) await update({ upid, progress });
  };
  const { status, reason, message, outcome } = await work(onTask, update);
  const finished = { ...finishItem(item, clock, status, reason, message), outcome };
  try {
    await withStoreRetry(() => journal.complete(entry, completionOf(finished)));
  } catch {
    return { ...finished, message: `${finished.message} ${runEngineMessages.auditEntryIncomplete()}` };
  }
  return finished;
}
