import { hostOf } from './addressObjects.ts';
import { isSameName } from './hostNames.ts';
import { linkedId, type NotedKind } from './identities.ts';
import { type NetBoxKind, pluginKinds } from './kinds.ts';
import { isListNeeded } from './nestedObjects.ts';
import { assigneeOf, fieldOf, memoryOf, type PresentObjects, textOf } from './present.ts';
import type { SubjectMatching } from './subjectMatching.ts';
import type { WantedObject, WantedObjects } from './wanted.ts';

/** Numbers of the clusters in NetBox that may be ours: noted so, linked by the plugin, or of the same name. */
export function clusterIds(wanted: WantedObjects, present: PresentObjects): number[] {
  const clusters = wanted.ofKind('cluster');
  const linked = new Set(linkedIds('cluster', wanted, present));
  return present
    .all('cluster')
    .filter(
      (object) =>
        memoryOf(object) !== null ||
        linked.has(object.id) ||
        clusters.some(({ label }) => isSameName(label, textOf(object, 'name'))),
    )
    .map(({ id }) => id);
}

/** Numbers of the clusters or devices that the plugin links to those which are not noted so far. */
export function linkedIds(
  kind: 'cluster' | 'device',
  wanted: WantedObjects,
  present: PresentObjects,
): number[] {
  return unnoted(kind, wanted, present).flatMap(
    ({ memory }) => linkedId(kind, memory?.id ?? '', wanted, present) ?? [],
  );
}

/** IDs of the objects that are matched with wanted ones, or asked about. */
export function matchedIds(kind: NotedKind, wanted: WantedObjects, subjects: SubjectMatching): number[] {
  return wanted.ofKind(kind).flatMap(({ key }) => {
    const match = subjects.of(key);
    return 'object' in match ? [match.object.id] : [];
  });
}

/** Wanted objects that no object read so far is noted to be. Users may have entered them anywhere, under any name. */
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

/** IDs of unread devices or VMs that addresses and interfaces point to as a wanted one. */
export function hintedIds(
  kind: 'device' | 'vm',
  wanted: WantedObjects,
  present: PresentObjects,
  subjects: SubjectMatching,
): number[] {
  const owners = unidentified(kind, wanted, subjects).flatMap((object) => [
    ...subjects.hintedOwners(object),
    ...subjects.evidence.ownersOf(object.identity?.hosts ?? []),
  ]);
  return [
    ...new Set(
      owners
        .filter((owner) => owner.kind === kind && present.get(kind, owner.id) === undefined)
        .map(({ id }) => id),
    ),
  ];
}

/** Wanted objects that no note in NetBox names. */
export function unnoted(kind: NotedKind, wanted: WantedObjects, present: PresentObjects): WantedObject[] {
  const noted = new Set(present.all(kind).map((object) => memoryOf(object)?.id));
  return wanted.ofKind(kind).filter(({ memory }) => !noted.has(memory?.id));
}

/**
 * Whether manufacturers, sites, platforms and types of clusters matter: they are named by what is made, and by what is there only
 * when somebody asked for that.
 */
export function namesNewThings(
  wanted: WantedObjects,
  present: PresentObjects,
  subjects: SubjectMatching,
): boolean {
  return (
    (['cluster', 'device', 'vm'] as const).some((kind) => unidentified(kind, wanted, subjects).length > 0) ||
    isListNeeded('deviceType', wanted, present) ||
    wanted.ofKind('vm').some(({ fields }) => fields.platform?.upkeep === 'always')
  );
}

/** Wanted addresses that were not found on their device or VM so far. */
export function addressesToLookFor(
  wanted: WantedObjects,
  present: PresentObjects,
  subjects: SubjectMatching,
): WantedObject[] {
  const placed = new Set(
    present.all('ipAddress').map((address) => {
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

/** Records of the plugin that are a part of an object of NetBox, by the kind of that. The others belong to a Proxmox endpoint. */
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

/** Kinds of the plugin's records that were not asked for so far, and of which there may be any: none is without its owner. */
export function recordsToLookFor(wanted: WantedObjects, present: PresentObjects): NetBoxKind[] {
  if (wanted.ofKind('pluginCluster').length === 0) return [];
  const hasClusters = clusterIds(wanted, present).length > 0 || present.wasAsked('vmInterface');
  const mayBeThere = (owner: NotedKind | undefined): boolean =>
    owner === undefined || hasClusters || (owner !== 'cluster' && present.all(owner).length > 0);
  // The longest list of all, and of no use to a token that sees no backups in Proxmox.
  const seesBackups =
    wanted.ofKind('backup').length > 0 ||
    wanted.ofKind('pluginCluster').some(({ whole }) => whole.includes('backup'));
  return pluginKinds.filter(
    (kind) => !present.wasAsked(kind) && mayBeThere(recordOwners[kind]) && (kind !== 'backup' || seesBackups),
  );
}

/** What tells how many parts an object has, and by which field they name it. */
const counts = {
  disk: { ownerKind: 'vm', count: 'virtual_disk_count', owner: 'virtual_machine' },
  vmInterface: { ownerKind: 'vm', count: 'interface_count', owner: 'virtual_machine' },
  deviceInterface: { ownerKind: 'device', count: 'interface_count', owner: 'device' },
} as const satisfies Partial<Record<NetBoxKind, unknown>>;

/** Numbers of the objects of which fewer parts were read than NetBox counts: some do not carry our tag. */
export function ownersOfUnreadParts(
  kind: keyof typeof counts,
  owners: Readonly<Record<'device' | 'vm', readonly number[]>>,
  present: PresentObjects,
): number[] {
  const { ownerKind, count, owner } = counts[kind];
  const read = new Map<unknown, number>();
  for (const part of present.all(kind)) {
    const id = fieldOf(part, owner);
    read.set(id, (read.get(id) ?? 0) + 1);
  }
  return owners[ownerKind].filter(
    (id) => Number(present.get(ownerKind, id)?.row[count]) > (read.get(id) ?? 0),
  );
}
