import type { Clock } from '../../../base/clock.ts';
import { deepEqual } from '../../../base/deepEqual.ts';
import { attachedTo, type GuestDisk, holdsGuestData } from '../../../base/guestDisk.ts';
import { parsePropertyString } from '../../../base/propertyString.ts';
import { ownName } from '../../../contract/guestName.ts';
import type { GuestProfile, ProfileDisk } from '../../../contract/model/guests/guestProfile.ts';
import { parseGuestConfig } from '../../../pve/guestConfig.ts';
import { parseGuestHardware } from '../../../pve/guestHardware.ts';
import { uidFieldsOf } from '../../../pve/guestIdentity.ts';
import { isUnmappedDevice } from '../../../pve/savedConfig.ts';
import { type RawRow, readNumber, readText } from '../../../pve/values.ts';
import type { GuestLocation } from '../guestConfigs/guestQueue.ts';

/** Bind mounts of these directories pass on devices or system files, and hold none of the guest's data. */
const systemMount =
  /^\/(?:(?:sys|proc|run|tmp|etc|lib|usr|var\/run)|dev\/(?:dri|bus|net|snd|serial|shm))(?:\/|$)/;

/** Keeps the profile of each guest, from configurations that were read for any purpose. */
export class GuestProfiles {
  readonly #profiles = new Map<number, GuestProfile>();
  /** The name in each guest's last configuration, and when that was read. */
  readonly #reads = new Map<number, { readonly name: string | null; readonly atMs: number }>();
  readonly #clock: Clock;
  readonly #changed: (vmid: number) => void;

  constructor(clock: Clock, changed: (vmid: number) => void) {
    this.#clock = clock;
    this.#changed = changed;
  }

  get(vmid: number): GuestProfile | undefined {
    return this.#profiles.get(vmid);
  }

  /** Returns a guest's profile if it was read under its listed name. Otherwise, it may be that of an earlier guest. */
  currentOf({
    vmid,
    name,
  }: {
    readonly vmid: number;
    readonly name: string | null;
  }): GuestProfile | undefined {
    return this.#reads.get(vmid)?.name === ownName({ vmid, name }) ? this.get(vmid) : undefined;
  }

  /** Returns when a guest's configuration was last read under its listed name, or 0. */
  readAtMs({ vmid, name }: { readonly vmid: number; readonly name: string | null }): number {
    const read = this.#reads.get(vmid);
    return read?.name === ownName({ vmid, name }) ? read.atMs : 0;
  }

  /** Processes a configuration. That of a guest that is still being created is incomplete, and is ignored. */
  record({ vmid, kind }: GuestLocation, config: RawRow): void {
    if (!('digest' in config) || config.lock === 'create' || config.lock === 'clone') return;
    const profile = toGuestProfile(kind, config, vmid);
    this.#reads.set(vmid, {
      name: ownName({ vmid, name: readText(config.name ?? config.hostname) }),
      atMs: this.#clock.now(),
    });
    if (deepEqual(profile, this.#profiles.get(vmid))) return;
    this.#profiles.set(vmid, profile);
    this.#changed(vmid);
  }

  /** Forgets the guests that are gone, because their VMIDs can be used again. */
  retain(stillExists: (vmid: number, readAtMs: number) => boolean): void {
    for (const [vmid, { atMs }] of this.#reads) {
      if (stillExists(vmid, atMs)) continue;
      this.#profiles.delete(vmid);
      this.#reads.delete(vmid);
    }
  }
}

/** Returns the disks that backups omit, or `undefined` without a profile. */
export function excludedDisksOf(
  profile: GuestProfile | undefined,
): Pick<ProfileDisk, 'key' | 'volume'>[] | undefined {
  return profile?.disks.filter(({ isBackedUp }) => !isBackedUp).map(({ key, volume }) => ({ key, volume }));
}

