import type { ParsedDiff } from '../../../contract/intent/diff.ts';
import type { GuestPayload } from '../../../contract/intent/guestPayload.ts';
import type { PveParams } from '../../../pve/pveClient.ts';
import { cloudInitParams } from './cloudInit.ts';
import { type DesiredDevice, desiredDevices, sourceOf } from './devices.ts';
import { nicModels, noVlan } from './mergeDevice.ts';

/** Converts a payload to the parameters of Proxmox's create, clone and configuration calls. */

/** Returns the disks of a payload. `disk_gb` describes the first disk of a new VM. */
export function desiredDisks(kind: 'qemu' | 'lxc', payload: GuestPayload): DesiredDevice[] {
  const storage = payload.storage ?? null;
  if (payload.disks !== undefined)
    return desiredDevices(payload.disks, kind === 'qemu' ? 'scsi' : 'mp', storage);
  if (kind === 'qemu' && payload.disk_gb !== undefined && payload.template_vmid === undefined)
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

/** Returns the guest's name, which is the hostname for a container. */
export function desiredName({
  kind,
  payload,
}: {
  readonly kind: ParsedDiff['kind'];
  readonly payload: GuestPayload;
}): string | null {
  return (kind === 'lxc' ? (payload.hostname ?? payload.name) : (payload.name ?? payload.hostname)) ?? null;
}

/** Returns the Proxmox parameters that creations and updates share. */
export function settingParams(kind: 'qemu' | 'lxc', payload: GuestPayload): Record<string, string | number> {
  const params: Record<string, string | number> = {};
  if (payload.cores !== undefined) params.cores = payload.cores;
  const memory = payload.memory_mib ?? payload.memory;
  if (memory !== undefined) params.memory = memory;
  if (kind === 'lxc' && payload.swap !== undefined) params.swap = payload.swap;
  if (payload.description !== undefined) params.description = payload.description;
  if (payload.tags !== undefined) params.tags = payload.tags.join(';');
  if (payload.onboot !== undefined) params.onboot = payload.onboot ? 1 : 0;
  for (const { key, value } of desiredNics(payload))
    params[key] = (kind === 'qemu' ? withModel(value) : withName(key, value))
      .split(',')
      .filter((option) => option !== `tag=${noVlan}`)
      .join(',');
  if (kind === 'qemu' && payload.boot_order !== undefined)
    params.boot = `order=${payload.boot_order.join(';')}`;
  if (kind === 'qemu' && payload.cloud_init !== undefined)
    Object.assign(params, cloudInitParams(payload.cloud_init));
  return params;
}

/** Returns the parameters of `POST /nodes/{node}/qemu`. A VM on an Arm node has neither SeaBIOS nor IDE. */
export function createQemuParams(payload: GuestPayload, isArm = false): PveParams {
  const params: Record<string, string | number> = { vmid: payload.vmid, ...settingParams('qemu', payload) };
  const name = desiredName({ kind: 'qemu', payload });
  if (name !== null) params.name = name;
  const disks = desiredDisks('qemu', payload);
  for (const disk of disks) params[disk.key] = disk.value;
  if (isArm || disks.some(({ key }) => key.startsWith('scsi'))) params.scsihw = 'virtio-scsi-single';
  if (isArm || payload.bios !== undefined) params.bios = payload.bios ?? 'ovmf';
  if (payload.machine !== undefined) params.machine = payload.machine;
  if (payload.cpu_type !== undefined) params.cpu = payload.cpu_type;
  if (payload.os_type !== undefined) params.ostype = payload.os_type;
  if (payload.iso !== undefined) params[isoDriveKey(isArm)] = `${payload.iso},media=cdrom`;
  return params;
}

/**
 * Returns the parameters of `POST /nodes/{node}/lxc`. Containers are unprivileged by default, as in the Proxmox web
 * UI.
 */
export function createLxcParams(diff: Pick<ParsedDiff, 'kind' | 'payload'>): PveParams {
  const { payload } = diff;
  const params: Record<string, string | number> = {
    vmid: payload.vmid,
    ...settingParams('lxc', payload),
    unprivileged: payload.unprivileged === false ? 0 : 1,
  };
  const name = desiredName(diff);
  if (name !== null) params.hostname = name;
  if (payload.ostemplate !== undefined) params.ostemplate = payload.ostemplate;
  if (payload.storage !== undefined) params.storage = payload.storage;
  const root = desiredRoot(payload);
  if (root !== null) params.rootfs = root.value;
  for (const disk of desiredDisks('lxc', payload)) params[disk.key] = disk.value;
  if (payload.nesting === true) params.features = 'nesting=1';
  if (payload.password !== undefined) params.password = payload.password;
  const keys = payload.cloud_init?.ssh_keys;
  if (keys !== undefined) params['ssh-public-keys'] = keys.join('\n');
  return params;
}

/** Returns the parameters of `POST …/{template}/clone`. */
export function cloneParams(diff: Pick<ParsedDiff, 'kind' | 'payload'>): PveParams {
  const { kind, payload } = diff;
  const params: Record<string, string | number> = { newid: payload.vmid, target: payload.node };
  const name = desiredName(diff);
  if (name !== null) params[kind === 'lxc' ? 'hostname' : 'name'] = name;
  const full = payload.full_clone !== false;
  params.full = full ? 1 : 0;
  // Proxmox accepts a storage only for a full clone.
  if (full && payload.storage !== undefined) params.storage = payload.storage;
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
