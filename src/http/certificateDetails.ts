import { X509Certificate } from 'node:crypto';
import type tls from 'node:tls';
import type { PresentedCertificate } from './httpFailure.ts';
import { httpMessages } from './httpMessages.ts';

/** Extracts the details of TLS certificates, from a handshake or from PEM text. */

/** Extracts the fields that a user compares before trusting a certificate. Returns `null` if the server sent none. */
export function certificateDetails(certificate: tls.PeerCertificate): PresentedCertificate | null {
  if (certificate.fingerprint256 === undefined) return null;
  return {
    subject: distinguishedNameText(certificate.subject),
    issuer: distinguishedNameText(certificate.issuer),
    validFrom: certificate.valid_from,
    validTo: certificate.valid_to,
    fingerprint256: certificate.fingerprint256,
  };
}

function distinguishedNameText(name: tls.Certificate | undefined): string {
  const commonName = name?.CN ?? name?.O ?? name?.OU;
  return Array.isArray(commonName)
    ? commonName.join(', ')
    : (commonName ?? httpMessages.unnamedCertificate());
}

/** A certificate parsed from PEM text rather than from a handshake. */
export interface ParsedCertificate {
  /** The first certificate only, normalized. */
  readonly pem: string;
  readonly details: PresentedCertificate;
  /** The certificate's host names, without wildcards. */
  readonly names: readonly string[];
  isSignedBy(caPem: string): boolean;
}

/** Parses the first certificate in a PEM text. Returns `null` if there is none. */
export function readCertificate(pem: string): ParsedCertificate | null {
  let certificate: X509Certificate;
  try {
    certificate = new X509Certificate(pem);
  } catch {
    return null;
  }
  const { subject, issuer } = certificate.toLegacyObject();
  return {
    pem: certificate.toString(),
    details: {
      subject: distinguishedNameText(subject),
      issuer: distinguishedNameText(issuer),
      validFrom: certificate.validFrom,
      validTo: certificate.validTo,
      fingerprint256: certificate.fingerprint256,
    },
    names: (certificate.subjectAltName ?? '')
      .split(', ')
      .flatMap((name) => (/^DNS:[^*"]+$/.test(name) ? [name.slice('DNS:'.length)] : [])),
    isSignedBy(caPem) {
      const ca = new X509Certificate(caPem);
      return certificate.checkIssued(ca) && certificate.verify(ca.publicKey);
    },
  };
}
