import type { requestFailureCodes } from '../base/requestFailureCodes.ts';

/** The error class for failed HTTP requests, with its codes and details. */

export type HttpFailureCode = (typeof requestFailureCodes)[number];

/** The certificate that a server presented. */
export interface PresentedCertificate {
  readonly subject: string;
  readonly issuer: string;
  /** Set if a trusted CA has signed it, but only for these other names. */
  readonly validNames?: string[] | undefined;
  readonly validFrom: string;
  readonly validTo: string;
  /** SHA-256 as uppercase hex pairs separated by colons. */
  readonly fingerprint256: string;
}

export interface HttpFailureDetails {
  readonly httpStatus?: number;
  readonly retryAfterSeconds?: number;
  readonly certificate?: PresentedCertificate | null;
  readonly expectedFingerprint?: string;
  readonly cause?: unknown;
}

/** A request that returned no usable data. The message never contains a credential. */
export class HttpFailure extends Error {
  readonly code: HttpFailureCode;
  /** The `host:port` of the request. */
  readonly endpoint: string;
  readonly httpStatus: number | null;
  /** Seconds to wait before retrying, as requested by the server. */
  readonly retryAfterSeconds: number | null;
  readonly certificate: PresentedCertificate | null;
  readonly expectedFingerprint: string | null;

  constructor(code: HttpFailureCode, endpoint: string, message: string, details: HttpFailureDetails = {}) {
    super(message, details.cause === undefined ? undefined : { cause: details.cause });
    this.name = 'HttpFailure';
    this.code = code;
    this.endpoint = endpoint;
    this.httpStatus = details.httpStatus ?? null;
    this.retryAfterSeconds = details.retryAfterSeconds ?? null;
    this.certificate = details.certificate ?? null;
    this.expectedFingerprint = details.expectedFingerprint ?? null;
  }
}
