import { defaultPbsPort } from '../../../contract/config/backupServerConfig.ts';
import { normalizeFingerprint } from '../../../http/tlsConnect.ts';
import type { ServerState } from './serverState.ts';

/** What a storage, a remote or a configuration knows about a backup server. */
export interface ServerAddress {
  readonly host: string | null;
  readonly port: number | null;
  readonly fingerprint: string | null;
  readonly instanceId: string | null;
}

/**
 * Rates how certainly two addresses name the same server: 0 for not at all. The ID decides, then the certificate, and
 * last the address, which two private networks can have in common.
 */
export function rateMatch(a: ServerAddress, b: ServerAddress): number {
  const normalizeHost = (host: string): string => host.replace(/^\[|\]$/g, '').toLowerCase();
  const compare = (key: 'instanceId' | 'fingerprint' | 'host', normalize: (text: string) => string) =>
    a[key] === null || b[key] === null ? null : normalize(a[key]) === normalize(b[key]);
  const id = compare('instanceId', String);
  const certificate = compare('fingerprint', normalizeFingerprint);
  const address =
    compare('host', normalizeHost) === true && (a.port ?? defaultPbsPort) === (b.port ?? defaultPbsPort);
  if (!(id ?? certificate ?? address)) return 0;
  // Cloned servers share their ID, so the other properties break the tie.
  return (id ? 4 : 0) + (certificate ? 2 : 0) + (address ? 1 : 0);
}

/** Returns the candidates that match best. */
export function findBestMatches<T>(candidates: readonly T[], rate: (candidate: T) => number): T[] {
  const ratings = candidates.map(rate);
  const best = Math.max(1, ...ratings);
  return candidates.filter((_candidate, index) => ratings[index] === best);
}

/** Returns whether two configured servers are one. A clone has the same ID and certificate, but is another machine. */
export function isSameServer(a: ServerState, b: ServerState): boolean {
  const identityOf = ({ instanceId, fingerprint }: ServerState) => ({
    host: null,
    port: null,
    instanceId,
    fingerprint,
  });
  const differs = (key: 'node' | 'fingerprint'): boolean =>
    a[key] !== null && b[key] !== null && a[key] !== b[key];
  if (rateMatch(identityOf(a), identityOf(b)) === 0 || differs('node') || differs('fingerprint'))
    return false;
  if (a.addresses?.length && b.addresses?.length) return a.addresses.join() === b.addresses.join();
  if (a.machine?.bootedAtMs == null || b.machine?.bootedAtMs == null) return true;
  return Math.abs(a.machine.bootedAtMs - b.machine.bootedAtMs) < 15_000;
}
