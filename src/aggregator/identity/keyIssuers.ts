import { normalizeActorName } from '../store/accounts/actorNames.ts';
import { type KeyDisclosure, listRotations, type StoredKey } from '../store/accounts/keyRepository.ts';

/** Traces who could have obtained an API key, so that one person cannot approve their own request with a second key. */

/** Returns who created or last rotated a key, and therefore saw its current secret. */
export function issuerOf({ rotatedBy, createdBy }: StoredKey): string {
  return rotatedBy ?? createdBy;
}

/**
 * Returns everyone who could have obtained a key: its issuer, the issuers of the admin keys that this person held at
 * the time, and so on.
 */
export function traceIssuers(key: StoredKey, all: Iterable<StoredKey>): string[] {
  const adminKeys = new Map<string, StoredKey[]>();
  for (const other of all) {
    if (!other.permissions.includes('admin')) continue;
    const name = normalizeActorName(other.actor);
    adminKeys.set(name, [...(adminKeys.get(name) ?? []), other]);
  }
  const issuers = new Map<string, string>();
  /** The people left to trace, each with the time at which they issued the key in question. */
  const pending = [{ name: issuerOf(key), untilMs: key.rotatedAtMs ?? key.createdAtMs }];
  const seen = new Set<string>();
  for (let next = pending.pop(); next !== undefined; next = pending.pop()) {
    const { name, untilMs } = next;
    const person = normalizeActorName(name);
    if (!issuers.has(person)) issuers.set(person, name);
    // Visit each person once per timestamp, because the issuers of their keys can change over time.
    if (seen.has(`${untilMs} ${person}`)) continue;
    seen.add(`${untilMs} ${person}`);
    for (const adminKey of adminKeys.get(person) ?? [])
      for (const { to, atMs } of findKeyHolders(adminKey, untilMs)) pending.push({ name: to, untilMs: atMs });
  }
  return [...issuers.values()];
}

/**
 * Returns who had seen the secret that was valid at a given time. At the instant of a rotation, both the old and the
 * new holder count, because the old secret may have authorized the rotation.
 */
function findKeyHolders(key: StoredKey, timeMs: number): KeyDisclosure[] {
  const disclosures = [{ to: key.createdBy, atMs: key.createdAtMs }, ...listRotations(key)];
  return disclosures.filter(
    ({ atMs }, index) => atMs <= timeMs && (disclosures[index + 1]?.atMs ?? timeMs) >= timeMs,
  );
}
