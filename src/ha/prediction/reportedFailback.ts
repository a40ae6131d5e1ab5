import { plural } from '../../base/format.ts';
import type { HaGroup, HaResource } from '../../contract/model/placement.ts';
import type { ClusterPicture } from './clusterPicture.ts';

/**
 * Whether a resource goes to a better node by itself; its group decides where it has one (Proxmox VE 8, `nofailback`).
 * `null`: not reported.
 */
export function reportedFailback(
  { failback, group }: Pick<HaResource, 'failback' | 'group'>,
  groups: readonly Pick<HaGroup, 'name' | 'nofailback'>[],
): boolean | null {
  const own = group === null ? undefined : groups.find(({ name }) => name === group);
  if (own === undefined) return failback;
  return own.nofailback === null ? null : !own.nofailback;
}

/** Why nobody can say whether a resource moves that might stay where it is. */
export const failbackUnreported = 'Whether it goes to a better node by itself was not reported.';

/** Resources for which some node may be better than another, and of which nobody reported whether they go there, a sentence. */
export function failbackDoubts({
  resources,
  groups,
  rules,
}: Pick<ClusterPicture, 'resources' | 'groups' | 'rules'>): string[] {
  const named = new Set(rules.flatMap((rule) => (rule.disabled === true ? [] : rule.resources)));
  const unreported = resources.filter(
    (resource) =>
      (resource.group !== null || named.has(resource.sid)) && reportedFailback(resource, groups) === null,
  ).length;
  return unreported === 0
    ? []
    : [
        `Whether ${plural(unreported, 'HA resource')} may go back to a better node by itself was not reported.`,
      ];
}
