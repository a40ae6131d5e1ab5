import type { DeletionStep } from '../../store/deletionRepository.ts';
import type { IntentActor } from '../intentActor.ts';

/** What happens without anybody doing it, such as the end of a request's time. */
export function byItself(note: string | null, auditEntry: string | null = null): DeletionStep {
  return { actor: null, key_made_by: null, audit_entry_id: auditEntry, note };
}

/** What somebody did under an entry of the journal. */
export function takenBy(
  { actor, keyMadeBy }: IntentActor,
  auditEntry: string,
  note: string | null = null,
): DeletionStep {
  return { actor, key_made_by: keyMadeBy, audit_entry_id: auditEntry, note };
}
