import type { SimCeph, SimOsd } from './cephModel.ts';
import type { SimCluster, SimNode } from './model.ts';
import { createRandom, hashText } from './random.ts';
import type { SimStorage } from './storage.ts';

/**
 * A hyper-converged Ceph cluster with one copy per host. Each placement group is assigned to specific OSDs, which
 * determine its state. This is deliberately independent of the product's prediction logic.
 */

/** The layout of a Ceph cluster. By default, it tolerates as many node failures as Corosync, up to two. */
export interface CephSpec {
  readonly nodes?: readonly string[];
  readonly monitors?: readonly string[];
  readonly size?: number;
  readonly minSize?: number;
}

const osdsPerNode = 2;

/**
 * Builds the Ceph cluster for the RBD storages that are not external (no `monhost`). Returns `null` if there are none.
 */
export function buildCeph(
  spec: CephSpec,
  storages: readonly SimStorage[],
  clusterNodes: readonly string[],
): SimCeph | null {
  const poolNames = new Set(
    storages
      .filter(({ type, configuration }) => type === 'rbd' && configuration.monhost === undefined)
      .map(({ configuration }) => String(configuration.pool ?? 'rbd')),
  );
  if (poolNames.size === 0) return null;
  const nodes = spec.nodes ?? clusterNodes;
  const size = spec.size ?? Math.min(nodes.length, nodes.length < 5 ? 3 : 4);
  const minSize = spec.minSize ?? (size > 2 ? 2 : 1);
  return {
    nodes,
    monitors: spec.monitors ?? nodes.slice(0, nodes.length < 5 ? 3 : 5),
    osds: nodes.flatMap((node, index) =>
      Array.from({ length: osdsPerNode }, (_, offset) => ({
        id: index * osdsPerNode + offset,
        node,
        isStopped: false,
        isRecovering: false,
        downSinceMs: null,
        isOut: false,
      })),
    ),
    pools: ['.mgr', ...poolNames].map((name, index) => ({
      ...(index === 0 ? { application: 'mgr', pgCount: 1 } : { application: 'rbd', pgCount: 128 }),
      id: index + 1,
      name,
      size,
      minSize,
    })),
    stoppedMonitors: [],
    areManagersStopped: false,
    manager: { node: (spec.monitors ?? nodes)[0] ?? '', lostAtMs: null },
    flags: [],
    checks: [],
  };
}

function isRunning(node: SimNode | undefined): boolean {
  return node?.power === 'on' && !node.isolated;
}

export function isOsdUp({ nodes }: SimCluster, { node, isStopped }: SimOsd): boolean {
  return !isStopped && isRunning(nodes.get(node));
}

/** `mon_osd_down_out_interval`. The speed factor does not apply, so that a demo's outage stays as it was staged. */
const markOutMs = 600_000;
/** `mon_osd_min_in_ratio`: below this share of OSDs, Ceph marks no more out. */
const minInRatio = 0.75;
/** `mon_mgr_beacon_grace`. */
const managerFailoverSeconds = 30;

/** Marks OSDs out and in, and replaces a lost manager. */
export function stepCeph(cluster: SimCluster, nowMs: number): void {
  const { ceph, nodes, timings } = cluster;
  if (ceph === null) return;
  const [standby] = monitorQuorum(cluster, ceph);
  const canMarkOut = (): boolean =>
    standby !== undefined &&
    !ceph.flags.includes('noout') &&
    ceph.osds.filter(({ isOut }) => !isOut).length >= minInRatio * ceph.osds.length;
  for (const osd of ceph.osds) {
    osd.downSinceMs = isOsdUp(cluster, osd) ? null : (osd.downSinceMs ?? nowMs);
    osd.isOut = nowMs - (osd.downSinceMs ?? nowMs) >= markOutMs && (osd.isOut || canMarkOut());
  }
  const { node } = ceph.manager;
  const lostAtMs = isRunning(nodes.get(node)) ? null : (ceph.manager.lostAtMs ?? nowMs);
  const isReplaced =
    standby !== undefined && nowMs - (lostAtMs ?? nowMs) >= managerFailoverSeconds * timings.secondMs;
  ceph.manager = isReplaced ? { node: standby, lostAtMs: null } : { node, lostAtMs };
}

/** Returns the placement groups as the manager last reported them. */
export function reportedPlacementGroups(cluster: SimCluster, ceph: SimCeph): SimPlacementGroup[] {
  const { lostAtMs } = ceph.manager;
  return lostAtMs === null
    ? placementGroups(cluster, ceph)
    : placementGroups(cluster, ceph, ({ downSinceMs }) => (downSinceMs ?? lostAtMs) >= lostAtMs);
}

/** Returns the monitors that form a quorum, or none if they have no majority. */
export function monitorQuorum({ nodes }: SimCluster, { monitors, stoppedMonitors }: SimCeph): string[] {
  const running = monitors.filter((name) => !stoppedMonitors.includes(name) && isRunning(nodes.get(name)));
  return running.length > monitors.length / 2 ? running : [];
}

export interface SimPlacementGroup {
  /** Such as `2.1f`. */
  readonly id: string;
  readonly state: string;
  /** The OSDs that serve it. */
  readonly acting: readonly number[];
}

const placements = new WeakMap<SimCeph, Map<string, readonly SimOsd[]>>();

/** Returns one OSD for each host, in an order that is pseudo-random and stable, as in CRUSH. */
function placementOf(ceph: SimCeph, pgId: string): readonly SimOsd[] {
  const placementsByPg = placements.get(ceph) ?? new Map<string, readonly SimOsd[]>();
  placements.set(ceph, placementsByPg);
  const cached = placementsByPg.get(pgId);
  if (cached !== undefined) return cached;
  const random = createRandom(hashText(pgId));
  const ranked = ceph.osds.map((osd) => ({ osd, rank: random.next() })).sort((a, b) => a.rank - b.rank);
  const placement = ranked
    .map(({ osd }) => osd)
    .filter((osd, index, all) => all.findIndex(({ node }) => node === osd.node) === index);
  placementsByPg.set(pgId, placement);
  return placement;
}

/** Returns all placement groups. The copies of an OSD that is out are replaced at once. */
export function placementGroups(
  cluster: SimCluster,
  ceph: SimCeph,
  isUp = (osd: SimOsd): boolean => isOsdUp(cluster, osd),
): SimPlacementGroup[] {
  return ceph.pools.flatMap(({ id: poolId, pgCount, size, minSize }) =>
    Array.from({ length: pgCount }, (_, index) => {
      const id = `${poolId}.${index.toString(16)}`;
      const acting = placementOf(ceph, id)
        .flatMap((osd) =>
          osd.isOut ? (ceph.osds.find(({ node, isOut }) => node === osd.node && !isOut) ?? []) : osd,
        )
        .slice(0, size)
        .filter(isUp);
      return { id, state: pgState(acting, size, minSize), acting: acting.map((osd) => osd.id) };
    }),
  );
}

function pgState(acting: readonly SimOsd[], size: number, minSize: number): string {
  if (acting.length === 0) return 'stale+undersized+degraded+peered';
  if (acting.length < minSize) return 'undersized+degraded+peered';
  const recovery = acting.some(({ isRecovering }) => isRecovering) ? '+recovery_wait' : '';
  if (acting.length < size) return `active${recovery}+undersized+degraded`;
  return recovery === '' ? 'active+clean' : `active${recovery}+degraded`;
}
