import type { Cluster } from '../../contract/model/cluster.ts';
import type { Guest } from '../../contract/model/guests/guest.ts';
import type { StartObstacle } from '../../contract/model/guests/startObstacle.ts';
import type { ClusterNode } from '../../contract/model/node.ts';
import type { CephStorage } from '../../contract/model/storage/ceph.ts';
import { unthawedVmidsOf } from '../../contract/model/storage/failedThaw.ts';
import type { ClusterStorage } from '../../contract/model/storage/storage.ts';
import { hasFailedPool, mayHoldDisks } from '../../contract/model/storage/storageRisk.ts';
import type { StateView } from '../../contract/stateView.ts';
import { formatNames } from '../../ha/checks/formatNames.ts';
import { blockedState, internalCephStorages } from './cephStates.ts';
import { guestStateMessages as messages } from './guestStateMessages.ts';
import { isNodeOffline, isNotReporting } from './nodeStates.ts';
import { type OwnStatuses, ownStatuses } from './ownStatuses.ts';
import { stateView } from './states.ts';

/** The conditions of a cluster under which the status that Proxmox reports for a guest is misleading. */
export interface GuestConditions {
  /** The storages with guest disks whose I/O hangs, and those for which that is likely. */
  readonly blockedStorages: readonly string[];
  readonly unresponsiveStorages: readonly string[];
  /** The local storages whose pool has stopped working. */
  readonly failedStorages: readonly Pick<ClusterStorage, 'name' | 'node' | 'zfsPool'>[];
  /** The storages with guest disks that a node cannot reach, although it reaches others. */
  readonly unavailableStorages: readonly Pick<ClusterStorage, 'name' | 'node'>[];
  /** The thin pools that have no space left for data or metadata. */
  readonly fullThinPools: readonly Pick<ClusterStorage, 'name' | 'node'>[];
  /** The online nodes whose guest statuses are old. */
  readonly staleNodes: readonly string[];
  /** What the nodes outside a partition with quorum report themselves. */
  readonly ownStatuses: OwnStatuses;
  /** The VMs whose QEMU process is not responding. */
  readonly hungVms: readonly number[];
  /** What guests lack for their next start. */
  readonly startObstacles: readonly StartObstacle[];
  /** The guests that a backup keeps frozen. */
  readonly frozenByBackup: readonly number[];
  /** The guests that a failed backup froze and did not resume. They may be frozen for as long as they are locked. */
  readonly notResumed: readonly number[];
  /** The VMs that a backup could not thaw. Proxmox unlocks them all the same. */
  readonly notThawed: readonly number[];
}

export const normalConditions: GuestConditions = {
  blockedStorages: [],
  unresponsiveStorages: [],
  failedStorages: [],
  unavailableStorages: [],
  fullThinPools: [],
  staleNodes: [],
  ownStatuses: {},
  hungVms: [],
  startObstacles: [],
  frozenByBackup: [],
  notResumed: [],
  notThawed: [],
};

/** Returns the current conditions of a cluster. */
export function guestConditions(
  cluster: Pick<Cluster, 'ceph' | 'checks' | 'backups' | 'failedBackups'> | undefined,
  nodes: readonly ClusterNode[],
  clusterStorages: readonly ClusterStorage[],
): GuestConditions {
  const ceph = cluster?.ceph ?? null;
  const offline = nodes.filter(isNodeOffline).map(({ name }) => name);
  const reporting = new Set(
    nodes.flatMap(({ name, online, storages }) =>
      online && storages?.some(({ available }) => available) ? name : [],
    ),
  );
  const namesOf = (storages: readonly CephStorage[] = []): string[] =>
    storages.filter(({ holdsDisks }) => holdsDisks).map(({ name }) => name);
  return {
    blockedStorages: ceph === null ? [] : namesOf(blockedState(ceph, offline)?.storages),
    unresponsiveStorages: ceph?.isUnresponsive === true ? namesOf(internalCephStorages(ceph)) : [],
    failedStorages: clusterStorages
      .filter((storage) => hasFailedPool(storage) && mayHoldDisks(storage))
      .map(({ name, node, zfsPool }) => ({ name, node, zfsPool })),
    unavailableStorages: clusterStorages
      .filter(mayHoldDisks)
      .flatMap(({ name, unresponsiveNodes }) =>
        unresponsiveNodes.filter((node) => reporting.has(node)).map((node) => ({ name, node })),
      ),
    fullThinPools: clusterStorages
      .filter(
        ({ type, usedRatio, metadataRatio }) =>
          type === 'lvmthin' && Math.max(usedRatio ?? 0, metadataRatio ?? 0) >= 1,
      )
      .map(({ name, node }) => ({ name, node })),
    staleNodes: nodes
      .filter(isNotReporting)
      .map(({ name }) => name)
      .sort(),
    ownStatuses: ownStatuses(nodes),
    hungVms: cluster?.checks?.hungVms ?? [],
    startObstacles: cluster?.checks?.startObstacles ?? [],
    frozenByBackup: cluster?.backups?.stalled.flatMap(({ frozenVmid }) => frozenVmid ?? []) ?? [],
    notResumed: cluster?.failedBackups?.flatMap(({ frozenVmid }) => frozenVmid ?? []) ?? [],
    notThawed: unthawedVmidsOf(cluster),
  };
}

