import { hostOf } from './addressObjects.ts';
import { Identities, type NotedKind, ownName } from './identities.ts';
import { type KindFacts, kindFacts, type NetBoxKind } from './kinds.ts';
import { isInUse } from './nestedObjects.ts';
import { PartsByHand } from './partsByHand.ts';
import {
  fieldOf,
  isMarked,
  isRecord,
  memoryOf,
  type PresentObject,
  type PresentObjects,
  textOf,
} from './present.ts';
import { memoryField } from './sharedObjects.ts';
import { isRef, type WantedObject, type WantedObjects } from './wanted.ts';

/** What became of the search for a wanted object in NetBox. */
export type Match =
  | {
      readonly state: 'found';
      readonly object: PresentObject;
      /** True when people had entered it and said now that it is this one. */
      readonly isAdopted: boolean;
    }
  | { readonly state: 'missing' }
  /** People entered an object that seems to be this one. Nothing is written of it until somebody says so. */
  | { readonly state: 'question'; readonly object: PresentObject }
  /** It cannot be written now, for a reason of its own. */
  | { readonly state: 'blocked'; readonly why: string }
  /** It is a part of an object that is not written now. */
  | { readonly state: 'held' };

const missing: Match = { state: 'missing' };

/** Whether an object that people entered is to be taken for the wanted one of this key. */
export type Adopts = (key: string) => boolean;

/** Finds wanted objects among those of NetBox, parents first. */
export class Matching {
  readonly #present: PresentObjects;
  readonly #adopts: Adopts;
  readonly #readClusters: ReadonlySet<string>;
  readonly #matches = new Map<string, Match>();
  /** Keys of the wanted objects by kind and number of what was found for them. */
  readonly #taken = new Map<string, string>();
  readonly #byParent = new Map<string, PresentObject>();
  readonly #addresses = new Map<string, PresentObject[]>();
  /** Keys of the addresses that this plan makes, by host. */
  readonly #made = new Map<string, string>();
  readonly #records = new Map<NetBoxKind, ReadonlyMap<string, PresentObject>>();
  /** Objects by kind and field, then by what stands there in small letters. */
  readonly #texts = new Map<string, ReadonlyMap<string, readonly PresentObject[]>>();
  readonly #wanted: WantedObjects;
  readonly identities: Identities;
  readonly #partsByHand: PartsByHand;

  /** @param readClusters keys of the clusters whose guests are all known */
  constructor(
    wanted: WantedObjects,
    present: PresentObjects,
    adopts: Adopts,
    readClusters: ReadonlySet<string>,
  ) {
    this.#readClusters = readClusters;
    this.#wanted = wanted;
    this.#present = present;
    this.#adopts = adopts;
    this.identities = new Identities(wanted, present);
    this.#partsByHand = new PartsByHand(wanted, present);
    this.#index();
  }

