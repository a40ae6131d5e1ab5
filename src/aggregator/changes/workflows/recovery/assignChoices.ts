import { createHash } from 'node:crypto';
import { groupBy } from '../../../../base/groupBy.ts';
import type { GuestChoices, RecoveryChoices } from '../../../../contract/operate/recovery.ts';
import { generatedIdsOf } from '../../../../pve/guestIdentity.ts';
import { ChangeRejectedError } from '../../facts/changeRejectedError.ts';
import { guestRecoveryMessages as messages } from './guestRecoveryMessages.ts';
import { identityOf, isKnownBackup } from './lostGuests.ts';
import type { Candidate, LostGuest } from './planContext.ts';

/**
 * Gives each guest its entry of the choices. An entry without a key is for the guest that has its backup, or else for
 * the first one with its VMID. Throws a 422 {@link ChangeRejectedError} for a wrong key or a second entry.
 */
export function assignChoices(
  guests: readonly Candidate[],
  { guests: entries = [], only }: RecoveryChoices,
): LostGuest[] {
  const byVmid = groupBy(guests, ({ vmid }) => vmid);
  const chosen = new Map<Candidate, GuestChoices>();
  for (const entry of entries) {
    const guest = findGuest(entry, byVmid.get(entry.vmid) ?? []);
    if (guest === undefined) continue;
    if (chosen.has(guest))
      throw new ChangeRejectedError(422, 'guest_repeated', messages.guestRepeated(entry));
    chosen.set(guest, entry);
  }
  const unused = entries.filter(({ vmid }) => !byVmid.has(vmid));
  const skipped = new Set(entries.flatMap(({ vmid, key, skip }) => (skip && key === undefined ? vmid : [])));
  return guests.map((guest) => {
    const { vmid, formerVmids } = guest;
    const [first, second] = byVmid.get(vmid) ?? [];
    // Earlier versions listed a former VMID as a row of its own, so skipping it does not skip the guest.
    const entry = chosen.get(guest) ?? unused.find((row) => formerVmids.includes(row.vmid) && !row.skip);
    const { key: _key, ...own } = entry ?? { vmid, ...(skipped.has(vmid) && { skip: true }) };
    return {
      ...guest,
      isRequested:
        (only !== undefined && guest === first) ||
        (own.backup ?? own.start ?? own.use_existing) !== undefined,
      choices: { ...own, vmid, ...(second !== undefined && { key: keyOf(guest) }) },
    };
  });
}

function findGuest(
  { vmid, key, backup: volume }: GuestChoices,
  guests: readonly Candidate[],
): Candidate | undefined {
  const hasBackup = (guest: Candidate): boolean =>
    volume !== undefined &&
    (isKnownBackup(guest, { volume }) || guest.series?.backups.some((row) => row.volume === volume) === true);
  if (key === undefined) return guests.find(hasBackup) ?? guests[0];
  const guest = guests.find((other) => keyOf(other) === key);
  if (guest !== undefined || guests.length === 0) return guest;
  throw new ChangeRejectedError(422, 'guest_unknown', messages.keyUnknown({ vmid, key }));
}

/** The type in front keeps YAML from reading a key as a number. */
function keyOf(guest: Candidate): string {
  const identity = identityOf(guest);
  const marks = [generatedIdsOf(identity)[0] ?? identity.name, identity.createdAtSeconds];
  return `${guest.kind}-${createHash('sha256').update(JSON.stringify(marks)).digest('hex').slice(0, 8)}`;
}
