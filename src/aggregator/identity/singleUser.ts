import { isSameActor, normalizeActorName } from '../store/accounts/actorNames.ts';
import { isCurrent, type StoredKey } from '../store/accounts/keyRepository.ts';
import type { KeyIdentity } from './apiKeys.ts';

type Key = Pick<KeyIdentity, 'actor' | 'permissions'>;

/** Returns whether self-approval should be offered, because only one person can approve or administer. */
export function hasSingleUser(
  { oidc, apiKeys }: { readonly oidc: object | null; readonly apiKeys: readonly Key[] },
  stored: Iterable<StoredKey>,
  nowMs: number,
): boolean {
  if (oidc !== null) return false;
  const people = [...apiKeys, ...[...stored].filter((key) => isCurrent(key, nowMs))]
    .filter(
      ({ permissions }) =>
        permissions.includes('admin') || permissions.includes('authorize_deletion_request'),
    )
    .map(({ actor }) => normalizeActorName(actor));
  return new Set(people).size === 1;
}

/**
 * Returns whether it is certain that only one actor had access during a period, with any permission. A key in a
 * configuration file may be shared, so only those that the editor generates count as one person's.
 */
export function wasOnlyUser(
  actor: string,
  { oidc, apiKeys }: { readonly oidc: object | null; readonly apiKeys: readonly KeyIdentity[] },
  stored: readonly StoredKey[],
  { fromMs, toMs }: { readonly fromMs: number; readonly toMs: number },
): boolean {
  if (oidc !== null || apiKeys.some((key) => key.fingerprint !== editorKeyFingerprint(key.actor)))
    return false;
  const valid = stored.filter(
    ({ createdAtMs, revokedAtMs, expiresAtMs }) =>
      createdAtMs <= toMs && [revokedAtMs, expiresAtMs].every((endMs) => endMs === null || endMs > fromMs),
  );
  return [...apiKeys, ...valid].every((key) => isSameActor(key.actor, actor));
}

/** Returns the fingerprint of the keys that the editor generates for a user of its own aggregator. */
export function editorKeyFingerprint(actor: string): string {
  return `editor:${actor}`;
}
