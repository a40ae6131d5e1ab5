import type { ProfileDisk } from '../../contract/model/guests/guestProfile.ts';
import type { BackupCopy } from '../../contract/model/storage/backupCopy.ts';
import type { GuestBackupJob, GuestCoverage } from '../../contract/model/storage/backupCoverage.ts';
import { LostHardware } from '../hardware/lostHardware.ts';
import type { CopyLocation, StorageMap } from '../hardware/storageMap.ts';
import { isUnlistedCopy } from './backupHealth.ts';

/** A copy that is this much older than the newest backup is no substitute for it. A monthly copy still counts. */
const maxLagMs = 35 * 86_400_000;

/** Returns where a guest's recent backups are. The target of a job counts even if the token may not list it. */
export function recentBackupPlaces({
  copies,
  jobs,
  storages,
}: Pick<GuestCoverage, 'storages'> & {
  readonly copies: readonly BackupCopy[];
  readonly jobs: readonly GuestBackupJob[];
}): CopyLocation[] {
  const newestMs = Math.max(...copies.flatMap(({ usableMs }) => usableMs ?? []));
  const unlisted = storages.filter(
    ({ storage, content }) =>
      content !== 'listed' && jobs.some((job) => job.storage === storage && job.state !== 'disabled'),
  );
  return [
    ...copies.filter(({ usableMs }) => usableMs !== null && newestMs - usableMs <= maxLagMs),
    ...copies.filter((copy) => isUnlistedCopy(copy) && copy.behindSinceMs === null),
    ...unlisted.map(({ storage }) => ({ storage, node: null, server: null, datastore: null })),
  ];
}

/** Finds the guests that one failed pool would destroy together with their backups. */
export class SharedHardware {
  readonly map: StorageMap;
  readonly #losses = new Map<string, LostHardware>();

  constructor(map: StorageMap) {
    this.map = map;
  }

  /** Returns a storage of the guest whose loss would take all of these places, or with `unknown` may do so. */
  findStorage(
    node: string | null,
    disks: readonly ProfileDisk[],
    places: readonly CopyLocation[],
    fate: 'lost' | 'unknown' = 'lost',
  ): string | null {
    if (places.length === 0 || node === null) return null;
    const storages = disks.flatMap(({ storage, isBackedUp }) => (isBackedUp ? (storage ?? []) : []));
    const located = places.map((place) =>
      this.map.storage(place.storage)?.isShared ? place : { ...place, node: place.node ?? node },
    );
    const takesBackups = (storage: string): boolean =>
      located.every((copy) => ['lost', fate].includes(this.#lossOf(storage, node).fateOfCopy(copy)));
    return storages.find(takesBackups) ?? null;
  }

  #lossOf(storage: string, node: string): LostHardware {
    const key = `${storage}@${node}`;
    const loss = this.#losses.get(key) ?? new LostHardware({ storage, node }, this.map);
    this.#losses.set(key, loss);
    return loss;
  }
}
