import { holdsGuestData, parseDisks } from '../base/guestDisk.ts';
import { parsePropertyString } from '../base/propertyString.ts';

/** Parses the guest configuration that a backup contains. */

/** A disk or mount point in a saved configuration. */
export interface SavedDisk {
  readonly key: string;
  readonly volume: string;
  /** `null` for a path or device of the node. */
  readonly storage: string | null;
  readonly sizeBytes: number | null;
  /** Whether the backup contains its data. */
  readonly hasData: boolean;
}

/** The configuration of a guest at the time of its backup. */
export interface SavedConfig {
  /** The settings, without the notes. They can contain secrets. */
  readonly values: Readonly<Record<string, string>>;
  readonly disks: readonly SavedDisk[];
  /** Whether it has raw `lxc.*` options, which Proxmox restores only for `root@pam`. */
  readonly hasRawOptions: boolean;
  /** Whether those options map user IDs, which determines the owners of the restored files. */
  readonly hasIdMap: boolean;
}

/** Parses the reply of `/vzdump/extractconfig`. Returns `null` if it is not a configuration that can be restored. */
export function parseSavedConfig(kind: 'qemu' | 'lxc', text: unknown): SavedConfig | null {
  if (typeof text !== 'string') return null;
  const [current = ''] = text.split(/^\[/m, 1);
  const values = Object.fromEntries(
    [...current.matchAll(/^([a-z][a-z0-9_-]*):[ \t]*(.*?)[ \t\r]*$/gm)].map(([, key = '', value = '']) => [
      key,
      value,
    ]),
  );
  if (kind === 'lxc' ? values.rootfs === undefined : Object.keys(values).length === 0) return null;
  // vzdump appends one of these lines for each VM disk that it saved.
  const savedKeys = new Set([...text.matchAll(/^#qmdump#map:([^:\s]+):/gm)].map(([, key]) => key));
  const disks = parseDisks(values)
    .filter(holdsGuestData)
    .map(({ key, volume, storage, sizeBytes, isBackedUp }) => ({
      key,
      volume,
      storage,
      sizeBytes,
      hasData: kind === 'qemu' ? savedKeys.has(key) : isBackedUp,
    }));
  return {
    values,
    disks,
    hasRawOptions: /^lxc\./m.test(current),
    hasIdMap: /^lxc\.id_?map\s*[:=]/m.test(current),
  };
}

/** Returns the disks that a restore allocates. A container gets empty volumes for mount points that were not saved. */
export function allocatedDisks(kind: 'qemu' | 'lxc', { disks }: SavedConfig): SavedDisk[] {
  return disks.filter(({ hasData, storage }) => (kind === 'qemu' ? hasData : storage !== null));
}

/** Whether a setting passes a device through without a mapping, which only `root@pam` may do. */
export function isUnmappedDevice(key: string, value: string): boolean {
  if (!/^(?:usb|hostpci)\d+$/.test(key)) return false;
  const { head, pairs } = parsePropertyString(value);
  const host = head ?? pairs.get('host');
  return host !== undefined && host.toLowerCase() !== 'spice';
}
