import { type ActualObjects, assigneeOf, fieldOf, sourceInfoOf, textOf } from './actual.ts';
import { hostOf } from './desired/addressObjects.ts';
import type { DesiredObject, DesiredObjects } from './desired/desired.ts';
import { isSameName } from './desired/hostNames.ts';
import { isListNeeded } from './desired/nestedObjects.ts';
import { type NetBoxKind, pluginKinds } from './kinds.ts';
import { linkedId, type TrackedKind } from './matching/identityIndex.ts';
import type { ObjectMatches } from './matching/objectMatches.ts';

/** Determines which additional objects must be fetched from NetBox to compare it with Proxmox. */

/**
 * Returns the IDs of the NetBox clusters that are synced, are linked by the plugin, or have the name of a desired
 * cluster.
 */
export function clusterIds(desired: DesiredObjects, actual: ActualObjects): number[] {
  const clusters = desired.listByKind('cluster');
  const linked = new Set(linkedIds('cluster', desired, actual));
  return actual
    .all('cluster')
    .filter(
      (object) =>
        sourceInfoOf(object) !== null ||
        linked.has(object.id) ||
        clusters.some(({ label }) => isSameName(label, textOf(object, 'name'))),
    )
    .map(({ id }) => id);
}

/** Returns the IDs that the plugin links to clusters or nodes that are not tracked yet. */
export function linkedIds(
  kind: 'cluster' | 'device',
  desired: DesiredObjects,
  actual: ActualObjects,
): number[] {
  return findUntracked(kind, desired, actual).flatMap(
    ({ sourceInfo }) => linkedId(kind, sourceInfo?.id ?? '', desired, actual) ?? [],
  );
}

/** Returns the IDs of the objects that are matched or await an adoption decision. */
export function matchedIds(
  kind: TrackedKind,
  desired: DesiredObjects,
  objectMatches: ObjectMatches,
): number[] {
  return desired.listByKind(kind).flatMap(({ key }) => {
    const match = objectMatches.get(key);
    return 'object' in match ? [match.object.id] : [];
  });
}

/**
 * Returns the desired objects that are not yet matched to a previously synced NetBox object. A user may have created them in NetBox under any name and in any cluster.
 */
export function findUnidentified(
  kind: TrackedKind,
  desired: DesiredObjects,
  objectMatches: ObjectMatches,
): DesiredObject[] {
  return desired.listByKind(kind).filter(({ key }) => {
    const match = objectMatches.get(key);
    return (
      match.state !== 'found' || match.adoptionOrigin !== undefined || sourceInfoOf(match.object) === null
    );
  });
}

/** Returns the IDs of devices or VMs that are not loaded yet and whose addresses or interfaces match a desired object. */
export function inferredOwnerIds(
  kind: 'device' | 'vm',
  desired: DesiredObjects,
  actual: ActualObjects,
  objectMatches: ObjectMatches,
): number[] {
  const owners = findUnidentified(kind, desired, objectMatches).flatMap((object) => [
    ...objectMatches.inferredOwners(object),
    ...objectMatches.matchIndex.ownersOf(object.identity?.hosts ?? []),
  ]);
  return [
    ...new Set(
      owners
        .filter((owner) => owner.kind === kind && actual.get(kind, owner.id) === undefined)
        .map(({ id }) => id),
    ),
  ];
}

/** Returns the desired objects that no source info in NetBox refers to. */
export function findUntracked(
  kind: TrackedKind,
  desired: DesiredObjects,
  actual: ActualObjects,
): DesiredObject[] {
  const tracked = new Set(actual.all(kind).map((object) => sourceInfoOf(object)?.id));
  return desired.listByKind(kind).filter(({ sourceInfo }) => !tracked.has(sourceInfo?.id));
}

/**
 * Whether manufacturers, sites, platforms and cluster types must be read. Only new objects and overwritten fields
 * refer to them.
 */
