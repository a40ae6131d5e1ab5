import { dayMs } from '../base/units.ts';
import 'reflect-metadata';
import { webcrypto, X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import {
  BasicConstraintsExtension,
  KeyUsageFlags,
  KeyUsagesExtension,
  SubjectAlternativeNameExtension,
  X509CertificateGenerator,
} from '@peculiar/x509';
import { systemClock } from '../base/clock.ts';

/** Generates the CA and the node certificates of a simulated cluster. */

/** A certificate with its key; the fingerprint is SHA-256 in colon form, as Proxmox shows it. */
export interface Certificate {
  readonly key: string;
  readonly cert: string;
  readonly fingerprint: string;
}

/** The CA that signs a cluster's node certificates: `/etc/pve/pve-root-ca.pem` and its key. */
export interface CertificateAuthority {
  /** PEM. */
  readonly cert: string;
  readonly subject: string;
  readonly signingKey: CryptoKey;
}

type CryptoKey = webcrypto.CryptoKey;

const keyAlgorithm = { name: 'ECDSA', namedCurve: 'P-256' };
const signingAlgorithm = { name: 'ECDSA', hash: 'SHA-256' };

/** Creates a cluster CA with the subject that Proxmox uses. `id` distinguishes the CAs of different clusters. */
export async function createCa(id: string): Promise<CertificateAuthority> {
  const keys = await generateKeyPair();
  const created = await X509CertificateGenerator.createSelfSigned({
    // A simulated cluster has backups from the past, so it must not look newly installed.
    ...validity(),
    notBefore: new Date(systemClock.now() - 3 * 365 * dayMs),
    name: [{ CN: ['Proxmox Virtual Environment'] }, { OU: [id] }, { O: ['PVE Cluster Manager CA'] }],
    keys,
    signingAlgorithm,
    extensions: [
      new BasicConstraintsExtension(true, undefined, true),
      new KeyUsagesExtension(KeyUsageFlags.keyCertSign | KeyUsageFlags.cRLSign, true),
    ],
  });
  return { cert: created.toString('pem'), subject: created.subject, signingKey: keys.privateKey };
}

/**
 * Creates a node certificate that is valid for the node's name and all of its addresses.
 *
 * @param daysValid the remaining validity; between -1 and 0 for an expired certificate
 */
export async function createNodeCertificate(
  authority: CertificateAuthority,
  node: string,
  hosts: readonly string[],
  daysValid?: number,
): Promise<Certificate> {
  const keys = await generateKeyPair();
  const created = await X509CertificateGenerator.create({
    ...validity(daysValid),
    subject: [{ OU: ['PVE Cluster Node'] }, { O: ['Proxmox Virtual Environment'] }, { CN: [node] }],
    issuer: authority.subject,
    publicKey: keys.publicKey,
    signingKey: authority.signingKey,
    signingAlgorithm,
    extensions: [
      new BasicConstraintsExtension(false),
      new SubjectAlternativeNameExtension(
        [...new Set(['127.0.0.1', '::1', 'localhost', node, ...hosts])].map((value) => ({
          type: isIP(value) === 0 ? ('dns' as const) : ('ip' as const),
          value,
        })),
      ),
    ],
  });
  const cert = created.toString('pem');
  const key = Buffer.from(await webcrypto.subtle.exportKey('pkcs8', keys.privateKey));
  return {
    key: `-----BEGIN PRIVATE KEY-----\n${key.toString('base64')}\n-----END PRIVATE KEY-----\n`,
    cert,
    fingerprint: new X509Certificate(cert).fingerprint256,
  };
}

function generateKeyPair(): Promise<webcrypto.CryptoKeyPair> {
  return webcrypto.subtle.generateKey(keyAlgorithm, true, ['sign', 'verify']);
}

/** Uses the system clock even if the simulation has its own, because clients validate against theirs. */
function validity(daysValid = 3650): { readonly notBefore: Date; readonly notAfter: Date } {
  const nowMs = systemClock.now();
  return { notBefore: new Date(nowMs - dayMs), notAfter: new Date(nowMs + daysValid * dayMs) };
}
