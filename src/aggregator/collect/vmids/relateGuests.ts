import {
  compareIdentities,
  type GuestIdentity,
  generatedIdsOf,
  haveOtherUids,
  haveSameIds,
  isEmptied,
  isSameIdentity,
  mayHaveRenewedUid,
  withoutUid,
} from '../../../pve/guestIdentity.ts';
import { type ContinuityProof, isArrival } from './vmidLedger.ts';
import {
  hasGapAround,
  type Line,
  lastGapBetween,
  lineIn,
  type Period,
  periodAt,
  toNodeSeconds,
  unknownLine,
  type VmidTimeline,
} from './vmidTimeline.ts';

/** The one rule that says whether a backup, a task or a saved record is of a given guest. A `uid` decides first, then the timeline, then the other IDs. */

/** A guest as a backup, a task or a saved record shows it. */
export interface PastGuest {
  /** That of the VMID that it had; `null` if it was not in the cluster of the guest that it is compared with. */
  readonly timeline: VmidTimeline | null;
  readonly atSeconds: number;
  /** `null` if it has not been read. */
  readonly identity: GuestIdentity | null;
  /**
   * `own`: this cluster had the guest then, as a task log or a saved record proves. `presumed`: it has backed up that VMID
   * to the same storage. `unlogged`: the logs show no such backup. Left out if they cannot tell.
   */
  readonly origin?: 'own' | 'presumed' | 'unlogged' | undefined;
  /** The name of the backup, as in the log of a restore. */
  readonly backupName?: string | undefined;
}

/** Links the MAC addresses or UUIDs of one guest, in lowercase. */
export interface IdChange {
  readonly before: readonly string[];
  /** `null` for the last stored settings, which lead to whatever the guest has now. */
  readonly after: readonly string[] | null;
  /** When the VMID last had the old IDs, on the aggregator's clock. Left out for a recorded restore, which is proven. */
  readonly seenAtMs?: number | undefined;
  /** When it first had the new ones. Default: now. */
  readonly atMs?: number | undefined;
}

/** A guest that has a VMID, or had it until it was lost. */
export interface KnownGuest {
  readonly timeline: VmidTimeline;
  /** `null` if its configuration has not been read. */
  readonly identity: GuestIdentity | null;
  /** When a lost guest was last seen. */
  readonly atSeconds?: number | undefined;
  readonly idChanges?: readonly IdChange[] | undefined;
  /** Whether the task list of its node could not be read. */
  readonly hasUnreadTasks?: boolean | undefined;
}

/**
 * `unproven`: it looks like that guest or may do so, but only a break or a name connects them. It must neither count nor be
 * deleted. `unknown`: a read is missing.
 */
export type Relation = 'same' | 'other' | 'unproven' | 'unknown';

/** A creation stamps a VM's configuration a moment after its task has started. */
const creationMarginSeconds = 60;

/** Returns whether a guest of the past is a known guest of the same type. */
export function relateGuests(past: PastGuest, guest: KnownGuest): Relation {
  const { identity: saved } = past;
  const { identity: current } = guest;
  if (saved === null || current === null) return inferRelation(past, guest);
  // Its backups would otherwise replace those of the guest that it was.
  if (
    isEmptied(current) &&
    (generatedIdsOf(saved).length > 0 || saved.uid !== undefined) &&
    !isEmptied(saved)
  )
    return 'other';
  if (saved.uid === undefined && current.uid === undefined) return inferRelation(past, guest);
  return (
    relateByUid({ ...past, identity: saved }, { ...guest, identity: current }) ??
    inferRelation({ ...past, identity: withoutUid(saved) }, { ...guest, identity: withoutUid(current) })
  );
}

type Identified<Guest> = Guest & { readonly identity: GuestIdentity };

