import { gib, hourMs } from '../../base/units.ts';
import { storeBackup } from './backups.ts';
import { broadcastOf } from './broadcast.ts';
import { refreshDerivedFields } from './guestConfig.ts';
import { uuidOf } from './guestLifecycle.ts';
import type { GuestType } from './guestType.ts';
import { register } from './guestUid.ts';
import { bootReadBytes, refreshGuest } from './load.ts';
import type { HaResource, SimCluster, SimGuest } from './model.ts';
import { formatSize } from './propertyString.ts';
import type { Random } from './random.ts';
import { createSnapshot } from './snapshots.ts';
import { defaultFormat, fileName, type Volume } from './volumes.ts';

/** Builds a simulated guest from its description. */

/** The description of a simulated guest. Omitted fields get defaults. */
export interface GuestSpec {
  readonly vmid: number;
  readonly type?: GuestType;
  readonly name: string;
  readonly node: string;
  readonly cores?: number;
  readonly memoryGib?: number;
  readonly diskGib?: number;
  readonly storage?: string;
  readonly tags?: readonly string[];
  readonly pool?: string;
  readonly template?: boolean;
  /** The cloud-init user. Setting it also adds a cloud-init drive. */
  readonly cloudInitUser?: string;
  /** The cloud-init user's public keys. */
  readonly sshKeys?: readonly string[];
  /** The VLAN tag of its NIC. */
  readonly vlan?: number;
  /** Whether the VM has a serial port, which a terminal console requires. */
  readonly serial?: boolean;
  /** An image in its CD drive, such as `local:iso/debian.iso`. */
  readonly iso?: string;
  /** Protection against removal. */
  readonly protected?: boolean;
  /** `running` when absent. */
  readonly status?: string;
  readonly lock?: string;
  readonly onboot?: boolean;
  readonly description?: string;
  readonly osType?: string;
  readonly averageCpu?: number;
  /** The guest was created after the last run of the backup job, so it has no backup yet. */
  readonly isNew?: boolean;
  /** How long ago it was created. Default: between six weeks and two years. */
  readonly ageHours?: number;
  /** A VM's CPU type. */
  readonly cpuType?: string;
  /** The bridge or VNet of its NIC. Default: `vmbr0`. */
  readonly bridge?: string;
  /** A VM's second disk, which belongs to another VMID. `suffix` ends its name, as in `disk-0`. */
  readonly foreignDisk?: { readonly storage: string; readonly owner: number; readonly suffix: string };
  /** The size of a disk that was detached from the guest, and remains on its storage. */
  readonly detachedDiskGib?: number;
  /** A deleted guest that had the same VMID, and the storage that still has its backup. */
  readonly predecessor?: { readonly name: string; readonly type: GuestType; readonly storage: string };
  /** Snapshots, the oldest first. */
  readonly snapshots?: readonly {
    readonly name: string;
    readonly description: string;
    readonly hoursAgo: number;
  }[];
  /** HA resource settings; absent for a guest without HA. */
  readonly ha?: Omit<HaResource, 'sid'>;
}

