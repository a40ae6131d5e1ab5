import { maxVcpus, memoryMib } from '../world/guestConfig.ts';
import { isCdrom, parseDisk } from '../world/guestDisks.ts';
import type { GuestType } from '../world/guestType.ts';
import type { SimGuest } from '../world/model.ts';
import { isAtLeast, type Release } from '../world/release.ts';
import { changedOptions } from './storedValues.ts';

/** Decides which changes apply to a running guest. */

type GuestState = Pick<SimGuest, 'type' | 'config' | 'startedAtMs'>;

const immediateKeys: Readonly<Record<GuestType, RegExp>> = {
  qemu: /^(?:description|hookscript|lock|migrate_downtime|migrate_speed|name|onboot|protection|shares|startup|tags|vmstatestorage|ci\w+|nameserver|searchdomain|sshkeys|ipconfig\d+|cpulimit|cpuunits|unused\d+)$/,
  lxc: /^(?:description|hookscript|hostname|lock|onboot|protection|startup|tags|cores|cpulimit|cpuunits|memory|swap|net\d+|unused\d+)$/,
};

const driveKey = /^(?:ide|sata|scsi|virtio)\d+$/;

/** A change to any of these keeps the disk's whole value pending. */
const restartDiskOptions = /^(?:aio|cache|discard|iothread|product|queues|ro|ssd|vendor)$/;

/**
 * Whether a change waits for the guest's next start.
 *
 * @param value the new value, or null for a deletion
 */
export function staysPending(
  guest: GuestState,
  key: string,
  value: string | null,
  release: Release,
): boolean {
  if (guest.startedAtMs === null || immediateKeys[guest.type].test(key)) return false;
  if (guest.type === 'lxc') {
    const current = guest.config.get(key);
    if (current === undefined) return !/^(?:mp|dev)\d+$/.test(key);
    if (value === null || !/^(?:rootfs|mp\d+)$/.test(key) || !isAtLeast(release, '9.3')) return true;
    return changedOptions(current, value, 'volume').some(
      (option) => !['backup', 'replicate'].includes(option),
    );
  }
  return !(driveKey.test(key) ? isLiveDriveChange(guest, key, value) : isLiveVmChange(guest, key, value));
}

/** Returns why a running VM rejects a change that it would otherwise apply immediately. */
export function hotplugError({ type, config }: GuestState, key: string, value: string): string | null {
  if (type === 'lxc') return null;
  if (key === 'vcpus' && Number(value) > maxVcpus(config)) return "you can't add more vcpus than maxcpus";
  if (key === 'memory' && memoryMib(value) < 1024) return "memory can't be lower than 1024 MB";
  return driveKey.test(key) && changesMedia(config.get(key) ?? value, value)
    ? 'unable to change media type'
    : null;
}

function isLiveVmChange(guest: GuestState, key: string, value: string | null): boolean {
  const current = guest.config.get(key);
  const isEdit = current !== undefined && value !== null;
  switch (key.replace(/\d+$/, '')) {
    case 'agent':
      return (
        isEdit &&
        current !== '0' &&
        changedOptions(current, value, 'enabled').every((option) => option === 'fstrim_cloned_disks')
      );
    case 'balloon':
      return (current === '0') === (value === '0');
    case 'hotplug':
      return ![current, value].some((features) => /cpu|memory/.test(features ?? ''));
    case 'memory':
      return canHotplug(guest, 'memory');
    case 'net':
      return (
        canHotplug(guest, 'network') ||
        (isEdit &&
          changedOptions(current, value, 'model').every((option) =>
            /^(?:bridge|firewall|link_down|rate|tag|trunks)$/.test(option),
          ))
      );
    case 'tablet':
    case 'usb':
      return canHotplug(guest, 'usb');
    case 'vcpus':
      return canHotplug(guest, 'cpu');
    default:
      return false;
  }
}

function isLiveDriveChange(guest: GuestState, key: string, value: string | null): boolean {
  const current = guest.config.get(key);
  if (current !== undefined && value !== null) {
    if (isCdrom(parseDisk('qemu', current)) || changesMedia(current, value)) return true;
    const changed = changedOptions(current, value, 'file');
    if (!changed.includes('file')) return !changed.some((option) => restartDiskOptions.test(option));
  }
  return canHotplug(guest, 'disk') && /^(?:scsi|virtio)/.test(key);
}

function changesMedia(current: string, value: string): boolean {
  return isCdrom(parseDisk('qemu', current)) !== isCdrom(parseDisk('qemu', value));
}

function canHotplug({ config }: GuestState, feature: string): boolean {
  const features = config.get('hotplug') ?? '1';
  return (features === '1' ? 'network,disk,usb' : features).includes(feature);
}
