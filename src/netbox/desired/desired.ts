import type { Message } from '../../base/messageCatalog.ts';
import { contains, type IpNetwork, parseNetwork } from '../ipNetworks.ts';
import type { NetBoxKind } from '../kinds.ts';
import { MultiMap } from '../multiMap.ts';

/** The desired state of NetBox, and the update policy of each field. */

/** A reference to another object in the same plan, by key. It is written as that object's NetBox ID. */
export interface Ref {
  readonly ref: string;
}

export type Scalar = string | number | boolean | null;
export type FieldValue = Scalar | Ref | readonly string[];

/**
 * Determines when a field of an existing object is written. `mayWrite` combines it with the object's ownership.
 *
 * - `always`: even over a user's value, if the object's origin or an overwrite flag allows that.
 * - `ifOwned`: while the field has the value that the sync wrote, or was never set.
 * - `ifEmpty`: while the field is empty.
 * - `once`: only when the object is created.
 */
export type UpdatePolicy = 'always' | 'once' | 'ifEmpty' | 'ifOwned';

export interface DesiredField {
  readonly value: FieldValue;
  readonly updatePolicy: UpdatePolicy;
  /** True if Proxmox is the source of truth. Other fields are not written on manually entered objects. */
  readonly isAuthoritative: boolean;
  /** NetBox's default value, if it is not `null`. */
  readonly defaultValue?: Scalar;
  /** Alternative references, in order of preference, in case the first target cannot be written. */
  readonly fallbacks?: readonly Ref[];
}

/**
 * Identifies the Proxmox object that a NetBox object represents. It is stored in a hidden custom field, so that the
 * object is found again after a rename.
 */
export interface SourceInfo {
  /** The cluster's key in the configuration, followed by a slash and the node name or VMID. */
  readonly id: string;
  /** Name in Proxmox when it was last written. */
  readonly name: string;
  /** The result of applying the plugin's name template. */
  readonly label?: string;
  /** For a cluster: its Proxmox tag colors at the last comparison, by slug. */
  readonly colors?: Readonly<Record<string, string>>;
  /** True if a user originally entered the object. */
  readonly adopted?: boolean;
}

/** Identifiers that match a node, guest or interface regardless of its name. */
export interface Identity {
  readonly uuid?: string | null;
  readonly isContainer?: boolean;
  readonly macs: readonly string[];
  /** IP addresses without prefix length. */
  readonly hosts: readonly string[];
}

/** The desired state of one NetBox object. */
export interface DesiredObject {
  readonly kind: NetBoxKind;
  /** Identifies the object in the plan by its kind and its Proxmox path. */
  readonly key: string;
  /** The cluster's key, or `null` for a shared object. */
  readonly cluster: string | null;
  /** Key of the parent object, without which this one cannot be written. */
  readonly parent: string | null;
  /** The display name. */
  readonly label: string;
  readonly fields: Readonly<Record<string, DesiredField>>;
  /** Keys of the required tags. Other tags are left unchanged. */
  readonly tags: readonly string[];
  readonly tagUpdatePolicy: UpdatePolicy;
  /** For a VM: true if the configuration does not copy its tags from Proxmox. */
  readonly omitsProxmoxTags?: boolean;
  /** For a shared object: proxbox-api's name for it, if that differs. */
  readonly inheritedName?: string | undefined;
  /** Only on clusters, devices and virtual machines. */
  readonly sourceInfo: SourceInfo | null;
  /** `null` if the object's identifiers are unknown. */
  readonly identity: Identity | null;
  /** For an address: the configured VRF, or `null` for the global table. */
  readonly vrfName?: string | null;
  /** Values of other custom fields. */
  readonly customFields: Readonly<Record<string, Scalar>>;
  /** The child kinds, such as disks, that Proxmox listed completely. Unlisted synced children are obsolete. */
  readonly completeKinds: readonly NetBoxKind[];
  /** Created only if another change refers to it. */
  readonly isCreatedOnDemand: boolean;
  /** Never created, because the configuration refers to it as an existing object. */
  readonly mustExist: boolean;
}

/** A finding about an object, which is reported whether or not the object is written. */
export interface SyncFinding extends Message {
  readonly cluster: string | null;
  readonly label: string;
}