/** Builds a guest that has existed for a while, with its configuration and volumes. */
export function buildGuest(spec: GuestSpec, cluster: SimCluster, random: Random, nowMs: number): SimGuest {
  const type = spec.type ?? 'qemu';
  const status = spec.template === true ? 'stopped' : (spec.status ?? 'running');
  const isRunning = status !== 'stopped';
  const startedAtMs = isRunning
    ? nowMs - random.between(1, 900) * hourMs - random.between(0, 3599) * 1000
    : null;
  const diskBytes = (spec.diskGib ?? (type === 'qemu' ? 32 : 8)) * gib;
  const guest: SimGuest = {
    vmid: spec.vmid,
    type,
    identity: `${cluster.name}/${spec.vmid}`,
    config: new Map(),
    pending: new Map(),
    snapshots: new Map(),
    name: spec.name,
    tags: spec.tags ?? [],
    pool: spec.pool ?? null,
    template: spec.template === true,
    protected: false,
    cores: spec.cores ?? 2,
    memoryBytes: (spec.memoryGib ?? 4) * gib,
    diskBytes,
    onboot: spec.onboot ?? isRunning,
    description: spec.description ?? null,
    osType: spec.osType ?? (type === 'qemu' ? 'l26' : 'debian'),
    averageCpu: spec.averageCpu ?? 0.05 + 0.3 * random.next(),
    loadSeed: random.between(1, 0x7ffffff0),
    createdAtMs: nowMs - (spec.ageHours ?? random.between(1000, 20_000)) * hourMs,
    lock: spec.lock ?? null,
    status,
    startedAtMs,
    pid: isRunning ? random.between(1500, 3_900_000) : 0,
    cpu: 0,
    usedMemoryBytes: 0,
    usedDiskBytes: type === 'lxc' && isRunning ? Math.floor(diskBytes * (0.1 + 0.5 * random.next())) : 0,
    netInBytes: 0,
    netOutBytes: 0,
    diskReadBytes: isRunning ? bootReadBytes : 0,
    diskWriteBytes: 0,
    broadcast: null,
  };
  const storage = spec.storage ?? 'local-zfs';
  const prefix = guest.template ? 'base' : 'vm';
  const { volid } = addVolume(cluster, guest, storage, spec.node, prefix, 'disk-0', guest.diskBytes);
  for (const [key, value] of defaultConfig(cluster, guest, volid, spec.bridge)) guest.config.set(key, value);
  register(cluster, guest, guest.createdAtMs);
  if (spec.serial === true) guest.config.set('serial0', 'socket');
  if (spec.cloudInitUser !== undefined) {
    const { volid: drive } = addVolume(cluster, guest, storage, spec.node, 'vm', 'cloudinit', 4 * 1024 ** 2);
    guest.config.set('ide2', `${drive},media=cdrom`);
    guest.config.set('ciuser', spec.cloudInitUser);
    guest.config.set('ipconfig0', 'ip=dhcp');
  }
  if (spec.sshKeys !== undefined)
    guest.config.set('sshkeys', encodeURIComponent(`${spec.sshKeys.join('\n')}\n`));
  if (spec.vlan !== undefined) guest.config.set('net0', `${guest.config.get('net0')},tag=${spec.vlan}`);
  if (spec.cpuType !== undefined) guest.config.set('cpu', spec.cpuType);
  if (spec.foreignDisk !== undefined) {
    const { storage: location, owner, suffix } = spec.foreignDisk;
    const disk = addVolume(cluster, { ...guest, vmid: owner }, location, spec.node, 'vm', suffix, diskBytes);
    guest.config.set('scsi1', `${disk.volid},backup=0,size=${formatSize(diskBytes)}`);
  }
  if (spec.detachedDiskGib !== undefined) {
    const disk = addVolume(cluster, guest, storage, spec.node, 'vm', 'disk-1', spec.detachedDiskGib * gib);
    guest.config.set('unused0', disk.volid);
  }
  addPredecessorBackup(cluster, guest, spec, volid);
  if (spec.iso !== undefined) guest.config.set('ide2', `${spec.iso},media=cdrom`);
  if (spec.protected === true) guest.config.set('protection', '1');
  for (const { name, description, hoursAgo } of spec.snapshots ?? []) {
    const takenAtSeconds = Math.floor((nowMs - hoursAgo * hourMs) / 1000);
    createSnapshot(guest, name, { takenAtSeconds, description, includesMemory: false });
  }
  refreshDerivedFields(guest, cluster.nodes.get(spec.node)?.cores ?? 1);
  refreshGuest(guest, nowMs, startedAtMs === null ? 0 : nowMs - startedAtMs);
  guest.broadcast = broadcastOf(guest, cluster.release, nowMs);
  return guest;
}