  /**
   * Looks for an object; those that it names as its parent must have been looked for before.
   *
   * @param search for kinds that have rules of their own
   */
  find(object: WantedObject, search = (wanted: WantedObject): Match => this.#search(wanted)): Match {
    const known = this.#matches.get(object.key);
    if (known !== undefined) return known;
    const parent = object.parent === null ? null : this.of(object.parent);
    const isHeld =
      this.#present.unread.has(object.kind) ||
      (parent !== null && parent.state !== 'found' && parent.state !== 'missing');
    const match = isHeld ? ({ state: 'held' } as const) : (this.#withoutMemory(object) ?? search(object));
    this.#matches.set(object.key, match);
    if (match.state === 'found') this.#taken.set(`${object.kind}:${match.object.id}`, object.key);
    return match;
  }

  /** Has an object of NetBox stand for a wanted one that was not found. */
  take(key: string, object: PresentObject): void {
    this.#matches.set(key, this.#found(object));
    this.#taken.set(`${object.kind}:${object.id}`, key);
  }

  /** What was found for a key before. */
  of(key: string): Match {
    return this.#matches.get(key) ?? missing;
  }

  /** Number in NetBox; `null` for what is not there. */
  idOf(key: string): number | null {
    const match = this.of(key);
    return match.state === 'found' ? match.object.id : null;
  }

  /** Key of the wanted object that an object of NetBox was found for. */
  keyOf(kind: NetBoxKind, id: number): string | null {
    return this.#taken.get(`${kind}:${id}`) ?? null;
  }

  /**
   * Which guest a machine was kept for, when Proxmox names that no more; `null` else, and for clusters that were not read whole: those
   * that the machine is noted to be in, or is in.
   */
  goneGuest(vm: PresentObject): { readonly cluster: string; readonly vmid: number } | null {
    const noted = memoryOf(vm)?.id.replace(/\/[^/]*$/, '');
    const place = this.keyOf('cluster', Number(fieldOf(vm, 'cluster')))?.replace('cluster:', '');
    const cluster = [noted, place].find((key) => key !== undefined && this.#readClusters.has(key));
    const vmid = Number(this.identities.nameOf(vm) ?? Number.NaN);
    if (cluster === undefined || !Number.isInteger(vmid)) return null;
    const isThere = this.keyOf('vm', vm.id) !== null || this.#wanted.has(`vm:${cluster}/${vmid}`);
    return isThere ? null : { cluster, vmid };
  }

  #index(): void {
    for (const [kind, field] of Object.entries(parentFields))
      for (const object of this.#present.all(kind as NetBoxKind))
        this.#byParent.set(`${kind}:${String(fieldOf(object, field))}:${textOf(object, 'name')}`, object);
    for (const object of this.#present.all('ipAddress')) {
      const host = hostOf(textOf(object, 'address'));
      this.#addresses.set(host, [...(this.#addresses.get(host) ?? []), object]);
    }
  }

  #search(object: WantedObject): Match {
    switch (object.kind) {
      case 'cluster':
      case 'device':
      case 'vm':
        return this.#remembered({ ...object, kind: object.kind });
      case 'disk':
      case 'vmInterface':
      case 'deviceInterface':
        return this.#part({ ...object, kind: object.kind });
      case 'macAddress':
        return this.#macAddress(object);
      case 'ipAddress':
        return this.#ipAddress(object);
      case 'customField':
        return this.#customField(object);
      case 'guestInterface':
        return this.#guestInterface(object);
      default: {
        const { by }: KindFacts = kindFacts[object.kind];
        return by === undefined ? this.#bySlug(object) : this.#record(object, by);
      }
    }
  }

  /** Where we cannot note what an object is, the next run would make it again. */
  #withoutMemory(object: WantedObject): Match | null {
    const field = object.memory === null ? null : this.of(`customField:${memoryField}`);
    return field?.state === 'blocked' ? field : null;
  }

