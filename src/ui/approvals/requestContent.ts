import { joinSentences, plainText } from '../../base/text.ts';
import { hasPermission } from '../../contract/access/grants.ts';
import type { ActionPermission, ApprovalRequest } from '../../contract/intent/approvalRequest.ts';
import type { Me } from '../../contract/intent/identity.ts';
import { hasNamedSubject } from '../../contract/intent/requestSubjects.ts';
import type { Line, PageBlock, PageHead } from '../../contract/pages/page.ts';
import type { ActionButton } from '../../contract/pages/pageElements.ts';
import type { StateView } from '../../contract/stateView.ts';
import { stateMessages } from '../../domain/states/stateMessages.ts';
import { notReportedState } from '../../domain/states/states.ts';
import { actorName } from '../../domain/text/actorName.ts';
import { nameText } from '../../domain/text/labels.ts';
import { operationButton } from '../../domain/text/operationButtons.ts';
import {
  approvalRequestState,
  canApproveAndExecute,
  permissionFor,
} from '../changes/approvalRequestStates.ts';
import { isWritesDisabledCode } from '../changes/intentErrors.ts';
import { actionMessagesOf } from '../changes/requestActions.ts';
import { requestGuestLabel } from '../changes/requestGuestLabel.ts';
import { runStateMessages } from '../changes/runStateMessages.ts';
import {
  bannerBlock,
  buttons,
  columns,
  explainedState,
  lines,
  pageButton,
  section,
  text,
  verdictBanner,
} from '../pages/blocks.ts';
import type { PageContent } from '../pages/pageController.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { approvalRuleState } from './approvalRules.ts';
import { approvalViewMessages } from './approvalViewMessages.ts';
import { keyIssuerNotes } from './keyIssuerNotes.ts';
import { requestBanners } from './requestBanners.ts';
import { type ComparisonResult, comparisonSection } from './requestComparison.ts';
import { requestedByText } from './requestConfirmations.ts';
import { impactLines, sideEffectLines } from './requestImpact.ts';
import { requestPageMessages } from './requestPageMessages.ts';
import { requestPreview, withComparison } from './requestReview.ts';
import { verdictBanners } from './requestVerdict.ts';
import { confirmationSection, retentionSection, volumeBlocker, volumeSection } from './requestVolumes.ts';

/** The content of an approval request's page: its impact, changes to the guest, history and available actions. */

export interface RequestPageInput {
  readonly requestId: number;
  /** `null` until the request is loaded. */
  readonly request: ApprovalRequest | null;
  readonly comparison: ComparisonResult;
  readonly me: Me | null;
  /** Whether the connection is direct, and therefore has only one user. */
  readonly isOnlyUser?: boolean;
  /** In the demo, the user who is not the current one. */
  readonly otherDemoActor?: string | undefined;
  /** The error of the latest poll. */
  readonly failure: string | null;
  /** Add this to a server time to get the local time. */
  readonly clockOffsetMs: number;
  readonly nowMs: number;
  /** The guest, if it still exists. */
  readonly guest?: {
    readonly id: string;
    readonly haComment: string | null;
    readonly backupDisabledReason: string | null;
  };
  /** The guest's record ID if it is running. A guest must be stopped before it is destroyed or overwritten. */
  readonly runningGuestId?: string | null;
  /** The guest's node if it is offline. */
  readonly offlineNode?: string | null;
  /** Links to the cluster and the guest, if they still exist. */
  readonly breadcrumb?: PageHead['breadcrumb'];
}

/** The banners whose content a preview has. */
const previewedBanners = ['backup', 'excludedDisks'];

