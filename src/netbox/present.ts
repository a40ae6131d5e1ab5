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
  readonly #asked = new Set<NetBoxKind>();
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
    return [...(this.#kinds.get(kind)?.values() ?? [])].sort((a, b) => a.id - b.id);
  }
}

/**
 * A field in the form in which it is written: relations as their number, choices as their value, lists of relations as
 * numbers.
 */
export function fieldOf({ row }: PresentObject, name: string): unknown {
  return written(row[name]);
}

function written(value: unknown): unknown {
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
export function memoryOf({ row }: PresentObject): Memory | null {
  const memory = isRecord(row.custom_fields) ? row.custom_fields[memoryField] : null;
  if (!isRecord(memory) || typeof memory.id !== 'string' || typeof memory.name !== 'string') return null;
  return {
    id: memory.id,
    name: memory.name,
    ...(typeof memory.label === 'string' ? { label: memory.label } : {}),
    ...(typeof memory.role === 'number' ? { role: memory.role } : {}),
    ...(Array.isArray(memory.tags)
      ? { tags: memory.tags.filter((tag): tag is string => typeof tag === 'string') }
      : {}),
    ...(isRecord(memory.colors) ? { colors: textsOf(memory.colors) } : {}),
    ...(memory.comments === true ? { comments: true } : {}),
    ...(memory.adopted === true ? { adopted: true } : {}),
  };
}

function textsOf(record: Readonly<Record<string, unknown>>): Record<string, string> {
  return Object.fromEntries(
    Object.entries(record).filter((entry): entry is [string, string] => typeof entry[1] === 'string'),
  );
}

export function isRecord(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
