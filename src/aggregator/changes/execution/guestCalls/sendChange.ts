import { isDiskKey, isNicKey } from '../../../../base/deviceKeys.ts';
import { parseDisk } from '../../../../base/guestDisk.ts';
import type { PveParams } from '../../../../pve/pveClient.ts';
import type { ClusterApi } from '../../facts/clusterAccess.ts';
import { guestSettingMessages } from './guestSettingMessages.ts';
import { isRootOnlyDevice } from './hostDevices.ts';
import { configMethod, type PreparedCall } from './preparedCall.ts';

/** Sends the Proxmox API calls that create or reconfigure a guest, after checking them against an allowlist. */

type Kind = 'qemu' | 'lxc';

const numbered = (prefix: string, count: number): string[] =>
  Array.from({ length: count }, (_, index) => `${prefix}${index}`);

/** The settings other than devices that may be set or removed. As a guard, this list is not derived from the option table. */
const settings: Readonly<Record<Kind, readonly string[]>> = {
  qemu: [
    'name',
    'description',
    'cores',
    'sockets',
    'vcpus',
    'cpu',
    'numa',
    'cpulimit',
    'cpuunits',
    'memory',
    'balloon',
    'ostype',
    'bios',
    'machine',
    'scsihw',
    'vga',
    ...numbered('serial', 4),
    'agent',
    'onboot',
    'startup',
    'tags',
    'boot',
    'ciuser',
    'sshkeys',
    'cicustom',
    ...numbered('ipconfig', 32),
    'searchdomain',
    'nameserver',
    'ciupgrade',
    ...'citype protection tablet hotplug acpi kvm keyboard localtime startdate tdf reboot freeze'.split(' '),
    ...'shares allow-ksm migrate_downtime migrate_speed vmstatestorage watchdog rng0 audio0 smbios1'.split(
      ' ',
    ),
    ...numbered('numa', 8),
    ...numbered('hostpci', 16),
    ...numbered('usb', 14),
    ...numbered('virtiofs', 10),
  ],
  lxc: [
    'hostname',
    'description',
    'cores',
    'cpulimit',
    'cpuunits',
    'memory',
    'swap',
    'ostype',
    'features',
    ...'protection console cmode tty timezone debug entrypoint env arch'.split(' '),
    'nameserver',
    'searchdomain',
    'onboot',
    'startup',
    'tags',
  ],
};
const createParameters: Readonly<Record<Kind, readonly string[]>> = {
  qemu: ['vmid', 'pool'],
  lxc: ['vmid', 'pool', 'unprivileged', 'ostemplate', 'storage', 'password', 'ssh-public-keys'],
};
const cloneParameters: Readonly<Record<Kind, readonly string[]>> = {
  qemu: ['newid', 'target', 'full', 'storage', 'pool', 'name', 'format'],
  lxc: ['newid', 'target', 'full', 'storage', 'pool', 'hostname'],
};

/** The calls that only follow a creation, as method, path and parameters. */
const completionCalls = {
  cipassword: /^PUT \/nodes\/[\w.-]+\/qemu\/\d+\/config cipassword$/,
  cloudInitDrive: /^PUT \/nodes\/[\w.-]+\/qemu\/\d+\/config delete,digest$/,
  template: /^POST \/nodes\/[\w.-]+\/(?:qemu|lxc)\/\d+\/template $/,
};

/** Values that may span lines. In any other value, a line break would start another property. */
const multiline = new Set(['description', 'ssh-public-keys']);

/** Thrown for a call that is not on the allowlist. It indicates a bug in the aggregator. */
export class ForbiddenChangeError extends Error {
  constructor(callType: string) {
    super(guestSettingMessages.forbiddenCall({ call: callType }));
    this.name = 'ForbiddenChangeError';
  }
}

/**
 * Sends a create, clone, configuration or resize call. This is the only way that an intent changes Proxmox, and only
 * the parameters listed here can pass, whatever the payload contained. `delete` is built only from {@link
 * PreparedCall.cleared}, except for the cloud-init drive of a new clone.
 *
 * Rejects with {@link ForbiddenChangeError} before anything is sent, or with the API's error.
 */
