import { passesGroupFilters } from '../../../pbs/groupFilter.ts';
import { parsePbsUpid } from '../../../pbs/pbsUpid.ts';
import {
  type BackupTopology,
  datastoreOf,
  isSamePlace,
  isWithin,
  type Place,
  type SyncRoute,
  targetOf,
  wasListed,
} from './backupTopology.ts';
import {
  finishedSnapshots,
  isSuccess,
  type JobRun,
  joinPath,
  type Snapshot,
  splitGroupPath,
} from './serverState.ts';
import { hangingSinceMs, maxCopyLagMs } from './timeLimits.ts';

/** Compares the snapshots at both ends of a sync job, because a job can report "OK" although it skipped guests. */

/** A group whose copy lacks a backup. */
export interface MissingCopy {
  /** The path of the group in the source, or in the target if the source cannot be listed. */
  readonly path: string;
  readonly target: Place;
  readonly group: string;
  /** The time of the oldest backup that should have been copied. It is estimated if that backup was pruned. */
  readonly sinceMs: number;
}

/** A backup or a verification whose end was not observed is assumed to have taken this long at most. */
const maxDurationSeconds = 12 * 3_600;

/** The result of comparing the ends of a sync job. */
export interface SyncComparison {
  readonly missing: readonly MissingCopy[];
  /** It can be behind without any known group if neither end can be listed. */
  readonly isBehind: boolean;
  /** Whether the listings of both ends show the result of its last success. */
  readonly isCompared: boolean;
}

/** What a sync job's history shows, for all of its groups. */
interface SyncTiming {
  /** When the last successful run between the same places started; 0 if none is known. */
  readonly succeededAtMs: number;
  readonly knownSinceMs: number;
  /** A backup from before this time has waited too long. */
  readonly lateBeforeMs: number;
}

/** Identifies a group in a place. */
export function copyKey({ target, group }: Pick<MissingCopy, 'target' | 'group'>): string {
  return `${target.server?.access.name ?? target.address.host}:${target.store}:${joinPath(target.ns, group)}`;
}

/**
 * Finds the groups that a sync job should have copied.
 * @param known the previous result by {@link copyKey}. Pruning the source does not end a lag.
 */
export function compareSync(
  topology: BackupTopology,
  route: SyncRoute,
  known: ReadonlyMap<string, number>,
  nowMs: number,
): SyncComparison {
  const { job, settings } = route;
  const timing = timingOf(topology, route, nowMs);
  const source = datastoreOf(route.source);
  const target = datastoreOf(route.target);
  // A datastore or a server can be available only between two polls.
  const isListingOutdated =
    topology.staleReason(route.target, nowMs) !== null &&
    (job.lastSuccess?.endMs ?? 0) > (target?.listedAtMs ?? 0);
  const isKnown = (place: Place): boolean => wasListed(place) && !isListingOutdated;
  if (source?.listedAtMs == null) return judgeTargetAlone(route, timing, isKnown(route.target));
  const wasSkipped = skipTest(topology, route);
  const missing: MissingCopy[] = [];
  for (const [path, sourceGroup] of Object.entries(source.groups)) {
    const { ns, group } = splitGroupPath(path);
    const place = targetOf(route, { ...route.source, ns });
    if (place === null || passesGroupFilters(group, settings.groupFilters) !== true) continue;
    const knownMs = known.get(copyKey({ target: place, group })) ?? 0;
    if (knownMs > 0 && !isKnown(place) && !isOftenUnlisted(place)) {
      missing.push({ path, target: place, group, sinceMs: knownMs });
      continue;
    }
    const copies = finishedSnapshots(target?.groups[joinPath(place.ns, group)]);
    const copiedUntilMs = Math.max((copies[0]?.time ?? 0) * 1000, isKnown(place) ? 0 : timing.succeededAtMs);
    const { snapshots } = sourceGroup;
    const waiting = snapshots.filter(
      ({ time, size, verification, isEncrypted }) =>
        time * 1000 > copiedUntilMs &&
        size !== null &&
        verification?.state !== 'failed' &&
        (isEncrypted || !settings.isEncryptedOnly),
    );
    const oldest = waiting.at(-1);
    if (oldest === undefined) continue;
    const oldestMs = oldest.time * 1000;
    const isSkipped =
      isKnown(place) &&
      waiting.some((snapshot) => wasSkipped(snapshot, snapshots[snapshots.indexOf(snapshot) - 1]));
    const isUnverified = settings.isVerifiedOnly && oldest.verification === null;
    const sinceMs = estimateWaitStartMs(timing, {
      oldestMs,
      copiedUntilMs,
      periodMs: newestGapMs(snapshots) ?? newestGapMs(copies),
      isHeldBack: (isSkipped || isUnverified) && oldestMs < timing.succeededAtMs,
    });
    const wasPrunedUncopied = knownMs > copiedUntilMs && knownMs < oldestMs && knownMs < timing.succeededAtMs;
    if (wasPrunedUncopied) missing.push({ path, target: place, group, sinceMs: knownMs });
    else if (isSkipped || sinceMs < timing.lateBeforeMs)
      missing.push({ path, target: place, group, sinceMs: Math.min(sinceMs, oldestMs) });
  }
  const areFiltersKnown = passesGroupFilters('', settings.groupFilters) !== null;
  return {
    missing,
    isBehind: missing.length > 0 || (!areFiltersKnown && hasStopped(timing)),
    isCompared: areFiltersKnown && wasListed(route.source) && isKnown(route.target),
  };
}

