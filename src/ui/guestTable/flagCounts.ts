import type { GuestRow } from './guestRow.ts';

/** Counts the rows for each value of `is:`. Rows share their sets of flags, so each row is visited only once. */
export function countFlags(rows: readonly GuestRow[]): ReadonlyMap<string, number> {
  const bySet = new Map<ReadonlySet<string>, number>();
  for (const { flags } of rows) bySet.set(flags, (bySet.get(flags) ?? 0) + 1);
  const counts = new Map<string, number>();
  for (const [flags, count] of bySet)
    for (const flag of flags) counts.set(flag, (counts.get(flag) ?? 0) + count);
  return counts;
}
