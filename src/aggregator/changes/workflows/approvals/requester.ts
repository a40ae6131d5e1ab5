import {
  type DelegatedActor,
  keyActorOf,
  parseDelegatedActor,
} from '../../../../contract/intent/delegatedActor.ts';
import { findCommonPerson, isLinkedKey, isSameUserName } from '../../../identity/samePerson.ts';
import { isSameActor } from '../../../store/accounts/actorNames.ts';
import { hasLink, type Person } from '../../../store/accounts/personRepository.ts';
import { parseStoredStrings } from '../../../store/database/storedStrings.ts';
import type { ApprovalRequestRecord } from '../../../store/repositories/approvalRequestRepository.ts';
import { type IntentActor, serverActorSuffix } from '../../facts/intentActor.ts';

/** Determines who counts as the requester of an approval request, for the two-person rule. */

/** The fields of a request that identify its requester. */
export type RequestOrigin = Pick<ApprovalRequestRecord, 'requested_by' | 'run_uuid'>;

/** Returns the name under which an approval in a trusted NetBox is recorded. No key can have parentheses in its name. */
export function netboxApproverName(keyActor: string): string {
  return `${keyActor} (approved there)`;
}

/** Whether an actor is the requester. For a request from NetBox, its users and its key all are. */
function isRequester(actor: string, request: RequestOrigin): boolean {
  const { users, keyActor } = delegationOf(request) ?? { users: [], keyActor: request.requested_by };
  return isSameActor(actor, keyActor) || users.some((user) => isSameUserName(actor, user));
}

/**
 * Whether an actor may be the same person as the requester. A matching user name counts even without a link, so use
 * this only to refuse something.
 */
export function mayBeRequester(
  actor: string,
  request: RequestOrigin,
  people: readonly Person[] = [],
): boolean {
  return (
    isRequester(actor, request) || findCommonPerson(people, [actor], requesterNames(request)) !== undefined
  );
}

/** Whether an actor is the requester, or an administrator has linked both to one person. */
export function isLinkedToRequester(
  actor: string,
  request: RequestOrigin,
  people: readonly Person[] = [],
): boolean {
  const users = delegationOf(request)?.users ?? [];
  const hasRequested = (person: Person): boolean =>
    users.length === 0
      ? isLinkedKey(person, request.requested_by)
      : users.some((user) => hasLink(person, 'netbox', user));
  return (
    isRequester(actor, request) || people.some((person) => isLinkedKey(person, actor) && hasRequested(person))
  );
}

/** An approver, with everyone who could know their key. */
export type Approver = Pick<IntentActor, 'actor' | 'keyIssuers'>;

/**
 * Returns a person who could have used both the requester's key and the approver's, and whether that follows from the
 * issuer of the requester's key. A key counts as everyone in its chain of issuers, because each saw a secret that leads
 * to it. The server's command line is no person.
 */
export function findCommonKeyHolder(
  { actor, keyIssuers }: Approver,
  request: RequestOrigin & Pick<ApprovalRequestRecord, 'key_issuers_json'>,
  people: readonly Person[] = [],
): { readonly name: string; readonly issuedKeyOf: 'requester' | 'approver' } | undefined {
  const requester = keyIssuers.find((issuer) => mayBeRequester(issuer, request, people));
  if (requester !== undefined) return { name: requester, issuedKeyOf: 'approver' };
  const approverNames = [actor, ...keyIssuers.filter((issuer) => !isServerActor(issuer))];
  const name = parseStoredStrings(request.key_issuers_json).find(
    (issuer) =>
      approverNames.some((other) => isSameActor(issuer, other)) ||
      findCommonPerson(people, [issuer], approverNames) !== undefined,
  );
  return name === undefined ? undefined : { name, issuedKeyOf: 'requester' };
}

/**
 * Returns another person who may know the requester's key. It follows the chain of issuers, because the holder of an
 * administrator's key can rotate it in the requester's name. A key that was issued on the server has no such person.
 *
 * @param issuer who issued or last rotated the key.
 */
export function findOtherKeyIssuer(
  request: Pick<ApprovalRequestRecord, 'requested_by' | 'key_issuers_json'>,
  issuer: string | null,
  people: readonly Person[] = [],
): string | undefined {
  const holder = keyActorOf(request.requested_by);
  const isHolder = (name: string): boolean =>
    isSameActor(name, holder) ||
    people.some((person) => isLinkedKey(person, name) && isLinkedKey(person, holder));
  return [...(issuer === null ? [] : [issuer]), ...parseStoredStrings(request.key_issuers_json)].find(
    (name) => !isServerActor(name) && !isHolder(name),
  );
}

/** Whether an approver cannot be told apart from the requester, because only NetBox knows who that is. */
export function isRequesterUnknown(approver: string, request: RequestOrigin): boolean {
  const delegation = delegationOf(request);
  return delegation?.users.length === 0 && approver !== netboxApproverName(delegation.keyActor);
}

function isServerActor(name: string): boolean {
  return name.endsWith(serverActorSuffix);
}

function requesterNames(request: RequestOrigin): string[] {
  const delegation = delegationOf(request);
  if (delegation === null) return [request.requested_by];
  return [delegation.keyActor, ...delegation.users];
}

function delegationOf({ requested_by: name, run_uuid: run }: RequestOrigin): DelegatedActor | null {
  // Release 0.3.0 recorded only the key for a deletion by a merge.
  const isFromMerge = /^[\da-f-]{36}\.delete-\d+$/.test(run ?? '');
  return parseDelegatedActor(name) ?? (isFromMerge ? { users: [], keyActor: name } : null);
}
