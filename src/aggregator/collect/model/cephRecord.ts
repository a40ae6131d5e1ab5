import type { ClusterNode } from '../../../contract/model/node.ts';
import type { Ceph, CephOsdGroup, CephStatus, CephStorage } from '../../../contract/model/storage/ceph.ts';
import type { ClusterStorage } from '../../../contract/model/storage/storage.ts';
import { mayHoldDisks } from '../../../contract/model/storage/storageRisk.ts';
import {
  hostOfAddress,
  type PveCephDaemon,
  type PveCephFilesystem,
  type PveCephPool,
  type PveCephStorage,
  type PveOsd,
} from '../../../pve/ceph/cephLayout.ts';
import type { PveCephStatus } from '../../../pve/ceph/cephStatus.ts';
import { defaultCrushRules, type PveCrushRules } from '../../../pve/ceph/crushRules.ts';

/** Builds a cluster's Ceph record from Proxmox's responses. */

/** Why a request returned no data. `notInstalled`: Ceph is not set up. `connection`: Proxmox itself was unreachable. */
export interface CephFailure {
  readonly kind: 'notInstalled' | 'forbidden' | 'unsupported' | 'timeout' | 'connection' | 'error';
  readonly error: string;
}

export type CephResult<T> = { readonly value: T } | CephFailure;

/** The parsed responses, by the name of their part. */
export interface CephValues {
  readonly status: PveCephStatus;
  readonly storages: readonly PveCephStorage[];
  readonly osds: readonly PveOsd[];
  readonly pools: readonly PveCephPool[];
  readonly monitors: readonly PveCephDaemon[];
  readonly crush: PveCrushRules;
  readonly filesystems: readonly PveCephFilesystem[];
  readonly metadataServers: readonly PveCephDaemon[];
  readonly osdHosts: ReadonlyMap<number, string>;
}
export type CephPart = keyof CephValues;

export interface CephInput {
  /** The last value of each part that has ever been read. */
  readonly values: Partial<CephValues>;
  /** The parts whose last request failed. */
  readonly failures: Partial<Record<CephPart, CephFailure>>;
  /** Whether the OSD list was read before the current status. */
  readonly isOsdListStale: boolean;
  readonly isStatusOutdated: boolean;
  /** Whether the first responses are overdue. */
  readonly isOverdue: boolean;
  readonly storages: readonly Pick<ClusterStorage, 'name' | 'type' | 'content'>[];
  readonly nodes: readonly Pick<ClusterNode, 'name' | 'ip'>[];
}

const optionalParts = [
  'storages',
  'osds',
  'pools',
  'monitors',
  'crush',
  'filesystems',
  'metadataServers',
] as const;

/** Returns whether a storage is provided by Ceph. */
export function isCephStorage({ type }: Pick<ClusterStorage, 'type'>): boolean {
  return type === 'rbd' || type === 'cephfs';
}

/** Returns the node that a Ceph host name refers to, or `null` if there is none. */
export function findNodeByHost(nodes: CephInput['nodes'], host: string | null | undefined): string | null {
  const shortName = host?.split('.')[0]?.toLowerCase();
  return nodes.find(({ name }) => name.toLowerCase() === shortName)?.name ?? null;
}

/** Returns the name of the CRUSH host bucket of an OSD. It is the node's name unless an operator has changed it. */
export function crushHostOf({ buckets }: PveOsd): string | undefined {
  return buckets.findLast(({ type }) => type === 'host')?.name;
}

export function buildCeph(input: CephInput): Ceph {
  const { values, failures, nodes } = input;
  const { status, pools, metadataServers } = values;
  // If this Proxmox version has no API for the CRUSH map, only Ceph's default rule is known.
  const rules = values.crush ?? (failures.crush?.kind === 'unsupported' ? defaultCrushRules : undefined);
  const needsMetadataServers =
    input.storages.some(({ type }) => type === 'cephfs') && failures.metadataServers?.kind !== 'unsupported';
  return {
    state: computeCephState(input),
    error: failures.status?.error ?? null,
    storages: input.storages.map((storage) => buildStorage(storage, input)),
    status: status === undefined ? null : buildStatus(status, values),
    monitors: buildMonitors(input),
    osds: buildOsdGroups(input),
    pools:
      pools?.map(({ name, type, size, minSize, pgCount, applications, ruleName }) => ({
        name,
        type,
        size,
        minSize,
        pgCount,
        ruleName,
        applications: [...applications],
        rule: rules?.get(ruleName ?? '')?.slice() ?? null,
      })) ?? null,
    metadataServers:
      metadataServers
        ?.filter(({ state }) => state?.startsWith('up:'))
        .map(({ host, state }) => ({
          node: findNodeByHost(nodes, host) ?? host,
          isStandby: state?.includes('standby') === true,
        })) ?? (needsMetadataServers ? null : []),
    readErrors: optionalParts.flatMap((part) => {
      const failure = failures[part];
      return failure === undefined ? [] : { part, error: failure.error };
    }),
  };
}

function computeCephState({
  values,
  failures: { status: failure },
  isOverdue,
  isStatusOutdated,
}: CephInput): Ceph['state'] {
  if (failure === undefined && values.status === undefined) return isOverdue ? 'pending' : 'notLoaded';
  if (failure === undefined) return isStatusOutdated ? 'pending' : 'read';
  if (failure.kind === 'forbidden') return 'forbidden';
  // If Ceph was read before, `notInstalled` means that the nodes that run it are offline, which counts as a failure.
  return failure.kind === 'notInstalled' && values.status === undefined ? 'notInstalled' : 'failed';
}

