import { joinSentences } from '../../../../base/text.ts';
import type { AnyRequestRecord } from '../../../store/repositories/approvalRequestRepository.ts';
import type { ClusterApi } from '../../facts/clusterAccess.ts';
import { approvalRequestMessages } from './approvalRequestMessages.ts';
import type { canExecute } from './approvalRules.ts';

/** A token for some guests cannot see whether another user has started and stopped one, so its approvals must be recent. */
const windowMs = 120_000;

type ExecutionCheck = ReturnType<typeof canExecute>;

/** Returns when an approval lapses, in epoch milliseconds. It is infinite if only the request's expiry applies. */
export function approvalDeadlineMs(
  { approved_at_ms: approvedAtMs }: AnyRequestRecord,
  api: ClusterApi | undefined,
): number {
  return api?.onlyMyGuests && approvedAtMs !== null ? approvedAtMs + windowMs : Number.POSITIVE_INFINITY;
}

/** Adds the time limit to the refusal of a pending request, whose approval may have lapsed. */
export function withWindowAdvice(
  check: ExecutionCheck,
  { state }: AnyRequestRecord,
  api: ClusterApi | undefined,
): ExecutionCheck {
  return api?.onlyMyGuests && state === 'pending' && check.code === 'wrong_state'
    ? { ...check, message: joinSentences(check.message, approvalRequestMessages.approvalWindow()) }
    : check;
}
