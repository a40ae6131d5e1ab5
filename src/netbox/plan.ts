import type { NetBoxKind } from './kinds.ts';
import type { FieldValue, Ref, Remark } from './wanted.ts';

/** A value on its way to NetBox: references in it become numbers when it is written. */
export type WrittenValue = FieldValue | readonly (Ref | number)[] | Readonly<Record<string, unknown>>;

export interface FieldChange {
  readonly field: string;
  /** As NetBox has it, for people; `null` for an object that is made. */
  readonly before: string | null;
  /** What is written. */
  readonly after: WrittenValue;
  /** The same for people. */
  readonly afterText: string;
  /** Names an object that is written after this one, and so is set when that is there. */
  readonly isLate: boolean;
}

/** One object that is made, changed or removed. */
export interface Change {
  readonly action: 'create' | 'update' | 'remove';
  readonly kind: NetBoxKind;
  readonly key: string;
  /** Number in NetBox; `null` for one that is made. */
  readonly id: number | null;
  readonly cluster: string | null;
  /** Key of the cluster, node or guest that the object is, or is a part of; `null` for what all share. */
  readonly subject: string | null;
  readonly label: string;
  readonly reason: string;
  readonly fields: readonly FieldChange[];
  /** Set when NetBox may rightly refuse the change: the remark to report instead of a failure. */
  readonly ifRefused?: string;
  /** Keys of changes without which a removal would lose data. */
  readonly requires?: readonly string[];
}

/** An object that seems to be one of Proxmox, and that we have not noted to be it. */
export interface AdoptionQuestion {
  readonly kind: NetBoxKind;
  readonly key: string;
  readonly id: number;
  readonly cluster: string | null;
  readonly label: string;
  /** How it got there, for people: `entered by hand`. */
  readonly origin: string;
  /** How many objects wait for the answer beside this one. */
  readonly waiting: number;
  /** Key of a question that has to be answered first. */
  readonly after: string | null;
  /** What adopting would write. */
  readonly changes: readonly Change[];
}

/** A virtual machine of ours whose guest is not in Proxmox any more. */
export interface GoneGuest {
  readonly id: number;
  readonly cluster: string;
  readonly vmid: number;
  readonly label: string;
  /** Status in NetBox. */
  readonly status: string;
  /** Numbers of the tags that it carries. */
  readonly tags: readonly number[];
  /** Whether an earlier run marked it as gone, and nobody said otherwise since. */
  readonly isMarked: boolean;
  /** Removals of the plugin's records that would keep NetBox from deleting it. */
  readonly obstacles: readonly Change[];
  /** True when its VMID now belongs to another guest. */
  readonly isReplaced: boolean;
  readonly deletion: DeletionPreview;
}

/** What deleting a VM from NetBox does. */
export interface DeletionPreview {
  /** Everything that NetBox deletes along with it. */
  readonly deletes: readonly string[];
  /** Addresses with user data, which are unassigned first and stay. */
  readonly keeps: readonly { readonly id: number; readonly address: string }[];
  readonly releases: readonly Release[];
  /** Why it cannot be deleted safely; `null` when it can. */
  readonly refusal: string | null;
}

/** An address that moves to another owner, which NetBox only lets go once it is nobody's primary one. */
export interface Release {
  readonly kind: 'device' | 'vm';
  readonly id: number;
  readonly field: 'primary_ip4' | 'primary_ip6';
  /** Number of the address. */
  readonly addressId: number;
}

/** The difference between Proxmox and NetBox. The same input gives the same plan, in the same order. */
export interface NetBoxPlan {
  readonly changes: readonly Change[];
  /** Done before all changes. */
  readonly releases: readonly Release[];
  readonly questions: readonly AdoptionQuestion[];
  readonly gone: readonly GoneGuest[];
  /** Objects that cannot be compared or written, and why. */
  readonly problems: readonly Remark[];
  /** What else people should know. */
  readonly remarks: readonly Remark[];
  /** Numbers in NetBox of all objects that are there, by key: what changes may name. */
  readonly ids: ReadonlyMap<string, number>;
  /** Objects that are as they should be. */
  readonly unchanged: number;
}
