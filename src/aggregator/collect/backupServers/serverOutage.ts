import { HttpFailure, type HttpFailureCode } from '../../../http/httpFailure.ts';
import { toFleetError } from '../toFleetError.ts';
import type { BackupServerAccess, ServerState } from './serverState.ts';

/** Distinguishes a backup server that may be off from one that responds with an error. */

const noResponseCodes: readonly HttpFailureCode[] = [
  'timeout',
  'connectionRefused',
  'connectionReset',
  'hostNotFound',
  'unreachable',
  'tlsHandshake',
  'cancelled',
];

/** Returns a server's state after a failed poll. */
export function withFailure(
  state: ServerState,
  error: unknown,
  { mayBeOff }: BackupServerAccess,
  nowMs: number,
): ServerState {
  const { outage } = state;
  const cause = causeOf(error);
  const failureCount = state.failureCount + 1;
  const isRefused = outage?.cause === 'tokenRejected' || state.certificate !== undefined;
  // Switching a server off corrects neither a token nor a certificate.
  if (mayBeOff === true && cause === 'noResponse' && isRefused) return { ...state, failureCount };
  const { message, certificate } = toFleetError(error, nowMs, null);
  return {
    ...state,
    error: message,
    certificate: certificate ?? undefined,
    failureCount,
    outage: { cause, sinceMs: outage?.sinceMs ?? nowMs },
  };
}

function causeOf(error: unknown): NonNullable<ServerState['outage']>['cause'] {
  if (!(error instanceof HttpFailure)) return 'other';
  if (error.code === 'unauthorized') return 'tokenRejected';
  // A reverse proxy responds with 502 or above while its server is off.
  return noResponseCodes.includes(error.code) || (error.httpStatus ?? 0) >= 502 ? 'noResponse' : 'other';
}
