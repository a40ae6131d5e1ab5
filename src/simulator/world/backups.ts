import type { SimCluster, SimGuest } from './model.ts';
import { logStamp } from './tasks.ts';
import type { Volume } from './volumes.ts';

/** A backup to store. */
export interface NewBackup {
  readonly guest: SimGuest;
  /** Node that writes it. */
  readonly node: string;
  readonly storage: string;
  readonly startedMs: number;
  readonly sizeBytes: number;
  readonly notes: string | null;
  readonly isProtected: boolean;
}

/** Stores a backup under the name that its storage type uses. Throws `StorageError` if the storage is full. */
export function storeBackup({ volumes }: SimCluster, backup: NewBackup): Volume {
  const { guest, node, storage, startedMs, sizeBytes, notes, isProtected } = backup;
  const storageConfig = volumes.storage(storage);
  const isVm = guest.type === 'qemu';
  const isBackupServer = storageConfig?.type === 'pbs';
  const plainFormat = isVm ? 'vma.zst' : 'tar.zst';
  const time = logStamp(startedMs);
  const name = isBackupServer
    ? `${isVm ? 'vm' : 'ct'}/${guest.vmid}/${time.replace(' ', 'T')}Z`
    : `vzdump-${guest.type}-${guest.vmid}-${time.replaceAll('-', '_').replace(' ', '-').replaceAll(':', '_')}.${plainFormat}`;
  const volume: Volume = {
    volid: `${storage}:backup/${name}`,
    storage,
    node: storageConfig?.shared === true ? '' : node,
    content: 'backup',
    format: isBackupServer ? `pbs-${isVm ? 'vm' : 'ct'}` : plainFormat,
    vmid: guest.vmid,
    ctime: Math.floor(startedMs / 1000),
    parent: null,
    sizeBytes,
    allocatedBytes: sizeBytes,
    backup: { type: guest.type, notes, isProtected },
  };
  volumes.add(volume);
  return volume;
}
