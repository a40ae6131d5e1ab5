import { PveError, parameterError } from '../pveError.ts';
import { applyPending, refreshDerivedFields } from '../world/guestConfig.ts';
import {
  isCdrom,
  isCloudInit,
  isDiskKey,
  markUnused,
  parseDisk,
  volumeOf,
  withCurrentSize,
} from '../world/guestDisks.ts';
import { fieldBackedKeys, setFieldBackedKey } from '../world/guestLifecycle.ts';
import { register } from '../world/guestUid.ts';
import type { SimGuest } from '../world/model.ts';
import { plugError } from '../world/startError.ts';
import { formatBootOrder, parseBootOrder } from './bootOrder.ts';
import { createDisks } from './diskWrites.ts';
import { hotplugError, staysPending } from './hotplug.ts';
import { machineForOsType, requireConsistentHardware } from './machineSettings.ts';
import { storedOption } from './storedValues.ts';
import type { WriteContext } from './writeContext.ts';

/** Applies a configuration change to a simulated guest, immediately or as a pending change. */

const requiredContainerKeys = new Set(['memory', 'ostype', 'rootfs']);

/** A validated configuration change. */
export interface ConfigChange {
  readonly settings: readonly (readonly [key: string, value: string])[];
  readonly deletions: readonly string[];
  /** Keys whose pending change is discarded. */
  readonly reverts: readonly string[];
}

/**
 * Applies a change immediately, or as pending if the running guest does not support it. A VM's settings are all saved
 * before any is applied, so they stay pending after a failure. A container's file is written only on success.
 */
export function applyChange(
  context: WriteContext,
  guest: SimGuest,
  node: string,
  nowMs: number,
  change: ConfigChange,
  log: string[],
): void {
  const { release } = context.view.cluster;
  const pendingBefore = [...guest.pending];
  register(context.view.cluster, guest, nowMs);
  try {
    for (const key of change.reverts) dropPending(guest, key);
    // Any change to a stopped VM applies all its pending changes. A container applies only the settings of this call.
    if (guest.startedAtMs === null && guest.type === 'qemu') applyPending(guest);
    // A change to `hotplug` does not affect the other settings of the same call.
    const before = { ...guest, config: new Map(guest.config) };
    for (const key of change.deletions) stageDeletion(context, guest, node, key, log);
    const settings = [
      ...change.settings,
      ...impliedBootOrder(guest, change),
      ...impliedMachine(context, guest, node, change),
    ];
    const stored = toStoredSettings(context, guest, node, nowMs, settings);
    const rejected = rejectedSetting(context, guest, node, stored);
    if (rejected !== null && guest.type === 'lxc') throw rejected.error;
    for (const key of change.deletions)
      if (!staysPending(before, key, null, release)) applyDeletion(context, guest, node, key);
    for (const [key, value] of stored)
      if (key !== rejected?.key) applySetting(guest, key, value, staysPending(before, key, value, release));
    if (rejected !== null) throw rejected.error;
  } catch (error) {
    if (guest.type === 'lxc') {
      guest.pending.clear();
      for (const [key, value] of pendingBefore) guest.pending.set(key, value);
    }
    throw error;
  } finally {
    // Changes made before a failure are kept.
    refreshDerivedFields(guest, context.view.cluster.nodes.get(node)?.cores);
  }
}

