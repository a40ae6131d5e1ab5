import { ownName } from '../../../contract/guestName.ts';
import type { Guest } from '../../../contract/model/guests/guest.ts';
import { isTestCopy } from '../../../contract/model/guests/testCopy.ts';
import type { PveGet } from '../../../pve/api/reader.ts';
import { type GuestIdentity, isEmptied } from '../../../pve/guestIdentity.ts';
import type { VanishedGuest } from '../backups/backupInventory.ts';
import type { BackupReader } from '../backups/backupReader.ts';
import type { GuestInstance } from '../backups/ownership.ts';
import { relateRow, wasRemoved } from '../backups/vanishedGuests.ts';
import { explainMissingGuest } from '../inventory/explainAbsence.ts';
import { canBeConfirmed } from '../vmids/userProofs.ts';
import { mayBeDeletedSince, periodAt, toNodeSeconds } from '../vmids/vmidTimeline.ts';

/** Covers the time between two saves of a guest's row. */
const maxOverwriteGapSeconds = 180;
/** How much older than the list of guests the task list can be. */
const taskLagMs = 60_000;

/** What decides whether the vanished guests of a cluster are lost. */
export interface LossEvidence {
  readonly reader: BackupReader;
  readonly get: PveGet;
  /** Returns the listed guests that have the VMID or the name of a vanished guest, or were restored. */
  readonly candidatesFor: (row: VanishedGuest) => readonly Guest[];
  /** Resolves to `null` if the guest's configuration is unreadable or incomplete. */
  readonly identityOf: (guest: Guest) => Promise<GuestIdentity | null>;
  /** Whether a recovery has restored the guest, or it runs on another cluster. */
  readonly isRecovered: (row: VanishedGuest) => boolean;
  /** Updates the tasks and the timelines, and resolves to whether they would show a deletion on this node. */
  readonly readTasks: (node: string | null) => Promise<boolean>;
}

/** Returns the new status of a vanished guest, or `null` if it was only renamed, overwritten or deleted. Doubt changes nothing. */
export async function judgeLoss(
  row: VanishedGuest,
  evidence: LossEvidence,
): Promise<VanishedGuest['loss'] | null> {
  if (evidence.isRecovered(row)) return 'closed';
  if (row.loss === 'confirmed') {
    if (!(await isBack(row, evidence))) return 'confirmed';
    // A new guest can be listed before the task that has created it.
    await evidence.readTasks(null);
    return (await isBack(row, evidence)) ? 'closed' : 'confirmed';
  }
  const { reader, get } = evidence;
  const { vmid, lastSeenMs } = row;
  if (wasRemoved(reader, vmid, lastSeenMs)) return null;
  const { unlisted } = reader.records.clusters[0] ?? {};
  if (unlisted?.isHidden && unlisted.vmids.includes(vmid)) return row.loss;
  const holder = evidence.candidatesFor(row).find((guest) => guest.vmid === vmid);
  if (holder === undefined && (await explainMissingGuest(get, vmid).catch(() => null)) !== 'removed')
    return row.loss;
  if (!(await evidence.readTasks(row.node))) return row.loss;
  if (wasRemoved(reader, vmid, lastSeenMs) || wasDeletedAfterOverwrite(row, reader)) return null;
  // The row was saved before the task list showed the deletion, so it describes the deleted guest.
  if (holder !== undefined && mayBeDeletedSince(reader.vmids.timelineOf(vmid), lastSeenMs - taskLagMs))
    return null;
  if (holder !== undefined && holder.kind === row.kind) {
    const identity = await evidence.identityOf(holder);
    if (identity === null) return row.loss;
    if (isSuccessor(row, { vmid, identity }, reader) || (wasOverwritten(row, reader) && !isEmptied(identity)))
      return null;
  }
  return (await isBack(row, evidence)) ? 'closed' : 'confirmed';
}

/** Whether the guest that has a lost guest's VMID may be that guest, which only a user can confirm. */
export async function mayBeBack(
  row: VanishedGuest,
  { reader, candidatesFor, identityOf }: LossEvidence,
): Promise<boolean> {
  const { vmid } = row;
  const holder = candidatesFor(row).find((guest) => guest.vmid === vmid && guest.kind === row.kind);
  if (holder === undefined || !canBeConfirmed(reader.vmids.timelineOf(vmid))) return false;
  const identity = await identityOf(holder);
  return identity !== null && relateRow(reader, row, { vmid, identity }) === 'unproven';
}

/** Whether a restore has replaced a guest on purpose. After a longer gap, the guest may have vanished first. */
function wasOverwritten({ vmid, lastSeenMs }: VanishedGuest, reader: BackupReader): boolean {
  const timeline = reader.vmids.timelineOf(vmid);
  const seenSeconds = toNodeSeconds(timeline, lastSeenMs);
  const { end } = periodAt(timeline, seenSeconds);
  return end?.type === 'restored' && end.atSeconds - seenSeconds < maxOverwriteGapSeconds;
}

/** The list of guests can miss the restored guest, whose row would otherwise have replaced this one. */
function wasDeletedAfterOverwrite(row: VanishedGuest, reader: BackupReader): boolean {
  const timeline = reader.vmids.timelineOf(row.vmid);
  const overwritten = periodAt(timeline, toNodeSeconds(timeline, row.lastSeenMs));
  const restored = timeline.periods[timeline.periods.indexOf(overwritten) + 1];
  return wasOverwritten(row, reader) && restored?.end?.type === 'deleted';
}

async function isBack(
  row: VanishedGuest,
  { reader, candidatesFor, identityOf }: LossEvidence,
): Promise<boolean> {
  for (const guest of candidatesFor(row)) {
    const identity = guest.kind === row.kind && !isTestCopy(guest) ? await identityOf(guest) : null;
    if (identity !== null && isSuccessor(row, { vmid: guest.vmid, identity }, reader)) return true;
  }
  return false;
}

/** A copy that was kept beside a guest is of its line too, but does not bring it back. */
function isSuccessor(row: VanishedGuest, guest: GuestInstance, reader: BackupReader): boolean {
  if (relateRow(reader, row, guest) !== 'same') return false;
  const timeline = reader.vmids.timelineOf(row.vmid);
  const seenSeconds = toNodeSeconds(timeline, row.lastSeenMs);
  const { start, fromSeconds } = periodAt(reader.vmids.timelineOf(guest.vmid));
  if (fromSeconds < seenSeconds) return guest.vmid === row.vmid;
  if (start?.source === undefined) return guest.vmid === row.vmid || ownName(row) === guest.identity.name;
  const ownVmids = [
    row.vmid,
    ...(row.formerVmids ?? []),
    periodAt(timeline, seenSeconds).start?.source?.vmid,
  ];
  return ownVmids.includes(start.source.vmid) || start.source.atSeconds > seenSeconds;
}
