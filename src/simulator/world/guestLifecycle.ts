import { createHash } from 'node:crypto';
import { refreshDerivedFields } from './guestConfig.ts';
import type { GuestType } from './guestType.ts';
import { register, registrationIn, setRegistration } from './guestUid.ts';
import type { SimCluster, SimGuest } from './model.ts';
import { moveGuest } from './model.ts';
import { parseOptions } from './propertyString.ts';
import { hashText, type Random } from './random.ts';

/** Adds, configures and removes simulated guests. */

/** A guest that is being created through the API. */
export interface NewGuest {
  readonly vmid: number;
  readonly type: GuestType;
  readonly node: string;
  readonly lock: string | null;
  readonly pool: string | null;
  readonly nowMs: number;
}

/** Adds a guest with an empty, locked configuration, which its creation task fills in later. */
export function addGuest(cluster: SimCluster, { vmid, type, node, lock, pool, nowMs }: NewGuest): SimGuest {
  const guest: SimGuest = {
    vmid,
    type,
    identity: `${cluster.name}/${vmid}/${nowMs}`,
    name: '',
    tags: [],
    pool,
    template: false,
    protected: false,
    cores: 1,
    memoryBytes: 0,
    diskBytes: 0,
    onboot: false,
    description: null,
    osType: 'other',
    config: new Map(),
    pending: new Map(),
    snapshots: new Map(),
    averageCpu: 0.05 + (hashText(`${cluster.name}/${vmid}/busyness`) % 200) / 1000,
    loadSeed: hashText(`${cluster.name}/${vmid}/${nowMs}`) & 0x7fffffff,
    createdAtMs: nowMs,
    lock,
    status: 'stopped',
    startedAtMs: null,
    pid: 0,
    cpu: 0,
    usedMemoryBytes: 0,
    usedDiskBytes: 0,
    netInBytes: 0,
    netOutBytes: 0,
    diskReadBytes: 0,
    diskWriteBytes: 0,
    broadcast: null,
  };
  setConfig(cluster, guest, node, []);
  register(cluster, guest, nowMs);
  cluster.guests.set(vmid, guest);
  moveGuest(cluster, guest, node);
  return guest;
}

/** Replaces a guest's whole configuration, except for its `uid`. */
export function setConfig(
  cluster: SimCluster,
  guest: SimGuest,
  node: string,
  entries: Iterable<readonly [key: string, value: string]>,
): void {
  const registration = registrationIn(guest.config);
  guest.config.clear();
  for (const [key, value] of entries) {
    if (!setFieldBackedKey(guest, key, value)) guest.config.set(key, value);
  }
  setRegistration(guest.config, registration);
  refreshDerivedFields(guest, cluster.nodes.get(node)?.cores ?? 1);
}

/** Configuration keys that are stored as fields of `SimGuest` instead of in its `config`. */
export const fieldBackedKeys: ReadonlySet<string> = new Set(['lock', 'template']);

/** Sets one of {@link fieldBackedKeys}. Returns false for any other key. */
export function setFieldBackedKey(guest: SimGuest, key: string, value: string | null): boolean {
  if (key === 'lock') guest.lock = value;
  else if (key === 'template') guest.template = value === '1';
  else return false;
  return true;
}

/** Removes a guest's configuration, but not its volumes. */
export function removeGuest(cluster: SimCluster, guest: SimGuest): void {
  const node = cluster.store.guestNodes.get(guest.vmid);
  if (node !== undefined) cluster.guestsByNode.get(node)?.delete(guest);
  cluster.store.guestNodes.delete(guest.vmid);
  cluster.guests.delete(guest.vmid);
  cluster.formerVmids.add(guest.vmid);
}

/** Returns a random MAC address with Proxmox's prefix. */
export function newMac(random: Random): string {
  return `BC:24:11:${random
    .hex(6)
    .toUpperCase()
    .replace(/(..)(..)(..)/, '$1:$2:$3')}`;
}

export function newUuid(random: Random): string {
  return uuidFrom(random.hex(32));
}

/** Returns a UUID that is derived from the VMID and a label. */
export function uuidOf(vmid: number, label: string): string {
  return uuidFrom(createHash('sha1').update(`${label}/${vmid}`).digest('hex'));
}

function uuidFrom(hex: string): string {
  return `${hex.slice(0, 8)}-${hex.slice(8, 12)}-4${hex.slice(13, 16)}-a${hex.slice(17, 20)}-${hex.slice(20, 32)}`;
}

/** Whether the guest agent is enabled in a VM's configuration. */
export function hasAgent({ config }: SimGuest): boolean {
  return parseOptions(config.get('agent') ?? '', 'enabled').get('enabled') === '1';
}
