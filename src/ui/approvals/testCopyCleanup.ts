import { formatNameList } from '../../base/format.ts';
import { plainText } from '../../base/text.ts';
import type { IntentClient } from '../../client/intentClient.ts';
import {
  type ApprovalRequest,
  type RequestComparison,
  volumeInUse,
  volumeUseUnknown,
} from '../../contract/intent/approvalRequest.ts';
import { about, toGuestSubject } from '../../contract/operate/findingCatalog.ts';
import { actorName } from '../../domain/text/actorName.ts';
import type { Confirmation } from '../changes/applyConfirmation.ts';
import { permissionFor } from '../changes/approvalRequestStates.ts';
import { formatGuestLabel } from '../changes/planText.ts';
import { previewMessages } from '../preview/previewMessages.ts';
import { toPreview } from '../preview/toPreview.ts';
import { keyIssuerNotes } from './keyIssuerNotes.ts';
import { approvalBlocker } from './requestConfirmations.ts';
import { requestReviewMessages } from './requestReviewMessages.ts';
import { isUnchangedCopy } from './requestVerdict.ts';
import { testCopyMessages as messages } from './testCopyMessages.ts';

/** Reviews the copies of one test run together. Each request is still approved and executed by its own calls. */

const pageSize = 500;
const maxNamedCopies = 12;

/** The requests that one confirmation covers. */
export interface CopyCleanup {
  readonly requests: readonly ApprovalRequest[];
  /** Why each of the others is left out. */
  readonly skipped: readonly string[];
  readonly confirmation: Confirmation;
}

/** Returns all open requests. */
export async function readOpenRequests(client: IntentClient): Promise<ApprovalRequest[]> {
  const query = { action: 'all', states: ['pending', 'approved', 'executing'], limit: pageSize } as const;
  let page = await client.approvalRequests(query);
  const requests = [...page.rows];
  while (page.nextBefore !== null) {
    page = await client.approvalRequests({ ...query, before: page.nextBefore });
    requests.push(...page.rows);
  }
  return requests;
}

/** Returns the open requests for the copies of a request's run, oldest first. */
export async function readCopyRequests(
  client: IntentClient,
  member: ApprovalRequest,
): Promise<ApprovalRequest[]> {
  return (await readOpenRequests(client))
    .filter((request) => request.is_test_copy === true && request.run_uuid === member.run_uuid)
    .toReversed();
}

/** Compares each copy of a request's run with its live guest. */
export async function reviewCopies(client: IntentClient, member: ApprovalRequest): Promise<CopyCleanup> {
  const requests: ApprovalRequest[] = [];
  const skipped: string[] = [];
  const warnings = new Set(keyIssuerNotes(member));
  for (const request of await readCopyRequests(client, member)) {
    const comparison = await client.compareRequest(request.id);
    const reason = findRefusal(request, comparison);
    if (reason === null) requests.push(request);
    else skipped.push(messages.skipped({ guest: formatGuestLabel(request), reason }));
    for (const { id, message } of comparison.sideEffects ?? [])
      if (id === volumeUseUnknown) warnings.add(message);
  }
  const guests = formatNameList(requests.map(formatGuestLabel), maxNamedCopies);
  const confirmation: Confirmation = {
    kind: 'typed',
    title: messages.title({ count: requests.length }),
    prompt: [...warnings, messages.prompt({ guests, user: actorName(member.requested_by) })].join(' '),
    expected: String(requests.length),
    mismatchMessage: messages.mismatch(),
    review: {
      title: previewMessages.question({ action: messages.title({ count: requests.length }) }),
      preview: toPreview(
        requests.flatMap((copy) => about(toGuestSubject(copy), [requestReviewMessages.testCopy.finding()])),
        { vmids: [], notes: [messages.bannerExplanation(), ...skipped] },
      ),
      remarks: [...warnings],
      button: requestReviewMessages.delete_copies(),
      name: plainText(
        (requests.length === 1 ? requests[0]?.name : null) ?? member.cluster ?? String(requests.length),
        80,
      ),
      isOnPage: true,
    },
  };
  return { requests, skipped, confirmation };
}

function findRefusal(request: ApprovalRequest, comparison: RequestComparison): string | null {
  const permission = permissionFor(request, request.state === 'pending' ? 'approve' : 'execute');
  if (permission?.allowed === false && permission.message !== null) return permission.message;
  const isPlain =
    isUnchangedCopy(request, comparison) && comparison.sideEffects?.every(({ id }) => id !== volumeInUse);
  return approvalBlocker(request, comparison) ?? (isPlain ? null : messages.needsReview({ id: request.id }));
}
