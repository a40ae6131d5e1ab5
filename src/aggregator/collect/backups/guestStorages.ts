import type { GuestBackupStorage } from '../../../contract/model/storage/backupCoverage.ts';
import { isOwnBackup } from '../../../domain/states/backupStates.ts';
import type { BackupPresence } from './backupContent.ts';
import { latest } from './backupIndex.ts';
import type { BackupListing } from './backupListing.ts';
import { backupMessages } from './backupMessages.ts';
import { type JudgedPlace, judgePlace, type PlaceLocation } from './backupPlaces.ts';
import type { BackupEvidence } from './judgeBackups.ts';

/** Joins a guest's backup tasks with the content of the backup storages. */

/** What is known about a guest's backups on one storage. */
export interface StorageInputs {
  readonly storage: string;
  /** Whether a job or a task of the guest writes to it. */
  readonly isUsed: boolean;
  readonly listState: Pick<GuestBackupStorage, 'content' | 'reason'>;
  /** `null` if no task may have backed up the guest to it. */
  readonly presence: BackupPresence | null;
  /** Whether it was listed before the guest's latest backup to it ended. */
  readonly isListBehind: boolean;
  /** When the last successful task started. */
  readonly lastTaskMs: number | null;
  readonly isPresumedOwn: boolean;
  readonly lists: readonly (PlaceLocation & { readonly listing: BackupListing })[];
}

/**
 * Returns the storages that a guest's jobs and tasks use, and any others that may hold a backup of it. `outdated` names
 * those that were listed before the guest's latest backup.
 */
export function guestStorages(
  inputs: readonly StorageInputs[],
  evidence: BackupEvidence,
): { storages: GuestBackupStorage[]; places: JudgedPlace[]; outdated: string[] } {
  const outdated: string[] = [];
  const places: JudgedPlace[] = [];
  const storages = inputs.flatMap((input): GuestBackupStorage[] => {
    const { storage, isUsed, listState, presence, lastTaskMs, isPresumedOwn, lists } = input;
    const own = lists.map((list) => judgePlace(list, list.listing, { ...evidence, isPresumedOwn }));
    places.push(...own);
    const found = summarizePlaces({ storage, ...listState }, own);
    const lastSuccessMs = latest([found.lastSuccessMs, lastTaskMs]);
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
    return found.count === 0 && found.verdict === undefined && !isUsed ? [] : [{ ...found, lastSuccessMs }];
  });
  return { storages, places, outdated };
}

/** Sums up the records of a storage. A local storage has one for each node. */
function summarizePlaces(
  state: Pick<GuestBackupStorage, 'storage' | 'content' | 'reason'>,
  places: readonly JudgedPlace[],
): GuestBackupStorage {
  const copies = places.map(({ copy }) => copy).sort((a, b) => (b.newestMs ?? 0) - (a.newestMs ?? 0));
  const { verdict = null, verification = null, newestMs = null, unproven } = copies[0] ?? {};
  const current = copies.filter(({ staleReason }) => staleReason === null);
  return {
    ...state,
    count:
      state.content === 'listed' ? places.flatMap(({ backups }) => backups.filter(isOwnBackup)).length : null,
    usableCount: current.reduce((sum, { usableCount }) => sum + usableCount, 0),
    lastSuccessMs: newestMs,
    verification: verification === 'inherited' ? 'notVerified' : verification,
    ...(verdict !== null && { verdict }),
    ...(unproven && { unproven }),
  };
}
