import net from 'node:net';
import tls from 'node:tls';
import type { buildConnector } from 'undici';
import { systemContext } from './caCertificates.ts';
import { certificateDetails } from './certificateDetails.ts';
import { createClientContext } from './clientContext.ts';
import type { PresentedCertificate } from './httpFailure.ts';
import { httpMessages } from './httpMessages.ts';
import { connectPlain } from './plainConnect.ts';
import { bypassesProxy, configuredProxy, type ProxyVariables } from './proxySettings.ts';
import { connectViaProxy } from './proxyTunnel.ts';
import { whenOpen } from './whenOpen.ts';

/** Opens TLS connections and verifies the server's certificate. */

/** How a server's certificate is verified. */
export type TlsTrust =
  /** Signed by a CA that Node or the system trusts. */
  | { readonly mode: 'verified' }
  /** Signed by one of these CAs (PEM). */
  | { readonly mode: 'customCa'; readonly caPem: string }
  /**
   * Signed by the CA of a Proxmox cluster (PEM). That CA signs only its own nodes' certificates, so the host name is
   * not checked. A node with a custom certificate is verified like any other server.
   */
  | { readonly mode: 'clusterCa'; readonly caPem: string }
  /** Exactly this certificate, regardless of its issuer. SHA-256 as uppercase hex pairs separated by colons. */
  | { readonly mode: 'pinned'; readonly fingerprint: string }
  /** No verification. The user chooses this per endpoint. */
  | { readonly mode: 'notVerified' };

/** The server's certificate was rejected before any data was sent. */
export class CertificateRejectedError extends Error {
  readonly reason: 'untrusted' | 'fingerprintMismatch';
  readonly certificate: PresentedCertificate | null;

  constructor(
    reason: 'untrusted' | 'fingerprintMismatch',
    message: string,
    certificate: PresentedCertificate | null,
  ) {
    super(message);
    this.reason = reason;
    this.certificate = certificate;
  }
}

/** Normalizes `aa:bb`, `AABB` or `AA:BB` for comparison. */
export function normalizeFingerprint(text: string): string {
  const hex = text.replace(/:/g, '').toUpperCase();
  return (hex.match(/../g) ?? []).join(':');
}

/**
 * Creates the socket connector for one server. The certificate is verified right after the handshake and before the
 * request is sent, so that an error can show the certificate and no credential is exposed. The same applies through a
 * proxy. Plain HTTP never uses a proxy, which could read the credential.
 */
export function createConnector(
  trust: TlsTrust,
  connectTimeoutMs: number,
  variables: ProxyVariables = process.env,
): buildConnector.connector {
  const proxy = configuredProxy(variables);
  const verifiers = verifiersOf(trust);
  /** The verifier that last succeeded is tried first. */
  let preferredIndex = 0;
  /**
   * The last certificate that all verifiers rejected. If the server presents it again within a minute, the connection
   * fails after one handshake instead of trying every verifier.
   */
  let lastRejected: { readonly fingerprint: string; readonly expiresAtMs: number } | null = null;
  return (options, callback) => {
    const { hostname, protocol } = options;
    const secure = protocol === 'https:';
    const port = Number(options.port) || (secure ? 443 : 80);
    const host = hostname.replace(/^\[|\]$/g, '');
    if (!secure) {
      connectPlain({ host, port }, connectTimeoutMs, callback);
      return;
    }
    const handshake = (
      trusted: Pick<tls.ConnectionOptions, 'secureContext' | 'ca'>,
      done: HandshakeCallback,
    ): void => {
      const connectOver = (tunnel: net.Socket | null): void => {
        const socket = tls.connect({
          host,
          port,
          ...(tunnel === null ? {} : { socket: tunnel }),
          ...(net.isIP(host) === 0 ? { servername: host } : {}),
          ALPNProtocols: ['http/1.1'],
          // The certificate is verified below, because a failed handshake would not expose it.
          rejectUnauthorized: false,
          ...trusted,
        });
        whenOpen(socket, 'secureConnect', connectTimeoutMs, (error) =>
          error === null ? done(null, socket) : done(error, null),
        );
      };
      if (proxy === null) connectOver(null);
      else
        bypassesProxy(host, port, variables)
          .then((isDirect) => (isDirect ? null : connectViaProxy(proxy, host, port, connectTimeoutMs)))
          .then(connectOver)
          .catch((error: Error) => done(error, null));
    };
    const attempt = (attemptCount: number, rejection: CertificateRejectedError | null): void => {
      const index = (preferredIndex + attemptCount) % verifiers.length;
      const verifier = verifiers[index];
      if (verifier === undefined || attemptCount === verifiers.length) {
        callback(
          rejection ?? new CertificateRejectedError('untrusted', httpMessages.certificateUntrusted(), null),
          null,
        );
        return;
      }
      const context = verifier.context();
      if (context === null) {
        attempt(attemptCount + 1, rejection);
        return;
      }
      handshake({ secureContext: context, ca: verifier.caPem }, (...[error, socket]) => {
        if (error !== null) {
          callback(error, null);
          return;
        }
        const verifyError = verifier.verify(socket);
        if (verifyError === null) {
          preferredIndex = index;
          callback(null, socket);
          return;
        }
        socket.destroy();
        if (verifyError.certificate?.validNames !== undefined) preferredIndex = index;
        const fingerprint = verifyError.certificate?.fingerprint256 ?? '';
        const wasRecentlyRejected =
          lastRejected?.fingerprint === fingerprint && performance.now() < lastRejected.expiresAtMs;
        if (attemptCount + 1 === verifiers.length)
          lastRejected = { fingerprint, expiresAtMs: performance.now() + 60_000 };
        // The first error is reported, because it concerns the configured CA, unless another CA rejects only the name.
        const reported =
          verifyError.certificate?.validNames === undefined ? (rejection ?? verifyError) : verifyError;
        attempt(wasRecentlyRejected ? verifiers.length : attemptCount + 1, reported);
      });
    };
    attempt(0, null);
  };
}

