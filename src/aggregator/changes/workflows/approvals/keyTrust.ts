import type { Permission } from '../../../../contract/intent/permissions.ts';
import { isSameActor, normalizeActorName } from '../../../store/accounts/actorNames.ts';
import { ChangeRejectedError } from '../../facts/changeRejectedError.ts';
import { type IntentActor, serverActorSuffix } from '../../facts/intentActor.ts';
import type { IntentSettings } from '../../facts/intentSettings.ts';
import { approvalRequestMessages } from './approvalRequestMessages.ts';

/** Decides whether an API key belongs to a trusted NetBox or is shared, for the two-person rule. */

/** Permissions that mark a key as a person's, whatever its name. */
const personalPermissions: readonly Permission[] = [
  'operate_nodes',
  'manage_ha',
  'manage_jobs',
  'delete_volumes',
  'open_console',
  'admin',
];

/** Whether a key has a permission that only a person needs. */
export function isPersonalKey(actor: IntentActor): boolean {
  return personalPermissions.some((candidate) => actor.has(candidate));
}

/**
 * Returns whether a key belongs to a NetBox whose own two-person approval is accepted. The `netbox_plugin` permission
 * alone is not enough, because granting a colleague all permissions would then bypass the two-person rule. The actor
 * must also be listed as trusted or, by default, have "netbox" in its name.
 */
export function isTrustedNetBox(actor: IntentActor, { trustedNetBoxActors }: IntentSettings): boolean {
  if (!actor.has('netbox_plugin')) return false;
  if (trustedNetBoxActors !== undefined)
    return trustedNetBoxActors.some((name) => isSameActor(name, actor.actor));
  return normalizeActorName(actor.actor).includes('netbox') && !isPersonalKey(actor);
}

/**
 * Returns why a key cannot create or approve a request under strict approvals, or `null` if it can. An
 * administrator who creates or rotates a key through the API sees its secret, and could be both requester and approver.
 */
export function sharedKeyRejection(actor: IntentActor, settings: IntentSettings): ChangeRejectedError | null {
  if (settings.hasStrictApprovals !== true) return null;
  const issuer = actor.keyIssuers.find((issuerName) => !issuerName.endsWith(serverActorSuffix));
  if (issuer === undefined) return null;
  return new ChangeRejectedError(
    403,
    'key_not_issued_on_server',
    approvalRequestMessages.keyNotIssuedOnServer({ issuer, keyId: actor.keyId }),
  );
}
