import { storageCapabilities } from '../../../../base/storageCapabilities.ts';
import type { PveClusterStatusRow } from '../../../../pve/clusterStatus.ts';
import type { PveHaGroup, PveHaResource, PveHaRule } from '../../../../pve/haConfig.ts';
import type { LiveResources } from '../../../../pve/liveResources.ts';
import type { PveManagerStatus } from '../../../../pve/managerStatus.ts';
import type { StorageRecord } from '../../../../pve/storageRecords.ts';
import type { PveRows } from '../../../../pve/values.ts';
import { toMembership } from './membership.ts';

/** Parses the live cluster state that plans and operations are checked against. */

/** The live state of a node. */
export interface NodeFacts {
  readonly name: string;
  /** `null`: not reported. */
  readonly online: boolean | null;
  /** Whether the node is in HA maintenance mode; `null` when the manager did not report it. */
  readonly maintenance: boolean | null;
  readonly memoryBytes: number | null;
  readonly memoryUsedBytes: number | null;
  /** Number of logical CPUs. */
  readonly cpus: number | null;
  readonly uptimeSeconds: number | null;
  readonly isArm: boolean;
}

export interface GuestFacts {
  readonly vmid: number;
  readonly kind: 'qemu' | 'lxc';
  readonly node: string | null;
  readonly name: string | null;
  readonly status: string | null;
  readonly template: boolean;
  /** `null` without a pool, or without `Pool.Audit` on it. */
  readonly pool: string | null;
  readonly lock: string | null;
  /** The state of its HA resource, if it has one. */
  readonly haState?: string | null | undefined;
  /** Configured memory. */
  readonly memoryBytes: number | null;
  readonly memoryUsedBytes: number | null;
  /** The size of its root disk. */
  readonly diskBytes?: number | null;
  /** Number of vCPUs. */
  readonly cpus: number | null;
}

/** A storage on one node. */
export interface StorageFacts {
  readonly storage: string;
  readonly node: string;
  readonly available: boolean;
  /**
   * `null` when the size is not reported or is 0. It includes the space that a file system reserves, unless it comes
   * from `ClusterProbe.factsWithFreeSpace`.
   */
  readonly freeBytes: number | null;
  /** Storage type, such as `lvmthin`; `null` when not reported. */
  readonly type: string | null;
  /** Whether ZFS thin provisioning is enabled. */
  readonly sparse: boolean;
  /** The local ZFS pool that holds it; `null` for other types, or when not reported. */
  readonly zfsPool: string | null;
  /** Its LVM thin pool as `vg/lv`, if that reports no usage, as a failed one does. */
  readonly emptyThinPool?: string;
  readonly shared: boolean;
  /** Content types, such as `images` and `rootdir`; empty when not reported. */
  readonly content: readonly string[];
}

/** HA configuration; `null` where it could not be read. */
export interface HaFacts {
  readonly resources: readonly PveHaResource[] | null;
  /** Empty on versions without groups. */
  readonly groups: readonly PveHaGroup[] | null;
  /** Empty on versions without rules. */
  readonly rules: readonly PveHaRule[] | null;
}

/** The live state of a cluster at one point in time. */
export interface ClusterFacts {
  /** `null` when not reported. A standalone node counts as quorate. */
  readonly quorate: boolean | null;
  readonly nodes: readonly NodeFacts[];
  readonly guests: ReadonlyMap<number, GuestFacts>;
  /** Whether the resource list had rows that may be guests but could not be parsed. */
  readonly hasMalformedGuests: boolean;
  readonly storages: readonly StorageFacts[];
  readonly ha: HaFacts;
}

/** The responses that the facts are built from. An optional one is `null` if it could not be read. */
export interface FactSources {
  readonly status: PveRows<PveClusterStatusRow>;
  readonly resources: LiveResources;
  /** The storage configuration, which is read only when there is ZFS storage. */
  readonly storages: readonly StorageRecord[] | null;
  readonly ha: HaFacts;
  readonly managerStatus: PveManagerStatus | null;
}

/** Joins the responses. */
export function toClusterFacts({
  status,
  resources,
  storages,
  ha,
  managerStatus,
}: FactSources): ClusterFacts {
  const nodeRows = new Map(resources.nodes.rows.map((row) => [row.node, row]));
  const members = status.rows.filter((row) => row.type === 'node' && row.name !== null);
  // The member whose row was dropped is still in the resource list.
  const unparsed = [...nodeRows.keys()]
    .filter((name) => status.dropped > 0 && !members.some((row) => row.name === name))
    .map((name) => ({ name, online: null }));
  const nodeStates = managerStatus?.manager_status.node_status ?? null;
  const configs = new Map(storages?.map((row) => [row.name, row]));
  return {
    quorate: toMembership(status).isQuorate,
    nodes: [...members, ...unparsed].map((row) => {
      const name = row.name ?? '';
      const load = nodeRows.get(name);
      return {
        name,
        online: row.online ?? (load?.status === null || load === undefined ? null : load.status === 'online'),
        maintenance: nodeStates === null ? null : nodeStates[name] === 'maintenance',
        memoryBytes: load?.maxmem ?? null,
        memoryUsedBytes: load?.mem ?? null,
        cpus: load?.maxcpu ?? null,
        uptimeSeconds: load?.uptime ?? null,
        isArm: resources.armNodes.has(name),
      };
    }),
    guests: new Map(
      resources.guests.rows.map((row) => [
        row.vmid,
        {
          vmid: row.vmid,
          kind: row.type,
          node: row.node,
          name: row.name,
          status: row.status,
          template: row.template === true,
          pool: row.pool,
          lock: row.lock,
          haState: row.hastate,
          memoryBytes: row.maxmem,
          diskBytes: row.maxdisk,
          memoryUsedBytes: row.mem,
          cpus: row.maxcpu,
        },
      ]),
    ),
    hasMalformedGuests: resources.guests.dropped + resources.untypedCount > 0,
    storages: resources.exactStorages.map((row) => ({
      storage: row.storage,
      node: row.node,
      available: row.status === 'available',
      type: row.plugintype,
      sparse: configs.get(row.storage)?.sparse === true,
      // `pool` names a dataset, such as `rpool/data`.
      zfsPool: row.plugintype === 'zfspool' ? (configs.get(row.storage)?.pool?.split('/')[0] ?? null) : null,
      ...(row.plugintype === 'lvmthin' &&
        row.disk === 0 && {
          emptyThinPool: `${configs.get(row.storage)?.vgname}/${configs.get(row.storage)?.thinpool}`,
        }),
      freeBytes:
        row.maxdisk === null || row.maxdisk === 0 || row.disk === null ? null : row.maxdisk - row.disk,
      shared: row.shared === true,
      content: (row.content ?? '').split(',').filter((part) => part !== ''),
    })),
    ha,
  };
}

/** Returns whether a node has an Arm CPU. */
export function hasArmCpu({ nodes }: ClusterFacts, node: string): boolean {
  return nodes.some(({ name, isArm }) => name === node && isArm);
}

/** Returns whether new volumes of a content type can be created on a storage now. */
export function acceptsNewVolumes(storage: StorageFacts, content: string): boolean {
  return storage.available && storage.content.includes(content) && storageCapabilities(storage).canAllocate;
}

/** Returns the requested state of a VMID's HA resource; `null` if it has none, and `undefined` if that is unknown. */
export function haStateOf({ ha }: ClusterFacts, vmid: number): string | null | undefined {
  if (ha.resources === null) return undefined;
  const resource = ha.resources.find(({ sid }) => sid.endsWith(`:${vmid}`));
  return resource === undefined ? null : (resource.state ?? 'started');
}