/** Builds the content of a request's page. */
export function requestContent(input: RequestPageInput): PageContent {
  const { requestId, request, comparison, failure } = input;
  const title = actionMessagesOf(request ?? { action: 'unknown' }).title({ id: requestId });
  const header = { tab: title, title, buttons: [] };
  if (request === null)
    return {
      ...header,
      subtitle: '',
      state: [{ state: notReportedState(failure ?? requestPageMessages.notLoaded()) }],
      banners: [],
      summary: '',
      blocks: [
        failure === null
          ? { id: 'loading', ...text([{ muted: commonMessages.checking() }]) }
          : bannerBlock(
              verdictBanner(
                'verdict',
                { tone: 'warn', icon: 'warning' },
                requestPageMessages.loadFailed(),
                failure,
              ),
            ),
      ],
    };
  const state = approvalRequestState(request);
  const serverNowMs = input.nowMs - input.clockOffsetMs;
  const decision = decisionOf(request, input);
  const isForGuest = !hasNamedSubject(request.action);
  const preview =
    isOpen(request) && comparison.kind === 'read' && comparison.comparison.ranked_findings !== undefined
      ? requestPreview(withComparison(request, comparison.comparison), serverNowMs)
      : null;
  const effects = preview === null ? sideEffectLines(comparison) : [];
  const impact = !isForGuest ? [] : [...impactLines(request, serverNowMs), ...effects];
  const remedies: Readonly<Record<string, ActionButton | null>> = {
    verdict: shutDownButton(input),
    backup: backUpButton(input),
  };
  return {
    ...header,
    breadcrumb: input.breadcrumb ?? [],
    subtitle:
      request.node === null
        ? requestGuestLabel(request)
        : `${requestGuestLabel(request)}/${plainText(request.node, 60)}`,
    state: [{ state }],
    banners: requestBanners(request, comparison, failure, isOpen(request) ? input.offlineNode : null),
    summary: state.label,
    blocks: [
      ...verdictBanners(request, comparison, serverNowMs, input.guest?.haComment ?? null, decision.nextStep)
        .filter(({ id }) => preview === null || !previewedBanners.includes(id))
        .flatMap((banner): PageBlock[] => {
          const shown = { ...banner, buttons: [remedies[banner.id] ?? []].flat() };
          return preview === null || banner.id !== 'verdict'
            ? [bannerBlock(shown)]
            : [bannerBlock({ ...shown, reason: null }), { id: 'preview', kind: 'preview', ...preview }];
        }),
      { id: 'requested', ...text(requestLine(request, serverNowMs, input.clockOffsetMs)) },
      ...(isOpen(request)
        ? [
            {
              id: 'buttons',
              ...buttons(decision.button, rejectButton(request), preview && backUpButton(input)),
            },
          ]
        : []),
      ...(request.retention
        ? [retentionSection(request.retention, isOpen(request) ? comparison : null)]
        : []),
      ...(request.confirmation
        ? [confirmationSection(request.confirmation, isOpen(request) ? comparison : null)]
        : []),
      ...(request.volumes === undefined
        ? []
        : [volumeSection(request, isOpen(request) ? comparison : null, serverNowMs)]),
      columns(
        'details',
        ...(impact.length === 0 ? [] : [section('impact', impactTitle(request), lines(impact))]),
        // The execution itself changes or replaces the guest.
        isForGuest && request.state !== 'executing' && request.state !== 'succeeded'
          ? comparisonSection(comparison)
          : null,
        // The line above already says who made the request.
        request.history.every(
          ({ to_state: state, key_made_by: creator }) => state === 'pending' && creator === null,
        )
          ? null
          : section(
              'history',
              requestPageMessages.historyTitle(),
              lines(historyLines(request, input.clockOffsetMs), true),
            ),
        section(
          'fourEyes',
          requestPageMessages.fourEyesTitle(),
          explainedState(twoPersonRuleState(input.me, request.cluster)),
          request.upid === null ? null : text([`${requestPageMessages.task()} `, { code: request.upid }]),
          request.upid === null
            ? null
            : buttons(pageButton('openTaskLog', runStateMessages.openTaskLog()), {
                label: requestPageMessages.copyTaskId(),
                action: { kind: 'copy', text: request.upid },
              }),
        ),
      ),
    ],
  };
}

/** Whether a request can still be approved or executed. */
export function isOpen(request: ApprovalRequest | null): boolean {
  return request?.state === 'pending' || request?.state === 'approved';
}

function impactTitle({ state, outcome }: ApprovalRequest): string {
  if (state === 'succeeded' || outcome === 'partly_done') return requestPageMessages.lostTitle();
  return state === 'failed' ? requestPageMessages.possiblyLostTitle() : requestPageMessages.detailsTitle();
}

/** Returns the line with the requester, the reason and a countdown to the expiration. */
function requestLine(request: ApprovalRequest, serverNowMs: number, clockOffsetMs: number): Line {
  const { expires_at: expiresAtSeconds, state } = request;
  const reason =
    request.reason === null
      ? requestPageMessages.noReason()
      : approvalViewMessages.quotedReason({ reason: plainText(request.reason, 255) });
  const summary = [requestedByText(request, serverNowMs), ...keyIssuerNotes(request), reason].join(' ');
  if (expiresAtSeconds === null || (state !== 'pending' && state !== 'approved')) return summary;
  const deadline =
    state === 'pending' ? requestPageMessages.approvalDeadline() : requestPageMessages.executionDeadline();
  return [`${summary} `, { muted: `${deadline} ` }, { untilMs: expiresAtSeconds * 1000 + clockOffsetMs }];
}

/**
 * Returns the button that advances an open request, and the sentence that explains it. The button is disabled if the
 * server would refuse. Approve is the primary button only once a backup has been found.
 */
