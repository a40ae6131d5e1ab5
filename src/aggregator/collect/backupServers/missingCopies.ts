import { passesGroupFilters } from '../../../pbs/groupFilter.ts';
import { parsePbsUpid } from '../../../pbs/pbsUpid.ts';
import { type BackupTopology, datastoreOf, type Place, type SyncRoute, targetOf } from './backupTopology.ts';
import { type JobRun, joinPath, type Snapshot, splitGroupPath } from './serverState.ts';

/** Compares the snapshots at both ends of a sync job, because a job can report "OK" although it skipped guests. */

/** A group whose copy lacks a backup. */
export interface MissingCopy {
  /** The path of the group in the source. */
  readonly path: string;
  readonly target: Place;
  readonly group: string;
  /** The time of the oldest backup that should have been copied. */
  readonly sinceMs: number;
}

/** A backup or a verification whose end was not observed is assumed to have taken this long at most. */
const maxDurationSeconds = 12 * 3_600;
const defaultMaxLagDays = 14;

/** Returns the groups that a sync job should have copied. It is empty if one end is not monitored or was never listed. */
export function findMissingCopies(topology: BackupTopology, route: SyncRoute, nowMs: number): MissingCopy[] {
  const { job, settings } = route;
  const [source, target] = [datastoreOf(route.source), datastoreOf(route.target)];
  if (source === undefined || target?.listedAtMs == null) return [];
  const { listedAtMs } = target;
  const isWaiting = isSyncWaiting(topology, route);
  const isExcused = ({ result }: JobRun): boolean => result !== 'OK' && (isWaiting || mayFindOff(route));
  // The other server may have been listed before the latest run ended.
  const run = job.runs.find((candidate) => candidate.endMs <= listedAtMs && !isExcused(candidate));
  const isStalled =
    isWaiting || job.runs.slice(0, 1).some(isExcused) || nowMs - (job.nextRunMs ?? nowMs) > 86_400_000;
  const maxLagMs = (route.target.server?.access.maxCopyLagDays ?? defaultMaxLagDays) * 86_400_000;
  const isSourceCopy = topology.routes.some((other) => datastoreOf(other.target) === source);
  const isOverdue = (snapshot: Snapshot, newer: Snapshot | undefined): boolean => {
    if (isStalled && nowMs - snapshot.time * 1000 > maxLagMs) return true;
    // A backup can have been running during the sync, but not once the next one has started.
    const finishedAt = isSourceCopy
      ? snapshot.seenAt
      : Math.min(snapshot.seenAt, snapshot.time + maxDurationSeconds, newer?.time ?? snapshot.seenAt);
    const verifiedAt = settings.isVerifiedOnly
      ? (parsePbsUpid(snapshot.verification?.upid)?.startSeconds ?? snapshot.seenAt) + maxDurationSeconds
      : 0;
    return run !== undefined && Math.max(finishedAt, verifiedAt) * 1000 < run.startMs;
  };
  const isCopied = ({ size, verification, isEncrypted }: Snapshot): boolean =>
    size !== null &&
    verification?.state !== 'failed' &&
    (!settings.isVerifiedOnly || verification?.state === 'ok') &&
    (!settings.isEncryptedOnly || isEncrypted);
  return Object.entries(source.groups).flatMap(([path, { snapshots }]) => {
    const { ns, group } = splitGroupPath(path);
    const place = targetOf(route, { ...route.source, ns });
    if (place === null || target.visibleNamespaces?.includes(place.ns) === false) return [];
    if (passesGroupFilters(group, settings.groupFilters) !== true) return [];
    const copiedUntil =
      target.groups[joinPath(place.ns, group)]?.snapshots.find(({ size }) => size !== null)?.time ?? 0;
    const oldest = snapshots.findLast(
      (snapshot, index) =>
        snapshot.time > copiedUntil && isCopied(snapshot) && isOverdue(snapshot, snapshots[index - 1]),
    );
    return oldest === undefined ? [] : { path, target: place, group, sinceMs: oldest.time * 1000 };
  });
}

/** Whether a sync job cannot run, because one of its ends is off, unplugged or in maintenance. */
export function isSyncWaiting(topology: BackupTopology, { source, target }: SyncRoute): boolean {
  return (
    datastoreOf(target)?.state === 'readOnly' ||
    [source, target].some(
      (place) =>
        place.server !== undefined &&
        (topology.isUnreachable(place.server) ||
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
