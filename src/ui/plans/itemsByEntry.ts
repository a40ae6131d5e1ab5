import type { PlanVerdict } from '../../contract/intent/plan.ts';
import type { RunItem } from '../../contract/intent/run.ts';

/** Returns the items of a run by the indexes of their entries. Pools and downloads are the last entries, but run first. */
export function itemsByEntry<Item extends Pick<RunItem, 'index' | 'op'>>(
  verdicts: readonly Pick<PlanVerdict, 'index' | 'no_change' | 'vmid'>[],
  items: readonly Item[],
): Map<number, Item> {
  const byIndex = new Map(items.map((item) => [item.index, item]));
  const count = items.filter(({ op }) => op === 'ensure_pool' || op.startsWith('download_')).length;
  if (count === 0 || verdicts.length === 0) return byIndex;
  const queued = verdicts.filter(({ vmid, no_change }) => vmid !== null || !no_change);
  return new Map(
    [...queued.slice(-count), ...queued.slice(0, -count)].flatMap(({ index }, position) => {
      const item = byIndex.get(position);
      return item === undefined ? [] : [[index, item] as const];
    }),
  );
}
