import net from 'node:net';
import tls from 'node:tls';
import type { buildConnector } from 'undici';
import { systemContext } from './authorities.ts';
import { certificateFacts } from './certificateFacts.ts';
import { createClientContext } from './clientContext.ts';
import type { OfferedCertificate } from './httpFailure.ts';
import { isReachedDirectly, type ProxyVariables, proxyOf } from './proxyChoice.ts';
import { connectThrough } from './proxyTunnel.ts';
import { whenOpen } from './whenOpen.ts';

/** How a server has to prove who it is. */
export type TlsTrust =
  /** Signed by an authority that Node or the system trusts. */
  | { readonly mode: 'verified' }
  /** Signed by one of these authorities (PEM). */
  | { readonly mode: 'customCa'; readonly caPem: string }
  /**
   * Signed by the authority of a Proxmox cluster (PEM), which signs nothing but the certificates of its nodes: any name will
   * do. A node whose certificate was replaced is verified like any other server.
   */
  | { readonly mode: 'clusterCa'; readonly caPem: string }
  /** Exactly this certificate, whoever signed it: SHA-256, upper-case hex pairs parted by colons. */
  | { readonly mode: 'pinned'; readonly fingerprint: string }
  /** Not at all; chosen per endpoint by the operator. */
  | { readonly mode: 'notVerified' };

/** The server's certificate was not accepted. Nothing was sent to it. */
export class CertificateRefused extends Error {
  readonly reason: 'untrusted' | 'fingerprintMismatch';
  readonly certificate: OfferedCertificate | null;

  constructor(
    reason: 'untrusted' | 'fingerprintMismatch',
    message: string,
    certificate: OfferedCertificate | null,
  ) {
    super(message);
    this.reason = reason;
    this.certificate = certificate;
  }
}

/** `aa:bb`, `AABB` or `AA:BB` in the one form used for comparison. */
export function normalizeFingerprint(text: string): string {
  const hex = text.replace(/:/g, '').toUpperCase();
  return (hex.match(/../g) ?? []).join(':');
}

/**
 * Opens sockets for one server. The handshake itself never fails on trust; the certificate is judged right after it and
 * before the first byte of a request, so a refusal can show the certificate and no credential has left. Through a proxy
 * it is judged alike. Plain HTTP never takes one, which could read the credential.
 */
export function createConnector(
  trust: TlsTrust,
  connectTimeoutMs: number,
  variables: ProxyVariables = process.env,
): buildConnector.connector {
  const proxy = proxyOf(variables);
  const proofs = proofsOf(trust);
  /** The one that was good last comes first. */
  let first = 0;
  /** A certificate that none of them was good for; for a while it is not taken through all of them again. */
  let hopeless: { readonly fingerprint: string; readonly untilMs: number } | null = null;
  return (options, callback) => {
    const { hostname, protocol } = options;
    const secure = protocol === 'https:';
    const port = Number(options.port) || (secure ? 443 : 80);
    const host = hostname.replace(/^\[|\]$/g, '');
    if (!secure) {
      const socket = net.connect({ host, port });
      whenOpen(socket, 'connect', connectTimeoutMs, (error) =>
        error === null ? callback(null, socket) : callback(error, null),
      );
      return;
    }
    const handshake = (context: tls.SecureContext, done: HandshakeDone): void => {
      const over = (way: net.Socket | null): void => {
        const socket = tls.connect({
          host,
          port,
          ...(way === null ? {} : { socket: way }),
          ...(net.isIP(host) === 0 ? { servername: host } : {}),
          ALPNProtocols: ['http/1.1'],
          // Trust is judged below: a handshake that fails by itself could not show the offered certificate.
          rejectUnauthorized: false,
          secureContext: context,
        });
        whenOpen(socket, 'secureConnect', connectTimeoutMs, (error) =>
          error === null ? done(null, socket) : done(error, null),
        );
      };
      if (proxy === null) over(null);
      else
        isReachedDirectly(host, port, variables)
          .then((isDirect) => (isDirect ? null : connectThrough(proxy, host, port, connectTimeoutMs)))
          .then(over)
          .catch((error: Error) => done(error, null));
    };
    const attempt = (tried: number, refusal: CertificateRefused | null): void => {
      const index = (first + tried) % proofs.length;
      const proof = proofs[index];
      if (proof === undefined || tried === proofs.length) {
        callback(
          refusal ?? new CertificateRefused('untrusted', 'the certificate is not trusted', null),
          null,
        );
        return;
      }
      const context = proof.context();
      if (context === null) {
        attempt(tried + 1, refusal);
        return;
      }
      handshake(context, (...[error, socket]) => {
        if (error !== null) {
          callback(error, null);
          return;
        }
        const why = proof.judge(socket);
        if (why === null) {
          first = index;
          callback(null, socket);
          return;
        }
        socket.destroy();
        const fingerprint = why.certificate?.fingerprint256 ?? '';
        const isKnown = hopeless?.fingerprint === fingerprint && performance.now() < hopeless.untilMs;
        if (tried + 1 === proofs.length) hopeless = { fingerprint, untilMs: performance.now() + 60_000 };
        // What the first one says is about the authority that was chosen.
        attempt(isKnown ? proofs.length : tried + 1, refusal ?? why);
      });
    };
    attempt(0, null);
  };
}