/** The desired objects by key, in insertion order. */
export class DesiredObjects {
  readonly #objects = new Map<string, DesiredObject>();
  readonly #keysByKind = new MultiMap<NetBoxKind, string>();
  readonly notes: SyncFinding[] = [];
  /** Objects that could not be compared, and therefore must not be reported as up to date. */
  readonly problems: SyncFinding[] = [];
  /** Keys of the guests that exist in Proxmox but are excluded by the configuration. */
  readonly excluded = new Set<string>();
  readonly #protectedKinds = new Map<string, readonly NetBoxKind[]>();
  readonly #excludedNetworks: readonly (IpNetwork | null)[];

  constructor(excludePrefixes: readonly string[] = []) {
    this.#excludedNetworks = excludePrefixes.map(parseNetwork);
  }

  /** Whether the configuration excludes an address. */
  isExcluded(address: string): boolean {
    return this.#excludedNetworks.some((network) => contains(network, parseNetwork(address)));
  }

  /** Forbids changing and deleting the existing objects of these kinds that belong to a cluster, node or guest. */
  protect(subject: Ref, kinds: readonly NetBoxKind[]): void {
    if (kinds.length > 0) this.#protectedKinds.set(subject.ref, kinds);
  }

  /** Whether existing objects of a kind are protected in the cluster, node or guest that a key belongs to. */
  isProtected(kind: NetBoxKind, key: string): boolean {
    return (
      this.#protectedKinds.size > 0 &&
      this.#protectedKinds.get(this.subjectOf(key) ?? '')?.includes(kind) === true
    );
  }

  /** Adds an object unless its key already exists, and returns a reference to it. */
  add(object: Pick<DesiredObject, 'kind' | 'key' | 'label' | 'fields'> & Partial<DesiredObject>): Ref {
    if (!this.#objects.has(object.key)) {
      this.#keysByKind.add(object.kind, object.key);
      this.#objects.set(object.key, {
        cluster: null,
        parent: null,
        tags: [],
        tagUpdatePolicy: 'always',
        sourceInfo: null,
        identity: null,
        customFields: {},
        completeKinds: [],
        isCreatedOnDemand: false,
        mustExist: false,
        ...object,
      });
    }
    return { ref: object.key };
  }

  /** Adds or replaces fields of an object that was added before. */
  setFields(key: string, fields: Readonly<Record<string, DesiredField>>): void {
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

  get(key: string): DesiredObject | undefined {
    return this.#objects.get(key);
  }

  all(): readonly DesiredObject[] {
    return [...this.#objects.values()];
  }

  listByKind(kind: NetBoxKind): readonly DesiredObject[] {
    return this.#keysByKind.get(kind).flatMap((key) => this.#objects.get(key) ?? []);
  }

  /** Returns the key of the cluster, node or guest that an object belongs to, which may be its own key. */
  subjectOf(key: string): string | null {
    for (let next: string | null = key; next !== null; ) {
      const object = this.#objects.get(next);
      if (object === undefined) return null;
      if (object.sourceInfo !== null) return next;
      next = object.parent;
    }
    return null;
  }

  addNote(cluster: string | null, label: string, message: Message): void {
    this.notes.push({ cluster, label, ...message });
  }

  addProblem(cluster: string | null, label: string, message: Message): void {
    this.problems.push({ cluster, label, ...message });
  }
}

/** Returns a field for which Proxmox is the source of truth. */
export function authoritativeField(value: FieldValue): DesiredField {
  return { value, updatePolicy: 'always', isAuthoritative: true };
}

/** Returns a field that is set only when the object is created. */
export function createOnlyField(value: FieldValue): DesiredField {
  return { value, updatePolicy: 'once', isAuthoritative: false };
}

/**
 * Returns a field that follows its overwrite flag on the objects that the sync created. Without a flag, it is updated
 * until a user changes it.
 */
export function overwritableField(shouldOverwrite: boolean | undefined, value: FieldValue): DesiredField {
  if (shouldOverwrite === undefined) return ownedUntilEditedField(value);
  return { value, updatePolicy: shouldOverwrite ? 'always' : 'once', isAuthoritative: false };
}

/** Returns a field that is updated until a user changes it. It is not set on manually entered objects. */
export function ownedUntilEditedField(value: FieldValue): DesiredField {
  return { value, updatePolicy: 'ifOwned', isAuthoritative: false };
}

/** Returns a field that is set only while it is empty. */
export function fillIfEmptyField(value: FieldValue): DesiredField {
  return { value, updatePolicy: 'ifEmpty', isAuthoritative: true };
}

/** Whether a value is a reference to another desired object. */
export function isRef(value: unknown): value is Ref {
  return typeof value === 'object' && value !== null && 'ref' in value;
}
