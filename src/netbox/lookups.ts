import { hostOf } from './addressObjects.ts';
import { linkedId, type NotedKind, ownName } from './identities.ts';
import { type NetBoxKind, pluginKinds } from './kinds.ts';
import { isSameName } from './matching.ts';
import { isListNeeded } from './nestedObjects.ts';
import { fieldOf, isMarked, memoryOf, type PresentObject, type PresentObjects, textOf } from './present.ts';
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

/** Numbers of the objects that may be wanted ones: noted so, or without a note and of the same name. */
export function wantedIds(kind: NotedKind, wanted: WantedObjects, present: PresentObjects): number[] {
  return present
    .all(kind)
    .filter(areOurs(kind, wanted, present))
    .map(({ id }) => id);
}

/**
 * Names of wanted devices or virtual machines that were not found so far by what we noted on them. People may have entered
 * such an object somewhere else.
 */
export function namesToLookFor(kind: NotedKind, wanted: WantedObjects, present: PresentObjects): string[] {
  return [...new Set(unnoted(kind, wanted, present).map(({ label }) => label))];
}

function unnoted(kind: NotedKind, wanted: WantedObjects, present: PresentObjects): WantedObject[] {
  const noted = new Set(present.all(kind).map((object) => memoryOf(object)?.id));
  return wanted.ofKind(kind).filter(({ memory }) => !noted.has(memory?.id));
}

/**
 * Whether manufacturers, sites, platforms and types of clusters matter: they are named by what is made, and by what is there only
 * when somebody asked for that.
 */
export function namesNewThings(wanted: WantedObjects, present: PresentObjects): boolean {
  return (
    (['cluster', 'device', 'vm'] as const).some((kind) => namesToLookFor(kind, wanted, present).length > 0) ||
    isListNeeded('deviceType', wanted, present) ||
    wanted.ofKind('vm').some(({ fields }) => fields.platform?.upkeep === 'always')
  );
}

/** Addresses that are wanted and were not among what was read so far. */
export function addressesToLookFor(wanted: WantedObjects, present: PresentObjects): string[] {
  const known = new Set(present.all('ipAddress').map((object) => hostOf(textOf(object, 'address'))));
  const hosts = wanted.ofKind('ipAddress').map((object) => hostOf(String(object.fields.address?.value)));
  return [...new Set(hosts)].filter((host) => !known.has(host));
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
  const hasClusters = clusterIds(wanted, present).length > 0;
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
  wanted: WantedObjects,
  present: PresentObjects,
): number[] {
  const { ownerKind, count, owner } = counts[kind];
  const read = new Map<unknown, number>();
  for (const part of present.all(kind)) {
    const id = fieldOf(part, owner);
    read.set(id, (read.get(id) ?? 0) + 1);
  }
  const isWanted = areOurs(ownerKind, wanted, present);
  return present
    .all(ownerKind)
    .filter((object) => isWanted(object) && Number(fieldOf(object, count)) > (read.get(object.id) ?? 0))
    .map(({ id }) => id);
}

/**
 * Tells objects of NetBox that may be wanted ones: noted so, for whatever name of their cluster, or without a note made by a sync,
 * linked by the plugin, or of the same name.
 */
function areOurs(
  kind: NotedKind,
  wanted: WantedObjects,
  present: PresentObjects,
): (object: PresentObject) => boolean {
  const objects = wanted.ofKind(kind);
  const names = new Set(objects.map(({ label }) => label.toLowerCase()));
  const noted = new Set(objects.map(({ memory }) => ownName(memory?.id ?? '')));
  const linked = new Set(kind === 'vm' ? [] : linkedIds(kind, wanted, present));
  return (object) => {
    const memory = memoryOf(object);
    if (memory !== null) return noted.has(ownName(memory.id));
    return isMarked(object) || linked.has(object.id) || names.has(textOf(object, 'name').toLowerCase());
  };
}
