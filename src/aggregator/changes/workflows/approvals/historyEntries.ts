import type { RequestHistoryEntry } from '../../../store/repositories/approvalRequestRepository.ts';
import type { IntentActor } from '../../facts/intentActor.ts';

/** Builds the history entries of an approval request. */

/** Returns a history entry without an actor, such as an expiry. */
export function systemEntry(note: string | null, auditEntry: string | null = null): RequestHistoryEntry {
  return { actor: null, key_made_by: null, audit_entry_id: auditEntry, note };
}

/** Returns a history entry for an actor's action, linked to its audit log entry. */
export function actorEntry(
  { actor, keyIssuer }: IntentActor,
  auditEntry: string,
  note: string | null = null,
): RequestHistoryEntry {
  return { actor, key_made_by: keyIssuer, audit_entry_id: auditEntry, note };
}
