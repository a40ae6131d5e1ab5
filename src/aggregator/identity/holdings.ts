import type { KeyReference } from '../../contract/access/accessRoutes.ts';
import { parseDelegatedActor } from '../../contract/intent/delegatedActor.ts';
import { isCurrent, type StoredKey } from '../store/accounts/keyRepository.ts';
import type { Person } from '../store/accounts/personRepository.ts';
import type { AnyRequestRecord } from '../store/repositories/approvalRequestRepository.ts';
import { isPluginKey, type KeyIdentity } from './apiKeys.ts';
import { traceIssuers } from './keyIssuers.ts';
import { belongsTo, isLinkedKey } from './samePerson.ts';

/** Determines which keys and open requests belong to whom. */

/** A key that gives access now, or will once its suspension ends. */
export interface ValidKey extends Pick<KeyIdentity, 'id' | 'actor' | 'permissions' | 'issuers'> {
  /** Whether it is in the configuration file, where no route can revoke it. */
  readonly isConfigured: boolean;
}

/** All people, valid keys and open requests. */
export interface AccessInventory {
  readonly people: readonly Person[];
  readonly keys: readonly ValidKey[];
  readonly requests: readonly AnyRequestRecord[];
}

/** What a person has apart from their sessions, grouped by what revoking the person does with it. */
export interface Holdings {
  /** Their stored keys, which are revoked. */
  readonly personalKeys: readonly ValidKey[];
  /** The keys that stay valid although the person may know them: configured, issued by them, or a namesake's. */
  readonly otherKeys: readonly ValidKey[];
  /** The requests that they approved, which return to pending. */
  readonly approvals: readonly AnyRequestRecord[];
  /** The other open requests that they, or a key that they may know, created or approved. */
  readonly otherRequests: readonly AnyRequestRecord[];
}

/** Lists the configured keys, and the stored keys that are neither revoked nor expired. */
export function listValidKeys(
  configured: readonly KeyIdentity[],
  stored: readonly StoredKey[],
  nowMs: number,
): ValidKey[] {
  return [
    ...configured.map((key) => ({ ...key, isConfigured: true })),
    ...stored
      .filter((key) => isCurrent(key, nowMs))
      .map((key) => ({ ...key, issuers: traceIssuers(key, stored), isConfigured: false })),
  ];
}

/** Returns the keys and open requests of one person. */
export function holdingsOf(person: Person, { people, keys, requests }: AccessInventory): Holdings {
  const isTheirs = (name: string): boolean => belongsTo(person, name);
  const knownKeys = keys.filter(({ actor, issuers }) => [actor, ...issuers].some(isTheirs));
  // Revoking a key is permanent, so a name that two people share needs a link.
  const hasNamesake = (name: string): boolean =>
    people.some((other) => other.subject !== person.subject && belongsTo(other, name));
  const personalKeys = knownKeys.filter(
    ({ actor, isConfigured }) =>
      !isConfigured && (isLinkedKey(person, actor) || (isTheirs(actor) && !hasNamesake(actor))),
  );
  const approvals = requests.filter(
    ({ state, authorizer }) => state === 'approved' && isTheirs(authorizer ?? ''),
  );
  const isInvolved = ({ requested_by: requester, authorizer }: AnyRequestRecord): boolean =>
    [
      requester,
      ...(parseDelegatedActor(requester)?.users ?? []),
      ...(authorizer === null ? [] : [authorizer]),
    ].some((name) => isTheirs(name) || knownKeys.some(({ actor }) => actor === name));
  return {
    personalKeys,
    otherKeys: knownKeys.filter((key) => !personalKeys.includes(key)),
    approvals,
    otherRequests: requests.filter((request) => !approvals.includes(request) && isInvolved(request)),
  };
}

/**
 * Returns the keys that can approve but belong to no person. Their holder can approve a request that they made while
 * signed in. The NetBox plugin's key is omitted, because it acts for NetBox's users.
 */
export function findUnownedApproverKeys(people: readonly Person[], keys: readonly ValidKey[]): ValidKey[] {
  return keys.filter(
    (key) =>
      key.permissions.includes('authorize_deletion_request') &&
      !isPluginKey(key) &&
      !people.some((person) => belongsTo(person, key.actor)),
  );
}

/** Returns the fields of a key that replies may contain. */
export function toKeyReference({ id, actor }: ValidKey): KeyReference {
  return { id, actor };
}
