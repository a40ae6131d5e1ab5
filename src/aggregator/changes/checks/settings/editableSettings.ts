import { isDiskKey } from '../../../../base/deviceKeys.ts';
import { hasCloudInitDrive, sizeGibOf, volumesOf } from '../../../../base/guestDisk.ts';
import { redactFreeText, redactSettings } from '../../../../base/redactFreeText.ts';
import { compareNatural } from '../../../../base/text.ts';
import type { GuestKind } from '../../../../contract/intent/guestPayload.ts';
import type { GuestSettings } from '../../../../contract/intent/guidedChanges.ts';
import { fieldValue, guestOptions, optionValue } from '../../../../contract/intent/options/guestOptions.ts';
import { codecs } from '../../../../contract/intent/options/optionCodecs.ts';
import { bootDevicePattern } from '../../../../contract/intent/options/valueSchemas.ts';
import { parseTags, pendingTag } from '../../execution/guestCalls/tags.ts';

/** Extracts the editable settings from a guest's configuration, and fills in Proxmox's defaults. */
export function editableSettings(
  kind: GuestKind,
  config: Readonly<Record<string, string>>,
): Omit<GuestSettings, 'status'> {
  const cores = fieldValue(kind, 'cores', config);
  return {
    kind,
    name: config.name ?? config.hostname ?? null,
    description: redactFreeText(config.description ?? '').trimEnd(),
    tags: parseTags(config.tags ?? '').filter((tag) => tag !== pendingTag),
    onboot: Number(config.onboot) === 1,
    cores: cores === null ? null : Number(cores),
    sockets: Number(config.sockets ?? 1),
    memory_mib: Number(fieldValue(kind, 'memory_mib', config)),
    options: Object.fromEntries(
      guestOptions[kind].flatMap((option) => {
        if (option.formLabel === undefined || option.exported === 'never') return [];
        const value = optionValue(option, config);
        return [[option.field, Array.isArray(value) ? option.codec.encode(value) : value]];
      }),
    ),
    ssh_keys: kind === 'qemu' ? codecs.sshKeys.decode(config.sshkeys ?? '') : undefined,
    has_cloud_init: hasCloudInitDrive(config),
    disks: volumesOf(config).flatMap((disk) => {
      const { key, role, storage } = disk;
      const sizeGib = sizeGibOf(disk);
      return role !== 'data' || sizeGib === null ? [] : [{ key, storage, size_gib: sizeGib }];
    }),
  };
}

/** Returns the disks, drives, network devices and other bootable devices of a configuration, sorted by key. */
export function editableDevices(
  kind: GuestKind,
  config: Readonly<Record<string, string>>,
): Record<string, string> {
  return Object.fromEntries(
    Object.entries(config)
      .filter(([key]) => isDiskKey(kind, key) || bootDevicePattern.test(key))
      .sort(([a], [b]) => compareNatural(a, b))
      .map(([key, value]) => [key, redactSettings(value)]),
  );
}
