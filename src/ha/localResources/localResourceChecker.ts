import type { Guest } from '../../contract/model/guests/guest.ts';
import type { GuestLocalResources } from '../../contract/model/guests/guestLocalResources.ts';
import { type GuestObstacle, obstaclesByGuest } from '../../contract/model/guests/startObstacle.ts';
import type { ClusterNode } from '../../contract/model/node.ts';
import { usedMemoryBytes } from '../../contract/model/nodeMemory.ts';
import type { ClusterStorage } from '../../contract/model/storage/storage.ts';
import { freeBytesOf, hasFailedPool } from '../../contract/model/storage/storageRisk.ts';
import type { ClusterSnapshot } from '../prediction/clusterSnapshot.ts';
import { shuttingDownNodeNames } from '../prediction/clusterSnapshot.ts';
import { guestsBySid } from '../prediction/guestIds.ts';
import { checkObstacles } from './checkObstacles.ts';
import { checkPlacement, type PlacementVerdict, toVerdict } from './checkPlacement.ts';
import { dataLossMs, isLocalDisk } from './checkReplicas.ts';
import { expectedMemoryBytes } from './expectedMemory.ts';
import type {
  GuestRequirements,
  PendingOutage,
  PlacementMode,
  PlacementNode,
  PlacementQuery,
  PlacementStorage,
} from './placementQuery.ts';
import type { Reservations } from './reservations.ts';
import { reserveTarget } from './reserveTarget.ts';

type CheckedSnapshot = Pick<ClusterSnapshot, 'guests' | 'nodes' | 'storages'> &
  Partial<Pick<ClusterSnapshot, 'cluster'>>;

/**
 * Runs the placement check on the records of a snapshot, for the nodes that HA selects. The HA manager ignores these
 * requirements during placement and finds out only when the start or migration fails.
 */
export class LocalResourceChecker {
  readonly #guests: ReadonlyMap<string, Guest>;
  readonly #hungVms: readonly number[];
  readonly #obstacles: ReadonlyMap<number, readonly GuestObstacle[]>;
  readonly #nodes: readonly PlacementNode[];
  readonly #nodeByName: ReadonlyMap<string | null, PlacementNode>;
  /** When each node failed, or the time of the snapshot for a node that is still online. */
  readonly #failedAtMs: ReadonlyMap<string | null, number | null>;

  constructor({ cluster, guests, nodes, storages = [] }: CheckedSnapshot) {
    this.#guests = guestsBySid(guests);
    this.#hungVms = cluster?.checks?.hungVms ?? [];
    this.#obstacles = obstaclesByGuest(cluster?.checks?.startObstacles);
    const shuttingDown = shuttingDownNodeNames({ nodes });
    const outageOf = (name: string): PendingOutage | null =>
      shuttingDown.includes(name) ? 'shuttingDown' : name === cluster?.updatingNode ? 'updating' : null;
    this.#nodes = nodes.map((node) => ({ ...toPlacementNode(node, storages), outage: outageOf(node.name) }));
    this.#nodeByName = new Map(this.#nodes.map((node) => [node.name, node]));
    const nowMs = cluster?.freshness.lastSuccessMs ?? null;
    this.#failedAtMs = new Map(nodes.map((node) => [node.name, node.offlineSinceMs ?? nowMs]));
  }

  /** Returns the guest of an HA resource. */
  readonly guestOf = (sid: string): Guest | undefined => this.#guests.get(sid);

