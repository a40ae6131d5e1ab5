import { plainText } from '../../base/text.ts';
import type { ApprovalRequest } from '../../contract/intent/approvalRequest.ts';
import { hasNamedSubject } from '../../contract/intent/requestSubjects.ts';
import type { Banner } from '../../contract/pages/pageElements.ts';
import { nameText } from '../../domain/text/labels.ts';
import { adviceBeforeRetry } from '../changes/approvalRequestStates.ts';
import { changeTextMessages } from '../changes/changeTextMessages.ts';
import { actionMessagesOf } from '../changes/requestActions.ts';
import { runStateMessages } from '../changes/runStateMessages.ts';
import type { ComparisonResult } from './requestComparison.ts';
import { requestPageMessages } from './requestPageMessages.ts';

/**
 * Returns the banners for the page of an approval request.
 *
 * @param failure the error of the latest poll
 * @param offlineNode the node of the guest, if it is offline and the request is still open
 */
export function requestBanners(
  request: ApprovalRequest,
  comparison: ComparisonResult,
  failure: string | null,
  offlineNode: string | null = null,
): Banner[] {
  const general = [
    ...(failure === null ? [] : [banner('unknown', 'warning', requestPageMessages.stale(), failure, null)]),
    ...outcomeBanners(request),
  ];
  if (hasNamedSubject(request.action)) return general;
  return [
    ...general,
    ...(offlineNode === null
      ? unreadableGuestBanners(request, comparison)
      : [offlineNodeBanner(nameText(offlineNode))]),
    ...(['executing', 'succeeded', 'rejected'].includes(request.state) ? [] : comparisonBanners(comparison)),
  ];
}

function banner(
  tone: Banner['tone'],
  icon: string,
  summary: string,
  reason: string | null,
  nextStep: string | null,
): Banner {
  return { id: summary, tone, icon, summary, reason, nextStep, buttons: [], sinceMs: null };
}

function offlineNodeBanner(node: string): Banner {
  return banner(
    'warn',
    'debug-disconnect',
    requestPageMessages.nodeOffline({ node }),
    requestPageMessages.nodeOfflineExplanation(),
    requestPageMessages.nodeOfflineNextStep({ node }),
  );
}

/** Returns a banner if a request cannot be approved because the server cannot read its guest. */
function unreadableGuestBanners({ state }: ApprovalRequest, result: ComparisonResult): Banner[] {
  if (state !== 'pending' || result.kind !== 'read' || result.comparison.liveState !== 'unknown') return [];
  const { message } = result.comparison;
  const reason = message === null ? null : plainText(message, 300);
  return [banner('warn', 'question', requestPageMessages.guestUnreadable(), reason, null)];
}

/** Returns a banner if the request is blocked, has failed or has completed with warnings. */
function outcomeBanners(request: ApprovalRequest): Banner[] {
  const { state, error, warning } = request;
  const messages = actionMessagesOf(request);
  if (state === 'approved' && error !== null)
    return [
      banner(
        'warn',
        'warning',
        messages.blocked(),
        plainText(error, 300),
        request.executed_at === null
          ? requestPageMessages.executeWhenUnblocked()
          : requestPageMessages.resumesAutomatically(),
      ),
    ];
  if (state === 'failed')
    return [
      banner(
        'fail',
        'error',
        request.outcome === 'partly_done' ? messages.partialExplanation() : messages.outcomeUnknown(),
        error === null ? null : plainText(error, 300),
        adviceBeforeRetry(request),
      ),
    ];
  if (state !== 'succeeded' || warning === null) return [];
  const reason = plainText(warning, 600);
  return [banner('warn', 'warning', messages.warningsExplanation(), reason, runStateMessages.seeTaskLog())];
}

/** Returns a banner if the guest has been changed, replaced or deleted since the request was created. */
function comparisonBanners(result: ComparisonResult): Banner[] {
  if (result.kind !== 'read') return [];
  const { liveState, changes, isSignificant, message } = result.comparison;
  switch (liveState) {
    case 'replaced':
      return [
        banner(
          'fail',
          'error',
          requestPageMessages.vmidReused(),
          message === null ? null : plainText(message, 300),
          requestPageMessages.rejectRequest(),
        ),
      ];
    case 'changed':
      return [
        banner(
          'warn',
          'git-compare',
          requestPageMessages.guestChanged(),
          changes
            .slice(0, 3)
            .map(({ key, requestedValue, currentValue }) =>
              requestPageMessages.keyChanged({
                key: plainText(key, 40),
                before: formatValue(requestedValue),
                after: formatValue(currentValue),
              }),
            )
            .join('; '),
          isSignificant === false
            ? requestPageMessages.reviewChanges()
            : requestPageMessages.recreateRequest(),
        ),
      ];
    case 'deleted':
      return [
        banner(
          'warn',
          'question',
          requestPageMessages.guestDeleted(),
          null,
          requestPageMessages.rejectRequest(),
        ),
      ];
    default:
      return [];
  }
}

function formatValue(value: string | null): string {
  return value === null ? changeTextMessages.notSet() : plainText(value, 60);
}
