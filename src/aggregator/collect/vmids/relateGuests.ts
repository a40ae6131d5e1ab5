import {
  compareIdentities,
  type GuestIdentity,
  generatedIdsOf,
  haveSameIds,
} from '../../../pve/guestIdentity.ts';
import {
  type Line,
  lastGapBetween,
  lineIn,
  type Period,
  periodAt,
  toNodeSeconds,
  unknownLine,
  type VmidTimeline,
} from './vmidTimeline.ts';

/** The one rule that says whether a backup, a task or a saved record is of a given guest. The timeline decides first, then the IDs. */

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
  readonly archive?: string | undefined;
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
  const { identity: saved, origin, atSeconds } = past;
  const { identity: current, timeline } = guest;
  const period = periodAt(timeline, guest.atSeconds);
  const match = saved && current && compareIdentities(saved, current);
  // The time of a file comes from its name, so another time zone can move it before the creation of its VM.
  if (match === 'same' && isStampOf(period.line, saved)) return 'same';
  if (
    past.archive !== undefined &&
    ancestryOf(timeline, period).some((each) => each.start?.source?.name === past.archive)
  )
    return 'same';
  if (
    match !== 'same' &&
    atSeconds < (current?.createdAtSeconds ?? 0) &&
    period.formerIdentities.length === 0
  )
    return 'other';

  const pastPeriod = past.timeline && periodAt(past.timeline, atSeconds);
  const isOwn = origin === 'own' || null;
  const lines = compareLines(
    pastPeriod ? lineIn(pastPeriod, atSeconds, isOwn) : unknownLine(atSeconds),
    period.line,
  );
  if (lines === 'other') return 'other';
  if (saved === null || current === null) {
    if (lines === 'unproven') return 'unproven';
    return lines === 'same' && origin === 'own' ? 'same' : 'unknown';
  }

  const hasIds = haveSameIds(saved, current) || hadIds(saved, current, guest, period);
  if (lines === 'unproven') return hasIds || match === 'plausible' ? 'unproven' : 'other';
  // Without a UUID, only the task log tells a guest from one that was created again with the same addresses.
  if (hasIds) return match !== 'same' && guest.hasUnreadTasks ? 'unknown' : 'same';
  if (
    period.formerIdentities.some((former) => ['same', 'plausible'].includes(compareIdentities(saved, former)))
  )
    return 'same';
  if (
    lines === 'same' &&
    origin === 'own' &&
    pastPeriod !== null &&
    saved.createdAtSeconds === current.createdAtSeconds
  ) {
    const isUnbroken =
      ancestryOf(timeline, period).includes(pastPeriod) &&
      lastGapBetween(timeline, atSeconds, guest.atSeconds ?? Number.POSITIVE_INFINITY) === null;
    // A restore with `unique` keeps only the name.
    if (isUnbroken || (match === 'similar' && period.start?.source !== undefined && pastPeriod !== period))
      return 'same';
  }
  if (match !== 'plausible') return 'other';
  const wasWatched =
    origin === undefined &&
    lines === 'same' &&
    (timeline.knownSinceSeconds ?? Number.POSITIVE_INFINITY) <= atSeconds;
  return origin === 'own' || origin === 'presumed' || wasWatched ? 'same' : 'unproven';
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
  { line }: Period,
): boolean {
  if (idChanges.length === 0 || saved.createdAtSeconds !== current.createdAtSeconds) return false;
  const isOfLine = (seconds: number): boolean => {
    const period = periodAt(timeline, seconds);
    return period.line === line || (line.key !== null && period.line.key === line.key);
  };
  const links = idChanges.flatMap(({ before, after, seenAtMs, atMs = Number.POSITIVE_INFINITY }) => {
    const to = after ?? generatedIdsOf(current);
    if (seenAtMs === undefined) return [{ before, to }];
    const fromSeconds = toNodeSeconds(timeline, seenAtMs);
    const untilSeconds = toNodeSeconds(timeline, atMs);
    const isEdit =
      isOfLine(fromSeconds) &&
      isOfLine(untilSeconds) &&
      lastGapBetween(timeline, fromSeconds, untilSeconds) === null;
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
  const gapSeconds = lastGapBetween(timeline, atSeconds, deletion.atSeconds);
  if (origin === 'own' && gapSeconds === null) return true;
  const last = deletion.guest && { atSeconds: deletion.seenSeconds ?? 0, identity: deletion.guest };
  const line = periodAt(timeline, atSeconds).line.key;
  return [...sightings, ...(last ? [last] : [])].some(
    (seen) =>
      seen.atSeconds > (gapSeconds ?? 0) &&
      (seen === last || periodAt(timeline, seen.atSeconds).line.key === line) &&
      haveSameIds(identity, seen.identity),
  );
}