  /** Returns whether a guest's configuration has been loaded. */
  isConfigLoaded(sid: string): boolean {
    return (this.#guests.get(sid)?.localResources ?? null) !== null;
  }

  /** Checks whether a guest could start on a node after its current node has failed. */
  start(sid: string, node: string): PlacementVerdict {
    return check(this.#query('recover', sid, node));
  }

  /** Returns whether a guest can start on no other node, but could if its disks were on shared storage. */
  isBoundByDisks(sid: string): boolean {
    const queries = this.#nodes
      .filter(({ name }) => name !== this.#guests.get(sid)?.node)
      .map(({ name }) => this.#query('recover', sid, name));
    const isBlocked = (query: PlacementQuery): boolean => check(query).isPossible === false;
    return queries.every(isBlocked) && !queries.map(withoutLocalDisks).every(isBlocked);
  }

  /** Returns the age of the replica that a guest would start from on a node, or `null` if it has no known age. */
  dataLossMs(sid: string, node: string): number | null {
    return dataLossMs(this.#query('recover', sid, node));
  }

  /**
   * Checks whether HA could migrate a running guest to a node: a VM live, a container with a restart.
   *
   * @param reserved the memory and space reserved by earlier migrations. This one is added unless it is blocked.
   */
  move(sid: string, node: string, reserved?: Reservations): PlacementVerdict {
    const query = this.#query('migrate', sid, node);
    if (reserved === undefined) return check(query);
    const verdict = check({ ...query, reserved });
    if (verdict.isPossible !== false) reserveTarget(reserved, query);
    return verdict;
  }

  #query(mode: PlacementMode, sid: string, node: string): PlacementQuery {
    const guest = this.#guests.get(sid);
    return {
      mode,
      guest: {
        kind: guest?.kind ?? 'unknown',
        isTemplate: guest?.template ?? false,
        isHung: guest !== undefined && this.#hungVms.includes(guest.vmid),
        obstacles: this.#obstacles.get(guest?.vmid ?? 0) ?? [],
        memoryBytes: guest === undefined ? null : expectedMemoryBytes(guest),
        requirements: guest?.localResources == null ? null : toGuestRequirements(guest.localResources),
      },
      source: this.#nodeByName.get(guest?.node ?? null) ?? null,
      target: this.#nodeByName.get(node) ?? { name: node, storages: null },
      nodes: this.#nodes,
      failedAtMs: this.#failedAtMs.get(guest?.node ?? null) ?? null,
    };
  }
}

function check(query: PlacementQuery): PlacementVerdict {
  const isInPlace = query.source === query.target && query.guest.requirements !== null;
  return toVerdict(isInPlace ? checkObstacles(query) : checkPlacement(query));
}

function withoutLocalDisks(query: PlacementQuery): PlacementQuery {
  const { requirements } = query.guest;
  const storages = requirements?.storages?.filter((storage) => !isLocalDisk(storage)) ?? [];
  return { ...query, guest: { ...query.guest, requirements: { ...requirements, storages } } };
}

/** An older server reports only the targets of replication jobs, so it is unknown whether their copies are complete. */
function toGuestRequirements(localResources: GuestLocalResources): GuestRequirements {
  if (localResources.replicas !== null || localResources.replicatedTo === null) return localResources;
  const unreported = { jobId: '', isEnabled: true, isReported: false, lastSyncMs: null, failCount: null };
  return {
    ...localResources,
    replicas: localResources.replicatedTo.map((target) => ({ ...unreported, target })),
  };
}

function toPlacementNode(node: ClusterNode, usage: readonly ClusterStorage[]): PlacementNode {
  const { name, storages, capabilities, maxCpu, maxMemoryBytes } = node;
  const usedBytes = usedMemoryBytes(node);
  const local = new Map(usage.flatMap((storage) => (storage.node === name ? [[storage.name, storage]] : [])));
  return {
    name,
    ...capabilities,
    storages: storages?.map((storage) => ({ ...storage, ...stateOf(local.get(storage.name)) })) ?? null,
    cpuCount: maxCpu,
    uptimeSeconds: node.uptimeSeconds,
    maxMemoryBytes,
    freeMemoryBytes: usedBytes === null || maxMemoryBytes === null ? null : maxMemoryBytes - usedBytes,
  };
}

function stateOf(storage: ClusterStorage | undefined): Partial<PlacementStorage> {
  if (storage === undefined) return {};
  if (hasFailedPool(storage)) return { available: false, hasPoolFailed: true };
  return { freeBytes: freeBytesOf(storage) };
}
