import { redactText } from '../../base/redact.ts';
import { plainText } from '../../base/text.ts';
import type { FleetError, FleetErrorCode } from './fleetError.ts';

/** Creates a `FleetError`. The message is redacted and sanitized, and omitted details are `null`. */
export function fleetError(
  code: FleetErrorCode,
  message: string,
  details: Partial<Omit<FleetError, 'code' | 'message'>> = {},
): FleetError {
  return {
    code,
    message: plainText(redactText(message)),
    httpStatus: null,
    endpoint: null,
    sinceMs: null,
    retryAfterSeconds: null,
    certificate: null,
    expectedFingerprint: null,
    ...details,
  };
}