/** Marks a key for deletion. An unused volume is destroyed immediately. */
function stageDeletion(
  { view }: WriteContext,
  guest: SimGuest,
  node: string,
  key: string,
  log: string[],
): void {
  if (setFieldBackedKey(guest, key, null)) return;
  if (guest.type === 'lxc') {
    if (requiredContainerKeys.has(key))
      throw new PveError(500, `unable to delete required option '${key}'\n`);
    if (key === 'unprivileged' && guest.config.has(key))
      throw new PveError(500, `unable to delete read-only option: '${key}'\n`);
    requireUnprotectedDrive(guest, key, 'remove');
  }
  const value = guest.config.get(key) ?? guest.pending.get(key) ?? undefined;
  if (value === undefined) {
    log.push(`WARN: cannot delete '${key}' - not set in current configuration!`);
    return;
  }
  if (guest.protected && isDiskKey('qemu', key))
    throw new PveError(500, `can't remove drive '${key}' - protection mode enabled\n`);
  // A container keeps a value that is only pending. It takes `revert` to discard that.
  if (guest.type === 'lxc' && !guest.config.has(key)) return;
  dropPending(guest, key);
  if (/^unused\d+$/.test(key)) {
    const volid = value.split(',')[0] ?? '';
    if (guest.protected)
      throw new PveError(500, `can't remove unused disk '${volid}' - protection mode enabled\n`);
    const volume = view.cluster.volumes.find(node, volid);
    if (volume !== undefined) view.cluster.volumes.free(volume);
    guest.config.delete(key);
    return;
  }
  if (!guest.config.has(key)) return;
  guest.pending.set(key, null);
  const bootOrder = parseBootOrder(guest.config.get('boot'));
  if (bootOrder.includes(key) && guest.pending.get('boot') !== null)
    guest.pending.set(
      'boot',
      formatBootOrder(bootOrder.filter((device) => guest.pending.get(device) !== null)),
    );
}

function applyDeletion({ view }: WriteContext, guest: SimGuest, node: string, key: string): void {
  const value = guest.config.get(key);
  if (value === undefined) return;
  guest.pending.delete(key);
  guest.config.delete(key);
  if (!isDiskKey(guest.type, key)) return;
  markUnused(guest.type, guest.config, value);
  const volume = view.cluster.volumes.find(node, volumeOf(guest.type, value));
  if (volume !== undefined && isCloudInit(volume.volid)) view.cluster.volumes.free(volume);
}

/** Protection covers a container's mount points too. */
function requireUnprotectedDrive(guest: SimGuest, key: string, action: 'remove' | 'update'): void {
  if (guest.type === 'lxc' && guest.protected && (isDiskKey('lxc', key) || /^unused\d+$/.test(key)))
    throw new PveError(500, `can't ${action} CT ${guest.vmid} drive '${key}' - protection mode enabled\n`);
}

/** Discards a pending change. A volume that was created for it is kept as unused. */
function dropPending(guest: SimGuest, key: string): void {
  const value = guest.pending.get(key) ?? null;
  guest.pending.delete(key);
  if (value === null || !isDiskKey(guest.type, key)) return;
  if (volumeOf(guest.type, value) !== volumeOf(guest.type, guest.config.get(key) ?? ''))
    markUnused(guest.type, guest.config, value);
}

/** Validates a new boot order. The active one loses the deleted devices, and gains the written CD drives. */
function impliedBootOrder(guest: SimGuest, { settings, deletions }: ConfigChange): ConfigChange['settings'] {
  const written = new Map(settings);
  const requested = parseBootOrder(written.get('boot'));
  for (const key of requested)
    if (deletions.includes(key) || !(written.has(key) || guest.config.has(key) || guest.pending.has(key)))
      throw new PveError(500, `invalid bootorder: device '${key}' does not exist'\n`);
  const active = parseBootOrder(guest.config.get('boot'));
  const remaining = active.filter((key) => !deletions.includes(key));
  const drives = settings
    .filter(
      ([key, value]) =>
        isDiskKey('qemu', key) && isCdrom(parseDisk('qemu', value)) && !value.includes('cloudinit'),
    )
    .map(([key]) => key)
    .filter((key) => !active.includes(key));
  // Proxmox handles the keys in random order, so a CD drive can override the boot order of the same call.
  if (remaining.length > 0 && drives.length > 0)
    return [['boot', formatBootOrder([...remaining, ...drives])]];
  if (requested.length > 0) return [['boot', formatBootOrder(requested)]];
  return remaining.length === active.length || written.has('boot') || deletions.includes('boot')
    ? []
    : [['boot', formatBootOrder(remaining)]];
}

/** Setting a VM's OS type also writes its machine, unless that has a change of its own. */
function impliedMachine(
  { view }: WriteContext,
  { type, config, pending }: SimGuest,
  node: string,
  { settings, deletions }: ConfigChange,
): ConfigChange['settings'] {
  const written = new Map(settings);
  if (type === 'lxc' || !written.has('ostype')) return [];
  if (written.has('machine') || typeof pending.get('machine') === 'string') return [];
  if (deletions.includes('machine') && config.has('machine')) return [];
  const machine = machineForOsType(view.cluster, node, config.get('machine'), written.get('ostype'));
  return machine === '' ? [] : [['machine', machine]];
}

