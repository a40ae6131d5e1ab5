import { cpuTypeError } from './cpuModels.ts';
import { maxVcpus, memoryMib } from './guestConfig.ts';
import { isDiskKey, volumeOf } from './guestDisks.ts';
import type { GuestType } from './guestType.ts';
import { machineError } from './machineVersions.ts';
import type { SimCluster, SimGuest } from './model.ts';
import { parseOptions } from './propertyString.ts';
import { isOnNode, takesContent } from './storage.ts';
import { storageOf } from './volumes.ts';

/** The conditions under which a simulated guest fails to start. */

/** Returns why one setting prevents a start. */
type Check = (key: string, value: string) => string | null;

/** Returns why a guest cannot run on a node, in Proxmox's words. */
export function startError(cluster: SimCluster, guest: SimGuest, node: string): string | null {
  const config = new Map(guest.config);
  for (const [key, value] of guest.startedAtMs === null ? guest.pending : []) {
    if (value === null) config.delete(key);
    else config.set(key, value);
  }
  const bridges: Check = (key, value) => plugError(cluster, node, key, value);
  const disks: Check = (key, value) =>
    isDiskKey(guest.type, key)
      ? (diskError(cluster, guest.type, node, value) ?? leftBehindError(cluster, guest, node, value))
      : null;
  const mounts: Check = (key, value) => (isDiskKey('lxc', key) ? mountError(cluster, value) : null);
  const snippets: Check = (key, value) => {
    const missing = key === 'cicustom' ? missingSnippet(cluster, node, value) : undefined;
    return missing === undefined ? null : `volume '${missing}' does not exist`;
  };
  const hookscript: Check = (key, value) =>
    key === 'hookscript' && missingSnippet(cluster, node, value) !== undefined
      ? `hookscript error for ${guest.vmid} on pre-start: script '${value}' does not exist `
      : null;
  const locks: Check = (key, value) =>
    isDiskKey('qemu', key) && cluster.volumes.find(node, value.split(',')[0] ?? '')?.isLocked
      ? `kvm: -device scsi-hd,id=${key}: Failed to get "write" lock`
      : null;
  // Only a VM's hookscript runs before its bridges and volumes are needed.
  const checks =
    guest.type === 'lxc'
      ? [bridges, disks, hookscript, mounts]
      : [snippets, hookscript, disks, bridges, locks];
  for (const check of checks)
    for (const [key, value] of config) {
      const error = check(key, value);
      if (error !== null) return error;
    }
  return (
    (guest.type === 'qemu' ? (memoryError(config) ?? topologyError(config)) : null) ??
    cpuTypeError(config.get('cpu'), cluster.nodes.get(node)?.cpuModel) ??
    machineError(cluster, guest, node)
  );
}

/** Returns why a setting, if it is a network device, cannot be connected to its bridge. */
export function plugError(cluster: SimCluster, node: string, key: string, value: string): string | null {
  if (!/^net\d+$/.test(key)) return null;
  const options = parseOptions(value, 'model');
  const bridge = options.get('bridge') ?? '';
  if (cluster.bridgeNodes.get(bridge)?.includes(node) === false) return `bridge '${bridge}' does not exist`;
  return cluster.vnets.get(bridge)?.isVlanAware === false && (options.has('tag') || options.has('trunks'))
    ? `vm vlans are not allowed on vnet ${bridge}`
    : null;
}

/** Returns whether an error of {@link startError} precedes the guest's process, and so is the status of the task itself. */
export function isErrorBeforeLaunch({ type }: SimGuest, error: string): boolean {
  return type === 'lxc'
    ? !error.endsWith('does not support containers')
    : /^(?:hookscript error|volume '.*-disk-)/.test(error);
}

function missingSnippet({ volumes }: SimCluster, node: string, value: string): string | undefined {
  return value.match(/[\w.-]+:snippets\/[^,]+/g)?.find((volid) => volumes.find(node, volid) === undefined);
}

function mountError({ volumes }: SimCluster, value: string): string | null {
  const volid = volumeOf('lxc', value);
  const storage = volumes.storage(storageOf(volid));
  return !/(?:sub|base)vol-/.test(volid) && storage !== undefined && !takesContent(storage, 'rootdir')
    ? `storage '${storage.storage}' does not support containers`
    : null;
}

function diskError({ volumes }: SimCluster, type: GuestType, node: string, value: string): string | null {
  const volid = volumeOf(type, value);
  const name = storageOf(volid);
  const storage = volumes.storage(name);
  if (storage === undefined) return null;
  if (storage.configuration.disable === 1) return `storage '${name}' is disabled`;
  if (!isOnNode(storage, node)) return `storage '${name}' is not available on node '${node}'`;
  const content = volid.includes(':iso/') ? 'iso' : 'images';
  if (type === 'qemu' && !takesContent(storage, content))
    return `storage '${name}' does not support content-type '${content}'`;
  return content === 'iso' && volumes.find(node, volid) === undefined
    ? `volume '${volid}' does not exist`
    : null;
}

function topologyError(config: ReadonlyMap<string, string>): string | null {
  return Number(config.get('vcpus')) > maxVcpus(config) ? 'start failed: QEMU exited with code 1' : null;
}

/** HA recovers only a guest's configuration. A migration takes along the volumes on the guest's current node. */
function leftBehindError(
  { volumes, store, nodes }: SimCluster,
  { vmid, type }: SimGuest,
  node: string,
  value: string,
): string | null {
  const volid = volumeOf(type, value);
  const isOn = (name: string): boolean => volumes.find(name, volid) !== undefined;
  // A start regenerates the cloud-init drive.
  if (volid.includes('cloudinit') || isOn(store.guestNodes.get(vmid) ?? node)) return null;
  return volumes.wasDeleted(volid) || [...nodes.keys()].some(isOn)
    ? `volume '${volid}' does not exist`
    : null;
}

function memoryError(config: ReadonlyMap<string, string>): string | null {
  if (config.get('hotplug')?.includes('memory') !== true) return null;
  if (config.get('numa') !== '1') return 'NUMA needs to be enabled for memory hotplug';
  const memory = memoryMib(config.get('memory'));
  if (memory < 1024) return 'minimum memory must be 1024MB';
  let moduleSize = 512;
  let rest = memory - 1024;
  for (; rest > 32 * moduleSize; moduleSize *= 2) rest -= 32 * moduleSize;
  return rest % moduleSize === 0
    ? null
    : `memory size (${memory}) must be aligned to ${moduleSize} for hotplugging`;
}