/** Returns `null` if either lacks a `uid`, or a restore or an older node may have separated the `uid` from the data. */
function relateByUid(past: Identified<PastGuest>, guest: Identified<KnownGuest>): Relation | null {
  const { identity: saved, atSeconds, origin } = past;
  const { identity: current, timeline } = guest;
  if (saved.uid === undefined || current.uid === undefined) return null;
  const period = periodAt(timeline, guest.atSeconds);
  const { start, fromSeconds, proofs } = period;
  const hasIds = haveSameIds(withoutUid(saved), withoutUid(current));
  if (saved.uid !== current.uid) {
    if (start?.type === 'restored' || proofs.length > 0) return null;
    const isNew = start?.type === 'created' || start?.type === 'cloned';
    if (hasIds && mayHaveRenewedUid(current) && !(isNew && fromSeconds > atSeconds)) return null;
    // A restore that no log shows can have brought the backup's data, but not its `uid`.
    return hasIds && !(isNew && !hasGapSince(fromSeconds, guest)) ? 'unproven' : 'other';
  }
  const arrivedSeconds = Math.max(fromSeconds, (current.registeredAtMs ?? 0) / 1000);
  const isOfCopyElsewhere =
    saved.registeredAtMs !== current.registeredAtMs && origin !== 'own' && atSeconds > arrivedSeconds;
  if (isOfCopyElsewhere && !wasRestoredFrom(past, guest, period)) return 'other';
  // An overwrite with another guest's backup keeps the `uid`.
  const pastLine = past.timeline && periodAt(past.timeline, atSeconds).line;
  if (start?.type === 'restored' && pastLine && compareLines(pastLine, period.line) === 'other') return null;
  const showsNoRestore =
    fromSeconds <= atSeconds &&
    (timeline.knownSinceSeconds ?? Number.POSITIVE_INFINITY) <= atSeconds &&
    !hasGapSince(atSeconds, guest);
  return (hasIds || showsNoRestore) && compareIdentities(saved, current) !== 'different' ? 'same' : null;
}

/** Relates two guests by the timeline and their generated IDs. */
function inferRelation(past: PastGuest, guest: KnownGuest): Relation {
  const { identity: saved, origin, atSeconds } = past;
  const { identity: current, timeline } = guest;
  const period = periodAt(timeline, guest.atSeconds);
  const match = saved && current && compareIdentities(saved, current);
  // The time of a file comes from its name, so another time zone can move it before the creation of its VM.
  if (match === 'same' && isStampOf(period.line, saved)) return 'same';
  if (wasRestoredFrom(past, guest, period)) return 'same';
  const isOlderThanVm = match !== 'same' && atSeconds < (current?.createdAtSeconds ?? 0);
  if (isOlderThanVm && period.proofs.length === 0) return 'other';

  const pastPeriod = past.timeline && periodAt(past.timeline, atSeconds);
  const pastLine = pastPeriod
    ? lineIn(pastPeriod, atSeconds, origin === 'own' || null)
    : unknownLine(atSeconds);
  const lines = compareLines(pastLine, period.line);
  if (lines === 'other') return 'other';
  if (saved === null || current === null) {
    if (lines === 'unproven') return 'unproven';
    return lines === 'same' && origin === 'own' ? 'same' : 'unknown';
  }

  const hasIds =
    haveSameIds(saved, current) ||
    hadIds(saved, current, guest, lines === 'unproven' ? pastLine : period.line);
  // After a gap, the guest need not be the one that a restore has brought back from elsewhere.
  const hasLeft = pastPeriod?.end != null && !isArrival(pastPeriod.end.type);
  const provenSeconds = Math.max(period.fromSeconds, ...period.proofs.map((proof) => proof.atSeconds));
  const mayBeReplaced =
    lines === 'open' && hasLeft && pastPeriod !== period && hasGapSince(provenSeconds, guest);
  if (lines === 'unproven' || mayBeReplaced) return hasIds || match === 'plausible' ? 'unproven' : 'other';
  // Without a UUID, only the task log tells a guest from one that was created again with the same addresses.
  if (hasIds) return match !== 'same' && guest.hasUnreadTasks ? 'unknown' : 'same';
  const isProven = (proof: ContinuityProof): boolean =>
    proof.guest !== undefined && isSameIdentity(saved, proof.guest) && !hasGapSince(proof.atSeconds, guest);
  if (period.proofs.some(isProven)) return 'same';
  const isOwnLine =
    lines === 'same' && origin === 'own' && saved.createdAtSeconds === current.createdAtSeconds;
  if (isOwnLine && pastPeriod && hasOnlyNewIds(pastPeriod, atSeconds, guest, match === 'similar'))
    return 'same';
  if (match !== 'plausible') return 'other';
  // One of them has no IDs, so only their names match.
  const wasWatched =
    lines === 'same' && (timeline.knownSinceSeconds ?? Number.POSITIVE_INFINITY) <= atSeconds;
  return origin === 'own' || origin === 'presumed' || (origin === undefined && wasWatched)
    ? 'same'
    : 'unproven';
}