function addPredecessorBackup(
  cluster: SimCluster,
  guest: SimGuest,
  { predecessor, node }: GuestSpec,
  volid: string,
): void {
  if (predecessor === undefined) return;
  const { name, type, storage } = predecessor;
  const earlier = { ...guest, name, type, createdAtMs: guest.createdAtMs - 5_000 * hourMs };
  // The MAC address and the UUIDs derive from the VMID, and must differ from the current guest's.
  const config = new Map(defaultConfig(cluster, { ...earlier, vmid: guest.vmid + 0x800000 }, volid));
  storeBackup(cluster, {
    guest: { ...earlier, config, identity: `${guest.identity}/predecessor` },
    node,
    storage,
    startedMs: guest.createdAtMs - 48 * hourMs,
    sizeBytes: gib,
    notes: name,
    isProtected: false,
  });
}

/** Adds an existing volume that is half full. */
function addVolume(
  cluster: SimCluster,
  guest: SimGuest,
  storageName: string,
  node: string,
  prefix: 'base' | 'vm',
  suffix: string,
  sizeBytes: number,
): Volume {
  const storage = cluster.volumes.storage(storageName);
  if (storage === undefined)
    throw new Error(`Guest ${guest.vmid} uses the undefined storage '${storageName}'.`);
  const volume: Volume = {
    volid: `${storageName}:${fileName(storage, guest.type, guest.vmid, prefix, suffix)}`,
    storage: storageName,
    node: storage.shared ? '' : node,
    content: guest.type === 'qemu' ? 'images' : 'rootdir',
    format: defaultFormat(storage, guest.type),
    vmid: guest.vmid,
    ctime: Math.floor(guest.createdAtMs / 1000),
    parent: null,
    sizeBytes,
    allocatedBytes: Math.floor(sizeBytes / 2),
  };
  cluster.volumes.put(volume);
  return volume;
}

/** Returns the configuration that Proxmox's creation wizard would write. */
function defaultConfig(
  cluster: SimCluster,
  guest: SimGuest,
  volid: string,
  bridge = 'vmbr0',
): [key: string, value: string][] {
  const { qemu } = cluster.release;
  const megabytes = String(Math.round(guest.memoryBytes / 1024 ** 2));
  const size = formatSize(guest.diskBytes);
  const serial = (cluster.position * 0x10000 + guest.vmid) % 0x1000000;
  const mac = `BC:24:11:${serial.toString(16).padStart(6, '0').toUpperCase().match(/../g)?.join(':')}`;
  const common: [string, string][] = [
    ['cores', String(guest.cores)],
    ['onboot', guest.onboot ? '1' : '0'],
  ];
  if (guest.tags.length > 0) common.push(['tags', guest.tags.join(';')]);
  if (guest.description !== null) common.push(['description', guest.description]);
  if (guest.type === 'lxc')
    return [
      ...common,
      ['arch', 'amd64'],
      ['hostname', guest.name],
      ['memory', megabytes],
      ['swap', '512'],
      ['ostype', guest.osType],
      ['unprivileged', '1'],
      ['features', 'nesting=1'],
      ['rootfs', `${volid},size=${size}`],
      ['net0', `name=eth0,bridge=${bridge},firewall=1,hwaddr=${mac},ip=dhcp,type=veth`],
    ];
  return [
    ...common,
    ['name', guest.name],
    ['memory', megabytes],
    ['sockets', '1'],
    ['numa', '0'],
    ['cpu', 'x86-64-v2-AES'],
    ['ostype', guest.osType],
    ['agent', '1'],
    ['scsihw', 'virtio-scsi-single'],
    ['boot', 'order=scsi0;net0'],
    ['scsi0', `${volid},iothread=1,size=${size}`],
    ['net0', `virtio=${mac},bridge=${bridge},firewall=1`],
    ['meta', `creation-qemu=${qemu},ctime=${Math.floor(guest.createdAtMs / 1000)}`],
    ['smbios1', `uuid=${uuidOf(guest.vmid, 'smbios')}`],
    ['vmgenid', uuidOf(guest.vmid, 'genid')],
  ];
}
