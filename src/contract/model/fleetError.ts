import * as z from 'zod';
import { lazyObject } from '../lazyObject.ts';
import { lenientNumber, lenientText, openEnum } from '../lenient.ts';
import { wireName } from '../wireNames.ts';

/** The schema of connection errors, with their codes and certificate details. */

/**
 * The kind of failure between the aggregator and Proxmox, or between the extension and the aggregator. The code
 * selects the text and advice in the UI. `message` is the original cause, redacted.
 */
export const fleetErrorCodeSchema = openEnum(
  [
    /** No response before the timeout. */
    'timeout',
    'connectionRefused',
    'connectionReset',
    'hostNotFound',
    'unreachable',
    /** The certificate is not trusted. `certificate` has the one that was presented. */
    'tlsUntrusted',
    /** The certificate does not match the pinned fingerprint. The credential was not sent. */
    'tlsFingerprintMismatch',
    /** TLS was used on a plain HTTP port. */
    'tlsToPlainPort',
    /** Plain HTTP was used on a TLS port. */
    'plainToTlsPort',
    /** The server supports only TLS versions before 1.2. */
    'tlsTooOld',
    /** The TLS handshake failed for another reason, such as a required client certificate. */
    'tlsHandshake',
    /** 401: token, ticket or key rejected. */
    'unauthorized',
    /** 401 from the aggregator: there is no session, or it has ended. */
    'signedOut',
    /** 403: credential accepted but lacks a privilege. */
    'forbidden',
    /** 429 after too many requests. */
    'rateLimited',
    /** 429 after too many wrong keys. */
    'lockedOut',
    /** 404 on a required route: the server is too old or is a different program. */
    'unsupported',
    /** 595/596: the responding node cannot reach the target node. */
    'nodeUnreachable',
    /** Any other HTTP error status. */
    'httpError',
    'redirected',
    'htmlInsteadOfJson',
    'invalidJson',
    'unexpectedShape',
    'bodyTooLarge',
    /** The stored secret could not be read, or the named environment variable is empty. */
    'secretUnavailable',
    'cancelled',
    'internal',
  ],
  { unsupported: 'notOffered' },
);
export type FleetErrorCode = z.infer<typeof fleetErrorCodeSchema>;

/** The certificate that a server presented, which the user compares before trusting it. */
export const certificateSchema = lazyObject(() => ({
  subject: z.string().describe('The subject of the certificate.'),
  issuer: z.string().describe('Its issuer.'),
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
