import type { DiskRole } from '../base/guestDisk.ts';
import { parseVolumeId } from '../base/volumeId.ts';
import type { GuestAddress } from './api/paths.ts';
import { pveApi } from './api/pveApi.ts';
import { malformedResponse, type PveSource } from './api/reader.ts';
import { parseGuestConfig } from './guestConfig.ts';
import type { RawRow } from './values.ts';

/** Reads every place in which a guest refers to a volume. */

/** One reference of a guest to a volume or a host path. */
export interface VolumeReference {
  readonly key: string;
  readonly volume: string;
  /** `base`: the disk is a linked clone of the volume. `raw`: a path in QEMU arguments or LXC options. */
  readonly role: DiskRole | 'base' | 'raw';
  /** `null` for the current or pending configuration. */
  readonly snapshot: string | null;
}

/** Reads the references in a guest's current, pending and snapshot configurations. Rejects with `HttpFailure`. */
export async function readVolumeReferences(
  source: PveSource,
  { node, kind, vmid }: GuestAddress,
): Promise<VolumeReference[]> {
  const guest = { node, kind, vmid };
  const { live, next, digest } = await pveApi.guestPending.read(source, guest);
  // Every configuration has a digest, so a response without one is incomplete.
  if (digest === null) throw malformedResponse(pveApi.guestPending.path(guest));
  // The list of pending changes omits raw LXC options.
  const upcoming = kind === 'lxc' ? await pveApi.guestConfig.read(source, guest) : next;
  const references = [...referencesIn(live, null), ...referencesIn(upcoming, null)];
  const snapshots = await pveApi.snapshots.read(source, guest);
  if (snapshots.dropped > 0) throw malformedResponse(pveApi.snapshots.path(guest));
  for (const { name: snapshot } of snapshots.rows)
    references.push(...referencesIn(await pveApi.guestConfig.read(source, { ...guest, snapshot }), snapshot));
  return references;
}

function referencesIn(config: RawRow, snapshot: string | null): VolumeReference[] {
  const { disks, rawMounts, values } = parseGuestConfig(config);
  const references: VolumeReference[] = [];
  for (const { key, volume, role } of disks) {
    references.push({ key, volume, role, snapshot });
    const id = parseVolumeId(volume);
    if (id?.base != null)
      references.push({ key, volume: `${id.storage}:${id.base.name}`, role: 'base', snapshot });
  }
  for (const volume of rawMounts) references.push({ key: 'lxc.mount.entry', volume, role: 'raw', snapshot });
  for (const [key, value] of Object.entries(values)) {
    if (!/^(?:args|dev\d+)$/.test(key)) continue;
    for (const [volume] of value.matchAll(/(?<=^|[\s='"])\/[^\s,'"]+/g))
      references.push({ key, volume, role: 'raw', snapshot });
  }
  return references;
}

/** Files and iSCSI LUNs, which belong to no guest. */
const unownedPattern = /^(?:(?:iso|vztmpl|snippets|import|backup)\/|\d+\.\d+\.\d+\.|lun\d+$)/;

/**
 * Returns whether Proxmox may free a volume with the guest that refers to it. It keeps the volumes of other owners. A
 * storage plugin can have its own naming scheme, so an unknown owner may be this guest.
 */
export function isOwnedBy(vmid: number, { volume, role }: Pick<VolumeReference, 'volume' | 'role'>): boolean {
  const id = parseVolumeId(volume);
  if (role === 'cdrom' || id === null) return false;
  return id.owner === null ? !unownedPattern.test(id.name) : id.owner === vmid;
}