  #found(object: PresentObject | undefined, isAdopted = false): Match {
    return object === undefined ? missing : { state: 'found', object, isAdopted };
  }

  /** By slug, else by name: NetBox lets no two of a kind share either. */
  #bySlug(wanted: WantedObject): Match {
    const field = wanted.kind === 'deviceType' ? 'model' : 'name';
    const slug = String(wanted.fields.slug?.value);
    const name = wanted.fields[field]?.value;
    const match = this.#found(
      this.#withText(wanted.kind, 'slug', slug).find((object) => textOf(object, 'slug') === slug) ??
        (typeof name === 'string' ? this.#withText(wanted.kind, field, name)[0] : undefined),
    );
    // Sites are read only when something is made in one.
    return match.state === 'missing' && wanted.isExpected && this.#present.wasAsked(wanted.kind)
      ? {
          state: 'blocked',
          why: `NetBox has no ${wanted.kind} with the slug ${slug}, which the configuration names`,
        }
      : match;
  }

  /** Objects with a text in a field, whatever its case, by number. */
  #withText(kind: NetBoxKind, field: string, text: string): readonly PresentObject[] {
    let known = this.#texts.get(`${kind} ${field}`);
    if (known === undefined) {
      const objects = new Map<string, PresentObject[]>();
      for (const object of this.#present.all(kind)) {
        const key = textOf(object, field).toLowerCase();
        const others = objects.get(key);
        if (others === undefined) objects.set(key, [object]);
        else others.push(object);
      }
      known = objects;
      this.#texts.set(`${kind} ${field}`, known);
    }
    return known.get(text.toLowerCase()) ?? [];
  }

  /** A record of the plugin, by what tells it from others. */
  #record(wanted: WantedObject, by: readonly string[]): Match {
    const named = by.map((field) => wanted.fields[field]?.value);
    if (named.some((value) => isRef(value) && this.of(value.ref).state === 'held')) return { state: 'held' };
    const values = named.map((value) => (isRef(value) ? this.idOf(value.ref) : value));
    // What belongs to an object that is not there yet is not there either.
    if (values.includes(null)) return missing;
    return this.#found(this.#recordsOf(wanted.kind, by).get(JSON.stringify(values)));
  }

  /** One that stands for another card is made anew: no two may name the same, so two that have swapped could not be changed. */
  #guestInterface(wanted: WantedObject): Match {
    const match = this.#record(wanted, kindFacts.guestInterface.by);
    const standing = match.state === 'found' ? fieldOf(match.object, 'vm_interface') : null;
    const card = wanted.fields.vm_interface?.value;
    return standing === null || (isRef(card) && standing === this.idOf(card.ref)) ? match : missing;
  }

  #recordsOf(kind: NetBoxKind, by: readonly string[]): ReadonlyMap<string, PresentObject> {
    const known = this.#records.get(kind);
    if (known !== undefined) return known;
    const records = new Map(
      this.#present
        .all(kind)
        .map((object) => [JSON.stringify(by.map((field) => fieldOf(object, field))), object] as const),
    );
    this.#records.set(kind, records);
    return records;
  }

  #customField(wanted: WantedObject): Match {
    // Nothing names a custom field by its number.
    if (!this.#present.wasAsked('customField') && isInUse(wanted, this.#present))
      return this.#found({ kind: 'customField', id: 0, row: {} });
    const { name, type, object_types: types } = wanted.fields;
    const object = this.#present.all('customField').find((field) => textOf(field, 'name') === name?.value);
    if (object === undefined) return missing;
    if (fieldOf(object, 'type') !== type?.value)
      return {
        state: 'blocked',
        why: `NetBox has a custom field ${String(name?.value)} of another type (${textOf(object, 'type')}); rename that one`,
      };
    const present = fieldOf(object, 'object_types');
    const lacking = (Array.isArray(types?.value) ? types.value : []).filter(
      (objectType) => Array.isArray(present) && !present.includes(objectType),
    );
    return lacking.length === 0
      ? this.#found(object)
      : {
          state: 'blocked',
          why: `NetBox has a custom field ${String(name?.value)} that is not for ${lacking.map((objectType) => objectTypeNouns[objectType] ?? objectType).join(' and ')}; add them to its object types`,
        };
  }

  /** By what is noted on it or linked to it, else by its name where it is in the same place. */
  #remembered(wanted: WantedObject & { readonly kind: NotedKind }): Match {
    const noted = this.identities.noted(wanted.key);
    if (noted !== undefined) return this.#found(noted);
    const clusterId = wanted.parent === null ? null : this.idOf(wanted.parent);
    const member =
      clusterId === null
        ? undefined
        : this.identities.member(wanted.kind, clusterId, ownName(wanted.memory?.id ?? ''));
    const known = [member, this.identities.linked(wanted)].find(
      (object) => object !== undefined && this.#isFree(object),
    );
    if (known !== undefined) return this.#found(known, memoryOf(known) === null && !isMarked(known));
    const named = this.#withText(wanted.kind, 'name', wanted.label).filter((object) => this.#isFree(object));
    const candidates = named.filter(
      (object) =>
        memoryOf(object) === null &&
        (wanted.kind === 'cluster' ||
          [null, clusterId].includes(fieldOf(object, 'cluster') as number | null)),
    );
    const inPlace = candidates.find((object) => fieldOf(object, 'cluster') === clusterId) ?? candidates[0];
    if (inPlace !== undefined && isMarked(inPlace)) return this.#found(inPlace);
    const asked =
      inPlace ??
      (wanted.kind === 'cluster' ? named.find((object) => this.identities.mayBe(wanted, object)) : undefined);
    if (asked === undefined) return missing;
    return this.#adopts(wanted.key)
      ? this.#found(asked, memoryOf(asked) === null)
      : { state: 'question', object: asked };
  }

  /** Whether an object of NetBox is, as far as is known, none of the other wanted ones. */
  #isFree(object: PresentObject): boolean {
    const id = memoryOf(object)?.id;
    return (
      this.keyOf(object.kind, object.id) === null &&
      (id === undefined || !this.#wanted.has(`${object.kind}:${id}`))
    );
  }

  #part(wanted: WantedObject & { readonly kind: keyof typeof parentFields }): Match {
    const parentId = this.idOf(wanted.parent ?? '');
    if (parentId === null) return missing;
    const name = String(wanted.fields.name?.value);
    const named = this.#byParent.get(`${wanted.kind}:${parentId}:${name}`);
    if (named !== undefined || wanted.kind === 'deviceInterface') return this.#found(named);
    const byHand = this.#partsByHand.find({ ...wanted, kind: wanted.kind }, parentId);
    return byHand === undefined || this.keyOf(wanted.kind, byHand.id) !== null
      ? missing
      : this.#found(byHand, true);
  }

  /** The address that the interface has already, else its primary one, which changes then. */
  #macAddress(wanted: WantedObject): Match {
    const owner = this.of(wanted.parent ?? '');
    if (owner.state !== 'found') return missing;
    const { mac_addresses: listed, primary_mac_address: primary } = owner.object.row;
    const addresses = (Array.isArray(listed) ? listed : []).filter(isRecord);
    const row =
      addresses.find(({ mac_address }) => mac_address === wanted.fields.mac_address?.value) ??
      (isRecord(primary) ? primary : undefined);
    if (row === undefined || typeof row.id !== 'number') return missing;
    const assigned = {
      assigned_object_type: 'virtualization.vminterface',
      assigned_object_id: owner.object.id,
    };
    return this.#found({ kind: 'macAddress', id: row.id, row: { ...row, ...assigned } });
  }

  /** The address where it is; one that no interface has is taken, and so is one that we put where it is no more. */
  #ipAddress(wanted: WantedObject): Match {
    const host = hostOf(String(wanted.fields.address?.value));
    const type = wanted.fields.assigned_object_type?.value;
    const owner = this.idOf(wanted.parent ?? '');
    const candidates = this.#addresses.get(host) ?? [];
    const isThere = (object: PresentObject): boolean =>
      owner !== null &&
      fieldOf(object, 'assigned_object_id') === owner &&
      fieldOf(object, 'assigned_object_type') === type;
    const there = candidates.find(isThere);
    if (there !== undefined) return this.#found(there);
    // In a VRF the same address is another one.
    const global = candidates.filter((object) => fieldOf(object, 'vrf') === null);
    const other = global[0];
    const holder =
      other === undefined ? this.#made.get(host) : (this.keyOf('ipAddress', other.id) ?? undefined);
    if (holder !== undefined)
      return {
        state: 'blocked',
        why: `NetBox takes an address only once, and has it on ${this.#labelOf(this.#wanted.get(holder)?.parent ?? holder)}`,
      };
    if (other === undefined) {
      this.#made.set(host, wanted.key);
      return missing;
    }
    if (fieldOf(other, 'assigned_object_id') === null || this.#isLeft(other, host)) return this.#found(other);
    return {
      state: 'blocked',
      why: `in NetBox the address belongs to ${assigneeOf(other)}; nothing says that it moved`,
    };
  }

  /** Whether we put an address on an interface whose guest does not report it any more, or is gone. */
  #isLeft(object: PresentObject, host: string): boolean {
    if (!isMarked(object)) return false;
    const kind =
      fieldOf(object, 'assigned_object_type') === 'dcim.interface' ? 'deviceInterface' : 'vmInterface';
    const cardId = Number(fieldOf(object, 'assigned_object_id'));
    const owner = this.keyOf(kind, cardId);
    const card = kind === 'vmInterface' ? this.#present.get(kind, cardId) : undefined;
    const machine =
      card === undefined ? undefined : this.#present.get('vm', Number(fieldOf(card, 'virtual_machine')));
    if (machine !== undefined && this.goneGuest(machine) !== null) return true;
    return owner !== null && !this.#wanted.has(`ipAddress:${host}@${owner}`);
  }

  #labelOf(key: string): string {
    return this.#wanted.get(key)?.label ?? key;
  }
}

/** The field by which a part names what it belongs to. */
const parentFields = {
  disk: 'virtual_machine',
  vmInterface: 'virtual_machine',
  deviceInterface: 'device',
} as const;

/** Objects that carry custom fields, by NetBox's name of their type. */
const objectTypeNouns: Readonly<Record<string, string>> = {
  'virtualization.cluster': 'clusters',
  'dcim.device': 'devices',
  'virtualization.virtualmachine': 'virtual machines',
  'virtualization.vminterface': 'interfaces of virtual machines',
  'dcim.interface': 'interfaces of devices',
};

export function isSameName(a: string, b: string): boolean {
  return a.toLowerCase() === b.toLowerCase();
}

function assigneeOf({ row }: PresentObject): string {
  const assigned = isRecord(row.assigned_object) ? row.assigned_object : {};
  const owner = isRecord(assigned.virtual_machine) ? assigned.virtual_machine : assigned.device;
  const name = isRecord(owner) ? owner.name : null;
  return typeof name === 'string' ? name : 'another object';
}