export function needsReferenceLists(
  desired: DesiredObjects,
  actual: ActualObjects,
  objectMatches: ObjectMatches,
): boolean {
  return (
    (['cluster', 'device', 'vm'] as const).some(
      (kind) => findUnidentified(kind, desired, objectMatches).length > 0,
    ) ||
    isListNeeded('deviceType', desired, actual) ||
    desired.listByKind('vm').some(({ fields }) => fields.platform?.updatePolicy === 'always')
  );
}

/** Returns the desired addresses that have not been found on their device or VM. */
export function addressesToQuery(
  desired: DesiredObjects,
  actual: ActualObjects,
  objectMatches: ObjectMatches,
): DesiredObject[] {
  const assigned = new Set(
    actual.all('ipAddress').map((address) => {
      const owner = assigneeOf(address);
      return `${hostOf(textOf(address, 'address'))} ${owner?.kind} ${owner?.id}`;
    }),
  );
  return desired.listByKind('ipAddress').filter(({ key, fields }) => {
    const match = objectMatches.get(desired.subjectOf(key));
    return (
      !('object' in match) ||
      !assigned.has(`${hostOf(String(fields.address?.value))} ${match.object.kind} ${match.object.id}`)
    );
  });
}

/**
 * The owner kind of each plugin record that belongs to a NetBox object. The other records belong to a Proxmox
 * endpoint.
 */
const recordOwners: Partial<Record<NetBoxKind, TrackedKind>> = {
  clusterState: 'cluster',
  pluginStorage: 'cluster',
  deviceState: 'device',
  vmState: 'vm',
  cloudInit: 'vm',
  diskState: 'vm',
  vmInterfaceState: 'vm',
  guestInterface: 'vm',
  guestAddress: 'vm',
  snapshot: 'vm',
  backup: 'vm',
  task: 'vm',
  replication: 'vm',
};

/** Returns the kinds of plugin records that have not been requested yet. Kinds whose owners do not exist are skipped. */
export function recordKindsToQuery(desired: DesiredObjects, actual: ActualObjects): NetBoxKind[] {
  if (desired.listByKind('pluginCluster').length === 0) return [];
  const hasClusters = clusterIds(desired, actual).length > 0 || actual.wasRequested('vmInterface');
  const mayExist = (owner: TrackedKind | undefined): boolean =>
    owner === undefined || hasClusters || (owner !== 'cluster' && actual.all(owner).length > 0);
  // The backup list is the longest, and is not needed if the Proxmox token cannot list backups.
  const canListBackups =
    desired.listByKind('backup').length > 0 ||
    desired.listByKind('pluginCluster').some(({ completeKinds }) => completeKinds.includes('backup'));
  return pluginKinds.filter(
    (kind) =>
      !actual.wasRequested(kind) && mayExist(recordOwners[kind]) && (kind !== 'backup' || canListBackups),
  );
}

/** For each kind of part: its owner's kind, the owner's count field, and the part's owner field. */
const partCountFields = {
  disk: { ownerKind: 'vm', count: 'virtual_disk_count', owner: 'virtual_machine' },
  vmInterface: { ownerKind: 'vm', count: 'interface_count', owner: 'virtual_machine' },
  deviceInterface: { ownerKind: 'device', count: 'interface_count', owner: 'device' },
} as const satisfies Partial<Record<NetBoxKind, unknown>>;

/** Returns the IDs of the owners that have more parts than were read, because some parts lack the sync tag. */
export function ownersOfUnloadedParts(
  kind: keyof typeof partCountFields,
  owners: Readonly<Record<'device' | 'vm', readonly number[]>>,
  actual: ActualObjects,
): number[] {
  const { ownerKind, count, owner } = partCountFields[kind];
  const loadedCounts = new Map<unknown, number>();
  for (const part of actual.all(kind)) {
    const id = fieldOf(part, owner);
    loadedCounts.set(id, (loadedCounts.get(id) ?? 0) + 1);
  }
  return owners[ownerKind].filter(
    (id) => Number(actual.get(ownerKind, id)?.row[count]) > (loadedCounts.get(id) ?? 0),
  );
}
