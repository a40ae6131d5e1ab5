import { compareNatural } from '../../base/text.ts';
import type { MemberKind } from './health.ts';

/** Sorts ids of one kind for display: HA resources and guests by VMID, and all others by name. */
export function sortMemberIds(ids: Iterable<string>, kind: MemberKind): string[] {
  const list = [...ids];
  if (kind !== 'ha' && kind !== 'guest') return list.sort(compareNatural);
  const numbers = new Map(list.map((id) => [id, Number(/(?<!\d)\d+$/.exec(id)?.[0] ?? 0)]));
  return list.sort((a, b) => (numbers.get(a) ?? 0) - (numbers.get(b) ?? 0) || (a < b ? -1 : 1));
}