type HandshakeDone = (...result: [error: null, socket: tls.TLSSocket] | [error: Error, socket: null]) => void;

/** One way for a server to prove who it is. */
interface Proof {
  /** Authorities of the handshake; `null` when there are none of this kind. */
  readonly context: () => tls.SecureContext | null;
  readonly judge: (socket: tls.TLSSocket) => CertificateRefused | null;
}

const nodeContext = lazy(() => createClientContext());
const verified: readonly Proof[] = [
  { context: nodeContext, judge: judgeAuthorized },
  { context: systemContext, judge: judgeAuthorized },
];

function proofsOf(trust: TlsTrust): readonly Proof[] {
  switch (trust.mode) {
    case 'notVerified':
      return [{ context: nodeContext, judge: () => null }];
    case 'pinned':
      return [{ context: nodeContext, judge: (socket) => judgePin(socket, trust.fingerprint) }];
    case 'customCa':
      return [{ context: contextOf(trust.caPem), judge: judgeAuthorized }];
    case 'clusterCa':
      return [{ context: contextOf(trust.caPem), judge: judgeNode }, ...verified];
    case 'verified':
      return verified;
  }
}

function contextOf(caPem: string): () => tls.SecureContext {
  return lazy(() => createClientContext({ ca: caPem }));
}

function lazy<T>(make: () => T): () => T {
  let made: { readonly value: T } | null = null;
  return () => {
    made ??= { value: make() };
    return made.value;
  };
}

function judgePin(socket: tls.TLSSocket, fingerprint: string): CertificateRefused | null {
  // Node gives it once only. What else it says takes as long to read as a quarter of the handshake.
  const certificate = socket.getPeerX509Certificate();
  if (certificate?.fingerprint256 === fingerprint) return null;
  return new CertificateRefused(
    'fingerprintMismatch',
    'the certificate is not the pinned one',
    certificate === undefined ? null : certificateFacts(certificate.toLegacyObject()),
  );
}

/** Names are looked at last, so a wrong one means that the authority has signed. */
function judgeNode(socket: tls.TLSSocket): CertificateRefused | null {
  const reason: unknown = socket.authorizationError;
  const code = reason instanceof Error && 'code' in reason ? reason.code : reason;
  return code === 'ERR_TLS_CERT_ALTNAME_INVALID' ? null : judgeAuthorized(socket);
}

function judgeAuthorized(socket: tls.TLSSocket): CertificateRefused | null {
  if (socket.authorized) return null;
  const reason: unknown = socket.authorizationError;
  const text = reason instanceof Error ? reason.message : String(reason ?? 'not trusted');
  return new CertificateRefused(
    'untrusted',
    `the certificate is not trusted (${text})`,
    offeredCertificate(socket),
  );
}

function offeredCertificate(socket: tls.TLSSocket): OfferedCertificate | null {
  return certificateFacts(socket.getPeerCertificate());
}
