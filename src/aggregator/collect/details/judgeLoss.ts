import { ownName } from '../../../contract/guestName.ts';
import type { Guest } from '../../../contract/model/guests/guest.ts';
import { isTestCopy } from '../../../contract/model/guests/testCopy.ts';
import type { PveGet } from '../../../pve/api/reader.ts';
import { compareIdentities, type GuestIdentity, isSameIdentity } from '../../../pve/guestIdentity.ts';
import type { VanishedGuest } from '../backups/backupInventory.ts';
import type { BackupReader } from '../backups/backupReader.ts';
import { creationsSince, lastIdentityOf, wasRemoved } from '../backups/vanishedGuests.ts';
import { explainMissingGuest } from '../inventory/explainAbsence.ts';
import { hasTaskSucceeded } from '../tasks/taskTypes.ts';

/** What decides whether the vanished guests of a cluster are lost. */
export interface LossEvidence {
  readonly reader: BackupReader;
  readonly get: PveGet;
  /** Returns the listed guests that have the VMID or the name of a vanished guest, or were restored. */
  readonly candidatesFor: (row: VanishedGuest) => readonly Guest[];
  /** Resolves to `null` if the guest's configuration is unreadable or incomplete. */
  readonly identityOf: (guest: Guest) => Promise<GuestIdentity | null>;
  /** Returns the guests that had the same IDs under other VMIDs, and vanished with it. */
  readonly twinsOf: (row: VanishedGuest) => readonly VanishedGuest[];
  /** Whether a recovery has restored the guest, or it runs on another cluster. */
  readonly isRecovered: (row: VanishedGuest) => boolean;
  /** Updates the task history, and resolves to whether it would show a deletion on this node. */
  readonly readTasks: (node: string | null) => Promise<boolean>;
}

/** Returns the new status of a vanished guest, or `null` if it was only renamed, overwritten or deleted. Doubt changes nothing. */
export async function judgeLoss(
  row: VanishedGuest,
  evidence: LossEvidence,
): Promise<VanishedGuest['loss'] | null> {
  if (evidence.isRecovered(row)) return 'closed';
  if (row.loss === 'confirmed') return (await isBack(row, evidence)) ? 'closed' : 'confirmed';
  const { reader, get } = evidence;
  const { vmid, lastSeenMs } = row;
  if (wasRemoved(reader, vmid, lastSeenMs)) return null;
  const { unlisted } = reader.records.clusters[0] ?? {};
  if (unlisted?.isHidden && unlisted.vmids.includes(vmid)) return row.loss;
  const holder = evidence.candidatesFor(row).find((guest) => guest.vmid === vmid);
  if (holder === undefined && (await explainMissingGuest(get, vmid).catch(() => null)) !== 'removed')
    return row.loss;
  if (!(await evidence.readTasks(row.node))) return row.loss;
  if (wasRemoved(reader, vmid, lastSeenMs)) return null;
  if (holder !== undefined && holder.kind === row.kind) {
    const identity = await evidence.identityOf(holder);
    if (identity === null) return row.loss;
    // A clone takes a VMID without a task of its own, but has other addresses.
    const isRenamed = isSameIdentity({ ...lastIdentityOf(row), name: null }, identity);
    if (isRenamed && creationsSince(reader, vmid, lastSeenMs).length === 0) return null;
    if (await isBack(row, { ...evidence, candidatesFor: () => [holder] })) return null;
  }
  return (await isBack(row, evidence)) ? 'closed' : 'confirmed';
}

async function isBack(
  row: VanishedGuest,
  { reader, candidatesFor, identityOf, twinsOf }: LossEvidence,
): Promise<boolean> {
  const lost = lastIdentityOf(row);
  for (const guest of candidatesFor(row)) {
    const identity = guest.kind === row.kind && !isTestCopy(guest) ? await identityOf(guest) : null;
    if (identity === null) continue;
    const comparison = compareIdentities(lost, identity);
    const [creation] = creationsSince(reader, guest.vmid, row.lastSeenMs);
    if (comparison === 'different' || creation?.type.endsWith('create')) continue;
    const mayBeTwin = twinsOf(row).some(({ vmid, name }) => vmid === guest.vmid || name === identity.name);
    if (mayBeTwin && (guest.vmid !== row.vmid || identity.name !== row.name)) continue;
    if (comparison !== 'similar' && lost.macs.length > 0 && identity.macs.length > 0) return true;
    // A restore with `unique` keeps only the name, which a guest that was set up anew can have too.
    const hasSameName =
      lost.name === ownName({ ...guest, name: identity.name }) &&
      (lost.name !== null || guest.vmid === row.vmid);
    const isRestored =
      creation === undefined
        ? comparison !== 'similar'
        : creation.type.endsWith('restore') && hasTaskSucceeded(creation);
    if (hasSameName && isRestored) return true;
  }
  return false;
}
