import { plainText } from '../../base/text.ts';
import type { GuestBackups } from '../../contract/model/guests/guestFacts.ts';
import type { StateView } from '../../contract/stateView.ts';
import { backupHealthState } from '../../domain/backups/backupHealth.ts';
import { isOwnBackup } from '../../domain/states/backupStates.ts';
import { notReportedState, withLabel } from '../../domain/states/states.ts';
import { compareAddresses } from '../guestTable/guestAddresses.ts';
import { backupFacts, type FactsResult } from './guestFactsPart.ts';
import { guestPageMessages as messages } from './guestPageMessages.ts';

/** Returns the address that the guest table lists first, if the guest has one. */
export function mainAddress({ facts }: FactsResult): string | null {
  const [first] = (facts.value?.nics ?? [])
    .flatMap(({ addresses }) => addresses ?? [])
    .sort(compareAddresses);
  return first === undefined ? null : plainText(first.replace(/\/\d+$/, ''), 60);
}

/** Returns a guest's backup result, labeled with the age of its newest usable backup. `null` while it is loading. */
export function backupHeadline(facts: FactsResult, formatAgo: (seconds: number) => string): StateView | null {
  const { value, error } = facts.backups;
  if (value === null && error === null) return null;
  const result =
    value?.coverage?.health === undefined
      ? value && (backupFacts(facts, formatAgo)[0]?.state ?? null)
      : backupHealthState(value.coverage);
  const state =
    result === null || (error !== null && result.tone === 'ok')
      ? notReportedState(messages.backupsIncomplete())
      : result;
  const seconds = value === null ? null : newestSeconds(value);
  if (seconds !== null) return withLabel(state, messages.backupHeadline({ result: formatAgo(seconds) }));
  return state.tone === 'fail' || state.tone === 'notice'
    ? state
    : withLabel(state, messages.backupHeadline({ result: state.label }));
}

function newestSeconds({ coverage, backups }: GuestBackups): number | null {
  // Older servers report only the list.
  if (coverage?.usableMs === undefined) return backups?.find(isOwnBackup)?.takenAtSeconds ?? null;
  return coverage.usableMs === null ? null : coverage.usableMs / 1000;
}