type HandshakeCallback = (
  ...result: [error: null, socket: tls.TLSSocket] | [error: Error, socket: null]
) => void;

/** One way to verify a server's certificate. */
interface Verifier {
  /** Returns the CAs for the handshake, or `null` if there are none of this kind. */
  readonly context: () => tls.SecureContext | null;
  /** The only CA. Unless it is also passed as `ca`, the editor can add the system's CAs to the context. */
  readonly caPem?: string;
  readonly verify: (socket: tls.TLSSocket) => CertificateRejectedError | null;
}

const nodeContext = lazy(() => createClientContext());
const defaultVerifiers: readonly Verifier[] = [
  { context: nodeContext, verify: verifyAuthorized },
  { context: systemContext, verify: verifyAuthorized },
];

function verifiersOf(trust: TlsTrust): readonly Verifier[] {
  switch (trust.mode) {
    case 'notVerified':
      return [{ context: nodeContext, verify: () => null }];
    case 'pinned':
      return [{ context: nodeContext, verify: (socket) => verifyPin(socket, trust.fingerprint) }];
    case 'customCa':
      return [{ context: lazyCaContext(trust.caPem), caPem: trust.caPem, verify: verifyAuthorized }];
    case 'clusterCa':
      return [
        { context: lazyCaContext(trust.caPem), caPem: trust.caPem, verify: verifyClusterNode },
        ...defaultVerifiers,
      ];
    case 'verified':
      return defaultVerifiers;
  }
}

function lazyCaContext(caPem: string): () => tls.SecureContext {
  return lazy(() => createClientContext({ ca: caPem }));
}

function lazy<T>(create: () => T): () => T {
  let cached: { readonly value: T } | null = null;
  return () => {
    cached ??= { value: create() };
    return cached.value;
  };
}

function verifyPin(socket: tls.TLSSocket, fingerprint: string): CertificateRejectedError | null {
  // Node returns the peer certificate only once. Reading its other fields takes a quarter as long as the handshake,
  // so they are read only on a mismatch.
  const certificate = socket.getPeerX509Certificate();
  if (certificate?.fingerprint256 === fingerprint) return null;
  return new CertificateRejectedError(
    'fingerprintMismatch',
    httpMessages.fingerprintMismatch(),
    certificate === undefined ? null : certificateDetails(certificate.toLegacyObject()),
  );
}

/** The host name is checked last, so a name mismatch implies a valid CA signature. */
function hasOnlyWrongName({ authorizationError }: tls.TLSSocket): boolean {
  const reason: unknown = authorizationError;
  return (
    (reason instanceof Error && 'code' in reason ? reason.code : reason) === 'ERR_TLS_CERT_ALTNAME_INVALID'
  );
}

function verifyClusterNode(socket: tls.TLSSocket): CertificateRejectedError | null {
  return hasOnlyWrongName(socket) ? null : verifyAuthorized(socket);
}

const maxValidNames = 5;

function rejectWrongName(peer: tls.PeerCertificate): CertificateRejectedError {
  const listed = [...(peer.subjectaltname ?? '').matchAll(/(?:DNS|IP Address):([\w.:*-]{1,253})/g)].map(
    ([, name = '']) => name,
  );
  // Every node's certificate also names the loopback addresses, which are no help.
  const remote = listed.filter((name) => !/^(?:localhost|127\.0\.0\.1|[0:]+1)$/.test(name));
  const details = certificateDetails(peer);
  const validNames = ([remote, listed].find(({ length }) => length > 0) ?? [details?.subject ?? '']).slice(
    0,
    maxValidNames,
  );
  return new CertificateRejectedError(
    'untrusted',
    httpMessages.certificateForOtherName({ names: validNames.join(', ') }),
    details && { ...details, validNames },
  );
}

function verifyAuthorized(socket: tls.TLSSocket): CertificateRejectedError | null {
  if (socket.authorized) return null;
  if (hasOnlyWrongName(socket)) return rejectWrongName(socket.getPeerCertificate());
  const reason: unknown = socket.authorizationError;
  const text = reason instanceof Error ? reason.message : String(reason ?? 'not trusted');
  return new CertificateRejectedError(
    'untrusted',
    httpMessages.certificateUntrustedWithReason({ reason: text }),
    presentedCertificate(socket),
  );
}

function presentedCertificate(socket: tls.TLSSocket): PresentedCertificate | null {
  return certificateDetails(socket.getPeerCertificate());
}
