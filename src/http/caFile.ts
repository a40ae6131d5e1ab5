import { InvalidCaError, parseCaCertificates } from './caCertificates.ts';
import { HttpFailure } from './httpFailure.ts';
import { httpMessages } from './httpMessages.ts';

/** Reads the certificates of a CA file as PEM. Throws an `HttpFailure` that names the file and the endpoint. */
export function loadCaFile(caFile: string, read: (path: string) => Uint8Array, address: string): string {
  try {
    return parseCaCertificates(read(caFile));
  } catch (error) {
    const readErrorText =
      error instanceof Error && 'code' in error
        ? httpMessages.caUnreadableWithCode({ code: String(error.code) })
        : httpMessages.caUnreadable();
    const reason = error instanceof InvalidCaError ? error.message : readErrorText;
    throw new HttpFailure('tlsUntrusted', address, httpMessages.invalidCaFile({ file: caFile, reason }));
  }
}