function hasGapSince(
  seconds: number,
  { timeline, atSeconds = Number.POSITIVE_INFINITY }: KnownGuest,
): boolean {
  return lastGapBetween(timeline, seconds, atSeconds) !== null;
}

/** Whether a guest comes from this very backup, whatever IDs the restore gave it. */
function wasRestoredFrom({ backupName }: PastGuest, guest: KnownGuest, period: Period): boolean {
  if (backupName === undefined) return false;
  const restored = ancestryOf(guest.timeline, period).find(({ start }) => start?.source?.name === backupName);
  return restored !== undefined && !hasGapSince(restored.fromSeconds, guest);
}

/** Whether an earlier guest of its own line must be this guest, although their IDs differ. */
function hasOnlyNewIds(
  pastPeriod: Period,
  atSeconds: number,
  guest: KnownGuest,
  hasSameName: boolean,
): boolean {
  const period = periodAt(guest.timeline, guest.atSeconds);
  if (ancestryOf(guest.timeline, period).includes(pastPeriod) && !hasGapSince(atSeconds, guest)) return true;
  const source = period.start?.source;
  if (source === undefined || pastPeriod === period || hasGapSince(period.fromSeconds, guest)) return false;
  // A restore with `unique` keeps only the name.
  return hasSameName && !hasGapAround(guest.timeline, atSeconds, source.atSeconds);
}

/** `open`: the timelines neither connect the lines nor tell them apart. */
function compareLines(a: Line, b: Line): 'same' | 'open' | 'unproven' | 'other' {
  if (a.key !== null && a.key === b.key) return 'same';
  // A line cannot come from one that started later, but it can come from an earlier one by way of another cluster.
  const [later, earlier] =
    a.start === null || (b.start !== null && b.sinceSeconds >= a.sinceSeconds) ? [b, a] : [a, b];
  if (later.start === null || (earlier.start === null && earlier.sinceSeconds > later.sinceSeconds))
    return 'open';
  return later.start === 'appeared' ? 'unproven' : 'other';
}

function isStampOf({ start, sinceSeconds }: Line, identity: GuestIdentity | null): boolean {
  const stamp = identity?.createdAtSeconds ?? null;
  return (
    start === 'created' &&
    stamp !== null &&
    stamp >= sinceSeconds &&
    stamp <= sinceSeconds + creationMarginSeconds
  );
}

/** Returns a period, and the earlier ones of its VMID that its guest was restored from. */
function ancestryOf(timeline: VmidTimeline, period: Period): Period[] {
  const { continuesSeconds } = period;
  return continuesSeconds === null
    ? [period]
    : [period, ...ancestryOf(timeline, periodAt(timeline, continuesSeconds))];
}

