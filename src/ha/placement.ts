import { compareCodeUnits, type ServiceConfig, type ServiceRecord } from './haRecords.ts';
import type { CompiledRules } from './rules/compileRules.ts';
import type { UsageModel } from './usage/usageModel.ts';

/** Selects the node for an HA service. */

/** The goal of a placement: stay if possible, find the best node, or try a node that has not failed. */
export type PlacementPreference = 'none' | 'best-score' | 'try-next';

export interface PlacementInput {
  readonly sid: string;
  readonly record: ServiceRecord;
  readonly config: Pick<ServiceConfig, 'failback'>;
  readonly rules: CompiledRules;
  readonly usage: UsageModel;
  readonly records: Readonly<Record<string, ServiceRecord>>;
}

/** The nodes that a service is allowed to use, and the preferred ones among them. */
export interface NodeChoice {
  readonly allowed: readonly string[];
  readonly preferred: readonly string[];
}

/**
 * Applies a service's node affinity. All online nodes of its rule are allowed, and those with the highest priority
 * are preferred.
 */
export function nodeChoice(sid: string, rules: CompiledRules, online: readonly string[]): NodeChoice {
  const priorities = rules.nodes.get(sid);
  if (priorities === undefined) return { allowed: online, preferred: online };
  const allowed = online.filter((node) => priorities.has(node));
  const best = Math.max(...allowed.map((node) => priorities.get(node) ?? 0));
  return { allowed, preferred: allowed.filter((node) => priorities.get(node) === best) };
}

/**
 * The nodes of a service's colocated services, with their count, and the nodes of services that it must be kept apart
 * from.
 */
export interface AffinityNodes {
  readonly together: ReadonlyMap<string, number>;
  readonly separate: ReadonlySet<string>;
}

/** Applies a service's resource affinity rules to the current placement. */
export function affinityNodes({ sid, rules, usage, records }: PlacementInput): AffinityNodes {
  const together = new Map<string, number>();
  for (const other of rules.together.get(sid) ?? []) {
    if (records[other] === undefined) continue;
    const { current, target } = usage.used(other);
    const node = target ?? current;
    if (node !== null) together.set(node, (together.get(node) ?? 0) + 1);
  }
  const separate = new Set<string>();
  for (const other of rules.apart.get(sid) ?? []) {
    if (records[other] === undefined) continue;
    const { current, target } = usage.used(other);
    for (const node of [current, target]) if (node !== null) separate.add(node);
  }
  return { together, separate };
}

/**
 * Returns the preferred nodes that are not excluded. If some have colocated services, returns only the one with the
 * most.
 */
export function candidateNodes(
  { preferred }: NodeChoice,
  { together, separate }: AffinityNodes,
  failed: readonly string[],
): readonly string[] {
  const nodes = preferred.filter((node) => !separate.has(node) && !failed.includes(node));
  const withColocated = nodes.filter((node) => together.has(node));
  if (withColocated.length === 0) return nodes;
  const maxCount = Math.max(...withColocated.map((node) => together.get(node) ?? 0));
  return withColocated.filter((node) => together.get(node) === maxCount).slice(0, 1);
}

/**
 * Selects the node for a service, or `null` if none is eligible. The criteria are, in order: the highest node
 * affinity priority, failed nodes, negative resource affinity, positive resource affinity, and the scheduler's score.
 */
export function selectNode(input: PlacementInput, preference: PlacementPreference): string | null {
  const { sid, record, config, rules, usage } = input;
  const choice = nodeChoice(sid, rules, usage.nodes);
  if (choice.preferred.length === 0) return null;
  const affinity = affinityNodes(input);
  const { together, separate } = affinity;
  const currentNode = record.node ?? null;

  if (
    preference === 'none' &&
    !config.failback &&
    currentNode !== null &&
    choice.allowed.includes(currentNode)
  )
    if (together.has(currentNode) || !separate.has(currentNode)) return currentNode;

  const nodes = candidateNodes(
    choice,
    affinity,
    preference === 'try-next' ? (record.failed_nodes ?? []) : [],
  );
  const maintenanceNode = record.maintenance_node;
  if (maintenanceNode !== undefined && nodes.includes(maintenanceNode)) return maintenanceNode;
  if (preference === 'none' && currentNode !== null && nodes.includes(currentNode)) return currentNode;

  // Missing metrics are logged even if there is no node to score.
  const scores = usage.scheduler.scores(sid);
  const compare = (a: string, b: string): number =>
    (scores.get(a) ?? 0) - (scores.get(b) ?? 0) || compareCodeUnits(a, b);
  if (nodes.length === 0) return null;
  if (preference !== 'try-next') return nodes.reduce((best, node) => (compare(node, best) < 0 ? node : best));
  const sorted = nodes.toSorted(compare);
  const currentIndex = currentNode === null ? -1 : sorted.indexOf(currentNode);
  return sorted[(currentIndex + 1) % sorted.length] ?? null;
}
