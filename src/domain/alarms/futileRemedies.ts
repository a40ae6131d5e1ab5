import { joinSentences } from '../../base/text.ts';
import type { ActionButton } from '../../contract/pageElements.ts';
import type { ClusterEntry } from '../model/fleetRecordLookup.ts';
import type { Alarm } from './alarm.ts';
import { evidenceMessages as messages } from './evidence/evidenceMessages.ts';
import { vmidOf } from './guestNames.ts';

/** Keeps an alarm from offering a remedy that has just changed nothing. */

/** An attempt that another one would only repeat. */
export type FutileAttempt = { readonly reason: string } & (
  | {
      readonly kind: 'operate';
      readonly operation: string;
      readonly vmid: number;
      /** The job or the storage that it has named. */
      readonly place: string | undefined;
    }
  | { readonly kind: 'freeSpace'; readonly storage: string; readonly node: string | null }
  | { readonly kind: 'recoverGuests' | 'recoverFromBackups' }
);

/** The result of one step, from a check or a run. */
export interface StepResult {
  readonly operation: string;
  readonly vmid: number | null | undefined;
  readonly options: unknown;
  readonly isSuccess: boolean;
  readonly reason: string | null;
  readonly message: string | null;
}

/** Returns the job or the storage among the options of an operation. */
export function placeOf(options: unknown): string | undefined {
  const { job, storage } = (options ?? {}) as { readonly job?: unknown; readonly storage?: unknown };
  return [job, storage].find((name) => typeof name === 'string');
}

/** Marks the futile buttons, and says why. An operation on several guests keeps those for which it may work. */
export function withoutFutileRemedies(
  entry: ClusterEntry,
  alarm: Alarm,
  attempts: readonly FutileAttempt[],
): Alarm {
  if (attempts.length === 0) return alarm;
  let note: string | null = null;
  const actions = alarm.actions.map((button): ActionButton => {
    const matches = attempts.filter((attempt) => repeats(entry, alarm, button, attempt));
    const [first] = matches;
    if (first === undefined) return button;
    note ??= messages.wasFutile({ remedy: button.label.replace(/…$/, ''), reason: first.reason });
    const { action } = button;
    if (action.kind === 'operate' || action.kind === 'rootCommand') {
      const vmids = matches.map((attempt) => attempt.kind === 'operate' && attempt.vmid);
      const ids = action.ids.filter((id) => !vmids.includes(vmidOf(id)));
      if (ids.length > 0) return { ...button, action: { ...action, ids } };
    }
    return { ...button, isPremature: true, isFutile: true };
  });
  return note === null ? alarm : { ...alarm, actions, nextStep: joinSentences(note, alarm.nextStep) };
}

function repeats(
  { record }: ClusterEntry,
  alarm: Alarm,
  { action }: ActionButton,
  attempt: FutileAttempt,
): boolean {
  switch (attempt.kind) {
    case 'operate':
      return (
        (action.kind === 'operate' || action.kind === 'rootCommand') &&
        action.operation === attempt.operation &&
        // A backup may still work on the storage that the user will choose.
        (placeOf(action.options) ?? (action.operation === 'backup' ? undefined : attempt.place)) ===
          attempt.place &&
        action.ids.some((id) => vmidOf(id) === attempt.vmid)
      );
    case 'freeSpace': {
      if (action.kind !== 'freeSpace') return false;
      const [storage, node = attempt.node] = action.id.slice(action.id.lastIndexOf('/') + 1).split('@');
      return storage === attempt.storage && node === attempt.node;
    }
    case 'recoverFromBackups':
      return action.kind === attempt.kind;
    case 'recoverGuests':
      // A known backup only needs its storage attached, and the plan says how.
      return (
        action.kind === 'recoverGuests' &&
        alarm.kind === 'guestsLost' &&
        record.checks?.lostGuests?.every(({ hasKnownBackup }) => !hasKnownBackup) === true
      );
  }
}