/** The backups of a group that are newer than its copy. */
interface Backlog {
  readonly oldestMs: number;
  /** 0 without a copy. */
  readonly copiedUntilMs: number;
  readonly periodMs: number | null;
  /** Whether the last successful run left them out. */
  readonly isHeldBack: boolean;
}

/** The source may have pruned the first backup that was not copied, so its time is derived from the newest copy. */
function estimateWaitStartMs(timing: SyncTiming, backlog: Backlog): number {
  const { oldestMs, copiedUntilMs, periodMs, isHeldBack } = backlog;
  if (copiedUntilMs === 0) return Math.max(timing.knownSinceMs, isHeldBack ? oldestMs : timing.succeededAtMs);
  const expectedMs = copiedUntilMs + (periodMs ?? 1);
  return Math.min(oldestMs, isHeldBack ? expectedMs : Math.max(expectedMs, timing.succeededAtMs));
}

/** Only for such a target does a successful run end a lag without a listing. */
function isOftenUnlisted(place: Place): boolean {
  return (
    place.server === undefined ||
    place.server.access.mayBeOff === true ||
    datastoreOf(place)?.isRemovable === true
  );
}

function timingOf(topology: BackupTopology, route: SyncRoute, nowMs: number): SyncTiming {
  const { job, owner, source, target } = route;
  const siblings = topology.routes.filter(
    (other) =>
      isSamePlace(other.source, source) &&
      isSamePlace(other.target, target) &&
      other.settings.maxDepth === route.settings.maxDepth &&
      other.settings.groupFilters.join() === route.settings.groupFilters.join(),
  );
  const succeededAtMs = Math.max(...[route, ...siblings].map((other) => other.job.lastSuccess?.startMs ?? 0));
  const [run] = job.runs;
  const isOnSchedule =
    job.nextRunMs !== null &&
    nowMs - job.nextRunMs < 86_400_000 &&
    (run === undefined || isSuccess(run)) &&
    hangingSinceMs(job, nowMs) === null &&
    !isSyncWaiting(topology, route);
  // Such a job is typically prepared for copying backups back after a loss.
  const isSpare =
    job.schedule === null &&
    run === undefined &&
    job.runningSinceMs === null &&
    datastoreOf(target)?.isRemovable !== true;
  // A schedule may be longer than the limit, so a job that follows it is judged as of its last run.
  const judgedAtMs = isOnSchedule || isSpare ? succeededAtMs : nowMs;
  return {
    succeededAtMs,
    knownSinceMs: job.knownSinceMs ?? nowMs,
    lateBeforeMs: judgedAtMs - maxCopyLagMs((target.server ?? owner).access),
  };
}

