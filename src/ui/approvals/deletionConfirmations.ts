import { formatAge } from '../../base/format.ts';
import { capitalized, plainText } from '../../base/text.ts';
import type { DeletionComparison, DeletionRequest } from '../../contract/intent/deletionRequest.ts';
import { nameOf } from '../../domain/text/actorName.ts';
import type { Confirmation } from '../changes/applyConfirmation.ts';
import { guestLabel } from '../changes/guestLabel.ts';
import { toSnapshot, wordsOf } from '../changes/requestWords.ts';

/**
 * Why nobody may be asked to approve or execute this now, from a comparison made for this question; `null` when nothing
 * speaks against it. The name or number that is typed must be that of the guest that would go.
 */
export function deletionObstacle(request: DeletionRequest, comparison: DeletionComparison): string | null {
  const label = guestLabel(request);
  const { live, changes, material, message } = comparison;
  switch (live) {
    case 'same':
      return null;
    case 'changed':
      return material === false
        ? null
        : `${label} has changed since the request (${changes.map(({ key }) => plainText(key, 40)).join(', ')}). Compare, reject the request and ask again.`;
    case 'replaced':
      return `${label} is another guest now. ${plainText(message ?? 'Reject the request.', 300)}`;
    case 'gone':
      return `${label} no longer exists. Reject the request.`;
    default:
      return `${label} could not be compared with the request: ${plainText(message ?? 'the cluster did not report', 200)}`;
  }
}

/**
 * Approving asks for the VMID, at every level of protection.
 *
 * @param serverNowMs the time by the clock of the server, which wrote when it was asked for.
 */
export function approveConfirmation(request: DeletionRequest, serverNowMs: number): Confirmation {
  const { noun, done } = wordsOf(request);
  const age = request.created_at === null ? '' : ` ${formatAge(serverNowMs - request.created_at * 1000)} ago`;
  const reason = request.reason === null ? '' : `: "${plainText(request.reason, 120)}"`;
  return {
    kind: 'typed',
    title: `Approve ${capitalized(noun)} of ${guestLabel(request)}${toSnapshot(request)}`,
    prompt: `Asked by ${nameOf(request.requested_by)}${age}${reason}. Nothing is ${done} yet. Type the VMID to approve.`,
    expected: String(request.vmid),
    mistake: 'That is not the VMID of this guest.',
  };
}

/** Executing asks for the guest's name, or for the VMID of one without a name. */
export function executeConfirmation(request: DeletionRequest, serverNowMs: number): Confirmation {
  const name = plainText(request.name ?? '', 80);
  const what = name === '' ? 'the VMID' : "the guest's name";
  const { command, deed, loss } = wordsOf(request);
  return {
    kind: 'typed',
    title: `${command} ${guestLabel(request)}${toSnapshot(request)} now`,
    prompt: `${loss(request, serverNowMs)} Type ${what} to ${deed}.`,
    expected: name === '' ? String(request.vmid) : name,
    mistake: name === '' ? 'That is not the VMID of this guest.' : 'That is not the name of this guest.',
  };
}
