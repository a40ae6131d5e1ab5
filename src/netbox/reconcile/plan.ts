import type { Message } from '../../base/messageCatalog.ts';
import type { FieldValue, Ref, SyncFinding } from '../desired/desired.ts';
import type { NetBoxKind } from '../kinds.ts';

/** Types of a NetBox plan: the changes that make NetBox match Proxmox. */

/** A value to write to NetBox. References in it are replaced by IDs at write time. */
export type ValueToWrite = FieldValue | readonly (Ref | number)[] | Readonly<Record<string, unknown>>;

export interface FieldChange {
  readonly field: string;
  /** The current value as display text, or `null` for a new object. */
  readonly before: string | null;
  /** The value to write. */
  readonly after: ValueToWrite;
  /** The value to write, as display text. */
  readonly afterText: string;
  /** True if the value refers to an object that is written later, so the field is set afterward. */
  readonly isDeferred: boolean;
}

/** The creation, update or removal of one object. */
export interface Change {
  readonly action: 'create' | 'update' | 'remove';
  readonly kind: NetBoxKind;
  readonly key: string;
  /** The NetBox ID, or `null` for a new object. */
  readonly id: number | null;
  readonly cluster: string | null;
  /** Key of the cluster, node or guest that the object belongs to, or `null` for a shared object. */
  readonly subject: string | null;
  readonly label: string;
  readonly reason: string;
  /** True if the change marks or deletes an orphaned VM. */
  readonly isSweep?: boolean;
  readonly fields: readonly FieldChange[];
  /** The note to report instead of a failure if NetBox rejects the object as a duplicate. */
  readonly rejectionNote?: string;
  /** Keys of the changes that must succeed before this removal, which would otherwise lose data. */
  readonly prerequisiteKeys?: readonly string[];
  /** For a new cluster that the plugin must create, because it links no other. */
  readonly binding?: ClusterBinding;
  /** For a VM that a merged branch deleted: the data that it gets back. */
  readonly deletedVm?: DeletedVm;
}

/** An object as NetBox's change log recorded it before its deletion. Relations are IDs, and object types are names. */
export interface DeletedObject {
  readonly type: string;
  readonly id: number;
  readonly values: Readonly<Record<string, unknown>>;
}

/** A deleted VM with the objects that NetBox deleted along with it. */
export interface DeletedVm extends DeletedObject {
  /** ID of the deletion in the change log. */
  readonly changeId: number;
  /** Owners come before the objects that refer to them. */
  readonly parts: readonly DeletedObject[];
}

/** The values with which the plugin creates a cluster for one of its endpoints. */
export interface ClusterBinding {
  readonly endpointId: number;
  /** The name in Proxmox. */
  readonly name: string;
  readonly mode: 'cluster' | 'standalone';
}

/** A NetBox object that probably represents a Proxmox object. The user decides whether to adopt it. */
export interface PossibleMatch {
  readonly kind: NetBoxKind;
  readonly key: string;
  readonly id: number;
  readonly cluster: string | null;
  readonly label: string;
  /** Display text about the object's origin, such as `entered manually`. */
  readonly origin: string;
  /** The number of objects that cannot be synced until the user accepts or rejects this match. */
  readonly dependentCount: number;
  /** Key of a possible match that has to be adopted first. */
  readonly prerequisiteKey: string | null;
  /** The changes that adopting would cause. */
  readonly changes: readonly Change[];
}

/** A synced VM whose guest no longer exists in Proxmox. */
export interface OrphanedVm {
  readonly id: number;
  readonly cluster: string;
  readonly vmid: number;
  readonly label: string;
  /** Status in NetBox. */
  readonly status: string;
  /** IDs of its tags. */
  readonly tags: readonly number[];
  /** Whether it still has the status and tag that an earlier sweep set. */
  readonly isMarked: boolean;
  /** Removals of the plugin's records that would prevent NetBox from deleting it. */
  readonly blockingRecords: readonly Change[];
  /** True when its VMID now belongs to another guest. */
  readonly isReplaced: boolean;
  readonly deletion: DeletionPreview;
}

/** The effects of deleting a VM from NetBox. */
export interface DeletionPreview {
  /** Everything that NetBox deletes along with it. */
  readonly deletedObjects: readonly string[];
  /** Addresses with user data, which are unassigned first and kept. */
  readonly keptAddresses: readonly { readonly id: number; readonly address: string }[];
  readonly primaryIpsToClear: readonly PrimaryIpToClear[];
  /** The reason why the VM cannot be deleted safely, or `null` if it can. */
  readonly blockedReason: Message | null;
}

/** A primary address field to clear. NetBox does not reassign an address while it is a primary address. */
export interface PrimaryIpToClear {
  readonly kind: 'device' | 'vm';
  readonly id: number;
  readonly field: 'primary_ip4' | 'primary_ip6';
  /** ID of the address. */
  readonly addressId: number;
}

/** The difference between Proxmox and NetBox. The same input gives the same plan, in the same order. */
export interface NetBoxPlan {
  readonly changes: readonly Change[];
  /** Applied before all changes. */
  readonly primaryIpsToClear: readonly PrimaryIpToClear[];
  readonly possibleMatches: readonly PossibleMatch[];
  readonly orphans: readonly OrphanedVm[];
  /** Objects that cannot be compared or written, and why. */
  readonly problems: readonly SyncFinding[];
  /** Informational findings that need no action. */
  readonly notes: readonly SyncFinding[];
  /** NetBox IDs of the existing objects by key, for resolving references. */
  readonly ids: ReadonlyMap<string, number>;
  /** The number of objects that are up to date. */
  readonly unchangedCount: number;
}
