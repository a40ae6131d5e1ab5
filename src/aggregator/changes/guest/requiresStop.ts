import { isMediumChange } from './existingDisk.ts';

/**
 * Configuration keys that can only be changed while a guest is stopped. The cores, memory and swap of a running
 * container can be changed, because Proxmox updates its cgroup.
 */
const offlineKeyPatterns = {
  qemu: /^(cores|memory|boot)$|^(scsi|virtio|ide|sata|efidisk|tpmstate)/,
  lxc: /^(mp|rootfs)/,
} as const;

/** Disks that can be hot-plugged. */
const hotpluggable = { qemu: /^(?:scsi|virtio)\d+$/, lxc: /^mp\d+$/ } as const;

/**
 * Returns whether the guest must be stopped to change this key.
 *
 * @param config the guest's current configuration
 * @param value the new value
 */
export function requiresStop(
  kind: 'qemu' | 'lxc',
  key: string,
  config: Readonly<Record<string, string>>,
  value = '',
): boolean {
  if (!offlineKeyPatterns[kind].test(key) || isMediumChange(config[key] ?? '', value)) return false;
  return (
    config[key] !== undefined ||
    !hotpluggable[kind].test(key) ||
    (kind === 'qemu' && !hasHotplug(config, 'disk'))
  );
}

/** Returns whether a hotplug feature is enabled for a VM. The default, `1`, includes disks and network devices but not memory. */
export function hasHotplug(
  { hotplug = '1' }: Readonly<Record<string, string>>,
  feature: 'disk' | 'network' | 'memory',
): boolean {
  return hotplug === '1' ? feature !== 'memory' : hotplug.split(/[,; ]+/).includes(feature);
}
