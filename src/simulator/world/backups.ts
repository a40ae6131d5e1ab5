import { disksOf, type GuestDisk, isCloudInit } from './guestDisks.ts';
import type { GuestType } from './guestType.ts';
import { register } from './guestUid.ts';
import type { SimCluster, SimGuest } from './model.ts';
import { logTimestamp } from './tasks.ts';
import { StorageError, storageOf, type Volume } from './volumes.ts';

/** Stores simulated backups with their guest configurations. */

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
export function storeBackup(cluster: SimCluster, backup: NewBackup): Volume {
  const { volumes } = cluster;
  const { guest, node, storage, startedMs, sizeBytes, notes, isProtected } = backup;
  // The backup's lock is a write of the configuration.
  register(cluster, guest, startedMs);
  const storageConfig = volumes.storage(storage);
  const isVm = guest.type === 'qemu';
  const isBackupServer = storageConfig?.type === 'pbs';
  const archiveFormat = isVm ? 'vma.zst' : 'tar.zst';
  const time = logTimestamp(startedMs);
  const name = isBackupServer
    ? `${isVm ? 'vm' : 'ct'}/${guest.vmid}/${time.replace(' ', 'T')}Z`
    : `vzdump-${guest.type}-${guest.vmid}-${time.replaceAll('-', '_').replace(' ', '-').replaceAll(':', '_')}.${archiveFormat}`;
  const volume: Volume = {
    volid: `${storage}:backup/${name}`,
    storage,
    node: storageConfig?.shared === true ? '' : node,
    content: 'backup',
    format: isBackupServer ? `pbs-${isVm ? 'vm' : 'ct'}` : archiveFormat,
    vmid: guest.vmid,
    ctime: Math.floor(startedMs / 1000),
    parent: null,
    sizeBytes,
    allocatedBytes: sizeBytes,
    backup: { type: guest.type, identity: guest.identity, notes, isProtected, config: savedConfigOf(guest) },
  };
  volumes.add(volume);
  return volume;
}

/**
 * Returns the disks whose data a backup contains. A container's mount points are included only if they have `backup=1`.
 */
export function backedUpDisks(type: GuestType, config: ReadonlyMap<string, string>): GuestDisk[] {
  return disksOf(type, config).filter(({ key, volid, options }) =>
    type === 'qemu'
      ? options.get('backup') !== '0' && !isCloudInit(volid)
      : key === 'rootfs' || options.get('backup') === '1',
  );
}

/** Returns the configuration file that vzdump saves. For a VM, it ends with one line per saved disk. */
function savedConfigOf({ type, config, template }: SimGuest): string {
  const lines = [...config].flatMap(([key, value]) => {
    if (key === 'description') return [`#${encodeURIComponent(value)}`];
    return /^(?:parent|unused\d+)$/.test(key) ? [] : [`${key}: ${value}`];
  });
  if (template) lines.push('template: 1');
  for (const { key, volid } of type === 'qemu' ? backedUpDisks(type, config) : [])
    lines.push(`#qmdump#map:${key}:drive-${key}:${storageOf(volid)}:raw:`);
  return `${lines.join('\n')}\n`;
}

/** Returns the saved configuration file. Throws Proxmox's error if the backup is missing or its header is damaged. */
export function extractConfig({ volumes }: SimCluster, node: string, volid: string): string {
  const backup = volumes.find(node, volid)?.backup;
  if (backup === undefined) throw new StorageError(`ERROR: file '${volid}' does not exist`);
  if (backup.damage === 'header') throw new StorageError('ERROR: archive contains no configuration file');
  return backup.config;
}

/** Parses the result of {@link extractConfig}. */
export function parseSavedConfig(text: string): Map<string, string> {
  return new Map(
    text.split('\n').flatMap((line): [string, string][] => {
      if (line === '' || line.startsWith('#qmdump#')) return [];
      if (line.startsWith('#')) return [['description', decodeURIComponent(line.slice(1))]];
      return [[line.slice(0, line.indexOf(':')), line.slice(line.indexOf(':') + 2)]];
    }),
  );
}