/** Follows the changes from the current IDs. A guest that was replaced between two reads also looks changed. */
function hadIds(
  saved: GuestIdentity,
  current: GuestIdentity,
  { timeline, idChanges = [] }: KnownGuest,
  line: Line,
): boolean {
  if (idChanges.length === 0 || saved.createdAtSeconds !== current.createdAtSeconds) return false;
  const links = idChanges.flatMap(({ before, after, seenAtMs, atMs = Number.POSITIVE_INFINITY }) => {
    const to = after ?? generatedIdsOf(current);
    if (seenAtMs === undefined) return [{ before, to }];
    const fromSeconds = toNodeSeconds(timeline, seenAtMs);
    const untilSeconds = toNodeSeconds(timeline, atMs);
    const period = periodAt(timeline, untilSeconds);
    const isEdit =
      (period.line === line || (line.key !== null && period.line.key === line.key)) &&
      ancestryOf(timeline, period).includes(periodAt(timeline, fromSeconds)) &&
      !hasGapAround(timeline, fromSeconds, untilSeconds);
    // A restore of an older backup takes the guest back to its earlier IDs.
    return isEdit
      ? [
          { before, to },
          { before: to, to: before },
        ]
      : [];
  });
  const ids = new Set(generatedIdsOf(current));
  // Iterating a set also visits what is added meanwhile.
  for (const id of ids)
    for (const { before, to } of links) if (to.includes(id)) for (const earlier of before) ids.add(earlier);
  return generatedIdsOf(saved).some((id) => ids.has(id));
}

/**
 * Whether the guest in a backup is the one that a task has deleted.
 *
 * @param sightings what the VMID is known to have held before the deletion, apart from the guest that its event has.
 */
export function isDeletedGuest(
  past: PastGuest & { readonly timeline: VmidTimeline; readonly identity: GuestIdentity },
  deletion: NonNullable<Period['end']>,
  sightings: readonly { readonly atSeconds: number; readonly identity: GuestIdentity }[],
): boolean {
  const { timeline, atSeconds, identity, origin } = past;
  const own = periodAt(timeline, atSeconds);
  const later = timeline.periods.slice(timeline.periods.indexOf(own) + 1);
  if (later.some((period) => period.fromSeconds >= deletion.atSeconds && mayHaveLost(period, identity)))
    return false;
  // A restore of an older backup brings back the guest from before any gap in between.
  const sourcesSeconds = later.flatMap(({ start, line }) =>
    line.key === own.line.key ? (start?.source?.atSeconds ?? []) : [],
  );
  const gapSeconds = lastGapBetween(timeline, Math.min(atSeconds, ...sourcesSeconds), deletion.atSeconds);
  if (origin === 'own' && gapSeconds === null) return true;
  // Without the logs, it may be a backup of another host, whose guest was only copied here.
  const mayBeForeign =
    own.line.key === null || (own.end?.guest !== undefined && !isSightingOf(identity, own.end.guest));
  if (origin !== 'own' && mayBeForeign) return false;
  const { fromSeconds } = periodAt(timeline, deletion.atSeconds);
  const last = deletion.guest && { atSeconds: deletion.seenSeconds ?? 0, identity: deletion.guest };
  return [...sightings.filter((seen) => seen.atSeconds > fromSeconds), ...(last ? [last] : [])].some(
    (seen) => seen.atSeconds > (gapSeconds ?? 0) && isSightingOf(identity, seen.identity),
  );
}

/** An equal `uid` is not enough, because an overwrite with another guest's backup keeps it. */
function isSightingOf(identity: GuestIdentity, seen: GuestIdentity): boolean {
  return haveSameIds(withoutUid(identity), withoutUid(seen)) && !haveOtherUids(identity, seen);
}

/** Whether a guest that came without a task, and may be the one with an identity, has gone without a deletion. */
function mayHaveLost({ line, end }: Period, identity: GuestIdentity): boolean {
  if (
    line.start !== 'appeared' ||
    end?.seenSeconds === undefined ||
    end.type === 'deleted' ||
    end.type === 'appeared'
  )
    return false;
  return end.guest === undefined
    ? end.type !== 'created' && end.type !== 'cloned'
    : compareIdentities(identity, end.guest) !== 'different';
}
