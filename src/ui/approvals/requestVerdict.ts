import type { ApprovalRequest } from '../../contract/intent/approvalRequest.ts';
import type { Banner } from '../../contract/panels.ts';
import { approvalRequestState } from '../changes/approvalRequestStates.ts';
import { actionMessagesOf, dataLossWarning, withSnapshot } from '../changes/requestActions.ts';
import { requestGuestLabel } from '../changes/requestGuestLabel.ts';
import { verdictBanner } from '../pages/blocks.ts';
import type { ComparisonResult } from './requestComparison.ts';
import { backupLine } from './requestImpact.ts';
import { requestPageMessages as messages } from './requestPageMessages.ts';

/**
 * Returns what an approver must know before deciding: what the request will do, and whether the guest has a backup.
 * For a closed request, it returns the result.
 */
export function verdictBanners(
  request: ApprovalRequest,
  comparison: ComparisonResult,
  serverNowMs: number,
): Banner[] {
  const state = approvalRequestState(request);
  if (request.state !== 'pending' && request.state !== 'approved') {
    // A failure or a warning already has a banner in the header, with its cause.
    const hasBanner =
      request.state === 'failed' || (request.state === 'succeeded' && request.warning !== null);
    return hasBanner ? [] : [verdictBanner('verdict', state, state.label, state.explanation)];
  }
  // The request cannot be executed, and the header says why.
  if (comparison.kind === 'read' && ['gone', 'replaced'].includes(comparison.comparison.live)) return [];
  const action = withSnapshot(
    actionMessagesOf(request).command({ guest: requestGuestLabel(request) }),
    request,
  );
  const headline = (request.state === 'pending' ? messages.awaitsApproval : messages.awaitsExecution)({
    action,
  });
  return [
    verdictBanner(
      'verdict',
      { tone: 'busy', icon: state.icon },
      headline,
      dataLossWarning(request, serverNowMs),
      request.state === 'pending' ? messages.approvalDoesNotExecute() : null,
    ),
    backupBanner(comparison, serverNowMs),
  ];
}

function backupBanner(result: ComparisonResult, serverNowMs: number): Banner {
  if (result.kind === 'reading')
    return verdictBanner(
      'backup',
      { tone: 'busy', icon: 'sync' },
      messages.checkingBackups(),
      messages.waitForBackups(),
    );
  const backup = result.kind === 'read' ? result.comparison.last_backup : null;
  const what = backupLine(backup, serverNowMs);
  if (backup === null || backup.state === 'unknown')
    return verdictBanner('backup', { tone: 'warn', icon: 'question' }, what, messages.backupUnknownRisk());
  return backup.state === 'none_visible'
    ? verdictBanner('backup', { tone: 'warn', icon: 'warning' }, what, messages.noBackupRisk())
    : verdictBanner('backup', { tone: 'off', icon: 'archive' }, what, messages.backupCaveat());
}
