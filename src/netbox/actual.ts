import { isRecord } from '../base/parseJson.ts';
import type { SourceInfo } from './desired/desired.ts';
import { sourceInfoField, syncTagSlug } from './desired/sharedObjects.ts';
import { type NetBoxKind, objectTypes } from './kinds.ts';
import { MultiMap } from './multiMap.ts';

/** The actual state of NetBox: the objects that were read, and accessors for their fields. */

/** An object as NetBox's REST API returns it. */
export interface ActualObject {
  readonly kind: NetBoxKind;
  readonly id: number;
  readonly row: Readonly<Record<string, unknown>>;
}

/** The objects that were read from NetBox, by kind and ID. */
export class ActualObjects {
  readonly #kinds = new Map<NetBoxKind, Map<number, ActualObject>>();
  readonly #sorted = new Map<NetBoxKind, readonly ActualObject[]>();
  readonly #requestedKinds = new Set<NetBoxKind>();
  /** Objects that were requested by ID, by kind and ID. */
  readonly #requested = new Set<string>();
  readonly #dependents = new MultiMap<string, string>();
  readonly #unlistedKinds = new MultiMap<string, string>();
  /** Errors of the kinds that could not be read. These kinds are not written, because their objects may already exist. */
  readonly readErrors = new Map<NetBoxKind, string>();

  /** Adds the rows of a list, replacing earlier rows with the same ID. Rows without an ID are skipped. */
  add(kind: NetBoxKind, rows: readonly unknown[]): void {
    this.#requestedKinds.add(kind);
    this.#store(kind, rows, true);
  }

  /** Adds objects that were nested in other rows. They do not replace rows from a list. */
  addNested(kind: NetBoxKind, rows: readonly unknown[]): void {
    this.#store(kind, rows, false);
  }

