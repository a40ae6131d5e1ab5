import type { Notice } from '../../../alarms/notifications/noticeKinds.ts';
import type { AnyRequestRecord } from '../../../store/repositories/approvalRequestRepository.ts';
import type { Store } from '../../../store/store.ts';
import { isHandledAtOnce, mayStillBeHandledAtOnce } from '../approvals/atOnce.ts';
import { approvalNotice, decisionNotice } from './approvalNotice.ts';
import { cleanupNotices } from './testRestoreNotices.ts';

/** Decides who gets the notices about approval requests. Programs get every step, and people only what is new to them. */

/** What the notices need to know about a requester. */
export interface Requesters {
  /** @param atMs a past time whose setting counts instead of the current one. */
  canSelfApprove(actor: string, cluster: string, atMs?: number): Promise<boolean>;
  /** Whether it is certain that no other person had access during a period. */
  wasAlone(actor: string, fromMs: number, toMs: number): Promise<boolean>;
}

/** Lists the notices about the pending requests, and about those that have changed since a time. */
export async function requestNotices(
  { approvalRequests, runs }: Pick<Store, 'approvalRequests' | 'runs'>,
  requesters: Requesters,
  sinceMs: number,
  nowMs: number,
  expireIn: (durationMs: number) => void,
): Promise<Notice[]> {
  const isAtOnce = async (request: AnyRequestRecord, lastActor?: string | null): Promise<boolean> =>
    isHandledAtOnce(request, { nowMs, lastActor, canSelfApprove: false }) ||
    (isHandledAtOnce(request, { nowMs, lastActor, canSelfApprove: true }) &&
      requesters.canSelfApprove(
        request.requested_by,
        request.cluster,
        request.state === 'rejected' ? request.updated_at_ms : undefined,
      ));

  const pending = await approvalRequests.listPending();
  const changed = await approvalRequests.listChangedSince(sinceMs);
  const requests = [...pending, ...changed.map(([request]) => request)];
  if (requests.some((request) => mayStillBeHandledAtOnce(request, nowMs))) expireIn(0);
  const inProgress = new Set<number>();
  for (const request of pending) if (await isAtOnce(request)) inProgress.add(request.id);
  const notices = [
    ...pending
      .filter((request) => request.is_test_copy === 0)
      .flatMap((request) =>
        addressed(approvalNotice(request), { people: !inProgress.has(request.id), programs: true }),
      ),
    ...(await cleanupNotices(
      runs,
      pending.filter((request) => request.is_test_copy === 1),
      inProgress,
    )),
  ];
  for (const [request, step] of changed) {
    const hasProblem = request.state === 'failed' || request.warning !== null;
    // The deletion of a test copy is reported only if it has a problem.
    const programs = request.is_test_copy === 0 || hasProblem;
    const { state, authorizer, requested_by: requester } = request;
    const isForPeople = async (): Promise<boolean> => {
      if (!(await isAtOnce(request, step.actor)))
        return programs || (state === 'approved' && authorizer === requester);
      if (state === 'approved') return false;
      // A client withdraws an approved request if its execution is refused.
      if (hasProblem || (state === 'rejected' && authorizer !== null)) return true;
      return !(await requesters.wasAlone(requester, request.created_at_ms, step.at_ms));
    };
    for (const notice of [decisionNotice(request, step)].flat()) {
      const people = await isForPeople();
      notices.push(...addressed(notice, { people, programs }));
    }
  }
  return notices;
}

function addressed(notice: Notice, { people, programs }: Record<'people' | 'programs', boolean>): Notice[] {
  if (people === programs) return people ? [notice] : [];
  return [{ ...notice, audience: people ? 'people' : 'programs' }];
}
