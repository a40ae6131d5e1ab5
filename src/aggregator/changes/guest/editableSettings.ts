import { parsePropertyString } from '../../../base/propertyString.ts';
import { redactFreeText, redactSettings } from '../../../base/redactFreeText.ts';
import { compareNatural } from '../../../base/text.ts';
import type { GuestKind } from '../../../contract/intent/guestPayload.ts';
import { bootDevicePattern } from '../../../contract/intent/guestPayload.ts';
import type { GuestSettings } from '../../../contract/intent/guidedChanges.ts';
import { isDiskKey } from './deviceRules.ts';
import { parseGib } from './devices.ts';
import { hasFixedSize } from './existingDisk.ts';
import { defaultSettings, parseMemoryMib } from './guestChanges.ts';
import { parseTags, pendingTag } from './tags.ts';

/** Extracts the editable settings from a guest's configuration, and fills in Proxmox's defaults. */
export function editableSettings(
  kind: GuestKind,
  configured: Readonly<Record<string, string>>,
): Omit<GuestSettings, 'status'> {
  const config = { ...defaultSettings[kind], ...configured };
  const drives = Object.entries(config)
    .filter(([key]) => isDiskKey(kind, key))
    .sort(([a], [b]) => compareNatural(a, b));
  return {
    kind,
    name: config.name ?? config.hostname ?? null,
    description: redactFreeText(config.description ?? '').trimEnd(),
    tags: parseTags(config.tags ?? '').filter((tag) => tag !== pendingTag),
    onboot: Number(config.onboot) === 1,
    cores: config.cores === undefined ? null : Number(config.cores),
    sockets: Number(config.sockets ?? 1),
    memory_mib: parseMemoryMib(config.memory ?? ''),
    has_cloud_init: drives.some(([, value]) => /cloudinit/.test(value)),
    disks: drives.flatMap(([key, value]) => {
      const { head, pairs } = parsePropertyString(value);
      // A volume without a storage prefix is a host path: a physical disk or a bind mount.
      const storage = /^([^/:]+):/.exec(head ?? '')?.[1];
      const sizeGib = parseGib(pairs.get('size'));
      return storage === undefined || sizeGib === null || hasFixedSize(key, value)
        ? []
        : [{ key, storage, size_gib: sizeGib }];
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
