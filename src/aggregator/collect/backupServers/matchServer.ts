import { defaultPbsPort } from '../../../contract/config/backupServerConfig.ts';
import { normalizeFingerprint } from '../../../http/tlsConnect.ts';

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

/** Returns the candidate that matches best, or `undefined` if none does or two match equally well. */
export function findBestMatch<T>(candidates: readonly T[], rate: (candidate: T) => number): T | undefined {
  const [first, second] = candidates
    .map((candidate) => ({ candidate, rating: rate(candidate) }))
    .sort((a, b) => b.rating - a.rating);
  return first !== undefined && first.rating > (second?.rating ?? 0) ? first.candidate : undefined;
}
