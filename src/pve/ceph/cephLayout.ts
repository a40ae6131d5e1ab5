import type { StorageRecord } from '../storageRecords.ts';
import { isJsonObject, readFlag, readNonEmptyText, readNumber, readText } from '../values.ts';
import { parseEveryRow } from './cephStatus.ts';

/** Parsers for the lists below `/nodes/{node}/ceph`. Each returns `null` if the response is malformed. */

export interface CrushBucket {
  readonly type: string;
  readonly name: string;
}

export interface PveOsd {
  readonly id: number;
  readonly isUp: boolean;
  /** Whether CRUSH places data on it: it is in, and has a weight. */
  readonly isIn: boolean;
  readonly deviceClass: string | null;
  /** Its CRUSH buckets, from the root down. An OSD below several roots is listed once for each. */
  readonly buckets: readonly CrushBucket[];
}

const maxTreeDepth = 16;

/** Parses the tree of `GET /nodes/{node}/ceph/osd`. */
export function parseOsdTree(data: unknown): PveOsd[] | null {
  if (!isJsonObject(data) || !isJsonObject(data.root)) return null;
  return parseChildren(data.root.children, []);
}

function parseChildren(children: unknown, buckets: readonly CrushBucket[]): PveOsd[] | null {
  if (!Array.isArray(children) || buckets.length > maxTreeDepth) return null;
  const osds: PveOsd[] = [];
  for (const child of children) {
    if (!isJsonObject(child)) return null;
    const id = readNumber(child.id);
    const name = readNonEmptyText(child.name);
    const type = readNonEmptyText(child.type);
    if (id === null || name === null || type === null) return null;
    if (type === 'osd') {
      const status = readNonEmptyText(child.status);
      if (status === null) return null;
      osds.push({
        id,
        isUp: status === 'up',
        isIn:
          readFlag(child.in) !== false &&
          readNumber(child.reweight) !== 0 &&
          readNumber(child.crush_weight) !== 0,
        deviceClass: readNonEmptyText(child.device_class),
        buckets,
      });
      continue;
    }
    const nested = parseChildren(child.children ?? [], [...buckets, { type, name }]);
    if (nested === null) return null;
    osds.push(...nested);
  }
  return osds;
}

export interface PveCephPool {
  readonly id: number | null;
  readonly name: string;
  readonly type: 'replicated' | 'erasure' | 'unknown';
  readonly size: number | null;
  readonly minSize: number | null;
  readonly pgCount: number | null;
  readonly applications: readonly string[];
  readonly ruleName: string | null;
}

/** Parses `GET /nodes/{node}/ceph/pool`. */
export function parseCephPools(data: unknown): PveCephPool[] | null {
  return parseEveryRow(data, (row): PveCephPool | null => {
    const name = readNonEmptyText(row.pool_name);
    if (name === null) return null;
    return {
      id: readNumber(row.pool),
      name,
      type: row.type === 'replicated' || row.type === 'erasure' ? row.type : 'unknown',
      size: readNumber(row.size),
      minSize: readNumber(row.min_size),
      pgCount: readNumber(row.pg_num),
      applications: isJsonObject(row.application_metadata)
        ? Object.keys(row.application_metadata).sort()
        : [],
      ruleName: readNonEmptyText(row.crush_rule_name),
    };
  });
}

/** A monitor or a metadata server. */
export interface PveCephDaemon {
  readonly name: string;
  readonly host: string | null;
  readonly address: string | null;
  /** For a metadata server: `up:active`, `up:standby`, `stopped`, … */
  readonly state: string | null;
}

/** Parses `GET /nodes/{node}/ceph/mon` and `…/mds`. Proxmox lists the monitors even if they have no quorum. */
export function parseCephDaemons(data: unknown): PveCephDaemon[] | null {
  return parseEveryRow(data, (row) => {
    const name = readNonEmptyText(row.name);
    return name === null
      ? null
      : { name, host: readNonEmptyText(row.host), address: readText(row.addr), state: readText(row.state) };
  });
}

export interface PveCephFilesystem {
  readonly name: string;
  readonly pools: readonly string[];
}

/** Parses `GET /nodes/{node}/ceph/fs`. Proxmox VE 8 lists only the first data pool. */
export function parseCephFilesystems(data: unknown): PveCephFilesystem[] | null {
  return parseEveryRow(data, (row) => {
    const name = readNonEmptyText(row.name);
    const dataPools: unknown[] = Array.isArray(row.data_pools) ? row.data_pools : [row.data_pool];
    const pools = [row.metadata_pool, ...dataPools].map(readNonEmptyText);
    return name !== null && pools.every((pool) => pool !== null) ? { name, pools } : null;
  });
}

/** Parses the host name of each OSD, by ID, from `GET /cluster/ceph/metadata`. */
export function parseOsdHosts(data: unknown): ReadonlyMap<number, string> | null {
  if (!isJsonObject(data) || !Array.isArray(data.osd)) return null;
  return new Map(
    data.osd.filter(isJsonObject).flatMap((row) => {
      const id = readNumber(row.id);
      const host = readNonEmptyText(row.hostname);
      return id === null || host === null ? [] : [[id, host] as const];
    }),
  );
}

/** The Ceph options of a storage. */
export interface PveCephStorage {
  readonly name: string;
  /** The monitors of an external cluster. Empty if the storage uses the cluster's own `ceph.conf`. */
  readonly monitorHosts: readonly string[];
  /** For RBD: its pool, and its data pool if it has one. */
  readonly pools: readonly string[];
  readonly filesystem: string | null;
}

/** Returns the Ceph options of the storages that use Ceph. */
export function cephStoragesOf(storages: readonly StorageRecord[]): PveCephStorage[] {
  return storages.flatMap((row) => {
    const { name } = row;
    if (row.type !== 'rbd' && row.type !== 'cephfs') return [];
    const dataPool = readNonEmptyText(row['data-pool']);
    return {
      name,
      monitorHosts: (row.monhost ?? '')
        .split(/[\s,;]+/)
        .filter((host) => host !== '')
        .map(hostOfAddress),
      pools: [readNonEmptyText(row.pool) ?? 'rbd', ...(dataPool === null ? [] : [dataPool])],
      filesystem: readNonEmptyText(row['fs-name']),
    };
  });
}

/** Returns the host of a monitor address such as `10.0.0.1:6789/0`, `[fd00::1]:6789` or `fd00::1`. */
export function hostOfAddress(address: string): string {
  const bare = address.replace(/^\[?v[12]:/, '').toLowerCase();
  return /^\[([^\]]+)\]/.exec(bare)?.[1] ?? /^([^:]+):\d+(?:\/\d+)?\]?$/.exec(bare)?.[1] ?? bare;
}
