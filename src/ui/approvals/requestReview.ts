import { formatNameList } from '../../base/format.ts';
import { groupBy } from '../../base/groupBy.ts';
import { plainText } from '../../base/text.ts';
import { guestTitle, type NamedGuest, ownName } from '../../contract/guestName.ts';
import type {
  ApprovalRequest,
  RequestComparison,
  RequestPreview,
} from '../../contract/intent/approvalRequest.ts';
import type { DeletableVolume } from '../../contract/intent/reclaimableSpace.ts';
import { hasNamedSubject } from '../../contract/intent/requestSubjects.ts';
import type { Finding } from '../../contract/operate/finding.ts';
import { about, explain, toGuestSubject } from '../../contract/operate/findingCatalog.ts';
import type { ChangePreview } from '../../contract/pages/changePreview.ts';
import type { Confirmation } from '../changes/applyConfirmation.ts';
import { formatGuestTitle } from '../changes/planText.ts';
import { actionMessagesOf, dataLossWarning } from '../changes/requestActions.ts';
import { backupTargetLine } from '../changes/restoreImpact.ts';
import { previewMessages } from '../preview/previewMessages.ts';
import { sentenceFindings, unrankedWarning } from '../preview/releasedFindings.ts';
import { confirmButton, type Review } from '../preview/review.ts';
import { toPreview } from '../preview/toPreview.ts';
import { volumeMessages } from '../text/volumeMessages.ts';
import { sizeText } from '../text/volumeText.ts';
import { keyIssuerNotes } from './keyIssuerNotes.ts';
import {
  approvalRemarks,
  approveConfirmation,
  executeConfirmation,
  lossDetails,
} from './requestConfirmations.ts';
import { requestReviewMessages as messages } from './requestReviewMessages.ts';
import { excludedDiskKeys } from './requestVerdict.ts';

/** Builds the preview of a request, and the page that confirms it. */

/** A request or its preview, with what the server has just found. */
export type CheckedRequest = Omit<RequestPreview, 'blocker'>;

/** The server's finding for a guest that must be stopped first. */
const stillRunning = ['loss.stillRunning', 'overwrite.mustBeStopped'];
/** The server's findings that already say which disks have no backup. */
const backupGaps = ['loss.noWayBack', 'loss.noBackup', 'loss.disksNotSaved', 'loss.backupLacks'];

/** Combines a request with its comparison. */
export function withComparison(request: ApprovalRequest, comparison: RequestComparison): CheckedRequest {
  const { sideEffects, last_backup, ranked_findings } = comparison;
  return { ...request, side_effects: sideEffects, last_backup, ranked_findings };
}

/**
 * Returns the findings of a request from a server of any version.
 *
 * @param shutsDown whether the client will shut the guest down before it executes the request.
 */
export function requestFindings(request: CheckedRequest, nowMs: number, shutsDown = false): Finding[] {
  const { action, vmid, ranked_findings: ranked = request.confirmation?.ranked_findings } = request;
  const subject = hasNamedSubject(action) ? null : toGuestSubject({ ...request, vmid });
  const shutdown = shutsDown ? [messages.shutsDownFirst.finding()] : [];
  if (ranked === undefined)
    return about(subject, [
      ...sentenceFindings('loses_data', [dataLossWarning(request, nowMs, { mentionsStop: false })]),
      ...shutdown,
      ...sentenceFindings(unrankedWarning, lossDetails(request, nowMs)),
    ]);
  const excluded = ranked.some(({ code }) => backupGaps.includes(code))
    ? []
    : (excludedDiskKeys(request) ?? []);
  return [
    ...ranked.filter(({ code }) => !shutsDown || !stillRunning.includes(code)),
    ...about(subject, [
      ...shutdown,
      ...(excluded.length === 0
        ? []
        : [messages.disksExcluded.finding({ disks: formatNameList(excluded, 6) })]),
    ]),
  ];
}

/** Returns the preview of a request. `nowMs` is on the server's clock. */
export function requestPreview(request: CheckedRequest, nowMs: number, shutsDown = false): ChangePreview {
  const { action, vmid, confirmation, ranked_findings: ranked } = request;
  const source = request.backup === undefined ? [] : [backupTargetLine(request.backup, nowMs)];
  return toPreview(requestFindings(request, nowMs, shutsDown), {
    nowMs,
    vmids: hasNamedSubject(action) ? (confirmation ? [confirmation.vmid] : []) : [vmid],
    notes: ranked === undefined ? [] : [...source, dataLossWarning(request, nowMs, { mentionsStop: false })],
  });
}

