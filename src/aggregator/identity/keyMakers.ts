import { personOf } from '../actorNames.ts';
import { type Handover, rotationsOf, type StoredKey } from './keyRepository.ts';

/** Who was shown the present secret of a key. */
export function makerOf({ rotatedBy, createdBy }: StoredKey): string {
  return rotatedBy ?? createdBy;
}

/**
 * Everybody who can have had a key in hand, however long the chain: its maker, who made a key that this maker could make keys
 * with at that time, and so on.
 */
export function makersOf(key: StoredKey, all: Iterable<StoredKey>): string[] {
  const managers = new Map<string, StoredKey[]>();
  for (const other of all) {
    if (!other.permissions.includes('admin')) continue;
    const name = personOf(other.actor);
    managers.set(name, [...(managers.get(name) ?? []), other]);
  }
  const makers = new Map<string, string>();
  /** People to look behind, with the time until which they can have made what is in question. */
  const left = [{ name: makerOf(key), untilMs: key.rotatedAtMs ?? key.createdAtMs }];
  const seen = new Set<string>();
  for (let next = left.pop(); next !== undefined; next = left.pop()) {
    const { name, untilMs } = next;
    const person = personOf(name);
    if (!makers.has(person)) makers.set(person, name);
    // At another moment others had the keys of the same person.
    if (seen.has(`${untilMs} ${person}`)) continue;
    seen.add(`${untilMs} ${person}`);
    for (const used of managers.get(person) ?? [])
      for (const { to, atMs } of holdersAt(used, untilMs)) left.push({ name: to, untilMs: atMs });
  }
  return [...makers.values()];
}

/** Who had the secret of a key at a moment. In the moment of a rotation both count: the key may have rotated itself. */
function holdersAt(key: StoredKey, momentMs: number): Handover[] {
  const handovers = [{ to: key.createdBy, atMs: key.createdAtMs }, ...rotationsOf(key)];
  return handovers.filter(
    ({ atMs }, index) => atMs <= momentMs && (handovers[index + 1]?.atMs ?? momentMs) >= momentMs,
  );
}
