import type { CephOsdGroup, CrushSelection } from '../../contract/model/storage/ceph.ts';

/**
 * Counts the copies that a placement group of a pool keeps in the worst case. Proxmox does not report where each group
 * is stored, so every placement that the CRUSH rule allows is considered. A guest's disk is spread over all groups.
 */

/** The OSDs of one group that hold data, split into those that serve I/O and those that do not. */
export interface OsdTally {
  readonly group: Pick<CephOsdGroup, 'buckets' | 'deviceClass'>;
  readonly alive: number;
  readonly dead: number;
}

/** Returns whether a rule can place data on a group of OSDs. */
export function isUsedByRule(rule: readonly CrushSelection[], group: OsdTally['group']): boolean {
  return rule.some((selection) => isSelected(selection, group));
}

/**
 * Returns whether `subset` has a running OSD for every combination of device class and CRUSH location above the host
 * level. Any rule that spans several hosts can then place data on it, even if the rule is unknown.
 */
export function isUsedByAnyRule(subset: readonly CephOsdGroup[], all: readonly CephOsdGroup[]): boolean {
  const scopeOf = ({ buckets, deviceClass }: CephOsdGroup): string =>
    JSON.stringify([deviceClass, buckets.filter(({ type }) => type !== 'host')]);
  const scopes = new Set(subset.filter(({ up }) => up > 0).map(scopeOf));
  return all.every((group) => scopes.has(scopeOf(group)));
}

function isSelected({ root, deviceClass }: CrushSelection, group: OsdTally['group']): boolean {
  return (
    group.buckets.some(({ name }) => name === root) &&
    (deviceClass === null || deviceClass === group.deviceClass)
  );
}

/** Returns the groups of OSDs on which a selection can place data. */
export function selectedOsds(selection: CrushSelection, osds: readonly OsdTally[]): OsdTally[] {
  return osds.filter(({ group, alive, dead }) => alive + dead > 0 && isSelected(selection, group));
}

/** Returns the fewest copies that a placement group keeps, or `null` if the rule does not fit the OSD tree. */
export function survivingCopies(
  rule: readonly CrushSelection[],
  size: number,
  osds: readonly OsdTally[],
): number | null {
  let placed = 0;
  let surviving = 0;
  for (const selection of rule) {
    const selected = osds.filter(({ group }) => isSelected(selection, group));
    const fits = selection.steps.every(
      ({ type }) => type === 'osd' || selected.some(({ group }) => bucketOf(group, type) !== undefined),
    );
    if (selected.length === 0 || !fits) return null;
    // CRUSH drops the results that exceed the pool's size.
    const copies = worstPlacement(selection.steps, size, selectedOsds(selection, osds)).slice(
      0,
      size - placed,
    );
    placed += copies.length;
    surviving += copies.filter((isAlive) => isAlive).length;
  }
  return surviving;
}

/** Returns for each copy whether it is alive, sorted worst first because the caller may truncate the list. */
function worstPlacement(
  [step, ...remainingSteps]: CrushSelection['steps'],
  size: number,
  osds: readonly OsdTally[],
): boolean[] {
  if (step === undefined) return [osds.every(({ dead }) => dead === 0)];
  const count = Math.max(0, step.count > 0 ? step.count : size + step.count);
  if (step.type === 'osd') {
    const dead = osds.reduce((sum, tally) => sum + tally.dead, 0);
    const total = osds.reduce((sum, tally) => sum + tally.alive, dead);
    return Array.from({ length: Math.min(count, total, size) }, (_, index) => index >= dead);
  }
  const aliveCount = (copies: readonly boolean[]): number => copies.filter((isAlive) => isAlive).length;
  return groupByBucket(osds, step.type)
    .map((members) => worstPlacement(remainingSteps, size, members))
    .sort((a, b) => aliveCount(a) - aliveCount(b) || b.length - a.length)
    .slice(0, count)
    .flat();
}

/** Returns the OSDs of each bucket of a type. */
export function groupByBucket(osds: readonly OsdTally[], type: string): OsdTally[][] {
  const byBucket = new Map<string, OsdTally[]>();
  for (const tally of osds) {
    const name = bucketOf(tally.group, type);
    if (name !== undefined) byBucket.set(name, [...(byBucket.get(name) ?? []), tally]);
  }
  return [...byBucket.values()];
}

function bucketOf({ buckets }: OsdTally['group'], type: string): string | undefined {
  return buckets.find((bucket) => bucket.type === type)?.name;
}
