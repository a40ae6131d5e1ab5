import { formatDelegatedActor } from '../../../contract/intent/delegatedActor.ts';

/** The actor behind a request, identified only by its API key or session, with their permissions in one cluster. */
export interface IntentActor {
  /** Name of the person or service the key belongs to. */
  readonly actor: string;
  /** The ID of the key or of the signed-in person, never that of a session. */
  readonly keyId: string;
  /** Identifies a configured key across restarts, unlike its ID. */
  readonly keyFingerprint?: string | undefined;
  /** The actor who created or last rotated the key, and could therefore use it; `null` when no other key was involved. */
  readonly keyIssuer: string | null;
  /** All actors who could know the key, through any chain of issued keys. */
  readonly keyIssuers: readonly string[];
  /** Set if its steps end a harm that grows with time, and so must not wait long for a guest. */
  readonly isUrgent?: boolean;
  /** For a step of an approved request: who has approved it, and with it the removal of its test copy. */
  readonly approver?: IntentActor;
  /** The result of `authorize` for this actor and cluster. */
  has(permission: string): boolean;
  readonly canView?: (cluster: string) => boolean;
  /**
   * Looks the key up again, for work that outlives its request. Returns `null` once it is revoked, rotated or
   * expired.
   */
  refresh(): Promise<IntentActor | null>;
}

/**
 * Returns an actor that has the key's permissions and is recorded together with the NetBox user for whom it acts.
 *
 * @param user `null` if the user could not be determined
 * @param authors the users who wrote the change that `user` merged
 */
export function onBehalfOf(
  key: IntentActor,
  user: string | null,
  authors: readonly string[] = [],
): IntentActor {
  return {
    ...key,
    actor: formatDelegatedActor({
      users: user === null ? [] : [...new Set([user, ...authors])],
      keyActor: key.actor,
    }),
    refresh: async () => {
      const current = await key.refresh();
      return current && onBehalfOf(current, user, authors);
    },
  };
}

/** The actor in the journal for the changes that Proxbox makes without a click. */
export const automaticActorName = 'proxbox';

/**
 * Returns the actor of steps that an earlier decision has authorized. It has every permission, so its steps must be fixed.
 *
 * @param authority names that decision in the journal, in place of a key.
 */
export function internalActor(
  name: string,
  authority: string,
  cluster: string,
  fields: Partial<IntentActor> = {},
): IntentActor {
  const actor: IntentActor = {
    actor: name,
    keyId: authority,
    keyIssuer: null,
    keyIssuers: [],
    has: () => true,
    canView: (key) => key === cluster,
    refresh: async () => actor,
    ...fields,
  };
  return actor;
}

/** Suffix of the issuer name that the `keys` command records after the operating system's user name. */
export const serverActorSuffix = ' on the machine';

/** Returns whether an actor currently has a key for this cluster with one of these permissions. */
export type PermissionCheck = (
  actor: string,
  permissions: readonly string[],
  cluster: string,
  /** Limits the check to one key or person, by fingerprint or ID. A key that was rotated since its use fails. */
  credential?: { readonly id: string; readonly usedAtMs: number },
) => Promise<boolean>;

/** Returns the current actor of a key; `null` when the key is no longer valid for this cluster or belongs to another person. */
export type ActorLookup = (keyId: string, actor: string, cluster: string) => Promise<IntentActor | null>;

/** Returns the permission that a change requires, such as `intent_create_vm` or `intent_delete_lxc`. */
export function permissionFor(op: 'create' | 'update' | 'delete', kind: 'qemu' | 'lxc'): string {
  return `intent_${op}_${kind === 'qemu' ? 'vm' : 'lxc'}`;
}
