import { randomUUID } from 'node:crypto';
import type { Clock } from '../../../base/clock.ts';
import { redactText } from '../../../base/redact.ts';
import type { AuditCompletion, AuditJournal } from '../../audit/auditJournal.ts';
import type { RunItemRecord } from '../../store/runRepository.ts';
import type { IntentActor } from '../intentActor.ts';
import type { IntentCluster } from '../intentCluster.ts';
import type { ChangeEnd } from '../judgeOutcome.ts';
import type { RunControl } from './runEngine.ts';

export interface JournaledItemOptions extends Pick<RunControl, 'patiently' | 'save'> {
  readonly journal: AuditJournal;
  readonly actor: IntentActor;
  readonly cluster: IntentCluster;
  readonly runUuid: string;
  readonly clock: Clock;
}

/** What the journal says of an item. */
export interface ItemDeed {
  readonly action: string;
  readonly target: string;
  readonly details: Readonly<Record<string, unknown>>;
}

/** Gets the UPID as soon as Proxmox names it, and the progress afterwards. */
export type OnTask = (upid: string, progress: number | null) => Promise<void>;

/** An item as it ended, with a message that holds no secret. */
export function endItem(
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

/** What the journal says of an item that ended. */
export function completionOf({ status, upid, outcome, message }: RunItemRecord): AuditCompletion {
  return {
    result: journalResults[status] ?? 'outcome_unknown',
    message,
    outcome: { upid, outcome, message },
  };
}

/** Does what changes Proxmox for an item: written down before, and completed after. Without the first nothing is sent. */
export async function doJournaled(
  begun: RunItemRecord,
  { details, ...deed }: ItemDeed,
  options: JournaledItemOptions,
  work: (onTask: OnTask, update: (patch: Partial<RunItemRecord>) => Promise<void>) => Promise<ChangeEnd>,
): Promise<RunItemRecord> {
  const { journal, actor, cluster, runUuid, clock, patiently, save } = options;
  let entry: string;
  try {
    const action = {
      ...deed,
      entryId: randomUUID(),
      actor: actor.actor,
      keyId: actor.keyId,
      cluster: cluster.key,
      details: { ...details, run_uuid: runUuid },
    };
    entry = await patiently(() => journal.begin(action));
  } catch {
    return endItem(
      begun,
      clock,
      'failed',
      'journal_unavailable',
      'The audit journal could not be written, so nothing was changed. Ask the administrator of this server.',
    );
  }
  let item: RunItemRecord = { ...begun, audit_entry_id: entry };
  await save(item);
  const update = (patch: Partial<RunItemRecord>): Promise<void> => {
    item = { ...item, ...patch };
    return save(item);
  };
  const onTask: OnTask = async (upid, progress) => {
    if (item.upid !== upid || item.progress !== progress) await update({ upid, progress });
  };
  const { status, reason, message, outcome } = await work(onTask, update);
  const ended = { ...endItem(item, clock, status, reason, message), outcome };
  try {
    await patiently(() => journal.complete(entry, completionOf(ended)));
  } catch {
    return { ...ended, message: `${ended.message} The audit journal could not be completed.` };
  }
  return ended;
}