/** Returns the name of what loses data. The copies of a drill have no common name but their cluster's. */
function nameToType(request: CheckedRequest): string {
  const { action, cluster, name, confirmation } = request;
  if (action === 'delete_copies') return plainText(cluster ?? name ?? '', 80);
  const guest = confirmation ?? request;
  return plainText(ownName(guest) ?? String(guest.vmid), 80);
}

function toReview(request: CheckedRequest, action: string, preview: ChangePreview): Omit<Review, 'button'> {
  const cluster = plainText(request.cluster ?? '', 60);
  const snapshot = request.snapshot && plainText(request.snapshot.name, 40);
  return {
    title: previewMessages.question({ action }),
    subtitle: snapshot ? messages.toSnapshot({ cluster, snapshot }) : messages.onCluster({ cluster }),
    preview,
    name: nameToType(request),
    isOnPage: true,
  };
}

/** Returns the confirmation that executes a request, with its page. */
export function executeReview(
  request: CheckedRequest,
  nowMs: number,
  { shutsDown = false, remarks = [] as readonly string[] } = {},
): Confirmation {
  const action = actionMessagesOf(request).command({
    guest: formatGuestTitle(request.confirmation ?? request),
  });
  const review = toReview(request, action, requestPreview(request, nowMs, shutsDown));
  return {
    ...executeConfirmation(request, nowMs),
    review: {
      ...review,
      remarks,
      button: confirmButton(messages[request.action](), request.ranked_findings),
    },
  };
}

/** Returns the confirmation that executes a stored request. If that also approves it, it names the key's issuer. */
export function executeStoredReview(
  request: ApprovalRequest,
  comparison: RequestComparison,
  nowMs: number,
): Confirmation {
  const remarks = request.state === 'pending' ? keyIssuerNotes(request) : [];
  return executeReview(withComparison(request, comparison), nowMs, { remarks });
}

/** Returns the confirmation that approves a request, with its page. */
export function approveReview(
  request: ApprovalRequest,
  comparison: RequestComparison,
  nowMs: number,
): Confirmation {
  const checked = withComparison(request, comparison);
  const guest = formatGuestTitle(request.confirmation ?? request);
  const review = toReview(
    checked,
    actionMessagesOf(request).approveTitle({ guest }),
    requestPreview(checked, nowMs),
  );
  return {
    ...approveConfirmation(request, nowMs),
    review: {
      ...review,
      remarks: approvalRemarks(request, nowMs),
      button: confirmButton(messages.approve(), checked.ranked_findings),
      isPreliminary: true,
    },
  };
}

/** Any other volume is of a guest that is gone, whose VMID another guest may have now. */
const ofExistingGuests: readonly DeletableVolume['category'][] = ['detached_disk', 'old_backup', 'replica'];
const backupCategories: readonly DeletableVolume['category'][] = ['backup', 'old_backup', 'unknown_backup'];

/** Returns what deleting volumes loses, for a selection that is not a request yet. Each is named with its guest. */
export function selectedVolumeFindings(
  volumes: readonly DeletableVolume[],
  guestOf: (vmid: number) => NamedGuest | undefined,
): Finding[] {
  const groups = groupBy(volumes, ({ category, vmid, volume }) =>
    backupCategories.includes(category) ? `${category} ${vmid}` : volume,
  );
  return [...groups.values()].flatMap((group) => {
    const [first] = group;
    if (first === undefined) return [];
    const { category, vmid, volume } = first;
    const bytes = group.reduce((sum, row) => sum + (row.size_bytes ?? Number.NaN), 0);
    const size = sizeText(Number.isNaN(bytes) ? null : bytes);
    const loss = backupCategories.includes(category)
      ? messages.backups.finding({ count: group.length, size })
      : messages.volume.finding({
          category: volumeMessages[category](),
          name: volume.replace(/^.*[:/]/, ''),
          size,
        });
    const name =
      vmid !== null &&
      (ofExistingGuests.includes(category)
        ? guestTitle(guestOf(vmid) ?? { vmid })
        : messages.formerGuest({ guest: guestTitle({ vmid }) }));
    return about(name ? { kind: 'guest', name } : null, [
      explain(loss, group.map((row) => row.volume).join(', ')),
      ...group.flatMap(({ doubt }) => (doubt === undefined ? [] : explain(messages.doubt.finding(), doubt))),
    ]);
  });
}
