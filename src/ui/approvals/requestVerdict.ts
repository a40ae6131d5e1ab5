import { busOf } from '../../base/deviceKeys.ts';
import { formatNameList } from '../../base/format.ts';
import { joinSentences, plainText } from '../../base/text.ts';
import {
  type ApprovalRequest,
  type RequestComparison,
  type RequestSubject,
  volumeInUse,
  volumeUseUnknown,
} from '../../contract/intent/approvalRequest.ts';
import { hasNamedSubject } from '../../contract/intent/requestSubjects.ts';
import { findExcludedDisks } from '../../contract/model/guests/excludedDisks.ts';
import type { Banner } from '../../contract/pages/pageElements.ts';
import { approvalRequestState } from '../changes/approvalRequestStates.ts';
import { disksOf } from '../changes/disksText.ts';
import { actionMessagesOf, dataLossWarning, withSnapshot } from '../changes/requestActions.ts';
import { requestGuestLabel } from '../changes/requestGuestLabel.ts';
import { verdictBanner } from '../pages/blocks.ts';
import type { ComparisonResult } from './requestComparison.ts';
import { backupCaveats, backupLine } from './requestImpact.ts';
import { requestPageMessages as messages } from './requestPageMessages.ts';
import { testCopyMessages } from './testCopyMessages.ts';

/** Builds the banners that summarize an approval request's effect or result on its page. */

/**
 * Returns what an approver must know before deciding: what the request will do, and whether the guest has a backup.
 * For a closed request, it returns the result.
 *
 * @param haComment the comment of the guest's HA resource, which may say why the guest is kept.
 * @param nextStep what the user can do with an open request, or why they cannot decide it.
 */
export function verdictBanners(
  request: ApprovalRequest,
  comparison: ComparisonResult,
  serverNowMs: number,
  haComment: string | null,
  nextStep: string | null,
): Banner[] {
  const state = approvalRequestState(request);
  if (request.state !== 'pending' && request.state !== 'approved') {
    // A failure or a warning already has a banner in the header, with its cause.
    const hasBanner =
      request.state === 'failed' || (request.state === 'succeeded' && request.warning !== null);
    return hasBanner ? [] : [verdictBanner('verdict', state, state.label, state.explanation)];
  }
  // The request cannot be executed, and the header says why.
  if (comparison.kind === 'read' && ['deleted', 'replaced'].includes(comparison.comparison.liveState))
    return [];
  const action = withSnapshot(
    actionMessagesOf(request).command({ guest: requestGuestLabel(request) }),
    request,
  );
  const headline = (request.state === 'pending' ? messages.awaitingApproval : messages.awaitingExecution)({
    action,
  });
  const isCopy = comparison.kind === 'read' && isUnchangedCopy(request, comparison.comparison);
  const excluded = isCopy ? [] : excludedDiskKeys(request);
  const verdict = verdictBanner(
    'verdict',
    { tone: 'busy', icon: state.icon },
    headline,
    dataLossWarning(request, serverNowMs),
    nextStep,
  );
  if (hasNamedSubject(request.action)) return [verdict];
  return [
    verdict,
    ...sharedVolumeBanners(comparison),
    isCopy
      ? verdictBanner(
          'testCopy',
          { tone: 'off', icon: 'info' },
          testCopyMessages.banner(),
          testCopyMessages.bannerExplanation(),
        )
      : backupBanner(comparison, serverNowMs, excluded?.length === 0),
    ...(excluded?.length ? [excludedDisksBanner(excluded)] : []),
    ...(request.action === 'destroy' && haComment ? [haCommentBanner(haComment)] : []),
  ];
}

/** Whether a request is for a test copy that is still as its test left it. */
export function isUnchangedCopy(request: ApprovalRequest, { liveState, status }: RequestComparison): boolean {
  return request.is_test_copy === true && liveState === 'same' && status === 'stopped';
}

/** Returns the keys of the affected disks that backups omit, or `null` if the configuration is unknown. */
export function excludedDiskKeys({ action, metadata_snapshot: snapshot }: RequestSubject): string[] | null {
  if (snapshot === null || snapshot.kind === 'unknown' || disksOf(snapshot).length === 0) return null;
  // Paths on the host are neither deleted nor overwritten.
  const excluded = findExcludedDisks(snapshot.kind, snapshot.config).filter(
    ({ volume }) => !volume.startsWith('/'),
  );
  // Detached disks are never backed up, and are destroyed with the guest.
  const unused =
    action === 'destroy' ? Object.keys(snapshot.config).filter((key) => busOf(key) === 'unused') : [];
  return [...excluded.map(({ key }) => key), ...unused];
}

function sharedVolumeBanners(result: ComparisonResult): Banner[] {
  const effects = 'comparison' in result ? (result.comparison.sideEffects ?? []) : [];
  const effect = effects.find(({ id }) => id === volumeInUse || id === volumeUseUnknown);
  if (effect === undefined) return [];
  const headline = effect.id === volumeInUse ? messages.volumeInUse() : messages.volumeUseUnknown();
  return [
    verdictBanner(
      'sharedVolumes',
      { tone: 'warn', icon: 'warning' },
      headline,
      plainText(effect.message, 600),
    ),
  ];
}

function excludedDisksBanner(keys: readonly string[]): Banner {
  const params = { disks: formatNameList(keys, 6), count: keys.length };
  return verdictBanner(
    'excludedDisks',
    { tone: 'warn', icon: 'warning' },
    messages.disksExcluded(params),
    messages.disksExcludedRisk(params),
    messages.disksExcludedNextStep(),
  );
}

function haCommentBanner(comment: string): Banner {
  const summary = messages.haComment({ comment: plainText(comment, 255) });
  return verdictBanner('haComment', { tone: 'warn', icon: 'comment' }, summary, messages.haCommentNextStep());
}

function backupBanner(result: ComparisonResult, serverNowMs: number, areAllDisksIncluded: boolean): Banner {
  if (result.kind === 'loading')
    return verdictBanner(
      'backup',
      { tone: 'busy', icon: 'sync' },
      messages.checkingBackups(),
      messages.waitForBackups(),
    );
  const backup = result.kind === 'read' ? result.comparison.last_backup : null;
  const summary = backupLine(backup, serverNowMs);
  const caveats = backupCaveats(backup) || null;
  if (backup === null || backup.state === 'unknown')
    return verdictBanner(
      'backup',
      { tone: 'warn', icon: 'question' },
      summary,
      joinSentences(caveats, messages.backupUnknownRisk()),
    );
  if (backup.state === 'found' && caveats !== null)
    return verdictBanner('backup', { tone: 'warn', icon: 'archive' }, summary, caveats);
  return backup.state === 'none_visible'
    ? verdictBanner(
        'backup',
        { tone: 'warn', icon: 'warning' },
        summary,
        joinSentences(caveats, messages.noBackupRisk()),
      )
    : verdictBanner(
        'backup',
        { tone: 'off', icon: 'archive' },
        summary,
        areAllDisksIncluded ? messages.noDiskExcluded() : messages.backupCaveat(),
      );
}