  #store(kind: NetBoxKind, rows: readonly unknown[], shouldReplace: boolean): void {
    const objects = this.#kinds.get(kind) ?? new Map<number, ActualObject>();
    this.#kinds.set(kind, objects);
    this.#sorted.delete(kind);
    for (const row of rows)
      if (isRecord(row) && typeof row.id === 'number' && (shouldReplace || !objects.has(row.id)))
        objects.set(row.id, { kind, id: row.id, row });
  }

  /** Whether the list of a kind was requested, even if the request failed. */
  wasRequested(kind: NetBoxKind): boolean {
    return this.#requestedKinds.has(kind) || this.readErrors.has(kind);
  }

  get(kind: NetBoxKind, id: number): ActualObject | undefined {
    return this.#kinds.get(kind)?.get(id);
  }

  /** Returns the objects ordered by ID, so that the plan does not depend on the order in which they were read. */
  all(kind: NetBoxKind): readonly ActualObject[] {
    const objects =
      this.#sorted.get(kind) ?? [...(this.#kinds.get(kind)?.values() ?? [])].sort((a, b) => a.id - b.id);
    this.#sorted.set(kind, objects);
    return objects;
  }

  /** Records that objects were requested by ID. */
  recordRequested(kind: NetBoxKind, ids: readonly number[]): void {
    for (const id of ids) this.#requested.add(`${kind}:${id}`);
  }

  /** Whether NetBox did not return an object that was requested by ID. */
  isHidden(kind: NetBoxKind, id: number): boolean {
    return this.#requested.has(`${kind}:${id}`) && this.get(kind, id) === undefined;
  }

  /** Records an object of an unsynced kind, such as a service, that NetBox deletes or unlinks with its owner. */
  addDependent(kind: NetBoxKind, id: number, label: string): void {
    this.#dependents.add(`${kind}:${id}`, label);
  }

  dependentsOf({ kind, id }: ActualObject): readonly string[] {
    return [...this.#dependents.get(`${kind}:${id}`)].sort();
  }

  /** Records that an object may have dependents of a kind that the token cannot list. */
  addUnlistedKind(kind: NetBoxKind, id: number, displayName: string): void {
    this.#unlistedKinds.add(`${kind}:${id}`, displayName);
  }

  /** Returns the display names of the kinds of dependents that could not be listed for these objects. */
  unlistedKindsOf(objects: readonly ActualObject[]): string[] {
    return [...new Set(objects.flatMap(({ kind, id }) => this.#unlistedKinds.get(`${kind}:${id}`)))].sort();
  }
}

/** Returns a field in the form that NetBox accepts for writing: relations as IDs and choices as their value. */
export function fieldOf({ row }: ActualObject, name: string): unknown {
  return toWritableValue(row[name]);
}

/** Converts a value from a row to the form that NetBox accepts for writing. */
export function toWritableValue(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(toWritableValue);
  if (!isRecord(value)) return value ?? null;
  if ('value' in value) return value.value;
  return typeof value.id === 'number' ? value.id : value;
}

/** Returns a text field, or an empty string if it is not set. */
export function textOf(object: ActualObject, name: string): string {
  const value = fieldOf(object, name);
  return typeof value === 'string' ? value : '';
}

/** Returns the IDs of an object's tags. */
export function tagsOf(object: ActualObject): readonly number[] {
  const tags = fieldOf(object, 'tags');
  return Array.isArray(tags) ? tags.filter((tag) => typeof tag === 'number') : [];
}

/** Whether an object has the `proxbox` tag, which the sync adds to the objects that it creates or adopts. */
export function hasSyncTag({ row }: ActualObject): boolean {
  return Array.isArray(row.tags) && row.tags.some((tag) => isRecord(tag) && tag.slug === syncTagSlug);
}

/** Returns the {@link SourceInfo} stored on an object, or `null` if it is missing or invalid. */
export function sourceInfoOf(object: ActualObject): SourceInfo | null {
  const sourceInfo = customValuesOf(object)[sourceInfoField];
  if (!isRecord(sourceInfo) || typeof sourceInfo.id !== 'string' || typeof sourceInfo.name !== 'string')
    return null;
  return {
    id: sourceInfo.id,
    name: sourceInfo.name,
    ...(typeof sourceInfo.label === 'string' ? { label: sourceInfo.label } : {}),
    ...(isRecord(sourceInfo.colors) ? { colors: stringValuesOf(sourceInfo.colors) } : {}),
    ...(sourceInfo.adopted === true ? { adopted: true } : {}),
  };
}

/** Returns an object's custom field values. */
export function customValuesOf({ row }: ActualObject): Readonly<Record<string, unknown>> {
  return isRecord(row.custom_fields) ? row.custom_fields : {};
}

/** The device or VM that a disk, interface or address belongs to. */
export interface Assignee {
  readonly kind: 'device' | 'vm';
  readonly id: number;
  readonly name: string;
}

/** Returns the device or VM of a disk, interface, MAC address or IP address, or `null` if it belongs to neither. */
export function assigneeOf({ row }: ActualObject): Assignee | null {
  const part = isRecord(row.assigned_object) ? row.assigned_object : row;
  const kind = isRecord(part.virtual_machine) ? 'vm' : 'device';
  const owner = kind === 'vm' ? part.virtual_machine : part.device;
  return isRecord(owner) && typeof owner.id === 'number'
    ? { kind, id: owner.id, name: String(owner.name ?? '') }
    : null;
}

/** The kinds of interface that an address can be assigned to. */
export const interfaceKinds = ['vmInterface', 'deviceInterface'] as const;
export type InterfaceKind = (typeof interfaceKinds)[number];

/** Returns the interface that an address is assigned to, or `null` if there is none. */
export function interfaceOf(
  address: ActualObject,
): { readonly kind: InterfaceKind; readonly id: number } | null {
  const kind = interfaceKinds.find(
    (candidate) => objectTypes[candidate] === fieldOf(address, 'assigned_object_type'),
  );
  return kind === undefined ? null : { kind, id: Number(fieldOf(address, 'assigned_object_id')) };
}

/** MAC addresses of an interface. */
export function macsOf({ row }: ActualObject): string[] {
  const addresses = Array.isArray(row.mac_addresses) ? row.mac_addresses : [];
  return addresses.filter(isRecord).map(({ mac_address }) => String(mac_address));
}

function stringValuesOf(record: Readonly<Record<string, unknown>>): Record<string, string> {
  return Object.fromEntries(
    Object.entries(record).filter((entry): entry is [string, string] => typeof entry[1] === 'string'),
  );
}
