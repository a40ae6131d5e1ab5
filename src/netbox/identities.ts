import { haveSameGuests } from '../contract/model/clusterMarks.ts';
import { MultiMap } from './multiMap.ts';
import {
  fieldOf,
  isMarked,
  isRecord,
  memoryOf,
  type PresentObject,
  type PresentObjects,
  textOf,
} from './present.ts';
import { vmidField } from './sharedObjects.ts';
import type { WantedObject, WantedObjects } from './wanted.ts';

/** Kinds of which it is noted which object of Proxmox each is. */
export const notedKinds = ['cluster', 'device', 'vm'] as const;
export type NotedKind = (typeof notedKinds)[number];

/** Ends the ID in the note of an object whose place in Proxmox now belongs to another object: `lab/110 (replaced)`. */
export const replacedSuffix = ' (replaced)';

export function isReplaced(object: PresentObject): boolean {
  return memoryOf(object)?.id.endsWith(replacedSuffix) === true;
}

/** What an object is called within its cluster in Proxmox: the name of a node, the VMID of a guest. Of a cluster its key. */
export function ownName(id: string): string {
  return id.slice(id.lastIndexOf('/') + 1).replace(replacedSuffix, '');
}

/** Which objects of NetBox are which of Proxmox, by what was written down there: by us, by another backend of the plugin, by people. */
export class Identities {
  readonly #present: PresentObjects;
  readonly #wanted: WantedObjects;
  readonly #noted = new MultiMap<string, PresentObject>();
  /** Names within the cluster, by kind and number. */
  readonly #names = new Map<string, string>();
  /** Devices and machines by kind, number of their cluster in NetBox, and name within it. */
  readonly #members = new MultiMap<string, PresentObject>();

  constructor(wanted: WantedObjects, present: PresentObjects) {
    this.#present = present;
    this.#wanted = wanted;
    const others = new Map([
      ...namesIn('deviceState', 'device', 'proxmox_node_name', present),
      ...namesIn('vmState', 'virtual_machine', 'proxmox_vm_id', present),
    ]);
    for (const kind of notedKinds)
      for (const object of present.all(kind)) {
        const id = memoryOf(object)?.id;
        if (id !== undefined) this.#noted.add(`${kind}:${id}`, object);
        const name =
          id === undefined
            ? (others.get(`${kind}:${object.id}`) ?? (isMarked(object) ? vmidOn(object) : undefined))
            : ownName(id);
        if (name === undefined) continue;
        this.#names.set(`${kind}:${object.id}`, name);
        const place = `${kind}:${String(fieldOf(object, 'cluster'))}/${name}`;
        if (!isReplaced(object)) this.#members.add(place, object);
      }
  }

  /** The objects whose note names the wanted object of this key, oldest first. */
  noted(key: string): readonly PresentObject[] {
    return this.#noted.get(key);
  }

  /** The devices or machines of that name in a cluster of NetBox, whoever noted it and whatever the cluster was called there. */
  members(kind: NotedKind, clusterId: number, name: string): readonly PresentObject[] {
    return this.#members.get(`${kind}:${clusterId}/${name}`);
  }

  /** See {@link ownName}; `null` when nobody wrote it down. */
  nameOf(object: PresentObject): string | null {
    return this.#names.get(`${object.kind}:${object.id}`) ?? null;
  }

  /** The cluster or device that a record of the plugin links to the Proxmox one: people may do that as well. */
  linked({ kind, memory }: WantedObject): PresentObject | undefined {
    if (kind !== 'cluster' && kind !== 'device') return undefined;
    const id = linkedId(kind, memory?.id ?? '', this.#wanted, this.#present);
    return id === null ? undefined : this.#present.get(kind, id);
  }

  /**
   * Whether a cluster of NetBox that is noted under another name may be the wanted one: the configuration called it otherwise before,
   * or somebody else's does. Most of its guests are the same then.
   */
  mayBe(cluster: WantedObject, object: PresentObject): boolean {
    const theirs = this.#present
      .all('vm')
      .filter((vm) => fieldOf(vm, 'cluster') === object.id)
      .map((vm) => ({ vmid: Number(this.nameOf(vm)), name: memoryOf(vm)?.name ?? textOf(vm, 'name') }));
    const ours = this.#wanted
      .ofKind('vm')
      .filter((vm) => vm.cluster === cluster.cluster)
      .map(({ memory, customFields }) => ({
        vmid: Number(customFields[vmidField]),
        name: memory?.name ?? '',
      }));
    return haveSameGuests(ours, theirs);
  }
}

/** Number of the object that a record of the plugin links to the cluster or node of this id; `null` without such a link. */
export function linkedId(
  kind: 'cluster' | 'device',
  id: string,
  wanted: WantedObjects,
  present: PresentObjects,
): number | null {
  const recordKind = kind === 'cluster' ? 'pluginCluster' : 'pluginNode';
  const fields = wanted.get(`${recordKind}:${id}`)?.fields;
  if (fields === undefined) return null;
  const record = present
    .all(recordKind)
    .find((row) => ['endpoint', 'name'].every((field) => fieldOf(row, field) === fields[field]?.value));
  const link =
    record === undefined ? null : fieldOf(record, kind === 'cluster' ? 'netbox_cluster' : 'netbox_device');
  return typeof link === 'number' ? link : null;
}

/** Names that a backend of the plugin wrote down beside objects, by kind and number of these. */
function namesIn(
  kind: 'deviceState' | 'vmState',
  owner: 'device' | 'virtual_machine',
  field: string,
  present: PresentObjects,
): [string, string][] {
  const ownerKind = owner === 'device' ? 'device' : 'vm';
  return present.all(kind).flatMap((state): [string, string][] => {
    const name = String(fieldOf(state, field) ?? '');
    return name === '' ? [] : [[`${ownerKind}:${String(fieldOf(state, owner))}`, name]];
  });
}

/** Former versions of the plugin wrote the VMID on the machine itself. */
function vmidOn({ row }: PresentObject): string | undefined {
  const vmid = isRecord(row.custom_fields) ? row.custom_fields[vmidField] : null;
  return typeof vmid === 'number' ? String(vmid) : undefined;
}