/** Converts settings to their stored form, creating new volumes. */
function toStoredSettings(
  context: WriteContext,
  guest: SimGuest,
  node: string,
  nowMs: number,
  settings: ConfigChange['settings'],
): ReadonlyMap<string, string> {
  const stored = new Map<string, string>();
  for (const [key, value] of settings) {
    if (fieldBackedKeys.has(key)) {
      stored.set(key, value);
      continue;
    }
    requireUnprotectedDrive(guest, key, 'update');
    requireConsistentHardware(key, value);
    const text = storedValue(context, guest, node, nowMs, key, value);
    stored.set(key, text);
    if (guest.type === 'qemu') markPending(guest, key, text);
  }
  return stored;
}

/** Returns the setting that cannot be hot-plugged, or that an injected fault rejects. */
function rejectedSetting(
  { live, view }: WriteContext,
  guest: SimGuest,
  node: string,
  stored: ReadonlyMap<string, string>,
): { readonly key: string; readonly error: PveError } | null {
  const { type, vmid, startedAtMs } = guest;
  const fault = live.workers.faults.take('partly', type === 'qemu' ? 'qmconfig' : 'vzconfig', vmid);
  const failures = [...stored].flatMap(([key, value]) => {
    const isFaulty = fault !== null && key === (fault.key ?? [...stored.keys()].at(-1));
    if (isFaulty) return { key, reason: fault.error ?? 'device is busy' };
    const reason =
      startedAtMs === null || staysPending(guest, key, value, view.cluster.release)
        ? null
        : (plugError(live.world, node, key, value) ?? hotplugError(guest, key, value));
    return reason === null ? [] : { key, reason };
  });
  if (failures[0] === undefined) return null;
  const { key, reason } = failures[0];
  const message = {
    qemu:
      startedAtMs === null
        ? `unable to apply pending change ${key} : ${reason}`
        : `hotplug problem - ${reason}`,
    lxc: `unable to hotplug ${key}: ${reason}`,
  }[type];
  return { key, error: parameterError({ [key]: `${message}\n` }) };
}

function markPending(guest: SimGuest, key: string, stored: string): void {
  if (guest.pending.get(key) !== stored) dropPending(guest, key);
  if (stored !== guest.config.get(key)) guest.pending.set(key, stored);
}

function applySetting(guest: SimGuest, key: string, stored: string, isPending: boolean): void {
  if (setFieldBackedKey(guest, key, stored)) return;
  if (isPending) {
    markPending(guest, key, stored);
    return;
  }
  const before = guest.config.get(key);
  if (guest.pending.get(key) === stored) guest.pending.delete(key);
  else dropPending(guest, key);
  guest.config.set(key, stored);
  if (
    before !== undefined &&
    isDiskKey(guest.type, key) &&
    volumeOf(guest.type, before) !== volumeOf(guest.type, stored)
  )
    markUnused(guest.type, guest.config, before);
}

/** Converts a value to its stored form, creating volumes and generating addresses. */
function storedValue(
  context: WriteContext,
  { type, vmid, config, startedAtMs }: SimGuest,
  node: string,
  nowMs: number,
  key: string,
  value: string,
): string {
  if (!isDiskKey(type, key)) return storedOption(type, key, value, context.random);
  const current = config.get(key);
  if (current === undefined || volumeOf(type, current) !== volumeOf(type, value))
    return createDisks(context, type, vmid, node, nowMs, [[key, value]], config).entries.get(key) ?? value;
  const before = parseDisk(type, current);
  const options = parseDisk(type, value);
  if (key === 'tpmstate0' && (before.get('version') ?? 'v1.2') !== (options.get('version') ?? 'v1.2'))
    throw new PveError(500, 'cannot change TPM state version after creation\n');
  // A container's root disk and pending mount points are stored as they were sent, even without a size.
  if (type === 'lxc' && (key === 'rootfs' || startedAtMs !== null)) return value;
  return withCurrentSize(type, current, value);
}
