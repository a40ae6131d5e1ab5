import type { NetBoxKind } from './kinds.ts';
import { markSlug, memoryField } from './sharedObjects.ts';
import type { Memory } from './wanted.ts';

/** An object as NetBox's REST API answers it. */
export interface PresentObject {
  readonly kind: NetBoxKind;
  readonly id: number;
  readonly row: Readonly<Record<string, unknown>>;
}

/** What was read of NetBox, by kind and number. */
export class PresentObjects {
  readonly #kinds = new Map<NetBoxKind, Map<number, PresentObject>>();
  readonly #sorted = new Map<NetBoxKind, readonly PresentObject[]>();
  readonly #asked = new Set<NetBoxKind>();
  /** Objects that were requested by ID, by kind and ID. */
  readonly #requested = new Set<string>();
  readonly #dependents = new Map<string, string[]>();
  /** Nouns of the dependent objects that NetBox did not list. */
  readonly unreadDependents = new Set<string>();
  /** Kinds that could not be read, and why. Nothing is written of them: it might be there. */
  readonly unread = new Map<NetBoxKind, string>();

  /** Adds rows of a list; what has no number is left out, and what is there already is replaced. */
  add(kind: NetBoxKind, rows: readonly unknown[]): void {
    this.#asked.add(kind);
    this.#take(kind, rows, true);
  }

  /** Adds objects that are not all there are, such as those that rows of other kinds tell of. What a list has said stays. */
  addNested(kind: NetBoxKind, rows: readonly unknown[]): void {
    this.#take(kind, rows, false);
  }

  #take(kind: NetBoxKind, rows: readonly unknown[], replaces: boolean): void {
    const objects = this.#kinds.get(kind) ?? new Map<number, PresentObject>();
    this.#kinds.set(kind, objects);
    this.#sorted.delete(kind);
    for (const row of rows)
      if (isRecord(row) && typeof row.id === 'number' && (replaces || !objects.has(row.id)))
        objects.set(row.id, { kind, id: row.id, row });
  }

  /** Whether NetBox was asked for objects of a kind, whatever it answered. */
  wasAsked(kind: NetBoxKind): boolean {
    return this.#asked.has(kind) || this.unread.has(kind);
  }

  get(kind: NetBoxKind, id: number): PresentObject | undefined {
    return this.#kinds.get(kind)?.get(id);
  }

  /** By number, so that the same objects give the same plan whatever order they were read in. */
  all(kind: NetBoxKind): readonly PresentObject[] {
    const objects =
      this.#sorted.get(kind) ?? [...(this.#kinds.get(kind)?.values() ?? [])].sort((a, b) => a.id - b.id);
    this.#sorted.set(kind, objects);
    return objects;
  }

  /** Records that objects were requested by ID. */
  noteRequested(kind: NetBoxKind, ids: readonly number[]): void {
    for (const id of ids) this.#requested.add(`${kind}:${id}`);
  }

  /** Whether NetBox did not return an object that was requested by ID. */
  isHidden(kind: NetBoxKind, id: number): boolean {
    return this.#requested.has(`${kind}:${id}`) && this.get(kind, id) === undefined;
  }

  /** Records an object of an unsynced kind, such as a service, that NetBox deletes together with its owner. */
  addDependent(kind: NetBoxKind, id: number, label: string): void {
    this.#dependents.set(`${kind}:${id}`, [...(this.#dependents.get(`${kind}:${id}`) ?? []), label]);
  }

  dependentsOf({ kind, id }: PresentObject): readonly string[] {
    return [...(this.#dependents.get(`${kind}:${id}`) ?? [])].sort();
  }
}

/**
 * A field in the form in which it is written: relations as their number, choices as their value, lists of relations as
 * numbers.
 */
export function fieldOf({ row }: PresentObject, name: string): unknown {
  return written(row[name]);
}

/** A value of a row in the form in which it is written. */
export function written(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(written);
  if (!isRecord(value)) return value ?? null;
  if ('value' in value) return value.value;
  return typeof value.id === 'number' ? value.id : value;
}

export function textOf(object: PresentObject, name: string): string {
  const value = fieldOf(object, name);
  return typeof value === 'string' ? value : '';
}

/** Numbers of the tags that an object carries. */
export function tagsOf(object: PresentObject): readonly number[] {
  const tags = fieldOf(object, 'tags');
  return Array.isArray(tags) ? tags.filter((tag) => typeof tag === 'number') : [];
}

/** Whether we made an object, or took it over, by the tag that all of them carry. */
export function isMarked({ row }: PresentObject): boolean {
  return Array.isArray(row.tags) && row.tags.some((tag) => isRecord(tag) && tag.slug === markSlug);
}

/** What we noted on the object, see {@link Memory}; `null` on objects that are not ours, or whose note is unreadable. */
export function memoryOf(object: PresentObject): Memory | null {
  const memory = customValuesOf(object)[memoryField];
  if (!isRecord(memory) || typeof memory.id !== 'string' || typeof memory.name !== 'string') return null;
  return {
    id: memory.id,
    name: memory.name,
    ...(typeof memory.label === 'string' ? { label: memory.label } : {}),
    ...(isRecord(memory.colors) ? { colors: textsOf(memory.colors) } : {}),
    ...(memory.adopted === true ? { adopted: true } : {}),
  };
}

export function customValuesOf({ row }: PresentObject): Readonly<Record<string, unknown>> {
  return isRecord(row.custom_fields) ? row.custom_fields : {};
}

/** The device or VM that a part belongs to. */
export interface Assignee {
  readonly kind: 'device' | 'vm';
  readonly id: number;
  readonly name: string;
}

/** The owner of a disk, an interface, or a MAC or IP address; `null` when it has none, or one of another kind. */
export function assigneeOf({ row }: PresentObject): Assignee | null {
  const part = isRecord(row.assigned_object) ? row.assigned_object : row;
  const kind = isRecord(part.virtual_machine) ? 'vm' : 'device';
  const owner = kind === 'vm' ? part.virtual_machine : part.device;
  return isRecord(owner) && typeof owner.id === 'number'
    ? { kind, id: owner.id, name: String(owner.name ?? '') }
    : null;
}

/** MAC addresses of an interface. */
export function macsOf({ row }: PresentObject): string[] {
  const addresses = Array.isArray(row.mac_addresses) ? row.mac_addresses : [];
  return addresses.filter(isRecord).map(({ mac_address }) => String(mac_address));
}

function textsOf(record: Readonly<Record<string, unknown>>): Record<string, string> {
  return Object.fromEntries(
    Object.entries(record).filter((entry): entry is [string, string] => typeof entry[1] === 'string'),
  );
}

export function isRecord(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
