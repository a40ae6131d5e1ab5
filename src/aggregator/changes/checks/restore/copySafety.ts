import { isNicKey } from '../../../../base/deviceKeys.ts';
import { type GuestDisk, parseDisks } from '../../../../base/guestDisk.ts';
import { parsePropertyString } from '../../../../base/propertyString.ts';
import { parseNics } from '../../../../pve/guestConfig.ts';
import { testRestoreMessages as messages } from './testRestoreMessages.ts';

/** Decides whether the copy of a test restore may be started. */

type Settings = Readonly<Record<string, string>>;

/** Settings that run code on the node, or share a device, directory or memory with it. `lxc` stands for all raw options. */
const hostKeyPattern = /^(?:hookscript|args|lxc|ivshmem|vmstate|(?:hostpci|parallel|virtiofs|dev)\d+)$/;
/** These values are text, or paths inside the guest. */
const guestTextPattern = /^(?:description|entrypoint|env|rootfs|mp\d+)$/;

/**
 * Returns why a guest with these settings must not be started, apart from its network; `null` if it may be.
 *
 * @param ownVmid the VMID that its volumes must belong to. It is `null` for the settings in a backup, whose volumes the restore replaces.
 * @param listedVolumes the volumes that their storage lists for this VMID, if their names show no owner.
 */
export function startRefusal(
  settings: Settings,
  ownVmid: number | null,
  listedVolumes: readonly string[] = [],
): string | null {
  const keys = new Set([
    ...Object.entries(settings).flatMap(([key, value]) => (reachesHost(key, value) ? key : [])),
    ...parseDisks(settings).flatMap((disk) =>
      isSafeDisk(disk, ownVmid) || listedVolumes.includes(disk.volume) ? [] : disk.key,
    ),
  ]);
  if (keys.size > 0) return messages.hostAccess({ keys: [...keys].sort().join(', ') });
  return settings.template === '1' ? messages.template() : null;
}

/**
 * Returns the network devices through which a guest could send a packet. A container's link is down from the start. A
 * VM already runs when Proxmox takes its links down, so it must have no device at all.
 */
export function connectedNics(kind: 'qemu' | 'lxc', settings: Settings): string[] {
  return kind === 'qemu'
    ? Object.keys(settings).filter(isNicKey)
    : parseNics(settings).flatMap(({ key, isConnected }) => (isConnected ? key : []));
}

function reachesHost(key: string, value: string): boolean {
  if (hostKeyPattern.test(key)) return true;
  if (/^serial\d+$/.test(key)) return value !== 'socket';
  if (/^usb\d+$/.test(key)) {
    const { head, pairs } = parsePropertyString(value);
    return (head ?? pairs.get('host'))?.toLowerCase() !== 'spice';
  }
  // This covers a hardware random number generator, and settings of later versions.
  return !guestTextPattern.test(key) && /\/dev\/(?!u?random\b)/.test(value);
}

function isSafeDisk({ role, volume, storage, owner }: GuestDisk, ownVmid: number | null): boolean {
  if (role === 'unused' || volume === 'none') return true;
  if (role === 'cdrom') return /^[^:/]+:iso\//.test(volume);
  return storage !== null && (ownVmid === null || owner === ownVmid);
}
