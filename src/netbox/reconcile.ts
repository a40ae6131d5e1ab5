import { inChosenSite } from './clusterSite.ts';
import { goneGuests } from './gone.ts';
import { findInsideLeftovers } from './insideLeftovers.ts';
import { inVlan, untagged, vidOf, wantedVlan, withoutVlan } from './interfaceVlans.ts';
import { kindFacts, netBoxKinds, rankOf } from './kinds.ts';
import { findLeftovers } from './leftovers.ts';
import { type Adopts, type Match, Matching } from './matching.ts';
import { findReleases, movesAway } from './movedAddresses.ts';
import { Naming } from './naming.ts';
import type { AdoptionQuestion, Change, FieldChange, NetBoxPlan, WrittenValue } from './plan.ts';
import {
  fieldOf,
  isRecord,
  memoryOf,
  type PresentObject,
  type PresentObjects,
  tagsOf,
  textOf,
} from './present.ts';
import { matchRenumbered } from './renumbering.ts';
import { keepNeeded } from './selection.ts';
import { goneTag, memoryField, tagKey } from './sharedObjects.ts';
import { findStaleRecords } from './staleRecords.ts';
import { withFollowedColor, withNotedColors } from './tagColors.ts';
import { valueText } from './valueText.ts';
import { VlanMatching } from './vlanMatching.ts';
import {
  isRef,
  type Memory,
  type Ref,
  type Remark,
  type WantedField,
  type WantedObject,
  type WantedObjects,
} from './wanted.ts';

export interface ReconcileOptions {
  readonly adopts: Adopts;
  /** Keys of the clusters whose guests are all known. */
  readonly readClusters: ReadonlySet<string>;
}

/** Compares what is wanted with what NetBox has. */
export function reconcile(
  wanted: WantedObjects,
  present: PresentObjects,
  options: ReconcileOptions,
): NetBoxPlan {
  return new Reconciler(wanted, present, options).plan();
}

class Reconciler {
  readonly #wanted: WantedObjects;
  readonly #present: PresentObjects;
  readonly #matching: Matching;
  readonly #naming: Naming;
  readonly #vlans: VlanMatching;
  readonly #changes: Change[] = [];
  readonly #questions = new Map<string, AdoptionQuestion>();
  readonly #problems: Remark[];
  readonly #remarks: Remark[];
  /** Numbers of the addresses that this plan removes. */
  #leaving: ReadonlySet<unknown> = new Set();
  #unchanged = 0;

