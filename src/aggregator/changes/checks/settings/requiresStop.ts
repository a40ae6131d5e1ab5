import { busOf, type DeviceBus, isDiskKey, isNicKey } from '../../../../base/deviceKeys.ts';
import {
  haveSameEffect,
  optionsOfKey,
  optionText,
} from '../../../../contract/intent/options/guestOptions.ts';
import { isMediumChange } from './existingDisk.ts';

/** The options that Proxmox changes on the disk of a running guest. */
const liveDiskOptions = {
  qemu: /^(?:backup|replicate|shared|(?:m?bps|iops)\w*)=/,
  lxc: /^(?:backup|replicate)=/,
};

const hotpluggableBuses: readonly (DeviceBus | null)[] = ['scsi', 'virtio', 'mp'];

/**
 * Returns whether the guest must be stopped to change this key.
 *
 * @param config the guest's current configuration
 * @param value the new value; empty if the key is removed
 * @param hasLiveMountFlags whether the node changes any option of a running container's volume
 */
export function requiresStop(
  kind: 'qemu' | 'lxc',
  key: string,
  config: Readonly<Record<string, string>>,
  value: string,
  hasLiveMountFlags: boolean,
): boolean {
  // These only discard a pending change.
  if ((config[key] ?? '') === value) return false;
  const options = optionsOfKey(kind, key);
  if (
    options.length > 0 &&
    options.every((option) =>
      haveSameEffect(option, optionText(option, config), optionText(option, { [key]: value })),
    )
  )
    return false;
  if (/^(?:tablet|usb\d+)$/.test(key)) return !hasHotplug(config, 'usb');
  if (key === 'hotplug')
    return (['cpu', 'memory'] as const).some(
      (feature) => hasHotplug(config, feature) !== hasHotplug({ hotplug: value }, feature),
    );
  if (key === 'balloon') return (config.balloon === '0') !== (value === '0');
  if (isNicKey(key)) return value === '' && kind === 'qemu' && !hasHotplug(config, 'network');
  if (!isDiskKey(kind, key))
    return options.some(
      (option) =>
        option.applies !== 'running' && optionText(option, config) !== optionText(option, { [key]: value }),
    );
  const hasOnlyLiveChanges = fixedDiskOptions(kind, config[key] ?? '') === fixedDiskOptions(kind, value);
  if (hasOnlyLiveChanges && (kind === 'qemu' || hasLiveMountFlags)) return false;
  if (isMediumChange(config[key] ?? '', value)) return false;
  return (
    config[key] !== undefined ||
    !hotpluggableBuses.includes(busOf(key)) ||
    (kind === 'qemu' && !hasHotplug(config, 'disk'))
  );
}

function fixedDiskOptions(kind: 'qemu' | 'lxc', disk: string): string {
  return disk
    .split(',')
    .filter((part) => !liveDiskOptions[kind].test(part))
    .sort()
    .join();
}

/** Returns whether a hotplug feature is enabled for a VM. The default, `1`, includes disks and network devices but not memory. */
export function hasHotplug(
  { hotplug = '1' }: Readonly<Record<string, string>>,
  feature: 'disk' | 'network' | 'memory' | 'cpu' | 'usb',
): boolean {
  return hotplug === '1'
    ? feature !== 'memory' && feature !== 'cpu'
    : hotplug.split(/[,; ]+/).includes(feature);
}
