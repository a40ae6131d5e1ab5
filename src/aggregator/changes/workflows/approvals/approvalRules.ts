import { joinSentences } from '../../../../base/text.ts';
import type { ActionPermission } from '../../../../contract/intent/approvalRequest.ts';
import type { AnyRequestRecord } from '../../../store/repositories/approvalRequestRepository.ts';
import { isGuestRequest } from '../../../store/repositories/approvalRequestRepository.ts';
import type { IntentActor } from '../../facts/intentActor.ts';
import type { IntentSettings } from '../../facts/intentSettings.ts';
import { permissionOf } from './actions/guardedActions.ts';
import { approvalRequestMessages } from './approvalRequestMessages.ts';
import { decidePermission } from './decidePermission.ts';
import { sharedKeyRejection } from './keyTrust.ts';
import {
  findCommonKeyHolder,
  isLinkedToRequester,
  isRequesterUnknown,
  mayBeRequester,
  type RequestOrigin,
} from './requester.ts';
import { subjectDeclarations } from './subjectDeclarations.ts';

/** The rules for who may approve, reject and execute a request. */

const allowed: ActionPermission = { allowed: true, code: null, message: null };
const deny = (code: string, message: string): ActionPermission => ({ allowed: false, code, message });

/**
 * Returns whether an actor may decide a request, regardless of its state. The requester may not, unless self-approval
 * is enabled. The actor's identity comes from their key or session.
 */
export function canDecide(
  record: AnyRequestRecord,
  actor: IntentActor,
  settings: IntentSettings,
): ActionPermission {
  if (!actor.has(decidePermission)) return deny('permission_missing', approvalRequestMessages.cannotDecide());
  if (!isAcceptedApprover(actor.actor, settings))
    return deny('person_required', approvalRequestMessages.personRequired());
  if (!settings.selfApprovalAllowed && mayBeRequester(actor.actor, record, settings.people))
    return deny(
      'self_approval_not_allowed',
      joinSentences(
        approvalRequestMessages.ownRequest(),
        settings.hasStrictApprovals === true ? null : approvalRequestMessages.selfApprovalHint(),
      ),
    );
  if (!settings.selfApprovalAllowed && isRequesterUnknown(actor.actor, record))
    return deny('requester_unknown', approvalRequestMessages.requesterUnknown());
  // The issuer of a key has seen its secret and could act as both people, even through a chain of keys.
  if (
    !settings.selfApprovalAllowed &&
    actor.keyIssuers.some((issuerName) => mayBeRequester(issuerName, record, settings.people))
  )
    return deny(
      'key_made_by_requester',
      actor.keyIssuer !== null && mayBeRequester(actor.keyIssuer, record, settings.people)
        ? approvalRequestMessages.keyIssuedByRequester()
        : approvalRequestMessages.keyIndirectlyIssuedByRequester({ issuer: String(actor.keyIssuer) }),
    );
  const holder = settings.selfApprovalAllowed
    ? undefined
    : findCommonKeyHolder(actor, record, settings.people);
  if (holder !== undefined)
    return deny('key_made_by_requester', approvalRequestMessages.commonKeyHolder({ person: holder.actor }));
  const keyRejection = sharedKeyRejection(actor, settings);
  return keyRejection === null ? allowed : deny(keyRejection.reason, keyRejection.detail);
}

/** Returns whether an actor may approve a request in its current state. */
export function canApprove(
  record: AnyRequestRecord,
  actor: IntentActor,
  settings: IntentSettings,
): ActionPermission {
  const decision = canDecide(record, actor, settings);
  if (!decision.allowed) return decision;
  if (record.state === 'pending' || record.state === 'approved') return allowed;
  return deny('wrong_state', approvalRequestMessages.notPending({ state: record.state }));
}

/** Returns whether an actor may reject a request. Approvers can reject any request, and requesters their own. */
export function canReject(
  record: AnyRequestRecord,
  actor: IntentActor,
  settings: IntentSettings,
): ActionPermission {
  if (!actor.has(decidePermission) && !isLinkedToRequester(actor.actor, record, settings.people))
    return deny('permission_missing', approvalRequestMessages.cannotDecide());
  if (record.state === 'executing' || record.state === 'succeeded')
    return deny('wrong_state', approvalRequestMessages.notRejectable({ state: record.state }));
  return allowed;
}

/** Returns whether an actor may execute a request. It checks again that the approver is not the requester. */
export function canExecute(
  record: AnyRequestRecord,
  actor: IntentActor,
  settings: IntentSettings,
): ActionPermission {
  const permission = permissionOf(record);
  if (!actor.has(permission) && !actor.has(decidePermission))
    return deny(
      'permission_missing',
      (isGuestRequest(record)
        ? approvalRequestMessages
        : subjectDeclarations[record.kind].messages
      ).cannotExecute(),
    );
  if (record.state !== 'approved')
    return deny('wrong_state', approvalRequestMessages.notExecutable({ state: record.state }));
  return hasApproval(record, settings);
}

/** Returns whether an approval is still valid under the current settings. */
export function hasApproval(
  record: Pick<AnyRequestRecord, 'authorizer'> & RequestOrigin,
  settings: IntentSettings,
): ActionPermission {
  if (record.authorizer === null) return deny('not_authorized', approvalRequestMessages.approverMissing());
  if (!isAcceptedApprover(record.authorizer, settings))
    return deny('person_required', approvalRequestMessages.approvedWithKey());
  if (!settings.selfApprovalAllowed && mayBeRequester(record.authorizer, record, settings.people))
    return deny('self_approval_not_allowed', approvalRequestMessages.selfApprovalRevoked());
  if (!settings.selfApprovalAllowed && isRequesterUnknown(record.authorizer, record))
    return deny('requester_unknown', approvalRequestMessages.requesterUnknown());
  return allowed;
}

/** Under `approvals.peopleOnly`, not even a linked key counts, because an administrator can link it to anyone. */
function isAcceptedApprover(
  actor: string,
  { requiresPersonToApprove, people = [] }: IntentSettings,
): boolean {
  return requiresPersonToApprove !== true || people.some((person) => person.actor === actor);
}
