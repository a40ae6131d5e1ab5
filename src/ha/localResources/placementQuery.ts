import type { GuestVolume } from '../../base/guestDisk.ts';
import type { Guest } from '../../contract/model/guests/guest.ts';
import type {
  GuestLocalResources,
  GuestStorage,
  NodeStorage,
} from '../../contract/model/guests/guestLocalResources.ts';
import type { GuestObstacle } from '../../contract/model/guests/startObstacle.ts';
import type { NodeCapabilities } from '../../contract/model/nodeCapabilities.ts';
import type { Reservations } from './reservations.ts';

/** The input and result types of `checkPlacement`, which checks whether a guest can run on a given node. */

/**
 * How a guest gets to the node:
 * - `create`: a plan creates it there, or changes it in place
 * - `recover`: HA starts it there after its own node has failed, so nothing can be copied
 * - `migrate`: it is migrated while running, which restarts a container
 * - `migrateStopped`: it is migrated while stopped
 */
export type PlacementMode = 'create' | 'recover' | 'migrate' | 'migrateStopped';

/** The requirements of a guest. An omitted requirement is not checked. */
export type GuestRequirements = Partial<Omit<GuestLocalResources, 'readAtMs' | 'replicatedTo'>>;

/** The guest to place. */
export interface PlacedGuest {
  readonly kind: Guest['kind'];
  readonly isTemplate?: boolean;
  /** Whether its QEMU process has stopped responding. */
  readonly isHung?: boolean;
  /** The memory that it will occupy, or `null` if that was not reported. */
  readonly memoryBytes?: number | null;
  /** `null` if its configuration has not been loaded. */
  readonly requirements: GuestRequirements | null;
  /** What it is known to lack for a start on its own node. */
  readonly obstacles?: readonly GuestObstacle[];
  /** The versions that a running VM uses, where they are known. */
  readonly running?: Readonly<Record<'machineVersion' | 'qemuVersion', string | undefined>> | null;
}

/** Why a Ceph storage serves no I/O, or probably none. */
export type CephOutage = 'blocked' | 'unresponsive';

/** A storage of a node. An omitted property is not checked. */
export interface PlacementStorage extends NodeStorage {
  readonly freeBytes?: number | null;
  /** Whether its ZFS pool or thin pool has stopped working. */
  readonly hasPoolFailed?: boolean;
  readonly cephOutage?: CephOutage | null;
  /** Whether ZFS thin provisioning is enabled. */
  readonly isSparse?: boolean;
  readonly content?: readonly string[];
}

/** Why a node that is still online is about to go down. */
export type PendingOutage = 'shuttingDown' | 'updating';

/** A node. A property that is `null` was not reported, and one that is omitted is not checked. */
export interface PlacementNode extends Partial<NodeCapabilities> {
  readonly name: string;
  readonly isOnline?: boolean | null;
  readonly isInMaintenance?: boolean | null;
  readonly outage?: PendingOutage | null;
  readonly storages?: readonly PlacementStorage[] | null;
  readonly uptimeSeconds?: number | null;
  /** A copy of the guest's cloud-init volume, which an HA recovery has left on this node. */
  readonly leftoverCloudInit?: string | null;
  /** The number of logical CPUs. */
  readonly cpuCount?: number | null;
  readonly maxMemoryBytes?: number | null;
  /** Includes the part of the ZFS cache that can be reclaimed for guests. */
  readonly freeMemoryBytes?: number | null;
}

/** The HA rules to check when the user chooses the target. A target that HA chooses already satisfies them. */
export interface HaConstraints {
  /** The label of the group or rule that sets the priorities. */
  readonly label: string;
  /** The allowed nodes with their priorities, or `null` if every node is allowed. */
  readonly priorities: ReadonlyMap<string, number> | null;
  /** Whether HA moves the guest back to a node with a higher priority. */
  readonly hasFailback: boolean;
  /** The resources that the guest is kept apart from, with their nodes. */
  readonly separatedResources: ReadonlyMap<string, string>;
}

/** A migration that puts all local volumes on one storage. The guest's requirements then list that storage instead. */
export interface StorageChange {
  readonly target: string;
  readonly sources: readonly GuestStorage[];
  readonly volumes: readonly GuestVolume[];
}

/** The input for checking whether a guest can run on, or move to, a node. */
export interface PlacementQuery {
  readonly mode: PlacementMode;
  readonly guest: PlacedGuest;
  /** The guest's current node, or `null` if it has none or it was not reported. */
  readonly source: PlacementNode | null;
  readonly target: PlacementNode;
  /** The cluster's nodes. A storage, bridge or mapping that none of them lists may be hidden from the token. */
  readonly nodes: readonly PlacementNode[];
  readonly storageChange?: StorageChange;
  readonly ha?: HaConstraints | null;
  /** The memory and space that earlier steps of the same plan will occupy. */
  readonly reserved?: Reservations;
  /** The time at which the source node fails, which is used to calculate a replica's age. */
  readonly failedAtMs?: number | null;
}

/** The requirement that a finding is about. */
export type PlacementTopic =
  | 'config'
  | 'nodeState'
  | 'guestState'
  | 'obstacle'
  | 'storage'
  | 'storageState'
  | 'storageContent'
  | 'storageSpace'
  | 'diskCopy'
  | 'volumeUse'
  | 'replicaData'
  | 'replica'
  | 'replicationJob'
  | 'localFile'
  | 'hostPath'
  | 'device'
  | 'mapping'
  | 'bridge'
  | 'vcpus'
  | 'cpu'
  | 'qemu'
  | 'nodeVersion'
  | 'otherReason'
  | 'memory'
  | 'haRule'
  | 'haFailback'
  | 'haPartner';

/** One result of the placement check. */
export interface PlacementFinding {
  readonly topic: PlacementTopic;
  /**
   * `blocker`: Proxmox will refuse or fail. `unknown`: an input is missing. `warning`: Proxmox will try, but the guest
   * or its neighbors may be harmed. `note`: a side effect.
   */
  readonly level: 'blocker' | 'unknown' | 'warning' | 'note';
  /** A complete sentence. */
  readonly text: string;
}

/** Creates a finding. */
export function finding(
  level: PlacementFinding['level'],
  topic: PlacementTopic,
  text: string,
): PlacementFinding {
  return { topic, level, text };
}

/**
 * Returns whether the token can see an object, so that its absence from a node's list is conclusive. Proxmox filters
 * these lists by privileges that are the same on all nodes. Always `true` in `create` mode, where a hidden object is as
 * unusable as a missing one. An obstacle is reported only with the privilege to see its object.
 */
export function isVisibleToToken(
  { mode, guest, nodes }: PlacementQuery,
  name: string,
  isListed: (node: PlacementNode) => boolean,
): boolean {
  return (
    mode === 'create' ||
    nodes.some(isListed) ||
    guest.obstacles?.some((known) => known.name === name) === true
  );
}
