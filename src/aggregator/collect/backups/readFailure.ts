import { HttpFailure } from '../../../http/httpFailure.ts';
import { unavailableStatuses } from '../polling/keyedPoller.ts';

/** Returns the message of a failed read that should have worked. A missing privilege or route is no such failure. */
export function unexpectedFailure(error: unknown): string | null {
  return error instanceof HttpFailure && !unavailableStatuses.includes(error.httpStatus ?? 0)
    ? error.message
    : null;
}