  constructor(wanted: WantedObjects, present: PresentObjects, { adopts, readClusters }: ReconcileOptions) {
    this.#wanted = wanted;
    this.#present = present;
    this.#matching = new Matching(wanted, present, adopts, readClusters);
    this.#naming = new Naming(present, this.#matching);
    this.#vlans = new VlanMatching(wanted, present, this.#matching);
    this.#remarks = [...wanted.remarks];
    this.#problems = [...wanted.problems];
    for (const [kind, why] of present.unread)
      this.#problems.push({
        cluster: null,
        label: `every ${kindFacts[kind].noun}`,
        text: `is left out: ${why}`,
      });
  }

  plan(): NetBoxPlan {
    const ranked = netBoxKinds.flatMap((kind) => this.#wanted.ofKind(kind));
    // All are looked for before any is compared: a field may name an object of a later kind.
    for (const kind of netBoxKinds) {
      for (const object of this.#wanted.ofKind(kind))
        this.#matching.find(object, kind === 'vlan' ? (vlan) => this.#vlans.search(vlan) : undefined);
      if (kind === 'ipAddress') matchRenumbered(this.#wanted, this.#present, this.#matching);
    }
    const leftovers = findLeftovers(this.#wanted, this.#present, this.#matching);
    this.#leaving = new Set(leftovers.filter(({ kind }) => kind === 'ipAddress').map(({ id }) => id));
    for (const object of ranked) this.#compare(object);
    // Shared objects are made only when something that is written names them.
    const changes = keepNeeded(
      this.#changes,
      ({ action, key }) => action !== 'create' || this.#wanted.get(key)?.isSupport !== true,
    );
    return {
      changes: [
        ...changes,
        ...findStaleRecords(this.#wanted, this.#present, this.#matching),
        ...findInsideLeftovers(this.#wanted, this.#present, this.#matching, [...changes, ...leftovers]),
        ...leftovers,
      ],
      releases: findReleases(this.#wanted, this.#present, this.#matching, changes),
      questions: [...this.#questions.values()],
      gone: goneGuests(this.#present, this.#matching),
      problems: this.#problems,
      remarks: this.#remarks,
      ids: new Map(
        ranked.flatMap(({ key }): [string, number][] => {
          const id = this.#matching.idOf(key);
          return id === null ? [] : [[key, id]];
        }),
      ),
      unchanged: this.#unchanged,
    };
  }

  #compare(wanted: WantedObject): void {
    const match = this.#matching.of(wanted.key);
    // Why a VLAN cannot be named is said of the interfaces that lack it.
    if (wanted.kind === 'vlan' && match.state !== 'missing') return;
    const isWritten = match.state === 'found' || match.state === 'missing';
    const object = isWritten ? this.#placed(wanted, match.state === 'found' ? match.object : null) : wanted;
    if (match.state === 'found') this.#update(object, match);
    else if (match.state === 'missing') this.#create(object);
    else if (match.state === 'blocked') this.#noteProblem(object, match.why);
    else if (match.state === 'held') this.#noteHeld(object);
    else
      this.#questions.set(object.key, {
        kind: object.kind,
        key: object.key,
        id: match.object.id,
        cluster: object.cluster,
        label: object.label,
        origin: originOf(match.object),
        waiting: 0,
      });
  }

  /** The object with the site, VLAN or colour that people chose, as far as they did. */
  #placed(wanted: WantedObject, present: PresentObject | null): WantedObject {
    switch (wanted.kind) {
      case 'tag':
        return withFollowedColor(wanted, present, this.#wanted, this.#matching);
      case 'cluster':
        return inChosenSite(
          withNotedColors(wanted, present, this.#wanted),
          present,
          this.#wanted,
          this.#matching,
        );
      case 'device':
        return inChosenSite(wanted, present, this.#wanted, this.#matching);
      case 'vlan':
        return this.#vlans.inItsSite(wanted);
      case 'deviceInterface':
      case 'vmInterface':
        return this.#withVlan(wanted, present);
      default:
        return wanted;
    }
  }

  #withVlan(card: WantedObject, present: PresentObject | null): WantedObject {
    const vlan = wantedVlan(card, this.#wanted);
    if (vlan === null) return untagged(card, present);
    if (vidOf(present) === vlan.vid) return inVlan(card, vlan.vid, null);
    if (this.#canBeNamed(vlan.ref)) return inVlan(card, vlan.vid, this.#vlans.named(vlan.ref));
    const match = this.#matching.of(vlan.ref.ref);
    if (match.state === 'blocked') this.#noteProblem(card, match.why);
    return withoutVlan(card);
  }

  /** Counts a held object with the question that it waits for, if it does. */
  #noteHeld(object: WantedObject): void {
    for (let key = object.parent; key !== null; key = this.#wanted.get(key)?.parent ?? null) {
      const question = this.#questions.get(key);
      if (question !== undefined) this.#questions.set(key, { ...question, waiting: question.waiting + 1 });
    }
  }

  #noteProblem(object: WantedObject, why: string): void {
    this.#problems.push({ cluster: object.cluster, label: object.label, text: why });
  }

  #create(object: WantedObject): void {
    const lacking = (kindFacts[object.kind] as { needs?: readonly string[] }).needs?.find((field) => {
      const value = object.fields[field]?.value;
      return isRef(value) && !this.#canBeNamed(value);
    });
    if (lacking !== undefined) {
      this.#noteProblem(object, `cannot be made: its ${lacking} is not there`);
      return;
    }
    const fields = Object.entries(this.#named(object, null)).flatMap(([field, { value }]): FieldChange[] =>
      isRef(value) && !this.#canBeNamed(value) ? [] : [this.#fieldChange(object, field, undefined, value)],
    );
    const tags = object.tags.map((ref) => ({ ref }));
    if (tags.length > 0) fields.push(this.#fieldChange(object, 'tags', undefined, tags));
    const customFields = this.#customFieldsOf(object, null, false);
    if (Object.keys(customFields).length > 0)
      fields.push(this.#fieldChange(object, 'custom_fields', undefined, customFields));
    this.#changes.push({
      action: 'create',
      kind: object.kind,
      key: object.key,
      id: null,
      cluster: object.cluster,
      subject: this.#wanted.subjectOf(object.key),
      label: object.label,
      reason: 'is not in NetBox',
      fields,
    });
  }

  #update(object: WantedObject, match: Extract<Match, { state: 'found' }>): void {
    const present = match.object;
    const memory = memoryOf(present);
    const isPeoples = match.isAdopted || memory?.adopted === true;
    const fields = Object.entries(this.#named(object, present)).flatMap(([field, wanted]): FieldChange[] =>
      this.#isDue(object.key, wanted, fieldOf(present, field), isPeoples, memory)
        ? [this.#fieldChange(object, field, fieldOf(present, field), wanted.value)]
        : [],
    );
    fields.push(
      // A part that people entered stays theirs: what carries our tag may be removed.
      ...(isPeoples && object.memory === null ? [] : this.#tagChange(object, present, memory)),
      ...this.#customFieldChange(object, present, isPeoples),
    );
    if (fields.length === 0) {
      this.#unchanged += 1;
      return;
    }
    this.#changes.push({
      action: 'update',
      kind: object.kind,
      key: object.key,
      id: present.id,
      cluster: object.cluster,
      subject: this.#wanted.subjectOf(object.key),
      label: object.label,
      reason: reasonOf(object, memory, match.isAdopted),
      fields,
    });
  }

  /** The wanted fields with the name that the object gets in NetBox. */
  #named(object: WantedObject, present: PresentObject | null): Readonly<Record<string, WantedField>> {
    const { kind } = object;
    if ((kind !== 'cluster' && kind !== 'device' && kind !== 'vm') || object.fields.name === undefined)
      return object.fields;
    const { name, why } = this.#naming.nameFor({ ...object, kind }, present);
    if (why !== null) this.#remarks.push({ cluster: object.cluster, label: object.label, text: why });
    return { ...object.fields, name: { ...object.fields.name, value: name } };
  }

  #isDue(
    key: string,
    { value, upkeep, isFact, blank = null }: WantedField,
    before: unknown,
    isPeoples: boolean,
    memory: Memory | null,
  ): boolean {
    if (upkeep === 'once' || (isPeoples && !isFact)) return false;
    if (upkeep === 'ifOurs' && memory?.comments !== true) return false;
    if (upkeep === 'ifOurRole' && before !== (memory?.role ?? null)) return false;
    const isAddress = isRef(value) && this.#wanted.get(value.ref)?.kind === 'ipAddress';
    if (upkeep === 'ifEmpty' && before !== blank && !(isAddress && this.#loses(key, Number(before))))
      return false;
    if (isRef(value)) {
      const id = this.#matching.idOf(value.ref);
      return this.#canBeNamed(value) && (id === null || id !== before);
    }
    return !isSame(value, before);
  }

  /** Whether this plan takes an address from the device or machine of this key. */
  #loses(key: string, addressId: number): boolean {
    return this.#leaving.has(addressId) || movesAway(addressId, key, this.#wanted, this.#matching);
  }

  /** Whether an object is there, or made by this plan. */
  #canBeNamed({ ref }: Ref): boolean {
    const { state } = this.#matching.of(ref);
    return state === 'found' || state === 'missing';
  }

  /** @param before `undefined` for an object that is made */
  #fieldChange(object: WantedObject, field: string, before: unknown, after: WrittenValue): FieldChange {
    const target = isRef(after) ? this.#wanted.get(after.ref) : undefined;
    return {
      field,
      before: before === undefined ? null : valueText(before, field, this.#present),
      after,
      afterText: valueText(after, field, this.#present),
      isLate: target !== undefined && rankOf(target.kind) > rankOf(object.kind),
    };
  }

  /** Ours are added, those that Proxmox had at the last time and has no more are taken off, and all others stay. */
  #tagChange(object: WantedObject, present: PresentObject, memory: Memory | null): FieldChange[] {
    if (object.tagUpkeep !== 'always' || object.tags.length === 0) return [];
    const before = tagsOf(present);
    const dropped = new Set([goneTag, ...(memory?.tags ?? []).map(tagKey)]);
    for (const key of object.tags) dropped.delete(key);
    const kept = before.filter((id) => !dropped.has(this.#tagKeyOf(id)));
    const added = object.tags.filter((key) => {
      const id = this.#matching.idOf(key);
      return id === null || !before.includes(id);
    });
    if (added.length === 0 && kept.length === before.length) return [];
    return [this.#fieldChange(object, 'tags', before, [...kept, ...added.map((ref) => ({ ref }))])];
  }

  #customFieldChange(object: WantedObject, present: PresentObject, isPeoples: boolean): FieldChange[] {
    const before = isRecord(present.row.custom_fields) ? present.row.custom_fields : {};
    const after = Object.entries(this.#customFieldsOf(object, memoryOf(present), isPeoples)).filter(
      ([name, value]) => !isSame(value, before[name] ?? null),
    );
    if (after.length === 0) return [];
    const shown = Object.fromEntries(after.map(([name]) => [name, before[name] ?? null]));
    return [this.#fieldChange(object, 'custom_fields', shown, Object.fromEntries(after))];
  }

  /** Without those that NetBox does not take there. */
  #customFieldsOf(...of: Parameters<typeof customFieldsOf>): Readonly<Record<string, unknown>> {
    return Object.fromEntries(
      Object.entries(customFieldsOf(...of)).filter(
        ([name]) => this.#matching.of(`customField:${name}`).state !== 'blocked',
      ),
    );
  }

  #tagKeyOf(id: number): string {
    const tag = this.#present.get('tag', id);
    return this.#matching.keyOf('tag', id) ?? `tag:${tag === undefined ? id : textOf(tag, 'slug')}`;
  }
}

/** Who a question is about. What people entered has no note; else another configuration calls its cluster otherwise. */
function originOf(object: PresentObject): string {
  const memory = memoryOf(object);
  return memory === null ? 'entered by hand' : `kept for a cluster that is called "${memory.id}" elsewhere`;
}

function reasonOf(object: WantedObject, memory: Memory | null, isAdopted: boolean): string {
  if (isAdopted) return 'was entered by hand, and is adopted';
  return object.memory !== null && memory === null ? 'is recognised by its name' : 'differs';
}

/** Custom fields as they are to be, with what must not be forgotten of the last time. */
function customFieldsOf(
  { memory, customFields, whole, fields }: WantedObject,
  last: Memory | null,
  isPeoples: boolean,
): Readonly<Record<string, unknown>> {
  if (memory === null) return customFields;
  const name = memory.name === '' ? (last?.name ?? '') : memory.name;
  // What was not read says nothing of the notes.
  const comments = last?.comments === true && whole.length === 0 ? { comments: true } : {};
  const { role: wantedRole, ...rest } = memory;
  const role = last !== null && fields.role?.upkeep === 'once' ? last.role : (wantedRole ?? last?.role);
  const label = memory.label ?? last?.label;
  return {
    ...customFields,
    [memoryField]: {
      ...rest,
      name,
      ...(label === undefined ? {} : { label }),
      ...(role === undefined ? {} : { role }),
      ...comments,
      ...(isPeoples ? { adopted: true } : {}),
    },
  };
}

/** Equal as JSON, whatever the order of keys and the zone of times: NetBox has its own of both. */
function isSame(a: unknown, b: unknown): boolean {
  if (Array.isArray(a) && Array.isArray(b))
    return a.length === b.length && a.every((value, index) => isSame(value, b[index]));
  if (isTime(a) && isTime(b)) return Date.parse(a) === Date.parse(b);
  if (!isRecord(a) || !isRecord(b)) return a === b;
  const keys = Object.keys(a);
  return keys.length === Object.keys(b).length && keys.every((key) => isSame(a[key], b[key]));
}

function isTime(value: unknown): value is string {
  return (
    typeof value === 'string' &&
    /^\d{4}-\d\d-\d\dT[\d:.]+(?:Z|[+-]\d\d:\d\d)$/.test(value) &&
    !Number.isNaN(Date.parse(value))
  );
}