/** Whether the state of a guest depends on where its disks are. */
export function hasHungStorage({
  blockedStorages,
  unresponsiveStorages,
  failedStorages,
  unavailableStorages,
}: GuestConditions): boolean {
  return (
    blockedStorages.length +
      unresponsiveStorages.length +
      failedStorages.length +
      unavailableStorages.length >
    0
  );
}

/** Returns the state that a guest has while it runs, or `null` if neither a backup nor a storage blocks it. */
export function frozenState(guest: Guest | undefined, conditions: GuestConditions): StateView | null {
  if (guest === undefined) return null;
  if (conditions.frozenByBackup.includes(guest.vmid))
    return stateView(
      messages.frozen,
      'fail',
      'error',
      messages.backupFreezeExplanation(),
      messages.backupFreezeNextStep(),
    );
  const storageState = hasHungStorage(conditions)
    ? (failedPoolState(guest, conditions) ??
      cephOutageState(guest, conditions) ??
      unavailableStorageState(guest, conditions))
    : null;
  if (storageState !== null || !mayBeLeftFrozen(guest, conditions)) return storageState;
  return stateView(
    messages.mayBeFrozen,
    'warn',
    'warning',
    messages.backupFreezeExplanation(),
    messages.backupFreezeNextStep(),
  );
}

/** Whether a backup that has ended may have left a guest frozen. */
export function mayBeLeftFrozen({ vmid, lock }: Guest, { notResumed, notThawed }: GuestConditions): boolean {
  return notThawed.includes(vmid) || (lock != null && notResumed.includes(vmid));
}

function unavailableStorageState(guest: Guest, { unavailableStorages }: GuestConditions): StateView | null {
  const used = diskStorages(guest).filter((storage) =>
    unavailableStorages.some(({ name, node }) => name === storage && node === guest.node),
  );
  if (used.length === 0) return null;
  const explanation = messages.storageUnavailableExplanation({ storages: formatNames(used) });
  return stateView(
    messages.mayBeFrozen,
    'warn',
    'warning',
    explanation,
    messages.storageUnavailableNextStep(),
  );
}

function failedPoolState(guest: Guest, { failedStorages }: GuestConditions): StateView | null {
  const failed = failedStorages.filter(({ node }) => node === guest.node).map(({ name }) => name);
  if (failed.length === 0) return null;
  if (guest.localResources === null)
    return stateView(
      messages.mayBeFrozen,
      'warn',
      'warning',
      messages.poolUseUnknownExplanation(),
      messages.poolFailedNextStep(),
    );
  const used = diskStorages(guest).filter((name) => failed.includes(name));
  if (used.length === 0) return null;
  const explanation = messages.poolFailedExplanation({ storages: formatNames(used) });
  return stateView(messages.frozen, 'fail', 'error', explanation, messages.poolFailedNextStep());
}

function cephOutageState(guest: Guest, conditions: GuestConditions): StateView | null {
  if (conditions.blockedStorages.length + conditions.unresponsiveStorages.length === 0) return null;
  const mayBeFrozen = (explanation: string): StateView =>
    stateView(messages.mayBeFrozen, 'warn', 'warning', explanation, messages.frozenNextStep());
  // A storage without a name stands for those that the token cannot see.
  if (guest.localResources === null || conditions.blockedStorages.includes(''))
    return mayBeFrozen(messages.disksUnknownExplanation());
  const used = diskStorages(guest);
  const blocked = conditions.blockedStorages.filter((name) => used.includes(name));
  if (blocked.length > 0)
    return stateView(
      messages.frozen,
      'fail',
      'error',
      messages.frozenExplanation({ storages: formatNames(blocked) }),
      messages.frozenNextStep(),
    );
  return conditions.unresponsiveStorages.some((name) => used.includes(name))
    ? mayBeFrozen(messages.cephUnresponsiveExplanation())
    : null;
}

/** Returns the storages that hold a guest's disks. The list is empty until its configuration has been loaded. */
export function diskStorages({ localResources }: Guest): string[] {
  return (localResources?.storages ?? []).filter(({ use }) => use === 'disk').map(({ name }) => name);
}
