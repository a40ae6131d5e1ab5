/** Who asks, as reported by the credential and by nothing else. */
export interface IntentActor {
  /** Name of the person or service the key belongs to. */
  readonly actor: string;
  readonly keyId: string;
  /** Who made that key or rotated it last, and could act with it as well; `null` when that is nobody with a key. */
  readonly keyMadeBy: string | null;
  /** Everybody who could have the key, however many keys lie between. */
  readonly keyMakers: readonly string[];
  has(permission: string): boolean;
  /** Who the same key stands for now; `null` once it is revoked, rotated or over. For work that outlives its request. */
  renewed(): Promise<IntentActor | null>;
}

/** Ends the name under which the `keys` command records the operating system's user as the issuer of a key. */
export const serverActorSuffix = ' on the machine';

/** Whether somebody has a key now that has one of these permissions. */
export type MayAct = (actor: string, permissions: readonly string[]) => Promise<boolean>;

/** Returns who acts with a key now; `null` when the key is no longer valid or belongs to another person. */
export type ActorOfKey = (keyId: string, actor: string) => Promise<IntentActor | null>;

/** Permission for a change (contract, permissions): `intent_create_vm`, `intent_delete_lxc`, … */
export function permissionFor(op: 'create' | 'update' | 'delete', kind: 'qemu' | 'lxc'): string {
  return `intent_${op}_${kind === 'qemu' ? 'vm' : 'lxc'}`;
}
