import * as z from 'zod';
import type { AuditResult } from '../audit/auditJournal.ts';
import type { AuditRow } from '../database/schema.ts';
import type { IntentStore } from '../store/intentStore.ts';
import type { RunItemRecord } from '../store/runRepository.ts';

/**
 * How long after its announcement an action that is at work nowhere counts as given up, milliseconds. Whoever writes its
 * end after that comes too late, so this is well above what any of them takes.
 */
export const forgottenAfterMs = 10 * 60_000;

export interface KnownEnd {
  readonly result: AuditResult;
  readonly message: string;
}

/** The run that an entry belongs to; `null` for none. */
const runSchema = z.object({ run_uuid: z.string().nullable().catch(null) }).catch({ run_uuid: null });

const died = 'Whoever announced this did not write how it ended.';
const notDone: KnownEnd = { result: 'failed', message: `${died} Nothing was done.` };
const done: KnownEnd = { result: 'succeeded', message: `${died} It was done.` };
const unknown: KnownEnd = { result: 'outcome_unknown', message: `${died} Look at what it was about.` };

/**
 * How an action ended that was announced long ago and never completed, as far as the store tells; `null` while it is at
 * work, so that its end will be written by whoever has it. What changes only the store is done once the store says so, and
 * Proxmox is asked for nothing whose record does not name its entry, but for marks on guests.
 */
export async function endOfForgotten(entry: AuditRow, store: IntentStore): Promise<KnownEnd | null> {
  const { entry_id: id, action, details_json: details } = entry;
  const { run_uuid: runUuid } = runSchema.parse(JSON.parse(details));
  if (/^(key|settings)_/.test(action)) return notDone;
  if (action === 'intent_run_cancel')
    return runUuid !== null && (await store.runs.find(runUuid))?.run.cancel_requested === 1 ? done : notDone;
  if (/^intent_run_(?:pause|resume)$/.test(action)) return unknown;
  if (/^(?:intent|operate)(?:_|$)/.test(action)) return endOfChange(id, runUuid, store);
  if (!/^deletion_request_(create|approve|reject|execute)$/.test(action)) return unknown;
  const step = await store.deletions.findStep(id);
  if (step === undefined) return notDone;
  if (step.to_state !== 'executing') return done;
  const request = await store.deletions.find(step.request_id);
  // An order that did not come to Proxmox is taken back together with the name of its entry.
  if (request !== null && request.audit_entry_id !== id) return notDone;
  const state = request?.state;
  return state === 'executing' ? null : state === 'succeeded' ? done : unknown;
}

/** Of a run, or of one of its changes. */
async function endOfChange(
  id: string,
  runUuid: string | null,
  { runs }: IntentStore,
): Promise<KnownEnd | null> {
  const found = runUuid === null ? null : await runs.find(runUuid);
  if (found === null) return runUuid === null ? unknown : notDone;
  const { run, items } = found;
  if (run.audit_entry_id === id)
    return run.state === 'running' ? null : run.overall === 'succeeded' ? done : unknown;
  const item = items.find((one) => one.audit_entry_id === id);
  if (item === undefined) return notDone;
  return item.ended_at_ms === null ? null : endOfItem(item);
}

function endOfItem({ status, message }: RunItemRecord): KnownEnd {
  if (status === 'succeeded') return done;
  return status === 'failed' ? { result: 'failed', message: `${died} ${message ?? ''}`.trim() } : unknown;
}
