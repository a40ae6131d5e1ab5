import { busOf, type DeviceBus, isVolumeKey } from './deviceKeys.ts';
import { type PropertyString, parseFlag, parsePropertyString, parseSize } from './propertyString.ts';
import { compareNatural } from './text.ts';
import { parseVolumeId, type VolumeId } from './volumeId.ts';

/** The one parser of disk entries. It is in `base`, because pages also receive configurations as text. */

/** What an entry is for. `data` is a VM's hard disk, or a container's root disk or mount point. */
export type DiskRole = 'data' | 'efi' | 'tpm' | 'cloudInit' | 'cdrom' | 'unused' | 'memoryState';

/** A disk, drive or mount point in a guest's configuration. */
export interface GuestDisk {
  readonly key: string;
  readonly role: DiskRole;
  /** A volume ID, a host path, `none`, or `cdrom` for the node's drive. Empty if the entry has none. */
  readonly volume: string;
  /** `null` unless `volume` is a volume ID. */
  readonly storage: string | null;
  /** The VMID in the volume's name; `null` if it has none. */
  readonly owner: number | null;
  /** Whether it is a physical disk or a bind mount. */
  readonly isHostPath: boolean;
  readonly isLinkedClone: boolean;
  readonly sizeBytes: number | null;
  /** `null` if neither an option nor the volume's name gives one. */
  readonly format: string | null;
  /** Whether backups include it. They also omit the EFI disk of a VM that does not use OVMF. */
  readonly isBackedUp: boolean;
  /** Whether a replication job would include it, if it is the guest's own. See {@link attachedTo}. */
  readonly isReplicated: boolean;
  /** Whether it is declared to be available on all nodes (`shared=1`). */
  readonly isMarkedShared: boolean;
  /** All named options, including unknown ones. */
  readonly options: ReadonlyMap<string, string>;
}

/** A disk whose volume is on a storage. */
export type GuestVolume = GuestDisk & { readonly storage: string };

const rolesByBus = new Map<DeviceBus | null, DiskRole>([
  ['efidisk', 'efi'],
  ['tpmstate', 'tpm'],
  ['unused', 'unused'],
  ['vmstate', 'memoryState'],
]);

/** Returns the volume of a disk entry, in any of its notations; empty if it has none. */
export function volumeOf({ head, pairs }: PropertyString): string {
  return head ?? pairs.get('file') ?? pairs.get('volume') ?? '';
}

/** Parses the value of a key that holds a disk. */
export function parseDisk(key: string, value: string): GuestDisk {
  const properties = parsePropertyString(value);
  const options = properties.pairs;
  const volume = volumeOf(properties);
  const id = parseVolumeId(volume);
  const bus = busOf(key);
  const role = rolesByBus.get(bus) ?? driveRole(id, options);
  return {
    key,
    role,
    volume,
    storage: id?.storage ?? null,
    owner: id?.owner ?? null,
    isHostPath: volume.startsWith('/'),
    isLinkedClone: id !== null && id.base !== null,
    sizeBytes: parseSize(options.get('size')),
    format: options.get('format') ?? /\.(qcow2|raw|vmdk)$/.exec(volume)?.[1] ?? null,
    isBackedUp:
      holdsGuestData({ role, volume }) && hasBackupEnabled(bus, id, parseFlag(options.get('backup'))),
    isReplicated: parseFlag(options.get('replicate')) ?? true,
    isMarkedShared: parseFlag(options.get('shared')) ?? false,
    options,
  };
}

function driveRole(id: VolumeId | null, options: PropertyString['pairs']): DiskRole {
  if (/(?:^|\/)(?:vm-\d+-)?cloudinit(?:\.(?:raw|qcow2|vmdk))?$/.test(id?.name ?? '')) return 'cloudInit';
  return options.get('media') === 'cdrom' ? 'cdrom' : 'data';
}

/** A VM's disk must opt out of backups. A mount point must opt in, which a bind mount cannot. */
function hasBackupEnabled(bus: DeviceBus | null, id: VolumeId | null, flag: boolean | null): boolean {
  return bus === 'mp' ? id !== null && flag === true : flag !== false;
}

/** Returns every disk entry of a configuration, sorted by key. */
export function parseDisks(config: Readonly<Record<string, unknown>>): GuestDisk[] {
  return Object.entries(config)
    .flatMap(([key, value]) => (isVolumeKey(key) ? [parseDisk(key, String(value))] : []))
    .sort((a, b) => compareNatural(a.key, b.key));
}

/** Returns whether an entry is attached and written by the guest: a data disk, an EFI disk or a TPM state. */
export function holdsGuestData({ role, volume }: Pick<GuestDisk, 'role' | 'volume'>): boolean {
  return volume !== 'none' && (role === 'data' || role === 'efi' || role === 'tpm');
}

/** Returns a disk as part of a guest. Proxmox silently omits a volume that is named after another VMID from replication. */
export function attachedTo(vmid: number | undefined, disk: GuestDisk): GuestDisk {
  return vmid === undefined || (disk.owner ?? vmid) === vmid ? disk : { ...disk, isReplicated: false };
}

/** Returns whether a disk is a volume, as opposed to a host path or an empty drive. */
export function isOnStorage(disk: GuestDisk): disk is GuestVolume {
  return disk.storage !== null;
}

/** Returns the attached and unused volumes that hold a guest's data. */
export function volumesOf(config: Readonly<Record<string, unknown>>): GuestVolume[] {
  return parseDisks(config)
    .filter(isOnStorage)
    .filter((disk) => holdsGuestData(disk) || disk.role === 'unused');
}

/** Returns whether a configuration has a cloud-init drive. */
export function hasCloudInitDrive(config: Readonly<Record<string, unknown>>): boolean {
  return parseDisks(config).some(({ role }) => role === 'cloudInit');
}

/** Returns a disk's size in GiB; `null` if it has none, or is a subvolume without a quota. */
export function sizeGibOf({ sizeBytes }: GuestDisk): number | null {
  return sizeBytes === null || sizeBytes === 0 ? null : sizeBytes / 1024 ** 3;
}
