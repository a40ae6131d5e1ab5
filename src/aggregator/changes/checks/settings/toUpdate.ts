import { parseDisk, sizeGibOf } from '../../../../base/guestDisk.ts';
import type { ParsedDiff } from '../../../../contract/intent/diff.ts';
import type { DevicePayload, GuestPayload } from '../../../../contract/intent/guestPayload.ts';
import { requiredIdentity } from '../../../../contract/intent/guestPayload.ts';
import { type GuestConfigValues, guestOptions } from '../../../../contract/intent/options/guestOptions.ts';
import { isFirmwareDisk } from '../../execution/guestCalls/devices.ts';
import { bootDiskOf } from './bootDisk.ts';
import { desiredDisks, isClone, isoDriveKey } from './guestParams.ts';
/** Turns the entry of a new guest into the update of that guest, once it exists. */

/** The fields that say what a guest is built from. Its configuration does not record them. */
export const sourceFields = [
  'template',
  'template_vmid',
  'full_clone',
  'iso',
  'ostemplate',
  'password',
  'password_secret',
] as const;

/** Returns the update that brings an existing guest in line with a creation. */
export function toUpdate(creation: ParsedDiff, node: string, settings: GuestConfigValues): ParsedDiff {
  const { kind } = creation;
  const {
    disk_gb: firstDiskGib,
    disk_total_mb: _total,
    rootfs: _root,
    pool: _pool,
    make_template: _template,
    ...payload
  } = creation.payload;
  for (const field of sourceFields) delete payload[field];
  if (kind === 'lxc') delete payload.cloud_init;
  const desired = desiredDisks(kind, payload);
  const disks = (payload.disks ?? []).map((entry, index): DevicePayload => {
    const key = desired[index]?.key ?? '';
    // The options of an EFI disk or a TPM state describe its content, which is written once.
    return key in settings && isFirmwareDisk(key) ? { key } : entry;
  });
  if (firstDiskGib !== undefined) disks.push(...firstDiskOf(creation, firstDiskGib, settings));
  return { ...creation, op: 'update', payload: { ...payload, ...unmanagedField(creation), node, disks } };
}

/** An entry that can create its guest must neither reset nor report what the creation adds by itself. */
function unmanagedField({ kind, payload }: ParsedDiff): Pick<GuestPayload, 'unmanaged'> {
  if (payload.complete !== true && payload.baseline === undefined) return {};
  const listed = [...(payload.unmanaged ?? []), ...(payload.make_template === true ? ['template'] : [])];
  if (requiredIdentity(payload) !== undefined) return listed.length === 0 ? {} : { unmanaged: listed };
  const unmanaged = guestOptions[kind].flatMap(({ isGenerated, field }) =>
    isGenerated === true ? field : [],
  );
  // Proxmox pins the machine of a Windows VM. A complete entry already accepts that.
  if (payload.complete !== true && payload.os_type?.startsWith('w')) unmanaged.push('machine');
  if (payload.password_secret !== undefined) unmanaged.push('cipassword');
  if (payload.iso !== undefined) unmanaged.push(isoDriveKey(false));
  return { unmanaged: [...listed, ...unmanaged] };
}

function firstDiskOf(diff: ParsedDiff, sizeGib: number, settings: GuestConfigValues): DevicePayload[] {
  if (!isClone(diff.payload)) return [{ key: diff.kind === 'lxc' ? 'rootfs' : 'scsi0', size_gib: sizeGib }];
  const key = bootDiskOf(diff.kind, settings);
  if (key === undefined) return [];
  // For a clone, the size is a minimum.
  return [
    (sizeGibOf(parseDisk(key, settings[key] ?? '')) ?? 0) < sizeGib ? { key, size_gib: sizeGib } : { key },
  ];
}

/** Accepts `make_template` in the update of a template, because an exported entry has it. */
export function withoutConversion(update: ParsedDiff, settings: GuestConfigValues = {}): ParsedDiff {
  const { make_template: isTemplate, ...payload } = update.payload;
  if (update.op !== 'update' || isTemplate !== true || settings.template !== '1') return update;
  if (payload.complete === true) payload.unmanaged = [...(payload.unmanaged ?? []), 'template'];
  return { ...update, payload };
}
