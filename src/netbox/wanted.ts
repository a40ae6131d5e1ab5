import { contains, type IpNetwork, parseNetwork } from './ipNetworks.ts';
import type { NetBoxKind } from './kinds.ts';
import { MultiMap } from './multiMap.ts';

/** Another object of the same plan, by its key. It is written as its number in NetBox. */
export interface Ref {
  readonly ref: string;
}

export type Scalar = string | number | boolean | null;
export type FieldValue = Scalar | Ref | readonly string[];

/**
 * When a field of an existing object is written; `mayWrite` applies it to the object's ownership.
 *
 * - `always`: also over a user's value, where the object or an overwrite flag hands the field over.
 * - `ifOurs`: while it holds the value that the sync wrote, or was never set.
 * - `ifEmpty`: while it is empty.
 * - `once`: only when the object is created.
 */
export type Upkeep = 'always' | 'once' | 'ifEmpty' | 'ifOurs';

export interface WantedField {
  readonly value: FieldValue;
  readonly upkeep: Upkeep;
  /** A fact that Proxmox knows better than people; others are left alone on objects that people entered. */
  readonly isFact: boolean;
  /** What NetBox puts there when nobody said anything, if not `null`. */
  readonly blank?: Scalar;
  /** Further objects to name, in order of preference, when the first cannot be written. */
  readonly fallbacks?: readonly Ref[];
}

/**
 * What we note on the object itself, in a hidden custom field: which Proxmox object it is.
 * It is how an object is found again, whatever it is called by then.
 */
export interface Memory {
  /** Key of the cluster in the configuration; with a node's name or a VMID behind a slash. */
  readonly id: string;
  /** Name in Proxmox when it was last written. */
  readonly name: string;
  /** What the plugin's template made of that name. */
  readonly label?: string;
  /** Of a cluster: colours of its tags in Proxmox when they were last compared, by slug. */
  readonly colors?: Readonly<Record<string, string>>;
  /** True when people had entered the object before. */
  readonly adopted?: boolean;
}

/** Traits by which a node, guest or interface is recognized under any name. */
export interface Identity {
  readonly uuid?: string | null;
  readonly isContainer?: boolean;
  readonly macs: readonly string[];
  /** IP addresses without prefix length. */
  readonly hosts: readonly string[];
}

/** An object as it is to be in NetBox. */
export interface WantedObject {
  readonly kind: NetBoxKind;
  /** Names the object in this plan: its kind, and where it is in Proxmox. */
  readonly key: string;
  /** Cluster whose objects it belongs to; `null` for what all share. */
  readonly cluster: string | null;
  /** The object that this one is a part of. Without it this one cannot be written. */
  readonly parent: string | null;
  /** What people call it. */
  readonly label: string;
  readonly fields: Readonly<Record<string, WantedField>>;
  /** Keys of tags that it has to carry; others are left alone. */
  readonly tags: readonly string[];
  readonly tagUpkeep: Upkeep;
  /** Only on clusters, devices and virtual machines. */
  readonly memory: Memory | null;
  /** `null` where it is unknown. */
  readonly identity: Identity | null;
  /** Of an address: the VRF that the configuration names, `null` for the global table. */
  readonly vrfName?: string | null;
  /** Values of other custom fields. */
  readonly customFields: Readonly<Record<string, Scalar>>;
  /** Kinds of its parts that are wanted completely: others that we made are gone from Proxmox. */
  readonly whole: readonly NetBoxKind[];
  /** Made only when something that is written names it. */
  readonly isSupport: boolean;
  /** Never made by us: somebody said that it is there. */
  readonly isExpected: boolean;
}

/** Something people should know of an object, whether or not it is written. */
export interface Remark {
  readonly cluster: string | null;
  readonly label: string;
  readonly text: string;
}

