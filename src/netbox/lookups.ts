import { hostOf } from './addressObjects.ts';
import { isSameName } from './hostNames.ts';
import { linkedId, type NotedKind } from './identities.ts';
import { type NetBoxKind, pluginKinds } from './kinds.ts';
import { isListNeeded } from './nestedObjects.ts';
import { assigneeOf, fieldOf, memoryOf, type ActualObjects, textOf } from './present.ts';
import type { SubjectMatching } from './subjectMatching.ts';
import type { WantedObject, WantedObjects } from './wanted.ts';

/** Decides which further NetBox objects a comparison has to read. */
/**
 * Returns the IDs of the NetBox clusters that are synced, are linked by the plugin, or have the name of a desired
 * cluster.
 */
export function clusterIds(wanted: WantedObjects, actual: ActualObjects): number[] {
  const clusters = wanted.ofKind('cluster');
  const linked = new Set(linkedIds('cluster', wanted, actual));
  return actual
    .all('cluster')
    .filter(
      (object) =>
        memoryOf(object) !== null ||
        linked.has(object.id) ||
        clusters.some(({ label }) => isSameName(label, textOf(object, 'name'))),
    )
    .map(({ id }) => id);
}

/** Returns the IDs that the plugin links to clusters or nodes that are not tracked yet. */
export function linkedIds(
  kind: 'cluster' | 'device',
  wanted: WantedObjects,
  actual: ActualObjects,
): number[] {
  return unnoted(kind, wanted, actual).flatMap(
    ({ memory }) => linkedId(kind, memory?.id ?? '', wanted, actual) ?? [],
  );
}

/** Returns the IDs of the objects that are matched or await an adoption decision. */
export function matchedIds(kind: NotedKind, wanted: WantedObjects, subjects: SubjectMatching): number[] {
  return wanted.ofKind(kind).flatMap(({ key }) => {
    const match = subjects.of(key);
    return 'object' in match ? [match.object.id] : [];
  });
}

/** Returns the desired objects without a tracked match so far. Users may have entered them anywhere, under any name. */
export function unidentified(
  kind: NotedKind,
  wanted: WantedObjects,
  subjects: SubjectMatching,
): WantedObject[] {
  return wanted.ofKind(kind).filter(({ key }) => {
    const match = subjects.of(key);
    return match.state !== 'found' || match.answered !== undefined || memoryOf(match.object) === null;
  });
}

/** Returns the IDs of unread devices or VMs whose addresses or interfaces match a desired object. */
export function hintedIds(
  kind: 'device' | 'vm',
  wanted: WantedObjects,
  actual: ActualObjects,
  subjects: SubjectMatching,
): number[] {
  const owners = unidentified(kind, wanted, subjects).flatMap((object) => [
    ...subjects.hintedOwners(object),
    ...subjects.evidence.ownersOf(object.identity?.hosts ?? []),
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
export function unnoted(kind: NotedKind, wanted: WantedObjects, actual: ActualObjects): WantedObject[] {
  const noted = new Set(actual.all(kind).map((object) => memoryOf(object)?.id));
  return wanted.ofKind(kind).filter(({ memory }) => !noted.has(memory?.id));
}

/**
 * Whether manufacturers, sites, platforms and cluster types must be read. Only new objects and overwritten fields
 * refer to them.
 */
export function namesNewThings(
  wanted: WantedObjects,
  actual: ActualObjects,
  subjects: SubjectMatching,
): boolean {
  return (
    (['cluster', 'device', 'vm'] as const).some((kind) => unidentified(kind, wanted, subjects).length > 0) ||
    isListNeeded('deviceType', wanted, actual) ||
    wanted.ofKind('vm').some(({ fields }) => fields.platform?.upkeep === 'always')
  );
}

/** Returns the desired addresses that have not been found on their device or VM. */
export function addressesToQuery(
  wanted: WantedObjects,
  actual: ActualObjects,
  subjects: SubjectMatching,
): WantedObject[] {
  const placed = new Set(
    actual.all('ipAddress').map((address) => {
      const owner = assigneeOf(address);
      return `${hostOf(textOf(address, 'address'))} ${owner?.kind} ${owner?.id}`;
    }),
  );
  return wanted.ofKind('ipAddress').filter(({ key, fields }) => {
    const match = subjects.of(wanted.subjectOf(key));
    return (
      !('object' in match) ||
      !placed.has(`${hostOf(String(fields.address?.value))} ${match.object.kind} ${match.object.id}`)
    );
  });
}

/**
 * The owner kind of each plugin record that belongs to a NetBox object. The other records belong to a Proxmox
 * endpoint.
 */
const recordOwners: Partial<Record<NetBoxKind, NotedKind>> = {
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
export function recordKindsToQuery(wanted: WantedObjects, actual: ActualObjects): NetBoxKind[] {
  if (wanted.ofKind('pluginCluster').length === 0) return [];
  const hasClusters = clusterIds(wanted, actual).length > 0 || actual.wasRequested('vmInterface');
  const mayBeThere = (owner: NotedKind | undefined): boolean =>
    owner === undefined || hasClusters || (owner !== 'cluster' && actual.all(owner).length > 0);
  // The backup list is the longest, and is not needed if the Proxmox token cannot list backups.
  const seesBackups =
    wanted.ofKind('backup').length > 0 ||
    wanted.ofKind('pluginCluster').some(({ whole }) => whole.includes('backup'));
  return pluginKinds.filter(
    (kind) => !actual.wasRequested(kind) && mayBeThere(recordOwners[kind]) && (kind !== 'backup' || seesBackups),
  );
}

/** For each kind of part: its owner's kind, the owner's count field, and the part's owner field. */
const counts = {
  disk: { ownerKind: 'vm', count: 'virtual_disk_count', owner: 'virtual_machine' },
  vmInterface: { ownerKind: 'vm', count: 'interface_count', owner: 'virtual_machine' },
  deviceInterface: { ownerKind: 'device', count: 'interface_count', owner: 'device' },
} as const satisfies Partial<Record<NetBoxKind, unknown>>;

/** Returns the IDs of the owners that have more parts than were read, because some parts lack the sync tag. */
export function ownersOfUnreadParts(
  kind: keyof typeof counts,
  owners: Readonly<Record<'device' | 'vm', readonly number[]>>,
  actual: ActualObjects,
): number[] {
  const { ownerKind, count, owner } = counts[kind];
  const read = new Map<unknown, number>();
  for (const part of actual.all(kind)) {
    const id = fieldOf(part, owner);
    read.set(id, (read.get(id) ?? 0) + 1);
  }
  return owners[ownerKind].filter(
    (id) => Number(actual.get(ownerKind, id)?.row[count]) > (read.get(id) ?? 0),
  );
}
