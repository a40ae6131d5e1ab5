import { isDiskKey, isNicKey } from '../../../../../base/deviceKeys.ts';
import { volumesOf } from '../../../../../base/guestDisk.ts';
import { parsePropertyString } from '../../../../../base/propertyString.ts';
import type { GuestKind } from '../../../../../contract/intent/guestPayload.ts';
import type { GuestHardware } from '../../../../../contract/intent/guidedChanges.ts';
import { bootOrderOf } from '../../../checks/settings/bootDisk.ts';
import { editableDevices } from '../../../checks/settings/editableSettings.ts';
import { isoDriveKey } from '../../../checks/settings/guestParams.ts';
import { normalizeNic } from '../../../checks/settings/mergeDevice.ts';
import type { GuestState } from '../../../facts/cluster/guestState.ts';

/**
 * Returns a guest's devices, and the defaults for new ones. As in Proxmox's dialogs, a new disk gets the bus that the
 * VM uses most, because its operating system has a driver for that one.
 */
export function describeHardware(
  kind: GuestKind,
  { live, next }: GuestState,
  isArmNode: boolean,
): GuestHardware {
  const isVm = kind === 'qemu';
  const isArm = next.arch === undefined ? isArmNode : next.arch === 'aarch64';
  const isLinux = next.ostype === 'l26';
  const isFree = (key: string): boolean => !(key in live || key in next);
  const freeKey = (...buses: readonly string[]): string | null =>
    buses
      .flatMap((bus) => Array.from({ length: 256 }, (_, index) => `${bus}${index}`))
      .find((key) => (isDiskKey(kind, key) || isNicKey(key)) && isFree(key)) ?? null;
  const usage = (bus: string): number => volumesOf(next).filter(({ key }) => key.startsWith(bus)).length;
  const buses = (isLinux || isArm ? ['scsi', 'virtio', 'sata', 'ide'] : ['ide', 'sata', 'scsi', 'virtio'])
    .filter((bus) => !isArm || bus !== 'ide')
    .sort((a, b) => usage(b) - usage(a));
  const disk = isVm ? freeKey(...buses) : freeKey('mp');
  const cdDrive = [isoDriveKey(isArm)].find(isFree) ?? (isArm ? freeKey('scsi') : freeKey('ide', 'sata'));
  const model = normalizeNic(parsePropertyString(next.net0 ?? '')).pairs.get('model');
  return {
    devices: editableDevices(kind, next),
    boot_order: bootOrderOf(next) ?? [],
    free_keys: { disk, cd_drive: isVm ? cdDrive : null, nic: freeKey('net') },
    iothread: (next.scsihw === 'virtio-scsi-single' ? /^(?:scsi|virtio)/ : /^virtio/).test(disk ?? ''),
    nic_model: isVm ? (model ?? (isLinux ? 'virtio' : 'e1000')) : null,
  };
}
