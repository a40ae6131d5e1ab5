import type { HaGroup, HaResource } from '../../contract/model/placement.ts';
import { dataGapMessages } from '../checks/dataGapMessages.ts';
import type { ClusterSnapshot } from './clusterSnapshot.ts';

/**
 * Returns whether a resource fails back to a preferred node, or `null` if that was not reported. For a group member,
 * the group's `nofailback` setting applies (Proxmox VE 8).
 */
export function reportedFailback(
  { failback, group }: Pick<HaResource, 'failback' | 'group'>,
  groups: readonly Pick<HaGroup, 'name' | 'nofailback'>[],
): boolean | null {
  const ownGroup = group === null ? undefined : groups.find(({ name }) => name === group);
  if (ownGroup === undefined) return failback;
  return ownGroup.nofailback === null ? null : !ownGroup.nofailback;
}

/** Returns a caveat if resources with rules or groups have an unknown failback setting. */
export function failbackCaveats({
  resources,
  groups,
  rules,
}: Pick<ClusterSnapshot, 'resources' | 'groups' | 'rules'>): string[] {
  const sidsInRules = new Set(rules.flatMap((rule) => (rule.disabled === true ? [] : rule.resources)));
  const unreportedCount = resources.filter(
    (resource) =>
      (resource.group !== null || sidsInRules.has(resource.sid)) &&
      reportedFailback(resource, groups) === null,
  ).length;
  return unreportedCount === 0 ? [] : [dataGapMessages.failbackMissing({ count: unreportedCount })];
}
