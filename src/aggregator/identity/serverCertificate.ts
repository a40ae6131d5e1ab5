import { createPrivateKey, X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { createSecureContext } from 'node:tls';
import type { TlsConfig } from '../../contract/access/accessConfig.ts';
import { configFileMessages } from '../../contract/config/configFileMessages.ts';

/** The certificate chain and private key of the aggregator, in PEM format. */
export interface ServerCertificate {
  readonly cert: string;
  readonly key: string;
}

/** Reads the certificate files. Reports a problem and returns `null` if they cannot serve TLS together. */
export function readServerCertificate(
  { certFile, keyFile }: TlsConfig,
  report: (problem: string) => void,
): ServerCertificate | null {
  try {
    const pair = { cert: readFileSync(certFile, 'utf8'), key: readFileSync(keyFile, 'utf8') };
    // A secure context accepts empty files, and a key of another algorithm than the certificate's.
    if (new X509Certificate(pair.cert).checkPrivateKey(createPrivateKey(pair.key))) {
      createSecureContext(pair);
      return pair;
    }
    report(configFileMessages.tlsKeyMismatch());
  } catch (error) {
    const code = error instanceof Error && 'code' in error ? String(error.code) : 'invalid';
    report(configFileMessages.tlsFilesUnusable({ code }));
  }
  return null;
}
