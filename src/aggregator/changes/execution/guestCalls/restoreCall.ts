import { isNicKey } from '../../../../base/deviceKeys.ts';
import { formatPropertyString, parsePropertyString } from '../../../../base/propertyString.ts';
import type { RestoreOptions } from '../../../../contract/operate/restore.ts';
import { nodePath } from '../../../../pve/api/paths.ts';
import { allocatedDisks } from '../../../../pve/savedConfig.ts';
import type { InspectedBackup } from '../../facts/cluster/inspectedBackup.ts';
import { parseTags, pendingTag } from './tags.ts';

/** Builds the Proxmox call that restores a backup. It omits `force`, so Proxmox rejects it if the VMID is in use. */

/** Where a backup is restored. */
export interface RestoreTarget {
  readonly vmid: number;
  readonly node: string;
  /** Storage for all disks; `null` for the backup's original storages. */
  readonly storage: string | null;
}

export interface RestoreCall {
  readonly path: string;
  readonly params: Readonly<Record<string, string | number>>;
}

/** The options that apply only when a backup is restored as a new guest. */
export type NewGuestOptions = Pick<
  RestoreOptions,
  'keep_mac_addresses' | 'disconnect_network' | 'skip_bind_mounts'
>;

/** Returns the `storage` parameter of a restore. It is always set for a container, which would default to `local`. */
export function targetStorageOf(
  { listEntry, config }: InspectedBackup,
  storage: string | null,
): string | null {
  if (storage !== null || listEntry.kind === 'qemu') return storage;
  return config.disks.find(({ key }) => key === 'rootfs')?.storage ?? null;
}

/**
 * Returns the call that restores a guest as it was saved, apart from the pending-deletion tag.
 *
 * @param isUnique whether Proxmox generates new MAC addresses and a new UUID
 */
export function restoreCall(backup: InspectedBackup, target: RestoreTarget, isUnique = false): RestoreCall {
  const { kind, volume } = backup.listEntry;
  const { values } = backup.config;
  const storage = targetStorageOf(backup, target.storage);
  const tags = parseTags(values.tags ?? '');
  return {
    path: `${nodePath(target.node)}/${kind}`,
    params: {
      vmid: target.vmid,
      ...(kind === 'qemu'
        ? { archive: volume }
        : { ostemplate: volume, restore: 1, unprivileged: values.unprivileged === '1' ? 1 : 0 }),
      ...(isUnique ? { unique: 1 } : {}),
      ...(storage === null ? {} : { storage }),
      ...(tags.includes(pendingTag) ? { tags: tags.filter((tag) => tag !== pendingTag).join(';') } : {}),
    },
  };
}

/** Returns the call that restores a backup as a new guest, which stays off even when its node reboots. */
export function newGuestCall(
  backup: InspectedBackup,
  target: RestoreTarget,
  options: NewGuestOptions,
): RestoreCall {
  const { values } = backup.config;
  const shouldKeepMacs = options.keep_mac_addresses === true;
  const disconnected =
    options.disconnect_network === true
      ? Object.entries(values).flatMap(([key, nic]) =>
          isNicKey(key) ? [[key, restoredNic(nic, shouldKeepMacs, true)]] : [],
        )
      : [];
  // With `unique`, Proxmox discards a container's network parameters in favor of the saved ones.
  const isUnique = !shouldKeepMacs && (backup.listEntry.kind === 'qemu' || disconnected.length === 0);
  const { path, params } = restoreCall(backup, target, isUnique);
  return {
    path,
    params: {
      ...params,
      ...(values.onboot === '1' ? { onboot: 0 } : {}),
      ...Object.fromEntries(disconnected),
      ...(options.skip_bind_mounts === true && bindMountsOf(backup).length > 0
        ? volumeParams(backup, target)
        : {}),
    },
  };
}

/** Returns the keys of a container's mount points that are paths or devices of its node. */
export function bindMountsOf({ listEntry, config }: InspectedBackup): string[] {
  if (listEntry.kind !== 'lxc') return [];
  return config.disks.flatMap(({ key, storage }) => (storage === null && key !== 'rootfs' ? key : []));
}

/** With `rootfs`, Proxmox ignores all saved mount points, so every volume is passed, with its size in GiB. */
function volumeParams(backup: InspectedBackup, target: RestoreTarget): Record<string, string> {
  const storage = targetStorageOf(backup, target.storage);
  return Object.fromEntries(
    allocatedDisks('lxc', backup.config).map(({ key, sizeBytes }) => {
      const pairs = new Map(parsePropertyString(backup.config.values[key] ?? '').pairs);
      pairs.delete('volume');
      pairs.delete('size');
      return [key, formatPropertyString({ head: `${storage}:${(sizeBytes ?? 0) / 1024 ** 3}`, pairs })];
    }),
  );
}

/** Returns a network device as it is restored. Proxmox generates a MAC address for a device that has none. */
export function restoredNic(nic: string, shouldKeepMac: boolean, isDisconnected: boolean): string {
  let { head, pairs } = parsePropertyString(nic);
  const options = new Map(pairs);
  if (isDisconnected) options.set('link_down', '1');
  for (const [key, value] of shouldKeepMac ? [] : pairs) {
    if (!/^(?:[0-9A-F]{2}:){5}[0-9A-F]{2}$/i.test(value)) continue;
    options.delete(key);
    // A VM's device is written as `virtio=MAC`.
    if (key !== 'hwaddr' && key !== 'macaddr') head = key;
  }
  return formatPropertyString({ head, pairs: options });
}

/** Returns a backup as if its network devices had been saved with other bridges. */
export function withBridges(
  backup: InspectedBackup,
  bridges: Readonly<Record<string, string>> = {},
): InspectedBackup {
  const values = { ...backup.config.values };
  const replacements = new Map(Object.entries(bridges));
  for (const key of Object.keys(values).filter(isNicKey)) {
    const { head, pairs } = parsePropertyString(values[key] ?? '');
    const bridge = replacements.get(pairs.get('bridge') ?? '');
    if (bridge !== undefined)
      values[key] = formatPropertyString({ head, pairs: new Map(pairs).set('bridge', bridge) });
  }
  return { ...backup, config: { ...backup.config, values } };
}
