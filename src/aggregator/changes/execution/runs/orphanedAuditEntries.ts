import * as z from 'zod';
import type { AuditResult } from '../../../store/audit/auditJournal.ts';
import type { AuditRow } from '../../../store/database/schema.ts';
import type { IntentStore } from '../../../store/repositories/intentStore.ts';
import type { RunItemRecord } from '../../../store/repositories/runRepository.ts';
import { changeServiceMessages } from '../../facts/changeServiceMessages.ts';

/** Determines the result of audit log entries that were started but never completed. */

/**
 * Age at which an open entry that no process is working on counts as orphaned. A later completion is ignored, so this
 * is well above the duration of any action.
 */
export const orphanedAfterMs = 10 * 60_000;

export interface EntryResult {
  readonly result: AuditResult;
  readonly message: string;
}

/** Extracts the run that an entry belongs to, or `null`. */
const runSchema = z.object({ run_uuid: z.string().nullable().catch(null) }).catch({ run_uuid: null });

/** Extracts the lease that an upload holds while it runs. */
const uploadSchema = z.object({ lease: z.string() }).catch({ lease: '' });

const notPerformedResult: EntryResult = {
  result: 'failed',
  message: changeServiceMessages.orphanedEntryNotPerformed(),
};
const succeededResult: EntryResult = {
  result: 'succeeded',
  message: changeServiceMessages.orphanedEntrySucceeded(),
};
const unknownResult: EntryResult = {
  result: 'outcome_unknown',
  message: changeServiceMessages.orphanedEntryUnknown(),
};

/**
 * Derives the result of an orphaned entry from the store. Returns `null` while the action is in progress, because its
 * owner will complete the entry. For actions that change only the store, the store is conclusive. Apart from tag
 * changes and uploads, no call is sent to Proxmox until its run item or request references the entry, so an unreferenced entry
 * means that nothing was sent.
 */
export async function orphanedEntryResult(entry: AuditRow, store: IntentStore): Promise<EntryResult | null> {
  const { entry_id: id, action, details_json: details } = entry;
  const { run_uuid: runUuid } = runSchema.parse(JSON.parse(details));
  if (/^(key|settings)_/.test(action)) return notPerformedResult;
  if (action === 'upload')
    return (await store.leases.isHeld(uploadSchema.parse(JSON.parse(details)).lease)) ? null : unknownResult;
  if (action === 'intent_run_cancel')
    return runUuid !== null && (await store.runs.find(runUuid))?.run.cancel_requested === 1
      ? succeededResult
      : notPerformedResult;
  if (/^intent_run_(?:pause|resume)$/.test(action)) return unknownResult;
  if (/^(?:intent|operate)(?:_|$)/.test(action)) return runEntryResult(id, runUuid, store);
  if (!/^deletion_request_(create|approve|unapprove|reject|execute)$/.test(action)) return unknownResult;
  const step = await store.approvalRequests.findStep(id);
  if (step === undefined) return notPerformedResult;
  if (step.to_state !== 'executing') return succeededResult;
  const request = await store.approvalRequests.find(step.request_id);
  // When an execution does not reach Proxmox, the request is reset and its entry ID is cleared.
  if (request !== null && request.audit_entry_id !== id) return notPerformedResult;
  const state = request?.state;
  return state === 'executing' ? null : state === 'succeeded' ? succeededResult : unknownResult;
}

/** Derives the result of the entry for a run or one of its items. */
async function runEntryResult(
  id: string,
  runUuid: string | null,
  { runs }: IntentStore,
): Promise<EntryResult | null> {
  const found = runUuid === null ? null : await runs.find(runUuid);
  if (found === null) return runUuid === null ? unknownResult : notPerformedResult;
  const { run, items } = found;
  if (run.audit_entry_id === id)
    return run.state === 'running' ? null : run.overall === 'succeeded' ? succeededResult : unknownResult;
  const item = items.find((candidate) => candidate.audit_entry_id === id);
  if (item === undefined) return notPerformedResult;
  return item.ended_at_ms === null ? null : itemEntryResult(item);
}

function itemEntryResult({ status, message }: RunItemRecord): EntryResult {
  if (status === 'succeeded') return succeededResult;
  return status === 'failed'
    ? { result: 'failed', message: `${changeServiceMessages.orphanedEntry()} ${message ?? ''}`.trim() }
    : unknownResult;
}