/** The wanted objects by key, in the order in which they were asked for. */
export class WantedObjects {
  readonly #objects = new Map<string, WantedObject>();
  readonly #keysByKind = new MultiMap<NetBoxKind, string>();
  readonly remarks: Remark[] = [];
  /** What cannot be compared, so that nobody may call it as it should be. */
  readonly problems: Remark[] = [];
  /** Keys of guests that exist in Proxmox and that the configuration leaves out. */
  readonly excluded = new Set<string>();
  readonly #excludedNetworks: readonly (IpNetwork | null)[];

  constructor(excludePrefixes: readonly string[] = []) {
    this.#excludedNetworks = excludePrefixes.map(parseNetwork);
  }

  /** Whether the configuration leaves out an address. */
  isExcluded(address: string): boolean {
    return this.#excludedNetworks.some((network) => contains(network, parseNetwork(address)));
  }

  /** Adds an object unless one of that key is there; returns the reference to it. */
  add(object: Pick<WantedObject, 'kind' | 'key' | 'label' | 'fields'> & Partial<WantedObject>): Ref {
    if (!this.#objects.has(object.key)) {
      this.#keysByKind.add(object.kind, object.key);
      this.#objects.set(object.key, {
        cluster: null,
        parent: null,
        tags: [],
        tagUpkeep: 'always',
        memory: null,
        identity: null,
        customFields: {},
        whole: [],
        isSupport: false,
        isExpected: false,
        ...object,
      });
    }
    return { ref: object.key };
  }

  /** Adds or replaces fields of an object that was added before. */
  amend(key: string, fields: Readonly<Record<string, WantedField>>): void {
    const object = this.#objects.get(key);
    if (object !== undefined) this.#objects.set(key, { ...object, fields: { ...object.fields, ...fields } });
  }

  /** Removes a field from an object that was added before. */
  removeField(key: string, name: string): void {
    const object = this.#objects.get(key);
    if (object === undefined) return;
    const { [name]: _removed, ...fields } = object.fields;
    this.#objects.set(key, { ...object, fields });
  }

  has(key: string): boolean {
    return this.#objects.has(key);
  }

  get(key: string): WantedObject | undefined {
    return this.#objects.get(key);
  }

  all(): readonly WantedObject[] {
    return [...this.#objects.values()];
  }

  ofKind(kind: NetBoxKind): readonly WantedObject[] {
    return this.#keysByKind.get(kind).flatMap((key) => this.#objects.get(key) ?? []);
  }

  /** Key of the cluster, node or guest that an object is a part of, or is itself. */
  subjectOf(key: string): string | null {
    for (let next: string | null = key; next !== null; ) {
      const object = this.#objects.get(next);
      if (object === undefined) return null;
      if (object.memory !== null) return next;
      next = object.parent;
    }
    return null;
  }

  remark(cluster: string | null, label: string, text: string): void {
    this.remarks.push({ cluster, label, text });
  }

  problem(cluster: string | null, label: string, text: string): void {
    this.problems.push({ cluster, label, text });
  }
}

/** A fact of Proxmox, kept up to date. */
export function fact(value: FieldValue): WantedField {
  return { value, upkeep: 'always', isFact: true };
}

/** Set when the object is made, and left to people afterwards. */
export function atFirst(value: FieldValue): WantedField {
  return { value, upkeep: 'once', isFact: false };
}

/** Kept up to date unless people switched that off, or entered the object themselves. */
export function unlessKept(overwrites: boolean, value: FieldValue): WantedField {
  return { value, upkeep: overwrites ? 'always' : 'once', isFact: false };
}

/** Follows Proxmox until a user changes it. Not set on objects that users entered. */
export function owned(value: FieldValue): WantedField {
  return { value, upkeep: 'ifOurs', isFact: false };
}

/** Set where nothing stands. */
export function whereEmpty(value: FieldValue): WantedField {
  return { value, upkeep: 'ifEmpty', isFact: true };
}

export function isRef(value: unknown): value is Ref {
  return typeof value === 'object' && value !== null && 'ref' in value;
}
