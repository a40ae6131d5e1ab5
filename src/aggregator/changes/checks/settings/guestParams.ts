import { busOf, isDiskKey, isNicKey } from '../../../../base/deviceKeys.ts';
import type { ParsedDiff } from '../../../../contract/intent/diff.ts';
import type { GuestKind, GuestPayload } from '../../../../contract/intent/guestPayload.ts';
import { optionsOfKey } from '../../../../contract/intent/options/guestOptions.ts';
import type { PveParams } from '../../../../pve/pveClient.ts';
import { type DesiredDevice, desiredDevices, sourceOf } from '../../execution/guestCalls/devices.ts';
import { nicModels, noVlan } from './mergeDevice.ts';
import { newOptionParams } from './optionChanges.ts';

/** Converts a payload to the parameters of Proxmox's calls that create a guest. */

/** Returns the disks of a payload. `disk_gb` describes the first disk of a new VM. */
export function desiredDisks(kind: 'qemu' | 'lxc', payload: GuestPayload): DesiredDevice[] {
  const storage = payload.storage ?? null;
  if (payload.disks !== undefined)
    return desiredDevices(payload.disks, kind === 'qemu' ? 'scsi' : 'mp', storage);
  if (kind === 'qemu' && payload.disk_gb !== undefined && !isClone(payload))
    return desiredDevices([{ key: 'scsi0', size_gib: payload.disk_gb }], 'scsi', storage);
  return [];
}

/** Returns the root volume of a new container; `null` uses Proxmox's default. */
export function desiredRoot({ rootfs, storage, disk_gb: size }: GuestPayload): DesiredDevice | null {
  const value = rootfs ?? (storage !== undefined && size !== undefined ? `${storage}:${size}` : null);
  if (value === null) return null;
  return { key: 'rootfs', value, source: sourceOf(value), options: value, ignored: [] };
}

/** Returns the network interfaces of a payload. */
export function desiredNics(payload: GuestPayload): DesiredDevice[] {
  return desiredDevices(payload.nics ?? [], 'net', null);
}

/** Returns the key of a VM's first CD/DVD drive, as in Proxmox's wizard. */
export function isoDriveKey(isArm: boolean): string {
  return isArm ? 'scsi2' : 'ide2';
}

/** Returns whether an entry clones a template. */
export function isClone({ template, template_vmid: vmid }: GuestPayload): boolean {
  return (template ?? vmid) !== undefined;
}

/** Returns whether a parameter is stored in the guest's configuration. */
export function isSettingKey(kind: GuestKind, key: string): boolean {
  return isNicKey(key) || isDiskKey(kind, key) || optionsOfKey(kind, key).length > 0;
}

/** Returns the value of a network device that does not exist yet. */
export function newNicValue(kind: GuestKind, { key, value }: DesiredDevice): string {
  return (kind === 'qemu' ? withModel(value) : withName(key, value))
    .split(',')
    .filter((option) => option !== `tag=${noVlan}`)
    .join(',');
}

function creationParams(diff: Pick<ParsedDiff, 'kind' | 'payload'>): Record<string, string | number> {
  const { kind, payload } = diff;
  const params: Record<string, string | number> = { vmid: payload.vmid, ...newOptionParams(diff) };
  for (const nic of desiredNics(payload)) params[nic.key] = newNicValue(kind, nic);
  for (const disk of desiredDisks(kind, payload)) params[disk.key] = disk.value;
  if (payload.pool) params.pool = payload.pool;
  return params;
}

/** Returns the parameters of `POST /nodes/{node}/qemu`. A VM on an Arm node has neither SeaBIOS nor IDE. */
export function createQemuParams(diff: Pick<ParsedDiff, 'kind' | 'payload'>, isArm = false): PveParams {
  const { iso, reset = [] } = diff.payload;
  const params = creationParams(diff);
  const usesScsi = isArm || Object.keys(params).some((key) => busOf(key) === 'scsi');
  if (usesScsi && !reset.includes('scsi_controller')) params.scsihw ??= 'virtio-scsi-single';
  if (isArm) params.bios ??= 'ovmf';
  if (iso !== undefined) params[isoDriveKey(isArm)] = `${iso},media=cdrom`;
  return params;
}

/**
 * Returns the parameters of `POST /nodes/{node}/lxc`. Containers are unprivileged by default, as in the Proxmox web
 * UI.
 */
export function createLxcParams(diff: Pick<ParsedDiff, 'kind' | 'payload'>): PveParams {
  const { payload } = diff;
  const params = creationParams(diff);
  params.unprivileged ??= 1;
  if (payload.ostemplate !== undefined) params.ostemplate = payload.ostemplate;
  if (payload.storage !== undefined) params.storage = payload.storage;
  const root = desiredRoot(payload);
  if (root !== null) params.rootfs = root.value;
  if (payload.password !== undefined) params.password = payload.password;
  const keys = payload.cloud_init?.ssh_keys;
  if (keys !== undefined) params['ssh-public-keys'] = keys.join('\n');
  return params;
}

/** Adds the name that Proxmox requires for a container's interface. As in its web UI, `net0` defaults to `eth0`. */
function withName(key: string, nic: string): string {
  return /(?:^|,)name=/.test(nic) ? nic : `name=${key.replace('net', 'eth')},${nic}`;
}

/** Adds the model that Proxmox requires for a VM's interface. As in its web UI, the default is `virtio`. */
function withModel(nic: string): string {
  const names = nic.split(',').map((part) => part.split('=', 1)[0] ?? '');
  return names.some((name) => name === 'model' || nicModels.includes(name)) ? nic : `virtio,${nic}`;
}