/** Extracts the profile from a guest's configuration. */
export function toGuestProfile(kind: 'qemu' | 'lxc', config: RawRow, vmid?: number): GuestProfile {
  const parsed = parseGuestConfig(config);
  const { values, disks: entries, nics, rawMounts, createdAtSeconds, uuid } = parsed;
  const disks = entries.map((disk) => attachedTo(vmid, disk));
  const hardware = parseGuestHardware(kind, config);
  const startup = parsePropertyString(values.startup ?? '');
  const keysWhere = (matches: (key: string, value: string) => boolean): string[] =>
    Object.entries(values)
      .flatMap(([key, value]) => (matches(key, value) ? key : []))
      .sort();
  const efiDisk = disks.find(({ role }) => role === 'efi' && values.bios === 'ovmf');
  return {
    // A restored VM can boot without its EFI disk, but BitLocker needs the TPM state.
    disks: [
      ...disks
        .filter((disk) => holdsGuestData(disk) && disk.role !== 'efi' && !systemMount.test(disk.volume))
        .map(toProfileDisk),
      ...rawMounts
        .filter((path) => !systemMount.test(path) && !path.startsWith('/dev/'))
        .map((path) => toHostDirectory(path, path)),
      ...keysWhere((key) => /^virtiofs\d+$/.test(key)).map((key) => {
        const { head, pairs } = parsePropertyString(values[key] ?? '');
        return toHostDirectory(key, head ?? pairs.get('dirid') ?? '');
      }),
    ],
    ...(efiDisk && { efiDisk: toProfileDisk(efiDisk) }),
    unusedDisks: disks.filter(({ role }) => role === 'unused').map(toProfileDisk),
    networks: nics.map(({ key, bridge, mac, options }) => ({
      key,
      bridge,
      mac,
      vlan: readNumber(options.get('tag')),
      addresses: [...(hardware?.nics.find((nic) => nic.mac === mac)?.staticAddresses ?? [])],
    })),
    ...(disks.some(({ owner }) => owner !== null && owner !== (vmid ?? owner)) && {
      diskSettings: {
        isProtected: values.protection === '1',
        ...(values.boot && { bootOrder: values.boot }),
      },
    }),
    startsOnBoot: hardware?.startsOnBoot === true,
    startup: values.startup ?? null,
    startOrder: readNumber(startup.pairs.get('order') ?? startup.head),
    hasAgent: hardware?.hasAgent === true,
    hostDevices: keysWhere(
      (key, value) =>
        /^(?:hostpci|usb)\d+$/.test(key) && !/\bspice\b|\b(?:x-vga|legacy-igd)=(?:1|on)|\bmdev=/i.test(value),
    ),
    rootOnly: [
      ...disks.flatMap(({ key, isHostPath }) => (isHostPath ? key : [])),
      ...keysWhere((key, value) => isUnmappedDevice(key, value) || /^(?:hookscript|args|dev\d+)$/.test(key)),
      ...(Array.isArray(config.lxc) && config.lxc.length > 0 ? ['lxc.*'] : []),
    ],
    isPrivileged: kind === 'lxc' && values.unprivileged !== '1',
    createdAtMs: createdAtSeconds === null ? null : createdAtSeconds * 1000,
    ...(uuid !== null && { uuid }),
    ...uidFieldsOf(parsed),
  };
}

function toProfileDisk({
  key,
  volume,
  storage,
  sizeBytes,
  isBackedUp,
  isReplicated,
  isMarkedShared,
  options,
}: GuestDisk): ProfileDisk {
  const mountPath = key === 'rootfs' ? '/' : (options.get('mp') ?? null);
  return {
    key,
    volume,
    storage,
    sizeBytes,
    mountPath,
    isBackedUp,
    isReplicated,
    ...(isMarkedShared && { isMarkedShared }),
  };
}

function toHostDirectory(key: string, volume: string): ProfileDisk {
  return {
    key,
    volume,
    storage: null,
    sizeBytes: null,
    mountPath: null,
    isBackedUp: false,
    isReplicated: false,
  };
}
