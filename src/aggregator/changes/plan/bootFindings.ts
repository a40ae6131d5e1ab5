/** Warns about settings that Proxmox accepts, but with which a guest may not boot. */

import { cdMedium } from '../../../base/cdDrive.ts';
import { busOf } from '../../../base/deviceKeys.ts';
import { hasCloudInitDrive, parseDisk, parseDisks } from '../../../base/guestDisk.ts';
import { parseFlag } from '../../../base/propertyString.ts';
import type { GuestKind } from '../../../contract/intent/guestPayload.ts';
import { fieldValue, type GuestConfigValues } from '../../../contract/intent/options/guestOptions.ts';
import type { PlanFinding } from '../../../contract/intent/plan.ts';
import { bootDiskOf, bootOrderOf } from '../guest/bootDisk.ts';
import { note, warning } from '../preflight/findings.ts';
import { optionFindingMessages as messages } from './optionFindingMessages.ts';
import { planFindingMessages } from './planFindingMessages.ts';

type Field = Parameters<typeof fieldValue>[1];

/** @param before the configuration of the guest or its template; empty for a guest that is built from scratch */
export function bootFindings(
  kind: GuestKind,
  before: GuestConfigValues,
  after: GuestConfigValues,
): PlanFinding[] {
  const known = new Set(conflicts(kind, before).map(({ message }) => message));
  const hasSystem = parseDisks(before).some(({ role }) => role === 'data');
  return [
    ...conflicts(kind, after).filter(({ message }) => !known.has(message)),
    ...(hasSystem ? riskyChanges(kind, before, after) : []),
  ];
}

function mayNotBoot(message: string, field: string): PlanFinding {
  return warning('may_not_boot', message, field);
}

function conflicts(kind: GuestKind, config: GuestConfigValues): PlanFinding[] {
  const findings: PlanFinding[] = [];
  const key = bootDiskOf(kind, config) ?? '';
  const { options } = parseDisk(key, config[key] ?? '');
  const controller = String(fieldValue(kind, 'scsi_controller', config));
  const isUefi = config.bios === 'ovmf';
  if (isUefi && config.efidisk0 === undefined)
    findings.push(warning('efi_disk_missing', planFindingMessages.efiDiskMissing(), 'bios'));
  if (busOf(key) === 'scsi' && /^(?:lsi|megasas)/.test(controller) && (isUefi || options.has('import-from')))
    findings.push(mayNotBoot(messages.controllerNotBootable({ controller }), 'scsi_controller'));
  if (parseFlag(options.get('ro')) === true)
    findings.push(mayNotBoot(messages.bootDiskReadOnly({ key }), 'disks'));
  if (fieldValue(kind, 'display', config) === 'serial0' && config.serial0 === undefined)
    findings.push(mayNotBoot(messages.displayWithoutSerial(), 'display'));
  return findings;
}

function riskyChanges(kind: GuestKind, before: GuestConfigValues, after: GuestConfigValues): PlanFinding[] {
  const findings: PlanFinding[] = [];
  const old = (field: Field): string => String(fieldValue(kind, field, before));
  const next = (field: Field): string => String(fieldValue(kind, field, after));
  const check = (field: Field, isRisky: boolean, message: string): void => {
    if (isRisky && old(field) !== next(field)) findings.push(mayNotBoot(message, field));
  };
  const key = bootDiskOf(kind, before);
  const controller = next('scsi_controller');
  const hasSameDriver = [old('scsi_controller'), controller].every((name) => name.startsWith('virtio'));
  const hasScsiDisk = parseDisks(before).some((disk) => disk.role === 'data' && busOf(disk.key) === 'scsi');
  const wasWindows = old('os_type').startsWith('w');
  check('bios', true, messages.firmwareChanged());
  check(
    'machine',
    wasWindows || old('machine').includes('q35') !== next('machine').includes('q35'),
    messages.machineChanged(),
  );
  check('scsi_controller', hasScsiDisk && !hasSameDriver, messages.controllerChanged({ controller }));
  check(
    'cpu_type',
    !isCpuUpgrade(old('cpu_type'), next('cpu_type')),
    messages.cpuChanged({ type: next('cpu_type') }),
  );
  check(
    'os_type',
    kind === 'lxc' || wasWindows !== next('os_type').startsWith('w'),
    messages.systemChanged(),
  );
  if (
    next('os_type').startsWith('w') &&
    old('os_type') !== next('os_type') &&
    !next('machine').startsWith('pc-') &&
    before.machine === after.machine
  )
    findings.push(note('machine_pinned', messages.machinePinned(), 'os_type'));
  check('nesting', next('nesting') === 'false', messages.nestingOff());
  check('serial_socket', after.serial0 === undefined && hasCloudInitDrive(after), messages.serialRemoved());
  const drive = imageDriveBefore(key, after);
  if (key !== undefined && drive !== undefined && imageDriveBefore(key, before) === undefined)
    findings.push(mayNotBoot(messages.bootsFromImage({ drive, key }), 'disks'));
  if (key !== undefined)
    check(
      'boot_order',
      bootOrderOf(before)?.includes(key) !== false &&
        bootOrderOf(after)?.includes(key) !== true &&
        after.bootdisk !== key,
      messages.bootDiskDropped({ key }),
    );
  return findings;
}

/** Returns the first CD/DVD drive with an image that precedes a disk in the boot order. */
function imageDriveBefore(disk: string | undefined, config: GuestConfigValues): string | undefined {
  const order = bootOrderOf(config) ?? [];
  return order
    .slice(0, Math.max(0, order.indexOf(disk ?? '')))
    .find((key) => (cdMedium(config[key]) ?? 'none') !== 'none');
}

/** Each of these has the features of those before it. */
const cpuLevels = ['kvm64', 'qemu64', 'x86-64-v2', 'x86-64-v2-AES', 'x86-64-v3', 'x86-64-v4'];

function isCpuUpgrade(before: string, after: string): boolean {
  if (after === 'host' || after === 'max') return true;
  return cpuLevels.includes(before) && cpuLevels.indexOf(after) > cpuLevels.indexOf(before);
}
