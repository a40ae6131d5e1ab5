import { formatAge } from '../../base/format.ts';
import { plainText } from '../../base/text.ts';
import type { GuestDetail } from '../../contract/model/guestDetail.ts';

/** A snapshot to roll back to, the newest first, with what it costs: everything since. */
export interface SnapshotChoice {
  readonly label: string;
  readonly description: string;
  readonly detail: string;
  readonly name: string;
}

/** @param serverNowMs the time by the clock of the server that reported of the guest */
export function snapshotChoices(
  snapshots: NonNullable<GuestDetail['snapshots']>,
  serverNowMs: number,
): SnapshotChoice[] {
  return [...snapshots].reverse().map(({ name, takenS, description, withMemory }) => {
    const age = takenS === null ? 'at an unknown time' : `${formatAge(serverNowMs - takenS * 1000)} ago`;
    const note = plainText((description ?? '').trim(), 120);
    return {
      name,
      label: plainText(name, 40),
      description: `${age}${withMemory === true ? ' · with memory' : ''}`,
      detail: note === '' ? `Loses what was written since.` : `${note}. Loses what was written since.`,
    };
  });
}
