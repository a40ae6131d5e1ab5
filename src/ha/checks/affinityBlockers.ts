import type { ClusterSnapshot } from '../prediction/clusterSnapshot.ts';
import type { SettledResource } from './resourceActivity.ts';
import type { RuleAnalysis } from './ruleAnalysis.ts';

/** Determines which nodes are unavailable to an HA resource, because of negative affinity or their state. */

/**
 * Returns the resources that block all of `nodes` for `sid` through negative affinity, or `null` if one of the nodes
 * is free.
 */
export function affinityBlockers(
  sid: string,
  nodes: readonly string[],
  { compiled }: RuleAnalysis,
  nodeBySid: ReadonlyMap<string, string>,
): string[] | null {
  const others = [...(compiled.apart.get(sid) ?? [])];
  const blocking = nodes.map((node) => others.filter((other) => nodeBySid.get(other) === node));
  return nodes.length > 0 && blocking.every((found) => found.length > 0) ? blocking.flat() : null;
}

/** Maps each running resource's ID to its node. */
export function nodesBySid(settled: readonly SettledResource[]): Map<string, string> {
  return new Map(settled.map(({ resource, node }) => [resource.sid, node]));
}

/** Returns the nodes that can accept a resource: online and not in maintenance. */
export function availableNodes({ nodes }: ClusterSnapshot): string[] {
  return nodes
    .filter(({ online, haState }) => online === true && haState !== 'maintenance')
    .map(({ name }) => name);
}
