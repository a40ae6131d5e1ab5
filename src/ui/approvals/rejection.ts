import type { ApprovalRequest } from '../../contract/intent/approvalRequest.ts';
import { actorName } from '../../domain/text/actorName.ts';
import { changeTextMessages } from '../changes/changeTextMessages.ts';
import { actionMessagesOf } from '../changes/requestActions.ts';
import { requestGuestLabel } from '../changes/requestGuestLabel.ts';
import { approvalViewMessages } from './approvalViewMessages.ts';

/** The prompt and the result message for rejecting approval requests. */

/** Maximum number of guests that the prompt lists by name. */
const maxNamedGuests = 5;

/** Returns the prompt that asks for the reason to reject one or more requests. */
export function rejectionPrompt(requests: readonly ApprovalRequest[]): {
  readonly title: string;
  readonly prompt: string;
} {
  const guests = requests.map(requestGuestLabel);
  const requesters = [...new Set(requests.map(({ requested_by: requester }) => actorName(requester)))];
  const prompt = approvalViewMessages.rejectPrompt({ requesters: requesters.join(', ') });
  const [first] = requests;
  if (requests.length === 1 && first !== undefined)
    return { title: actionMessagesOf(first).rejectTitle({ guest: requestGuestLabel(first) }), prompt };
  const others =
    guests.length > maxNamedGuests
      ? ` ${changeTextMessages.andMore({ count: guests.length - maxNamedGuests })}`
      : '';
  return {
    title: approvalViewMessages.rejectManyTitle({ count: guests.length }),
    prompt: `${guests.slice(0, maxNamedGuests).join(', ')}${others}. ${prompt}`,
  };
}

/** Formats the result of rejecting requests. Each failure must be a complete sentence. */
export function rejectionReport(count: number, failures: readonly string[]): string {
  if (failures.length === 0) return approvalViewMessages.rejectedCount({ count });
  const summary =
    count === 1 ? [] : [approvalViewMessages.rejectedSome({ rejected: count - failures.length, count })];
  return [...summary, ...failures].join(' ');
}