function hasStopped({ succeededAtMs, knownSinceMs, lateBeforeMs }: SyncTiming): boolean {
  return (succeededAtMs || knownSinceMs) < lateBeforeMs;
}

/** Without the source, a single old group may be that of a deleted guest, so only the newest backup of all counts. */
function judgeTargetAlone(
  { target, settings }: SyncRoute,
  timing: SyncTiming,
  isListed: boolean,
): SyncComparison {
  const copies = Object.entries(datastoreOf(target)?.groups ?? {}).flatMap(([path, content]) => {
    const { ns, group } = splitGroupPath(path);
    const snapshots = finishedSnapshots(content);
    const [newest] = snapshots;
    if (
      newest === undefined ||
      !isWithin(ns, target.ns) ||
      passesGroupFilters(group, settings.groupFilters) === false
    )
      return [];
    return {
      path,
      group,
      target: { ...target, ns },
      sinceMs: newest.time * 1000 + (newestGapMs(snapshots) ?? 0),
    };
  });
  const isBehind =
    isListed && copies.length > 0
      ? copies.every(({ sinceMs }) => sinceMs < timing.lateBeforeMs)
      : hasStopped(timing);
  return { missing: isBehind ? copies : [], isBehind, isCompared: false };
}

/** Estimates how often a group is backed up. Pruning widens the older gaps. */
function newestGapMs([newest, second]: readonly Snapshot[]): number | null {
  return newest === undefined || second === undefined ? null : (newest.time - second.time) * 1000;
}

/** Returns the test for whether a snapshot was ready before the last run that the target's listing shows. */
function skipTest(
  topology: BackupTopology,
  route: SyncRoute,
): (snapshot: Snapshot, newer: Snapshot | undefined) => boolean {
  const { job, settings } = route;
  const listedAtMs = datastoreOf(route.target)?.listedAtMs ?? 0;
  const mayFail = isSyncWaiting(topology, route) || mayFindOff(route);
  const counts = ({ endMs, result }: JobRun): boolean => endMs <= listedAtMs && (result === 'OK' || !mayFail);
  const run = [...job.runs, job.lastSuccess].find((candidate) => candidate !== null && counts(candidate));
  const isSourceCopy = topology.routes.some(
    (other) => datastoreOf(other.target) === datastoreOf(route.source),
  );
  return ({ time, seenAt, verification }, newer) => {
    if (run == null || (settings.isVerifiedOnly && verification?.state !== 'ok')) return false;
    // A backup can have been running during the sync, but not once the next one has started.
    const finishedAt = isSourceCopy
      ? seenAt
      : Math.min(seenAt, time + maxDurationSeconds, newer?.time ?? seenAt);
    const verifiedAt = settings.isVerifiedOnly
      ? (parsePbsUpid(verification?.upid)?.startSeconds ?? seenAt) + maxDurationSeconds
      : 0;
    return Math.max(finishedAt, verifiedAt) * 1000 < run.startMs;
  };
}

/** Whether a sync job cannot run, because one of its ends is off, unplugged or in maintenance. */
export function isSyncWaiting(topology: BackupTopology, { source, target }: SyncRoute): boolean {
  return (
    datastoreOf(target)?.state === 'readOnly' ||
    [source, target].some(
      (place) =>
        place.server !== undefined &&
        (topology.isDown(place.server) ||
          ['unplugged', 'maintenance', 'failed'].includes(datastoreOf(place)?.state ?? '')),
    )
  );
}

/** Whether a sync job fails in normal operation, because the other server or its datastore is not always there. */
export function mayFindOff({ owner, source, target }: SyncRoute): boolean {
  return [source, target].some(
    (place) =>
      place.server !== owner &&
      (place.server?.access.mayBeOff === true || datastoreOf(place)?.isRemovable === true),
  );
}