function decisionOf(
  request: ApprovalRequest,
  { comparison, offlineNode, me, isOnlyUser, otherDemoActor }: RequestPageInput,
): { readonly button: ActionButton; readonly nextStep: string | null } {
  const isPending = request.state === 'pending';
  const permission = permissionFor(request, isPending ? 'approve' : 'execute');
  if (isOnlyUser === true && permission?.code === 'self_approval_not_allowed')
    return {
      button: pageButton('allowSelfApproval', requestPageMessages.allowSelfApproval()),
      nextStep: requestPageMessages.needsSelfApproval(),
    };
  const denial = disabledReason(permission);
  const offlineReason = offlineNode && requestPageMessages.nodeOffline({ node: nameText(offlineNode) });
  const blocker = offlineReason ?? (isPending ? approvalBlockedReason(request, comparison) : null);
  if (isPending && otherDemoActor !== undefined && permission?.code === 'self_approval_not_allowed')
    return {
      button: pageButton(
        'switchAndApprove',
        requestPageMessages.switchAndApprove({ user: otherDemoActor }),
        blocker,
      ),
      nextStep: denial,
    };
  // The command offers to enable write access.
  const reason = (isWritesDisabledCode(permission?.code) ? null : denial) ?? blocker;
  if (isPending && !canApproveAndExecute(request, me))
    return {
      button: {
        ...pageButton('approve', requestPageMessages.approve(), reason),
        isPrimary: backupStateOf(comparison) === 'found' && reason === null,
        isReasonShownElsewhere: true,
      },
      nextStep: denial ?? requestPageMessages.approvalDoesNotExecute(),
    };
  const label = `${actionMessagesOf(request).command({ guest: requestGuestLabel(request) })}…`;
  return {
    button: { ...pageButton('execute', label, reason), isDestructive: true, isReasonShownElsewhere: true },
    nextStep:
      denial ?? (isPending && request.volumes !== undefined ? requestPageMessages.alsoApproves() : null),
  };
}

function rejectButton(request: ApprovalRequest): ActionButton {
  return {
    ...pageButton('reject', requestPageMessages.reject(), disabledReason(permissionFor(request, 'reject'))),
    isReasonShownElsewhere: true,
  };
}

/** Returns why the server would refuse an approval, according to the latest comparison with the guest. */
function approvalBlockedReason(request: ApprovalRequest, result: ComparisonResult): string | null {
  if (result.kind !== 'read') return null;
  if (hasNamedSubject(request.action)) return volumeBlocker(result.comparison);
  const { liveState, isSignificant } = result.comparison;
  if (liveState === 'unknown') return requestPageMessages.guestUnreadable();
  if (liveState === 'deleted') return requestPageMessages.guestDeleted();
  if (liveState === 'replaced') return requestPageMessages.vmidReused();
  return liveState === 'changed' && isSignificant === true ? requestPageMessages.guestChanged() : null;
}

/** Returns the Back Up First button if the request is open and the guest has no backup. */
function backUpButton({ request, comparison, guest }: RequestPageInput): ActionButton | null {
  if (!isOpen(request) || guest === undefined || backupStateOf(comparison) !== 'none_visible') return null;
  return {
    ...operationButton('backup', [guest.id], guest.backupDisabledReason),
    label: requestPageMessages.backUpFirst(),
    isPrimary: guest.backupDisabledReason === null,
  };
}

function backupStateOf(result: ComparisonResult) {
  return result.kind === 'read' ? result.comparison.last_backup?.state : undefined;
}

function shutDownButton({ request, runningGuestId }: RequestPageInput): ActionButton | null {
  return isOpen(request) &&
    (request?.action === 'destroy' || request?.action === 'restore') &&
    runningGuestId != null
    ? operationButton('shutdown', [runningGuestId])
    : null;
}

function disabledReason(permission: ActionPermission | undefined): string | null {
  if (permission === undefined) return requestPageMessages.permissionNotReported();
  return permission.allowed ? null : plainText(permission.message ?? requestPageMessages.notAllowed(), 600);
}

function twoPersonRuleState(me: Me | null, cluster: string | null): StateView {
  if (me === null) return notReportedState(requestPageMessages.identityNotReported());
  const user = actorName(me.actor);
  const identity = hasPermission(me, 'authorize_deletion_request', cluster)
    ? requestPageMessages.youCanApprove({ user })
    : requestPageMessages.youCannotApprove({ user });
  const state = approvalRuleState(me);
  return { ...state, explanation: joinSentences(state.tone === 'warn' ? state.explanation : null, identity) };
}

const stepLabels: Readonly<Record<Exclude<ApprovalRequest['state'], 'succeeded'>, () => string>> = {
  pending: requestPageMessages.stepRequested,
  approved: requestPageMessages.stepApproved,
  rejected: requestPageMessages.stepRejected,
  executing: requestPageMessages.stepExecuting,
  failed: requestPageMessages.stepFailed,
  unknown: stateMessages.notReported,
};

/** Formats a step with its user. If another user created the API key, that user is named too, as a possible actor. */
function describeStepActor(step: string, actor: string | null, keyCreator: string | null): string {
  if (actor === null) return step;
  const user = actorName(actor);
  return keyCreator === null || keyCreator === actor
    ? requestPageMessages.stepByUser({ step, user })
    : requestPageMessages.stepByUserWithKey({ step, user, creator: actorName(keyCreator) });
}

function historyLines(request: ApprovalRequest, clockOffsetMs: number): Line[] {
  return request.history.map(({ at, to_state: state, actor, key_made_by: keyCreator, note }) => {
    const label = state === 'succeeded' ? actionMessagesOf(request).succeeded() : stepLabels[state]();
    const step = `${describeStepActor(label, actor, keyCreator)}${note === null ? '' : `: ${plainText(note, 255)}`}`;
    return at === null ? step : [{ atMs: at * 1000 + clockOffsetMs }, ` ${step}`];
  });
}
