import { joinSentences, plainText } from '../../base/text.ts';
import { withNameFirst } from '../../contract/guestName.ts';
import type { ApprovalRequest, ApprovalRequestState } from '../../contract/intent/approvalRequest.ts';
import { parseDelegatedActor } from '../../contract/intent/delegatedActor.ts';
import { escapeLinks } from '../../domain/notifications/notificationText.ts';
import type { Notification, NotificationSettings } from '../../domain/notifications/notificationTypes.ts';
import { actorName } from '../../domain/text/actorName.ts';
import { isSelfApprovable, needsMyApproval } from '../changes/approvalRequestStates.ts';
import type { ChangesSnapshot } from '../changes/changesPoller.ts';
import { actionMessagesOf, withSnapshot } from '../changes/requestActions.ts';
import { requestGuestLabel } from '../changes/requestGuestLabel.ts';
import { requestStateMessages } from '../changes/requestStateMessages.ts';
import { approvalViewMessages } from './approvalViewMessages.ts';

/** Creates notifications when other users create, approve, reject or execute requests. */

const announcedStates: readonly ApprovalRequestState[] = ['approved', 'rejected', 'succeeded', 'failed'];

/** The request states of one server at the previous check, and the user they were polled for. */
interface KnownRequestStates {
  readonly actor: string | null;
  readonly states: ReadonlyMap<number, ApprovalRequestState>;
}

/**
 * Detects new requests that need the user's approval, and decisions on the user's own requests. Requests found at the
 * first check, or after the identity changes, appear only in the badge.
 */
export class RequestNotifier {
  readonly #settings: Pick<NotificationSettings, 'isEnabled'>;
  readonly #statesByConnection = new Map<string, KnownRequestStates>();

  constructor(settings: Pick<NotificationSettings, 'isEnabled'>) {
    this.#settings = settings;
  }

  /** Returns the notifications for everything that has changed since the previous check. */
  check(snapshots: readonly ChangesSnapshot[]): Notification[] {
    const notifications = snapshots.flatMap((snapshot) => this.#notificationsFor(snapshot));
    return this.#settings.isEnabled('approval') ? notifications : [];
  }

  #notificationsFor({
    connectionId,
    clusterNameOf,
    me,
    requests,
    readAtMs,
  }: ChangesSnapshot): Notification[] {
    if (me === null || readAtMs === null) return [];
    const previous = this.#statesByConnection.get(connectionId);
    this.#statesByConnection.set(connectionId, {
      actor: me.actor,
      states: new Map(requests.map(({ id, state }) => [id, state])),
    });
    if (previous === undefined || previous.actor !== me.actor) return [];
    const toNotification = (text: string, request: ApprovalRequest): Notification => ({
      kind: 'approval',
      transition: 'deletion',
      eventId: `request ${connectionId}/${request.id} ${request.state} ${me.actor}`,
      ...(request.state === 'failed' && { severity: 'warning' }),
      text: escapeLinks(withNameFirst(text)),
      buttons: [
        {
          label: approvalViewMessages.review(),
          command: 'proxbox.deletion.open',
          argument: `request/${connectionId}/${request.id}`,
        },
      ],
      isRelevant: () => this.#statesByConnection.get(connectionId)?.states.get(request.id) === request.state,
    });
    const withClusterName = (request: ApprovalRequest): ApprovalRequest => ({
      ...request,
      cluster: request.cluster && clusterNameOf(request.cluster),
    });
    // Only the first copy of a test run is announced.
    const announcedRuns = new Set(
      requests.filter(({ id }) => previous.states.has(id)).map(({ run_uuid }) => run_uuid),
    );
    const [first, ...others] = requests.filter(
      (request) =>
        needsMyApproval(request) &&
        !isSelfApprovable(request, me) &&
        !previous.states.has(request.id) &&
        !(request.is_test_copy === true && announcedRuns.has(request.run_uuid)),
    );
    const newestKnownId = Math.max(0, ...previous.states.keys());
    const decided = requests.filter((request) => {
      const previousState = previous.states.get(request.id);
      const requesters = parseDelegatedActor(request.requested_by ?? '')?.users ?? [request.requested_by];
      return (
        requesters.some((name) => name === me.actor) &&
        previousState !== request.state &&
        // A request can be created and decided between two polls.
        (previousState !== undefined || request.id > newestKnownId) &&
        (request.is_test_copy !== true || request.state === 'failed') &&
        announcedStates.includes(request.state) &&
        reviewerOf(request) !== me.actor
      );
    });
    return [
      ...(first === undefined
        ? []
        : [toNotification(newRequestText(withClusterName(first), others.length), first)]),
      ...decided.map((request) => toNotification(decisionText(withClusterName(request)), request)),
    ];
  }
}

function newRequestText(request: ApprovalRequest, otherCount: number): string {
  const guest = withSnapshot(requestGuestLabel(request), request);
  return [
    actionMessagesOf(request).requested({ requester: actorName(request.requested_by), guest }),
    ...(request.reason === null
      ? []
      : [approvalViewMessages.quotedReason({ reason: plainText(request.reason, 120) })]),
    otherCount === 0
      ? approvalViewMessages.needsYourApproval()
      : approvalViewMessages.multipleNeedYourApproval({ count: otherCount }),
  ].join(' ');
}

function decisionText(request: ApprovalRequest): string {
  const subject = { id: request.id, guest: requestGuestLabel(request) };
  if (request.state === 'rejected' && request.reject_reason === 'TTL')
    return approvalViewMessages.yourRequestExpired(subject);
  if (request.state === 'approved')
    return `${approvalViewMessages.yourRequestApproved({ ...subject, user: actorName(request.authorizer) })} ${actionMessagesOf(request).pendingExecution()}`;
  const execution = { ...subject, user: actorName(request.executed_by) };
  if (request.state === 'succeeded')
    return joinSentences(
      approvalViewMessages.yourRequestSucceeded(execution),
      request.warning && plainText(request.warning),
    );
  if (request.state === 'failed') {
    const { yourRequestFailed, yourRequestOutcomeUnknown } = approvalViewMessages;
    const format = request.outcome === 'unknown' ? yourRequestOutcomeUnknown : yourRequestFailed;
    return joinSentences(format(execution), request.error && plainText(request.error));
  }
  return approvalViewMessages.yourRequestRejected({
    ...subject,
    user: actorName(reviewerOf(request)),
    reason: plainText(request.reject_reason ?? requestStateMessages.noReason(), 120),
  });
}

/** Returns the user who made the latest decision. For a rejection, only the history records that user. */
function reviewerOf({ history, state, authorizer, executed_by }: ApprovalRequest): string | null {
  if (state === 'succeeded' || state === 'failed') return executed_by;
  return history.findLast(({ to_state }) => to_state === state)?.actor ?? authorizer;
}
