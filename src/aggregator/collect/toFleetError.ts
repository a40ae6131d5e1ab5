import { redactText } from '../../base/redact.ts';
import { plainText } from '../../base/text.ts';
import type { FleetError } from '../../contract/model/fleetError.ts';
import { HttpFailure } from '../../http/httpFailure.ts';
import { collectMessages } from './collectMessages.ts';

/** Converts any error to the `FleetError` that API responses carry. */
export function toFleetError(error: unknown, nowMs: number, endpoint: string | null): FleetError {
  if (error instanceof HttpFailure) {
    return {
      code: error.code,
      message: plainText(error.message),
      httpStatus: error.httpStatus,
      endpoint: error.endpoint,
      sinceMs: nowMs,
      retryAfterSeconds: error.retryAfterSeconds,
      certificate: error.certificate,
      expectedFingerprint: error.expectedFingerprint,
    };
  }
  return {
    code: 'internal',
    message: plainText(
      redactText(error instanceof Error ? error.message : collectMessages.unexpectedError()),
    ),
    httpStatus: null,
    endpoint,
    sinceMs: nowMs,
    retryAfterSeconds: null,
    certificate: null,
    expectedFingerprint: null,
  };
}