export async function sendChange(api: ClusterApi, call: PreparedCall): Promise<unknown> {
  return api.write(call.method, call.path, allowedParams(call));
}

function allowedParams({
  method,
  path,
  params,
  cleared = [],
  reverted = [],
  completes,
  existingConfig = {},
}: PreparedCall): PveParams {
  if (completes !== undefined) {
    const isSafe = completes !== 'cloudInitDrive' || removesOwnDrive({ path, params, existingConfig });
    if (isSafe && completionCalls[completes].test(`${method} ${path} ${Object.keys(params)}`)) return params;
    throw new ForbiddenChangeError(`${method} ${path}`);
  }
  const match = /^\/nodes\/[A-Za-z0-9._-]+\/(qemu|lxc)(?:\/\d+\/(clone|config|resize))?$/.exec(path);
  const kind = match?.[1] as Kind | undefined;
  const callType = match?.[2] ?? 'create';
  const fixedMethod = callType === 'resize' ? 'PUT' : 'POST';
  if (kind === undefined || method !== (callType === 'config' ? configMethod(kind, params) : fixedMethod))
    throw new ForbiddenChangeError(`${method} ${path}`);
  const names = {
    create: [...settings[kind], ...createParameters[kind]],
    clone: cloneParameters[kind],
    config: [...settings[kind], 'digest'],
    resize: ['disk', 'size', 'digest'],
  }[callType as 'create' | 'clone' | 'config' | 'resize'];
  for (const [name, value] of Object.entries(params)) {
    const isDevice =
      (callType === 'create' || callType === 'config') && (isDiskKey(kind, name) || isNicKey(name));
    if (!names.includes(name) && !isDevice) throw new ForbiddenChangeError(`${method} ${path} (${name})`);
    if (isRootOnlyDevice(name, String(value))) throw new ForbiddenChangeError(`${method} ${path} (${name})`);
    // NUL separates the variables of a container.
    const text = name === 'env' ? String(value).replaceAll('\0', '') : String(value);
    if (!multiline.has(name) && /\p{Cc}/u.test(text))
      throw new ForbiddenChangeError(`${method} ${path} (control characters in ${name})`);
  }
  // Only absolute sizes are allowed; Proxmox would also accept one relative to the current size.
  if (
    callType === 'resize' &&
    !(isDiskKey(kind, String(params.disk)) && /^\d+[GM]$/.test(String(params.size)))
  )
    throw new ForbiddenChangeError(`${method} ${path} (disk=${params.disk}, size=${params.size})`);
  if (cleared.length === 0) return params;
  // Disks are never removed, because detaching one can lead to its deletion.
  for (const name of cleared)
    if (
      callType !== 'config' ||
      !(settings[kind].includes(name) || isNicKey(name)) ||
      Object.hasOwn(params, name)
    )
      throw new ForbiddenChangeError(`${method} ${path} (delete=${name})`);
  const deleted = cleared.filter((name) => !reverted.includes(name)).join(',');
  const discarded = cleared.filter((name) => reverted.includes(name)).join(',');
  return {
    ...params,
    ...(deleted !== '' && { delete: deleted }),
    ...(discarded !== '' && { revert: discarded }),
  };
}

/** Returns whether a call removes nothing but the cloud-init volume that is named after its own VM. */
function removesOwnDrive({
  path,
  params,
  existingConfig,
}: Pick<PreparedCall, 'path' | 'params' | 'existingConfig'>): boolean {
  const key = String(params.delete);
  const { volume } = parseDisk(key, existingConfig?.[key] ?? '');
  const owner = /[:/]vm-(\d+)-cloudinit(?:\.\w+)?$/.exec(volume)?.[1];
  return isDiskKey('qemu', key) && path.endsWith(`/qemu/${owner}/config`);
}
