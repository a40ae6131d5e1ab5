import { joinSentences } from '../../../../base/text.ts';
import type { ActionPermission } from '../../../../contract/intent/approvalRequest.ts';
import { parseStoredStrings } from '../../../store/database/storedStrings.ts';
import type { AnyRequestRecord } from '../../../store/repositories/approvalRequestRepository.ts';
import { isGuestRequest } from '../../../store/repositories/approvalRequestRepository.ts';
import type { IntentActor } from '../../facts/intentActor.ts';
import type { IntentSettings } from '../../facts/intentSettings.ts';
import { permissionOf } from './actions/guardedActions.ts';
import { approvalRequestMessages } from './approvalRequestMessages.ts';
import { decidePermission } from './decidePermission.ts';
import {
  type Approver,
  findCommonKeyHolder,
  isLinkedToRequester,
  isRequesterUnknown,
  mayBeRequester,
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
  return isSecondPerson(actor, record, settings, approvalRequestMessages.ownRequest());
}

/**
 * Applies the two-person rule. A refusal names both ways out: a second person, and self-approval.
 *
 * @param ownRequest the reason if the approver is the requester.
 */
function isSecondPerson(
  approver: Approver,
  record: AnyRequestRecord,
  { selfApprovalAllowed, people }: IntentSettings,
  ownRequest: string,
): ActionPermission {
  if (selfApprovalAllowed) return allowed;
  const messages = approvalRequestMessages;
  const refuse = (code: string, reason: string): ActionPermission =>
    deny(code, joinSentences(reason, messages.selfApprovalHint()));
  if (mayBeRequester(approver.actor, record, people)) return refuse('self_approval_not_allowed', ownRequest);
  if (isRequesterUnknown(approver.actor, record))
    return deny('requester_unknown', messages.requesterUnknown());
  const holder = findCommonKeyHolder(approver, record, people);
  if (holder === undefined) return allowed;
  const reason =
    holder.issuedKeyOf === 'requester' ? messages.requesterKeyShared : messages.approverKeyShared;
  return refuse('key_made_by_requester', reason({ person: holder.name }));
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
export function hasApproval(record: AnyRequestRecord, settings: IntentSettings): ActionPermission {
  if (record.authorizer === null) return deny('not_authorized', approvalRequestMessages.approverMissing());
  if (!isAcceptedApprover(record.authorizer, settings))
    return deny('person_required', approvalRequestMessages.approvedWithKey());
  const approver = { actor: record.authorizer, keyIssuers: parseStoredStrings(record.approver_issuers_json) };
  return isSecondPerson(approver, record, settings, approvalRequestMessages.selfApprovalRevoked());
}

/** Under `approvals.peopleOnly`, not even a linked key counts, because an administrator can link it to anyone. */
function isAcceptedApprover(
  actor: string,
  { requiresPersonToApprove, people = [] }: IntentSettings,
): boolean {
  return requiresPersonToApprove !== true || people.some((person) => person.actor === actor);
}
