import * as z from 'zod';
import { requestFailureCodes } from '../../base/requestFailureCodes.ts';
import { lazyObject } from '../schemas/lazyObject.ts';
import { lenientNumber, lenientText, openEnum } from '../schemas/lenient.ts';
import { wireName } from '../wireNames.ts';

/** The schema of connection errors, with their codes and certificate details. */

/**
 * The kind of failure between the aggregator and Proxmox, or between the extension and the aggregator. The code
 * selects the text and advice in the UI. `message` is the original cause, redacted.
 */
export const fleetErrorCodeSchema = openEnum(
  [
    ...requestFailureCodes,
    /** 401 from the aggregator: there is no session, or it has ended. */
    'signedOut',
    /** Only in the extension: the user has not approved the addresses or certificate settings for the stored secret. */
    'secretWithheld',
  ],
  { unsupported: 'notOffered' },
);
export type FleetErrorCode = z.infer<typeof fleetErrorCodeSchema>;

/** The certificate that a server presented, which the user compares before trusting it. */
export const certificateSchema = lazyObject(() => ({
  subject: z.string().describe('The subject of the certificate.'),
  issuer: z.string().describe('Its issuer.'),
  validNames: z
    .array(z.string())
    .optional()
    .describe('Present if a trusted CA has signed it, but only for these other names.'),
  validFrom: z.string().describe('The start of its validity.'),
  validTo: z.string().describe('The end of its validity.'),
  fingerprint256: z.string().describe('SHA-256 of the DER form, as uppercase hex pairs separated by colons.'),
}));
export type Certificate = z.infer<typeof certificateSchema>;

export const fleetErrorSchema = lazyObject(() => ({
  code: fleetErrorCodeSchema.describe('A stable code for the cause.'),
  message: z
    .string()
    .describe('Redacted, at most 300 characters, and not prefixed with the cluster or endpoint.'),
  httpStatus: lenientNumber.describe('The status of the response, if there was one.'),
  endpoint: lenientText.describe('The `host:port` of the request.'),
  sinceMs: lenientNumber.describe('When this kind of failure began, epoch milliseconds.'),
  retryAfterSeconds: wireName('retryAfterS', lenientNumber).describe(
    'Seconds to wait before retrying (Retry-After).',
  ),
  certificate: certificateSchema
    .nullable()
    .catch(null)
    .default(null)
    .describe('The certificate that was not trusted.'),
  expectedFingerprint: lenientText.describe('Fingerprint that was expected, for `tlsFingerprintMismatch`.'),
}));
export type FleetError = z.infer<typeof fleetErrorSchema>;
