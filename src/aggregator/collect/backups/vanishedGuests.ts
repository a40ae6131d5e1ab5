import { dayMs } from '../../../base/units.ts';
import { ownName } from '../../../contract/guestName.ts';
import type { Guest } from '../../../contract/model/guests/guest.ts';
import type { GuestIdentity } from '../../../pve/guestIdentity.ts';
import type { ClusterTask } from '../../store/records/historyStore.ts';
import { attempts, replacesGuest } from '../tasks/lifecycleTasks.ts';
import { hasTaskSucceeded, isMigrationTask, isStartTask } from '../tasks/taskTypes.ts';
import { type Relation, relateGuests } from '../vmids/relateGuests.ts';
import { isArrival } from '../vmids/vmidLedger.ts';
import {
  areOfOtherGuests,
  hasUnnamedClone,
  isNewSince,
  periodAt,
  toNodeSeconds,
} from '../vmids/vmidTimeline.ts';
import {
  hasUsableBackup,
  lastIdentityOf,
  type SavedCluster,
  type SavedGuest,
  type VanishedGuest,
} from './backupInventory.ts';
import type { BackupReader } from './backupReader.ts';

/** Compares a cluster's saved guests with its list and its tasks, without sending a request. */

/** Allows for a node whose clock is slightly behind. */
const migrationMarginMs = 30_000;

/** Compares a saved row with a listed guest, which may have another VMID. */
export function relateRow(
  reader: BackupReader,
  row: SavedGuest & Pick<VanishedGuest, 'lastSeenMs' | 'loss'>,
  { vmid, identity }: { readonly vmid: number; readonly identity: GuestIdentity | null },
): Relation {
  const timeline = reader.vmids.timelineOf(row.vmid);
  const atSeconds = toNodeSeconds(timeline, row.lastSeenMs);
  // The timeline lacks what happened before it began, or while the token could not see all guests.
  const mayLackEnd =
    periodAt(timeline, atSeconds).end === null &&
    (row.loss === 'confirmed' || (timeline.knownSinceSeconds ?? Number.POSITIVE_INFINITY) > atSeconds);
  const { idChanges } = reader.stored.series.withRestoredIds(vmid, { idChanges: [] });
  return relateGuests(
    { timeline, atSeconds, identity: lastIdentityOf(row), origin: mayLackEnd ? 'presumed' : 'own' },
    { timeline: reader.vmids.timelineOf(vmid), identity, idChanges },
  );
}

/**
 * Whether a later row with the same VMID is a loss of its own. If its guest is not proven to be another one, it is if
 * it may be a clone, or has a newer backup, which a recovery of the earlier row would not choose.
 */
export function areDistinctRows(reader: BackupReader, earlier: VanishedGuest, later: VanishedGuest): boolean {
  const timeline = reader.vmids.timelineOf(earlier.vmid);
  const earlierSeconds = toNodeSeconds(timeline, earlier.lastSeenMs);
  const laterSeconds = toNodeSeconds(timeline, later.lastSeenMs);
  const period = periodAt(timeline, laterSeconds);
  return (
    areOfOtherGuests(periodAt(timeline, earlierSeconds), period) ||
    (earlier.loss === 'confirmed' &&
      isNewSince(period, earlierSeconds) &&
      (hasUsableBackup(later) || hasUnnamedClone(timeline, earlierSeconds, laterSeconds)))
  );
}

/** Whether a listed guest is the saved guest with its VMID. Its name decides only until its configuration has been read. */
export function matchesSavedRow(
  reader: BackupReader,
  guest: Guest,
  row: SavedGuest,
  savedAtMs: number,
): boolean {
  const { vmid, kind } = guest;
  if (row.kind !== kind) return false;
  const { lastSeenMs = savedAtMs } = row;
  const profile = row.profile == null ? undefined : reader.profiles.currentOf(guest);
  const isUnchanged = profile === undefined || (profile === row.profile && guest.name === row.name);
  const timeline = reader.vmids.timelineOf(vmid);
  if (!isUnchanged || periodAt(timeline).fromSeconds >= toNodeSeconds(timeline, lastSeenMs)) {
    const identity = profile === undefined ? null : lastIdentityOf({ ...guest, profile });
    const relation = relateRow(reader, { ...row, lastSeenMs }, { vmid, identity });
    if (identity !== null || relation === 'other' || relation === 'unproven') return relation === 'same';
  }
  const name = ownName(guest);
  // Proxmox lists no name for a guest on an offline node, and a placeholder just after a restore.
  return name === null || name === (ownName(row) ?? name);
}

/** Whether a task has deleted the guest that had this VMID at a time, or has moved it to another cluster. */
export function wasRemoved(reader: BackupReader, vmid: number, lastSeenMs: number): boolean {
  const timeline = reader.vmids.timelineOf(vmid);
  const seenSeconds = toNodeSeconds(timeline, lastSeenMs);
  if (periodAt(timeline, seenSeconds).end?.type === 'deleted') return true;
  const successor = timeline.periods.find(
    ({ start, fromSeconds }) => isArrival(start?.type) && fromSeconds >= seenSeconds,
  );
  const untilMs = (successor?.fromSeconds ?? Number.POSITIVE_INFINITY) * 1000;
  const tasks = reader.tasks.index.of(vmid).filter(({ startMs }) => startMs < untilMs);
  const endedAfter = (task: ClusterTask, timeMs: number): boolean =>
    task.endMs === null || task.endMs - offsetOf(reader, task) >= timeMs;
  const [last] = tasks;
  if (last !== undefined && isMigrationTask(last) && (last.endMs === null || hasTaskSucceeded(last)))
    return endedAfter(last, lastSeenMs - migrationMarginMs);
  // A failed deletion counts, because its usual repair is to remove the configuration by hand.
  const deciding = tasks.find(
    (task) =>
      attempts(task, 'destroy') || replacesGuest(task) || (isStartTask(task) && hasTaskSucceeded(task)),
  );
  return deciding !== undefined && attempts(deciding, 'destroy') && endedAfter(deciding, lastSeenMs - dayMs);
}

/** Returns the saved guests that are no longer listed as they were, and that no known task has removed. */
export function findMissing(reader: BackupReader, { guests, readAtMs }: SavedCluster): SavedGuest[] {
  const listed = new Map(reader.records.guests.map((guest) => [guest.vmid, guest]));
  return [...guests.values()].filter((row) => {
    const guest = listed.get(row.vmid);
    const { lastSeenMs = readAtMs } = row;
    const timeline = reader.vmids.timelineOf(row.vmid);
    const isUnchanged =
      guest !== undefined &&
      periodAt(timeline).fromSeconds < toNodeSeconds(timeline, lastSeenMs) &&
      matchesSavedRow(reader, guest, row, readAtMs);
    return !isUnchanged && !wasRemoved(reader, row.vmid, lastSeenMs);
  });
}

/** Returns the missing guests, which are suspected of being lost until their tasks and configurations have been read. */
export function findVanished(reader: BackupReader, saved: SavedCluster): VanishedGuest[] {
  return findMissing(reader, saved).map((row) => ({
    ...row,
    lastSeenMs: row.lastSeenMs ?? saved.readAtMs,
    loss: 'suspected',
  }));
}

function offsetOf(reader: BackupReader, { node }: ClusterTask): number {
  return reader.clockOf(node ?? '')?.value?.clockOffsetMs ?? 0;
}