function buildStorage(storage: CephInput['storages'][number], input: CephInput): CephStorage {
  const { storages, filesystems = [] } = input.values;
  const options = storages?.find(({ name }) => name === storage.name);
  const type = storage.type === 'cephfs' ? 'cephfs' : 'rbd';
  const matchingFilesystems = filesystems.filter(({ name }) => name === (options?.filesystem ?? name));
  const pools =
    type === 'rbd'
      ? options?.pools
      : matchingFilesystems.length === 1
        ? matchingFilesystems[0]?.pools
        : undefined;
  return {
    name: storage.name,
    type,
    isExternal: options === undefined ? null : isExternal(options, input),
    holdsDisks: mayHoldDisks(storage),
    pools: pools?.slice() ?? null,
  };
}

/**
 * Whether a storage uses an external Ceph cluster. Storages from before Proxmox VE 5.1 list the cluster's own monitors
 * in `monhost`.
 */
function isExternal({ monitorHosts }: PveCephStorage, { values, nodes }: CephInput): boolean {
  const monitors = values.status?.monitors ?? values.monitors ?? [];
  const ownHosts = new Set(monitors.flatMap(({ address }) => (address ? hostOfAddress(address) : [])));
  const isClusterHost = (host: string): boolean =>
    ownHosts.has(host) ||
    (monitors.length > 0 && (nodes.some(({ ip }) => ip === host) || findNodeByHost(nodes, host) !== null));
  return monitorHosts.length > 0 && !monitorHosts.some(isClusterHost);
}

function buildStatus(
  status: PveCephStatus,
  { pools = [], filesystems = [] }: CephInput['values'],
): CephStatus {
  const { health, osdCount, osdsUp, osdsIn, isStretchMode } = status;
  return {
    health,
    osdCount,
    osdsUp,
    osdsIn,
    isStretchMode,
    flags: [...status.flags],
    pgs: status.pgs?.slice() ?? null,
    checks: status.checks.map(
      ({ code, severity, message, isMuted, flags, pgIds, poolNames, filesystemNames }) => {
        const pgPools = pgIds.flatMap(
          (pgId) => pools.find(({ id }) => id === Number.parseInt(pgId, 10))?.name ?? [],
        );
        const filesystemPools = filesystems.flatMap((fs) =>
          filesystemNames.includes(fs.name) ? fs.pools : [],
        );
        return {
          code,
          severity,
          message,
          isMuted,
          flags: [...flags],
          pools: [...new Set([...poolNames, ...pgPools, ...filesystemPools])].sort(),
          listedPgs: pgPools.length,
        };
      },
    ),
  };
}

function buildMonitors({ values: { status, monitors }, nodes }: CephInput): Ceph['monitors'] {
  return (
    (status?.monitors ?? monitors)?.map(({ name, address }) => {
      const host = monitors?.find((monitor) => monitor.name === name)?.host ?? null;
      const nodeByAddress = nodes.find(({ ip }) => address !== null && ip === hostOfAddress(address));
      return {
        name,
        node: findNodeByHost(nodes, host ?? name) ?? nodeByAddress?.name ?? host ?? (monitors ? name : null),
        isInQuorum: status?.quorumNames?.includes(name) ?? null,
      };
    }) ?? null
  );
}

function buildOsdGroups(input: CephInput): CephOsdGroup[] | null {
  const osds = currentOsds(input);
  if (osds === null) return null;
  const groups = new Map<string, CephOsdGroup>();
  for (const osd of osds) {
    const { id, isUp, isIn, deviceClass, buckets } = osd;
    const host = input.values.osdHosts?.get(id) ?? null;
    const node = findNodeByHost(input.nodes, crushHostOf(osd)) ?? findNodeByHost(input.nodes, host) ?? host;
    const key = JSON.stringify([node, deviceClass, buckets]);
    const group: CephOsdGroup = groups.get(key) ?? {
      node,
      deviceClass,
      buckets: [...buckets],
      up: 0,
      down: 0,
      draining: 0,
    };
    groups.set(key, group);
    if (isIn) group[isUp ? 'up' : 'down'] += 1;
    else if (isUp) group.draining += 1;
    const list = isIn ? 'downIds' : 'outIds';
    if (!isUp) group[list] = [...(group[list] ?? []), id].sort((a, b) => a - b);
  }
  return [...groups.values()];
}

/**
 * Returns the OSDs, or `null` if an older list cannot be reconciled with the status. Proxmox needs a manager to list
 * OSDs, but the status names the ones that are down even without it.
 */
function currentOsds({ values: { status, osds }, isOsdListStale }: CephInput): readonly PveOsd[] | null {
  if (osds === undefined || (osds.length === 0 && status?.osdCount !== 0)) return null;
  if (status === undefined || !isOsdListStale) return osds;
  const down = new Set(status.checks.find(({ code }) => code === 'OSD_DOWN')?.osdIds);
  const updated = osds.map((osd) => (osd.isIn ? { ...osd, isUp: !down.has(osd.id) } : osd));
  const upCount = new Set(updated.filter(({ isUp }) => isUp).map(({ id }) => id)).size;
  return upCount === status.osdsUp ? updated : null;
}
