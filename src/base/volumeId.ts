/** A volume ID, such as `local-lvm:vm-105-disk-0`, and what its name encodes. */
export interface VolumeId {
  readonly storage: string;
  /** The name on the storage, without the base volume that the ID of a linked clone includes. */
  readonly name: string;
  /**
   * The VMID that Proxmox treats as the owner, which need not be the guest that lists the volume. `null` if the name has
   * none, as for an ISO image or an iSCSI LUN.
   */
  readonly owner: number | null;
  /** The template volume that a linked clone depends on. A clone on thin LVM is independent, and has none. */
  readonly base: { readonly name: string; readonly owner: number } | null;
}

/** Parses a volume ID. Returns `null` for anything else, such as a path, which can also contain colons. */
export function parseVolumeId(volume: string): VolumeId | null {
  const [, storage, fullName = ''] = /^([^/:]+):(.*)$/s.exec(volume) ?? [];
  if (storage === undefined) return null;
  const [, baseName, baseOwner, name = fullName] =
    /^((?:\d+\/)?base(?:vol)?-(\d+)-[^/]+)\/(.+)$/.exec(fullName) ?? [];
  // On a file-based storage, the folder determines the owner, whatever the file is called.
  // LINSTOR puts the owner at the end.
  const owner =
    /^(\d+)\//.exec(name)?.[1] ??
    /^(?:vm|base|subvol|basevol)-(\d+)-/.exec(name)?.[1] ??
    /^pm-[\da-f]{8}_(\d+)$/.exec(name)?.[1];
  return {
    storage,
    name,
    owner: owner === undefined ? null : Number(owner),
    base: baseName === undefined ? null : { name: baseName, owner: Number(baseOwner) },
  };
}

/** Returns the storage of a volume ID, or an empty string if the text is not one. */
export function storageOfVolume(volume: string): string {
  return parseVolumeId(volume)?.storage ?? '';
}
