import type { GuestBackupStorage } from '../../../contract/model/storage/backupCoverage.ts';
import { isOwnBackup } from '../../../domain/states/backupStates.ts';
import { latest } from './backupIndex.ts';
import { backupMessages } from './backupMessages.ts';
import type { JudgedPlace } from './backupPlaces.ts';
import type { GuestJobState, JobStateInputs } from './guestJobState.ts';
import { mayBeSameStorage } from './scheduledJob.ts';

/** Joins a guest's backup tasks with the content of the backup storages. */

/** The data that describes what the storages hold. */
export interface StorageInputs extends Pick<JobStateInputs, 'index' | 'presenceOf'> {
  /** The names of the storages that can hold backups. */
  readonly backupStorages: readonly string[];
  readonly listStateOf: (storage: string, vmid: number) => Pick<GuestBackupStorage, 'content' | 'reason'>;
  readonly storagePlacesOf: (storage: string, vmid: number) => JudgedPlace[];
}

/**
 * Returns the storages that a guest's jobs and tasks use, and any others that may hold a backup of it. `outdated` names
 * those that were listed before the guest's latest backup.
 */
export function guestStorages(
  { index, presenceOf, backupStorages, listStateOf, storagePlacesOf }: StorageInputs,
  vmid: number,
  jobs: readonly GuestJobState[],
): { storages: GuestBackupStorage[]; places: JudgedPlace[]; outdated: string[] } {
  const saved = index.ownBackups(vmid);
  const used = new Set([...jobs, ...saved].flatMap(({ storage }) => storage ?? []));
  const outdated: string[] = [];
  const places: JudgedPlace[] = [];
  const storages = [...new Set([...used, ...backupStorages])]
    .sort()
    .flatMap((storage): GuestBackupStorage[] => {
      const own = storagePlacesOf(storage, vmid);
      places.push(...own);
      const found = summarizePlaces({ storage, ...listStateOf(storage, vmid) }, own);
      const runs = saved.flatMap((backup) => (mayBeSameStorage(backup.storage, storage) ? backup.run : []));
      const presence = runs.length === 0 ? null : presenceOf(storage, vmid, runs);
      const lastSuccessMs = latest([
        found.lastSuccessMs,
        ...saved.map((backup) => (backup.storage === storage ? backup.run.startMs : null)),
      ]);
      if (presence === 'outdated' || presence === 'superseded') outdated.push(storage);
      if (presence === 'outdated')
        return [
          {
            ...found,
            lastSuccessMs,
            content: 'unknown',
            reason: backupMessages.contentNotLoaded({ storage }),
            count: null,
          },
        ];
      return found.count === 0 && found.verdict === undefined && !used.has(storage)
        ? []
        : [{ ...found, lastSuccessMs }];
    });
  return { storages, places, outdated };
}

/** Sums up the records of a storage. A local storage has one for each node. */
function summarizePlaces(
  state: Pick<GuestBackupStorage, 'storage' | 'content' | 'reason'>,
  places: readonly JudgedPlace[],
): GuestBackupStorage {
  const copies = places.map(({ copy }) => copy).sort((a, b) => (b.newestMs ?? 0) - (a.newestMs ?? 0));
  const { verdict = null, verification = null, newestMs = null } = copies[0] ?? {};
  const current = copies.filter(({ staleReason }) => staleReason === null);
  return {
    ...state,
    count:
      state.content === 'listed' ? places.flatMap(({ backups }) => backups.filter(isOwnBackup)).length : null,
    usableCount: current.reduce((sum, { usableCount }) => sum + usableCount, 0),
    lastSuccessMs: newestMs,
    verification: verification === 'inherited' ? 'notVerified' : verification,
    ...(verdict !== null && { verdict }),
  };
}
