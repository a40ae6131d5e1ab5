import * as z from 'zod';
import { parseResources } from '../../../pve/clusterResources.ts';
import { parseClusterStatus } from '../../../pve/clusterStatus.ts';
import {
  type PveHaGroup,
  type PveHaResource,
  type PveHaRule,
  pveHaGroup,
  pveHaResource,
  pveHaRule,
} from '../../../pve/haConfig.ts';
import { pveManagerStatus } from '../../../pve/managerStatus.ts';
import { isJsonObject, parsePveRows, pveFlag, pveNumber, pveText, type RawRow } from '../../../pve/values.ts';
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
  readonly lock: string | null;
  /** Configured memory. */
  readonly memoryBytes: number | null;
  readonly memoryUsedBytes: number | null;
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
  readonly storages: readonly StorageFacts[];
  readonly ha: HaFacts;
}

const storageRow = z.object({
  type: z.literal('storage'),
  storage: z.string().min(1),
  node: z.string().min(1),
  status: pveText,
  disk: pveNumber,
  maxdisk: pveNumber,
  shared: pveFlag,
  content: pveText,
  plugintype: pveText,
});

/** Proxmox reports the architecture only of nodes that are not x86. */
const isArmNode = (row: unknown): row is RawRow => isJsonObject(row) && row['host-arch'] === 'aarch64';

const storageConfigRow = z.object({ storage: z.string().min(1), sparse: pveFlag, pool: pveText });

/** Raw API responses; `undefined` for a list that could not be read. */
export interface RawFacts {
  readonly status: unknown;
  readonly resources: unknown;
  /** The storage configuration, which is read only when there is ZFS storage. */
  readonly storages: unknown;
  readonly haResources: unknown;
  readonly haGroups: unknown;
  readonly haRules: unknown;
  readonly managerStatus: unknown;
}

/** Returns whether a resource row is a ZFS storage, whose configuration determines whether disks reserve their space. */
export function isZfsStorage(row: unknown): boolean {
  const type = storageRow.safeParse(row).data?.plugintype;
  return type === 'zfspool' || type === 'zfs';
}

/** Parses the raw responses. Invalid rows are dropped. */
export function toClusterFacts(raw: RawFacts): ClusterFacts {
  const { rows: status } = parseClusterStatus(raw.status);
  const rows = asArray(raw.resources) ?? [];
  const resources = parseResources(rows);
  const nodeRows = new Map(resources.nodes.rows.map((row) => [row.node, row]));
  const armNodes = new Set(rows.filter(isArmNode).map(({ node }) => node));
  const members = status.filter((row) => row.type === 'node' && row.name !== null);
  const manager = raw.managerStatus === undefined ? null : pveManagerStatus.safeParse(raw.managerStatus);
  const nodeStates = manager?.success === true ? manager.data.manager_status.node_status : null;
  const groups = asArray(raw.haGroups);
  const rules = asArray(raw.haRules);
  const haResources = asArray(raw.haResources);
  const configs = new Map(
    parsePveRows(storageConfigRow, asArray(raw.storages) ?? []).rows.map((row) => [row.storage, row]),
  );
  return {
    quorate: toMembership(raw.status).isQuorate,
    nodes: members.map((row) => {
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
        isArm: armNodes.has(name),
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
          lock: row.lock,
          memoryBytes: row.maxmem,
          memoryUsedBytes: row.mem,
          cpus: row.maxcpu,
        },
      ]),
    ),
    storages: parsePveRows(storageRow, rows).rows.map((row) => ({
      storage: row.storage,
      node: row.node,
      available: row.status === 'available',
      type: row.plugintype,
      sparse: configs.get(row.storage)?.sparse === true,
      // `pool` names a dataset, such as `rpool/data`.
      zfsPool: row.plugintype === 'zfspool' ? (configs.get(row.storage)?.pool?.split('/')[0] ?? null) : null,
      freeBytes:
        row.maxdisk === null || row.maxdisk === 0 || row.disk === null ? null : row.maxdisk - row.disk,
      shared: row.shared === true,
      content: (row.content ?? '').split(',').filter((part) => part !== ''),
    })),
    ha: {
      resources: haResources === null ? null : parsePveRows(pveHaResource, haResources).rows,
      groups: groups === null ? null : parsePveRows(pveHaGroup, groups).rows,
      rules: rules === null ? null : parsePveRows(pveHaRule, rules).rows,
    },
  };
}

/** Returns whether a node has an Arm CPU. */
export function hasArmCpu({ nodes }: ClusterFacts, node: string): boolean {
  return nodes.some(({ name, isArm }) => name === node && isArm);
}

function asArray(value: unknown): readonly unknown[] | null {
  return Array.isArray(value) ? value : null;
}
