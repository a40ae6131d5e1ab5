import { plural } from '../../base/format.ts';
import { capitalized } from '../../base/text.ts';
import type { DeletionRequest } from '../../contract/intent/deletionRequest.ts';
import { nameOf } from '../../domain/text/actorName.ts';
import { guestLabel } from '../changes/guestLabel.ts';
import { wordsOf } from '../changes/requestWords.ts';

/** Guests that are named when several requests are rejected at once; the others are counted. */
const named = 5;

/** What is asked of somebody who rejects one request, or several with one reason. */
export function rejectionQuestion(requests: readonly DeletionRequest[]): {
  readonly title: string;
  readonly prompt: string;
} {
  const guests = requests.map(guestLabel);
  const askers = [...new Set(requests.map(({ requested_by: asker }) => nameOf(asker)))];
  const why = `Why? ${askers.join(', ')} will read this, and it stays in the journal. (3 to 255 characters)`;
  if (guests.length === 1)
    return {
      title: `Reject ${requests.map((request) => capitalized(wordsOf(request).noun)).join()} of ${guests.join()}`,
      prompt: why,
    };
  const others = guests.length > named ? ` and ${guests.length - named} more` : '';
  return {
    title: `Reject ${guests.length} Requests`,
    prompt: `${guests.slice(0, named).join(', ')}${others}. ${why}`,
  };
}

/** How rejecting them went; each failure is a sentence of its own. */
export function rejectionReport(count: number, failures: readonly string[]): string {
  if (failures.length === 0) return `${plural(count, 'request')} rejected.`;
  const head = count === 1 ? [] : [`${count - failures.length} of ${count} requests rejected.`];
  return [...head, ...failures].join(' ');
}
