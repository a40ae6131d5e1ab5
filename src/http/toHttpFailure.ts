import { redactText } from '../base/redact.ts';
import { plainText } from '../base/text.ts';
import { HttpFailure, type HttpFailureCode } from './httpFailure.ts';
import { httpMessages } from './httpMessages.ts';
import { ProxyConnectionError } from './proxyTunnel.ts';
import { socketErrorOf } from './socketErrors.ts';
import { CertificateRejectedError, type TlsTrust } from './tlsConnect.ts';

/**
 * Converts any socket or library error to an {@link HttpFailure}.
 *
 * @param endpoint the `host:port` of the request.
 * @param trust how the server's certificate is verified.
 */
export function toHttpFailure(error: unknown, endpoint: string, trust: TlsTrust): HttpFailure {
  if (error instanceof HttpFailure) return error;
  const cause = rootCause(error);
  if (cause instanceof CertificateRejectedError) {
    const pinned = trust.mode === 'pinned' ? trust.fingerprint : undefined;
    return new HttpFailure(
      cause.reason === 'untrusted' ? 'tlsUntrusted' : 'tlsFingerprintMismatch',
      endpoint,
      cause.message,
      { certificate: cause.certificate, ...(pinned === undefined ? {} : { expectedFingerprint: pinned }) },
    );
  }
  if (cause instanceof ProxyConnectionError) return new HttpFailure('unreachable', endpoint, cause.message);
  const systemCode = cause instanceof Error && 'code' in cause ? String(cause.code) : '';
  const socketError = socketErrorOf(systemCode);
  if (socketError !== undefined)
    return new HttpFailure(socketError.code, endpoint, socketError.describe({ endpoint }), { cause: error });
  const code = cancellationCodes.has(systemCode) ? 'cancelled' : (tlsCode(systemCode) ?? 'connectionReset');
  const message =
    tlsFailureTexts[code] ??
    (cause instanceof Error ? plainText(redactText(cause.message)) : httpMessages.connectionFailed());
  return new HttpFailure(code, endpoint, message, { cause: error });
}

/** Classifies a handshake failure by its OpenSSL error code. */
function tlsCode(systemCode: string): HttpFailureCode | null {
  if (!systemCode.startsWith('ERR_SSL')) return null;
  // The response was not TLS.
  if (/WRONG_VERSION_NUMBER|PACKET_LENGTH_TOO_LONG|HTTP_REQUEST/.test(systemCode)) return 'tlsToPlainPort';
  return /PROTOCOL_VERSION|UNSUPPORTED_PROTOCOL|VERSION_TOO_LOW/.test(systemCode)
    ? 'tlsTooOld'
    : 'tlsHandshake';
}

/** Replacements for OpenSSL's messages, which contain source file locations. */
const tlsFailureTexts: Partial<Readonly<Record<HttpFailureCode, string>>> = {
  tlsToPlainPort: httpMessages.tlsUnsupported(),
  tlsTooOld: httpMessages.tlsTooOld(),
};

const cancellationCodes: ReadonlySet<string> = new Set([
  'UND_ERR_ABORTED',
  'UND_ERR_DESTROYED',
  'UND_ERR_CLOSED',
  'ABORT_ERR',
]);

/** Returns the root cause of an error. If several addresses were tried, the first one's error is used. */
function rootCause(error: unknown): unknown {
  if (error instanceof AggregateError && error.errors.length > 0) return rootCause(error.errors[0]);
  if (error instanceof Error && error.cause instanceof Error && !(error instanceof CertificateRejectedError))
    return rootCause(error.cause);
  return error;
}
