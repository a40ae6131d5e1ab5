import { redactText } from '../base/redact.ts';
import { plainText } from '../base/text.ts';
import { HttpFailure, type HttpFailureCode } from './httpFailure.ts';
import { NoWayThroughProxy } from './proxyTunnel.ts';
import { CertificateRefused, type TlsTrust } from './tlsConnect.ts';

/**
 * What went wrong between us and a server, from whatever a socket or library threw.
 *
 * @param endpoint `host:port` that was asked; `trust` is what was asked of its certificate.
 */
export function toHttpFailure(error: unknown, endpoint: string, trust: TlsTrust): HttpFailure {
  if (error instanceof HttpFailure) return error;
  const cause = innermost(error);
  if (cause instanceof CertificateRefused) {
    const pinned = trust.mode === 'pinned' ? trust.fingerprint : undefined;
    return new HttpFailure(
      cause.reason === 'untrusted' ? 'tlsUntrusted' : 'tlsFingerprintMismatch',
      endpoint,
      cause.message,
      { certificate: cause.certificate, ...(pinned === undefined ? {} : { expectedFingerprint: pinned }) },
    );
  }
  if (cause instanceof NoWayThroughProxy) return new HttpFailure('unreachable', endpoint, cause.message);
  const systemCode = cause instanceof Error && 'code' in cause ? String(cause.code) : '';
  const code = systemCodes[systemCode] ?? tlsCode(systemCode) ?? 'connectionReset';
  const message =
    tlsWords[code] ??
    (cause instanceof Error ? plainText(redactText(cause.message)) : 'the connection failed');
  return new HttpFailure(code, endpoint, message, { cause: error });
}

/** Kinds of failed handshakes, by the name that OpenSSL gives them. */
function tlsCode(systemCode: string): HttpFailureCode | null {
  if (!systemCode.startsWith('ERR_SSL')) return null;
  // What came back is no TLS at all.
  if (/WRONG_VERSION_NUMBER|PACKET_LENGTH_TOO_LONG|HTTP_REQUEST/.test(systemCode)) return 'tlsToPlainPort';
  return /PROTOCOL_VERSION|UNSUPPORTED_PROTOCOL|VERSION_TOO_LOW/.test(systemCode)
    ? 'tlsTooOld'
    : 'tlsHandshake';
}

/** OpenSSL's own words name places in its source. */
const tlsWords: Partial<Readonly<Record<HttpFailureCode, string>>> = {
  tlsToPlainPort: 'the port does not speak TLS',
  tlsTooOld: 'the server offers no version of TLS from 1.2 on',
};

const systemCodes: Readonly<Record<string, HttpFailureCode>> = {
  ECONNREFUSED: 'connectionRefused',
  ECONNRESET: 'connectionReset',
  EPIPE: 'connectionReset',
  UND_ERR_SOCKET: 'connectionReset',
  ENOTFOUND: 'hostNotFound',
  EAI_AGAIN: 'hostNotFound',
  EHOSTUNREACH: 'unreachable',
  ENETUNREACH: 'unreachable',
  ETIMEDOUT: 'timeout',
  UND_ERR_CONNECT_TIMEOUT: 'timeout',
  UND_ERR_ABORTED: 'cancelled',
  UND_ERR_DESTROYED: 'cancelled',
  UND_ERR_CLOSED: 'cancelled',
  ABORT_ERR: 'cancelled',
};

/** The failure at the bottom of a chain of causes; several tried addresses count as the first of them. */
function innermost(error: unknown): unknown {
  if (error instanceof AggregateError && error.errors.length > 0) return innermost(error.errors[0]);
  if (error instanceof Error && error.cause instanceof Error && !(error instanceof CertificateRefused))
    return innermost(error.cause);
  return error;
}
