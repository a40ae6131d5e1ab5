import { formatAge } from '../../base/format.ts';
import { plainText } from '../../base/text.ts';
import type { GuestDetail } from '../../contract/model/guests/guestDetail.ts';
import { approvalViewMessages } from './approvalViewMessages.ts';

/** Lists the snapshots that a guest can be rolled back to, as quick pick items. */

/** A quick pick item for a snapshot that a guest can be rolled back to. */
export interface SnapshotChoice {
  readonly label: string;
  readonly description: string;
  readonly detail: string;
  readonly name: string;
}

/**
 * Returns the quick pick items for a guest's snapshots, newest first.
 *
 * @param serverNowMs the current time on the server's clock, which the snapshot times use
 */
export function snapshotChoices(
  snapshots: NonNullable<GuestDetail['snapshots']>,
  serverNowMs: number,
): SnapshotChoice[] {
  return [...snapshots].reverse().map(({ name, takenAtSeconds, description, includesMemory }) => {
    const age =
      takenAtSeconds === null
        ? approvalViewMessages.snapshotAgeUnknown()
        : approvalViewMessages.ago({ age: formatAge(serverNowMs - takenAtSeconds * 1000) });
    const note = plainText((description ?? '').trim(), 120);
    return {
      name,
      label: plainText(name, 40),
      description: includesMemory === true ? approvalViewMessages.snapshotIncludesRam({ age }) : age,
      detail:
        note === '' ? approvalViewMessages.snapshotLoss() : `${note}. ${approvalViewMessages.snapshotLoss()}`,
    };
  });
}
