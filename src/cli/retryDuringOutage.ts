import { type Clock, delay } from '../base/clock.ts';
import { ServerRejectionError } from '../client/apiCaller.ts';
import { ClientError } from '../client/clientError.ts';

const retryMs = 2_000;
/** Long enough for the aggregator's own host to reboot. */
const maxOutageMs = 10 * 60_000;

/** Whether the aggregator was down or overloaded, so that the request may or may not have been processed. */
export function isTransient(error: unknown): boolean {
  if (error instanceof ServerRejectionError) return error.status >= 500;
  if (!(error instanceof ClientError)) return false;
  const { httpStatus, code } = error.fleetError;
  return httpStatus === null ? code !== 'unexpectedShape' : httpStatus >= 500 || code === 'rateLimited';
}

/** Repeats an idempotent request while the aggregator restarts. `onOutage` is called for the first failure. */
export async function retryDuringOutage<T>(
  request: () => Promise<T>,
  onOutage: (error: unknown) => void,
  clock: Clock,
): Promise<T> {
  const startedMs = clock.monotonicMs();
  for (let attempt = 0; ; attempt += 1) {
    try {
      return await request();
    } catch (error) {
      if (!isTransient(error) || clock.monotonicMs() - startedMs > maxOutageMs) throw error;
      if (attempt === 0) onOutage(error);
    }
    await delay(clock, retryMs);
  }
}
