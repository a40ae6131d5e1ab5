import type { ApprovalRequest } from '../../contract/intent/approvalRequest.ts';
import { actorName } from '../../domain/text/actorName.ts';
import { requestPageMessages } from './requestPageMessages.ts';

/** Returns the sentence that names another person who knows the requester's key, if there is one. */
export function keyIssuerNotes({ requested_by, requester_key_issued_by: issuer }: ApprovalRequest): string[] {
  return issuer === undefined
    ? []
    : [requestPageMessages.keyIssuer({ issuer: actorName(issuer), user: actorName(requested_by) })];
}
