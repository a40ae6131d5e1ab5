import type { AnyRequestRecord } from '../../../store/repositories/approvalRequestRepository.ts';

/** Recognizes the requests that their requester finishes at once, and that therefore wait for no other person. */

const windowMs = 60_000;
/** A running guest may have to shut down between the request and its approval. */
const windowWithShutdownMs = 5 * 60_000;

interface Circumstances {
  readonly nowMs: number;
  /** Whether the requester may approve their own requests. */
  readonly canSelfApprove: boolean;
  /** The actor of the step that gave the request its current state. */
  readonly lastActor?: string | null | undefined;
}

/** Returns whether the requester has executed or withdrawn a request at once, or still has the time to do so. */
export function isHandledAtOnce(
  record: AnyRequestRecord,
  { nowMs, canSelfApprove, lastActor }: Circumstances,
): boolean {
  const { requested_by: requester, authorizer, executed_by: executor } = record;
  const deadlineMs =
    record.created_at_ms + (record.snapshot?.status === 'running' ? windowWithShutdownMs : windowMs);
  if (authorizer !== null && authorizer !== requester) return false;
  if (record.state === 'pending' || record.state === 'approved') return canSelfApprove && nowMs < deadlineMs;
  if (record.state === 'rejected')
    return canSelfApprove && lastActor === requester && record.updated_at_ms < deadlineMs;
  return executor === requester && (record.executed_at_ms ?? deadlineMs) < deadlineMs;
}

/** Returns whether the time alone can still change the result of {@link isHandledAtOnce}. */
export function mayStillBeHandledAtOnce(record: AnyRequestRecord, nowMs: number): boolean {
  return (
    isHandledAtOnce(record, { nowMs, canSelfApprove: true }) &&
    nowMs < record.created_at_ms + windowWithShutdownMs
  );
}
