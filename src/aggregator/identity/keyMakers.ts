import { personOf } from '../actorNames.ts';
import { type Handover, rotationsOf, type StoredKey } from './keyRepository.ts';

/** Traces who could have obtained an API key, so that one person cannot approve their own request with a second key. */

/** Returns who created or last rotated a key, and therefore saw its current secret. */
export function makerOf({ rotatedBy, createdBy }: StoredKey): string {
  return rotatedBy ?? createdBy;
}

/**
 * Returns everyone who could have obtained a key: its issuer, the issuers of the admin keys that this person held at
 * the time, and so on.
 */
export function makersOf(key: StoredKey, all: Iterable<StoredKey>): string[] {
  const managers = new Map<string, StoredKey[]>();
  for (const other of all) {
    if (!other.permissions.includes('admin')) continue;
    const name = personOf(other.actor);
    managers.set(name, [...(managers.get(name) ?? []), other]);
  }
  const makers = new Map<string, string>();
  /** The people left to trace, each with the time at which they issued the key in question. */
  const left = [{ name: makerOf(key), untilMs: key.rotatedAtMs ?? key.createdAtMs }];
  const seen = new Set<string>();
  for (let next = left.pop(); next !== undefined; next = left.pop()) {
    const { name, untilMs } = next;
    const person = personOf(name);
    if (!makers.has(person)) makers.set(person, name);
    // The time is part of the key, because a person's keys can have other issuers at other times.
    if (seen.has(`${untilMs} ${person}`)) continue;
    seen.add(`${untilMs} ${person}`);
    for (const used of managers.get(person) ?? [])
      for (const { to, atMs } of holdersAt(used, untilMs)) left.push({ name: to, untilMs: atMs });
  }
  return [...makers.values()];
}

/**
 * Returns who had seen a key's secret at a given time. At the time of a rotation both count, because the key may have
 * rotated itself.
 */
function holdersAt(key: StoredKey, momentMs: number): Handover[] {
  const handovers = [{ to: key.createdBy, atMs: key.createdAtMs }, ...rotationsOf(key)];
  return handovers.filter(
    ({ atMs }, index) => atMs <= momentMs && (handovers[index + 1]?.atMs ?? momentMs) >= momentMs,
  );
}
