import type { ProfileDisk } from '../../contract/model/guests/guestProfile.ts';
import type { BackupCopy } from '../../contract/model/storage/backupCopy.ts';
import { LostHardware } from '../hardware/lostHardware.ts';
import type { StorageMap } from '../hardware/storageMap.ts';

/** A copy that is this much older than the newest backup is no substitute for it. A monthly copy still counts. */
const maxLagMs = 35 * 86_400_000;

/** Finds the guests that one failed pool would destroy together with their backups. */
export class SharedHardware {
  readonly map: StorageMap;
  readonly #losses = new Map<string, LostHardware>();

  constructor(map: StorageMap) {
    this.map = map;
  }

  /** Returns a storage of the guest whose loss would take all of its recent backups, or with `unknown` may do so. */
  findStorage(
    node: string | null,
    disks: readonly ProfileDisk[],
    copies: readonly BackupCopy[],
    fate: 'lost' | 'unknown' = 'lost',
  ): string | null {
    const newestMs = Math.max(...copies.flatMap(({ usableMs }) => usableMs ?? []));
    const recent = copies.filter(({ usableMs }) => usableMs !== null && newestMs - usableMs <= maxLagMs);
    if (recent.length === 0 || node === null) return null;
    const storages = disks.flatMap(({ storage, isBackedUp }) => (isBackedUp ? (storage ?? []) : []));
    const takesBackups = (storage: string): boolean =>
      recent.every((copy) => ['lost', fate].includes(this.#lossOf(storage, node).fateOfCopy(copy)));
    return storages.find(takesBackups) ?? null;
  }

  #lossOf(storage: string, node: string): LostHardware {
    const key = `${storage}@${node}`;
    const loss = this.#losses.get(key) ?? new LostHardware({ storage, node }, this.map);
    this.#losses.set(key, loss);
    return loss;
  }
}
