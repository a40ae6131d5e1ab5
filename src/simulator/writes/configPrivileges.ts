import { PveError } from '../pveError.ts';
import { isCdrom, isDiskKey, parseDisk } from '../world/guestDisks.ts';
import type { GuestType } from '../world/guestType.ts';
import { isAtLeast } from '../world/release.ts';
import { requireDeviceAccess } from './devicePrivileges.ts';
import { changedOptions } from './storedValues.ts';
import { requirePrivileges, type WriteContext } from './writeContext.ts';

/** The privileges that changing each guest setting requires. */

/** Every configuration change needs at least one of these privileges. */
export const configPrivileges = [
  'VM.Config.Disk',
  'VM.Config.CDROM',
  'VM.Config.CPU',
  'VM.Config.Memory',
  'VM.Config.Network',
  'VM.Config.HWType',
  'VM.Config.Options',
  'VM.Config.Cloudinit',
] as const;

const byKey: Readonly<
  Record<GuestType, readonly (readonly [keys: RegExp, privileges: readonly string[]])[]>
> = {
  qemu: [
    [/^(?:cores|sockets|cpu|cpulimit|cpuunits|vcpus|smp|numa\d*)$/, ['VM.Config.CPU']],
    [/^(?:memory|balloon|shares|allow-ksm)$/, ['VM.Config.Memory']],
    [/^(?:boot|bootdisk|vmstatestorage|virtiofs\d|unused\d+)$/, ['VM.Config.Disk']],
    [/^net\d+$/, ['VM.Config.Network']],
    [/^(?:ci\w+|nameserver|searchdomain|sshkeys|ipconfig\d+)$/, ['VM.Config.Cloudinit', 'VM.Config.Network']],
    [
      /^(?:acpi|hotplug|kvm|machine|scsihw|smbios1|tablet|vga|watchdog|audio0|rng0|usb\d+|hostpci\d+|serial\d)$/,
      ['VM.Config.HWType'],
    ],
    [/^(?:freeze)$/, ['VM.PowerMgmt']],
  ],
  lxc: [
    [/^(?:cores|cpulimit|cpuunits)$/, ['VM.Config.CPU']],
    [/^features$/, ['VM.Allocate']],
    [/^(?:memory|swap)$/, ['VM.Config.Memory']],
    [/^unused\d+$/, ['VM.Config.Disk']],
    [/^(?:net\d+|nameserver|searchdomain|hostname)$/, ['VM.Config.Network']],
  ],
};

/** Privileges for one key; one of them is enough. */
function privilegesFor(type: GuestType, key: string, value: string): readonly string[] {
  if (isDiskKey(type, key)) {
    const isCd = type === 'qemu' && isCdrom(parseDisk(type, value));
    return [isCd ? 'VM.Config.CDROM' : 'VM.Config.Disk'];
  }
  return byKey[type].find(([keys]) => keys.test(key))?.[1] ?? ['VM.Config.Options'];
}

const rootOnlyVmKeys =
  /^(?:affinity|amd-sev|arch|args|hookscript|hugepages|intel-tdx|ivshmem|keephugepages|lock|parallel\d|spice_enhancements|vmgenid)$/;

/** The guest whose settings are checked. */
export interface ConfigTarget {
  readonly type: GuestType;
  readonly vmid: number;
  readonly pool: string | null;
  /** The current configuration, or null for a new guest. */
  readonly config: ReadonlyMap<string, string> | null;
  readonly isUnprivileged: boolean;
}

/**
 * Throws unless the caller may change all of these keys, on the guest or through its pool. Root's tokens do not count
 * as root.
 *
 * @param entries keys with their new values, or with null for a deletion
 */
export function requireConfigPrivileges(
  context: WriteContext,
  target: ConfigTarget,
  entries: Iterable<readonly [key: string, value: string | null]>,
): void {
  if (context.user === 'root@pam') return;
  const { type, config } = target;
  const isStrict = isAtLeast(context.view.cluster.release, '9.3');
  for (const [key, value] of entries) {
    const current = config?.get(key);
    if (type === 'qemu') rejectRootOnlyVmSetting(target, key, value);
    else rejectRootOnlyContainerSetting(target, key, value);
    if (key === 'features' && changedOptions(current ?? '', value ?? '', '').length === 0) continue;
    for (const text of [current, value]) if (text) requireDeviceAccess(context, new Map([[key, text]]));
    const isVmDrive = type === 'qemu' && isDiskKey(type, key);
    // A new VM's drives need only privileges on their storages.
    if (isVmDrive && config === null) continue;
    for (const text of [current ?? value ?? '', value ?? current ?? '']) {
      if (isVmDrive && /[:-]cloudinit\b/.test(text)) {
        requireGuestPrivilege(context, target, ['VM.Config.Cloudinit']);
        requireGuestPrivilege(context, target, ['VM.Config.CDROM']);
      } else if (isStrict && type === 'qemu' && /^(?:ci\w+|sshkeys|ipconfig\d+)$/.test(key))
        requireGuestPrivilege(context, target, ['VM.Config.Cloudinit']);
      else requireGuestPrivilege(context, target, privilegesFor(type, key, text));
    }
    for (const storage of (isStrict && key === 'cicustom' && value?.match(/[\w.-]+(?=:snippets\/)/g)) || [])
      if (!context.hasPrivilege(`/storage/${storage}`, 'Datastore.Allocate'))
        requirePrivileges(context, { path: `/storage/${storage}`, privileges: ['Datastore.AllocateSpace'] });
    if (type === 'qemu' && key === 'startup')
      requirePrivileges(context, { path: '/', privileges: ['Sys.Modify'] });
  }
}

/** Throws 403 unless the caller has one of the privileges, on the guest or on its pool. */
export function requireGuestPrivilege(
  { hasPrivilege }: WriteContext,
  { vmid, pool }: Pick<ConfigTarget, 'vmid' | 'pool'>,
  privileges: readonly string[],
): void {
  const paths = [`/vms/${vmid}`, ...(pool === null ? [] : [`/pool/${pool}`])];
  if (!privileges.some((privilege) => paths.some((path) => hasPrivilege(path, privilege))))
    throw permissionError(`/vms/${vmid}, ${privileges.join('|')}`);
}

function rejectRootOnlyVmSetting({ config }: ConfigTarget, key: string, value: string | null): void {
  if (rootOnlyVmKeys.test(key)) throw new PveError(500, `only root can set '${key}' config\n`);
  if (!/^serial\d$/.test(key) || ![config?.get(key), value].some((port) => port?.startsWith('/'))) return;
  const change = value === null ? 'delete' : 'modify';
  throw new PveError(
    500,
    `only root can ${config === null ? 'set' : change} '${key}' config for real devices\n`,
  );
}

function rejectRootOnlyContainerSetting(
  { config, isUnprivileged }: ConfigTarget,
  key: string,
  value: string | null,
): void {
  const rootOnly = (action: string): PveError => permissionError(`${action} is only allowed for root@pam`);
  if (key === 'hookscript') throw rootOnly('changing the hookscript');
  if (/^dev\d+$/.test(key)) throw rootOnly('configuring device passthrough');
  if (key !== 'features') return;
  if (!isUnprivileged) throw rootOnly('changing feature flags for privileged container');
  if (changedOptions(config?.get(key) ?? '', value ?? '', '').some((feature) => feature !== 'nesting'))
    throw rootOnly('changing feature flags (except nesting)');
}

function permissionError(detail: string): PveError {
  return new PveError(403, `Permission check failed (${detail})\n`);
}
