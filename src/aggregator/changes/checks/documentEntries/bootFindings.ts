import type { ExplainedFinding } from '../../../../contract/operate/findingCatalog.ts';
import { type CheckResult, note, warning } from '../findings/checkResult.ts';
/** Warns about settings that Proxmox accepts, but with which a guest may not boot. */

import { cdMedium } from '../../../../base/cdDrive.ts';
import { busOf } from '../../../../base/deviceKeys.ts';
import { parseDisk, parseDisks } from '../../../../base/guestDisk.ts';
import { parseFlag } from '../../../../base/propertyString.ts';
import type { GuestKind } from '../../../../contract/intent/guestPayload.ts';
import { fieldValue, type GuestConfigValues } from '../../../../contract/intent/options/guestOptions.ts';
import { bootDiskOf, bootOrderOf } from '../settings/bootDisk.ts';
import { optionFindingMessages as messages } from './optionFindingMessages.ts';
import { planFindingMessages } from './planFindingMessages.ts';

type Field = Parameters<typeof fieldValue>[1];

/** @param before the configuration of the guest or its template; empty for a guest that is built from scratch */
export function bootFindings(
  kind: GuestKind,
  before: GuestConfigValues,
  after: GuestConfigValues,
): CheckResult[] {
  const known = new Set(conflicts(kind, before).map(({ message }) => message));
  const hasSystem = parseDisks(before).some(({ role }) => role === 'data');
  return [
    ...conflicts(kind, after).filter(({ message }) => !known.has(message)),
    ...(hasSystem ? installedSystemFindings(kind, before, after) : []),
  ];
}

function mayNotBoot(finding: ExplainedFinding, field: string): CheckResult {
  return warning('may_not_boot', finding, field);
}

function conflicts(kind: GuestKind, config: GuestConfigValues): CheckResult[] {
  const findings: CheckResult[] = [];
  const key = bootDiskOf(kind, config) ?? '';
  const { options } = parseDisk(key, config[key] ?? '');
  const controller = String(fieldValue(kind, 'scsi_controller', config));
  const isUefi = config.bios === 'ovmf';
  if (isUefi && config.efidisk0 === undefined)
    findings.push(warning('efi_disk_missing', planFindingMessages.efiDiskMissing.finding(), 'bios'));
  if (busOf(key) === 'scsi' && /^(?:lsi|megasas)/.test(controller) && (isUefi || options.has('import-from')))
    findings.push(mayNotBoot(messages.controllerNotBootable.finding({ controller }), 'scsi_controller'));
  if (parseFlag(options.get('ro')) === true)
    findings.push(mayNotBoot(messages.bootDiskReadOnly.finding({ key }), 'disks'));
  if (fieldValue(kind, 'display', config) === 'serial0' && config.serial0 === undefined)
    findings.push(mayNotBoot(messages.displayWithoutSerial.finding(), 'display'));
  return findings;
}

function installedSystemFindings(
  kind: GuestKind,
  before: GuestConfigValues,
  after: GuestConfigValues,
): CheckResult[] {
  const findings: CheckResult[] = [];
  const old = (field: Field): string => String(fieldValue(kind, field, before));
  const next = (field: Field): string => String(fieldValue(kind, field, after));
  const key = bootDiskOf(kind, before);
  if (
    next('os_type').startsWith('w') &&
    old('os_type') !== next('os_type') &&
    !next('machine').startsWith('pc-') &&
    before.machine === after.machine
  )
    findings.push(note('machine_pinned', messages.machinePinned.finding(), 'os_type'));
  const drive = imageDriveBefore(key, after);
  if (key !== undefined && drive !== undefined && imageDriveBefore(key, before) === undefined)
    findings.push(mayNotBoot(messages.bootsFromImage.finding({ drive, key }), 'disks'));
  return findings;
}

/** Returns the first CD/DVD drive with an image that precedes a disk in the boot order. */
function imageDriveBefore(disk: string | undefined, config: GuestConfigValues): string | undefined {
  const order = bootOrderOf(config) ?? [];
  return order
    .slice(0, Math.max(0, order.indexOf(disk ?? '')))
    .find((key) => (cdMedium(config[key]) ?? 'none') !== 'none');
}
