import {
  type GuestCoverage,
  guestBackupStorageSchema,
} from '../../../contract/model/storage/backupCoverage.ts';
import { backupHealthOf, explainBackupHealth } from '../../../domain/backups/backupHealth.ts';
import { latest } from '../backups/backupIndex.ts';
import type { SavedGuest } from '../backups/backupInventory.ts';
import { backupMessages } from '../backups/backupMessages.ts';
import { describeDays, toTimeline } from '../backups/backupPlaces.ts';
import type { BackupEvidence } from '../backups/judgeBackups.ts';
import { listSavedGuest, withListedCopies } from '../backups/savedCopies.ts';
import type { ServerBackups } from '../backups/serverBackups.ts';
import type { BackupDetails } from './guestBackupDetails.ts';
import type { KnownGuest } from './knownBackups.ts';

/** Builds one guest's entry in the report on backups. */

export interface ReportContext {
  /** Why the cluster's data is not current. */
  readonly problem: string | null;
  readonly nowMs: number;
  readonly utcOffsetMinutes: number;
}

/** Describes a guest that the cluster lists, or listed before it became unreachable. */
export function describeGuest(
  { guest, record, row }: KnownGuest,
  { problem, nowMs, utcOffsetMinutes }: ReportContext,
  details: BackupDetails | undefined,
): GuestCoverage {
  const { jobs, storages, timeline, backup, state, reason, lastSuccessMs } = record;
  const snapshots = details?.snapshots;
  const isUnlisted = ({ storage, content }: (typeof storages)[number]): boolean =>
    content !== 'listed' && (backup.state !== 'usable' || jobs.some((job) => job.storage === storage));
  return withHealth({
    ...row,
    ...(guest.intended && { intended: guest.intended }),
    ...(guest.isReplaced && { isReplaced: true }),
    ...downgradeHealthyState({ state, reason }, problem),
    backup: problem !== null && backup.state === 'usable' ? { state: 'unknown', reason: problem } : backup,
    lastSuccessMs: latest([lastSuccessMs, ...storages.map((storage) => storage.lastSuccessMs)]),
    jobs: jobs.map(({ missedAtMs: _, presence: _presence, isOverrunning: _isOverrunning, ...job }) =>
      downgradeHealthyState(job, problem),
    ),
    days: describeDays(timeline, !storages.some(isUnlisted), nowMs, utcOffsetMinutes),
    snapshots:
      typeof snapshots === 'object'
        ? snapshots.map((snapshot) => ({
            ...snapshot,
            ageSeconds:
              snapshot.takenAtMs === null
                ? null
                : Math.max(0, Math.round((nowMs - snapshot.takenAtMs) / 1000)),
          }))
        : null,
    detailsReason:
      details === undefined
        ? backupMessages.configNotLoaded()
        : typeof snapshots === 'string'
          ? backupMessages.snapshotsUnreadable({ reason: snapshots })
          : null,
  });
}

/** Describes a guest that only the inventory knows, because its cluster is down or no longer shows it. */
export function describeSavedGuest(
  { lastSeenMs: _lastSeenMs, ...saved }: SavedGuest,
  { problem, nowMs, utcOffsetMinutes }: ReportContext,
  servers: ServerBackups | null,
  tests: BackupEvidence['tests'],
): GuestCoverage {
  const reason = problem ?? backupMessages.guestsHidden();
  const places = listSavedGuest(saved, servers, tests);
  return withHealth({
    ...saved,
    lastSuccessMs: null,
    jobs: [],
    storages: saved.storages.map(({ storage, content }) =>
      guestBackupStorageSchema.parse({ storage, content }),
    ),
    snapshots: null,
    state: saved.state === 'noJob' ? 'noJob' : 'unknown',
    reason,
    backup: { state: 'unknown', reason },
    copies: withListedCopies(
      saved.copies ?? [],
      places.map(({ copy }) => copy),
      reason,
    ),
    days: describeDays(toTimeline(places), false, nowMs, utcOffsetMinutes),
    detailsReason: reason,
  });
}

function withHealth(guest: GuestCoverage): GuestCoverage {
  const health = backupHealthOf(guest);
  return {
    ...guest,
    health,
    backup: guest.backup && { ...guest.backup, health },
    problems: explainBackupHealth(guest),
    usableMs: latest(guest.copies?.map(({ usableMs }) => usableMs) ?? []),
  };
}

/** Reports a healthy state as unknown while the data is stale. Other states are left unchanged. */
export function downgradeHealthyState<T extends { state: string; reason: string | null }>(
  item: T,
  problem: string | null,
): T {
  const isHealthy = ['ok', 'running', 'notRun'].includes(item.state);
  return problem !== null && isHealthy ? { ...item, state: 'unknown', reason: problem } : item;
}
