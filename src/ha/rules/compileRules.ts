import type { ServiceConfig } from '../haRecords.ts';
import {
  type AffinityRule,
  groupPositiveRules,
  groupsToRules,
  intersects,
  isNegative,
  isPositive,
  type NodeAffinityRule,
  type ResourceAffinityRule,
  readRules,
} from './affinityRules.ts';
import { findInfeasibleRules } from './checkRules.ts';
import type { Section } from './sections.ts';

/** Merges HA rules and indexes them by service for placement. */

/** Rules indexed by service for placement. */
export interface CompiledRules {
  /** The allowed nodes of each service, with their priorities. A service without an entry can run on any node. */
  readonly nodes: ReadonlyMap<string, ReadonlyMap<string, number>>;
  readonly together: ReadonlyMap<string, ReadonlySet<string>>;
  readonly apart: ReadonlyMap<string, ReadonlySet<string>>;
}

/** The priority of nodes that a non-strict rule does not list. */
const unlistedPriority = -1;

/**
 * Checks and compiles rules as Proxmox VE 9 does. All conflicting rules are dropped, and the rest go through {@link
 * compileFeasible}.
 *
 * @param nodes the nodes that the HA manager knows.
 */
export function compileRules(
  sections: readonly Section[],
  groups: readonly Section[],
  services: Readonly<Record<string, ServiceConfig>>,
  nodes: readonly string[],
): CompiledRules {
  const all: AffinityRule[] = [...readRules(sections), ...groupsToRules(groups, services)];
  const infeasible = findInfeasibleRules(all, nodes.length);
  return compileFeasible(
    all.filter((rule) => !infeasible.has(rule)),
    nodes,
  );
}

/**
 * Merges and compiles feasible rules. Positive rules that share a service are merged. A service that is kept apart from
 * one member of a merged group is kept apart from all, and the group inherits the node affinity of any member.
 *
 * @param nodes the nodes that the HA manager knows.
 */
export function compileFeasible(feasible: readonly AffinityRule[], nodes: readonly string[]): CompiledRules {
  const positives = mergePositives(feasible.filter(isPositive));
  const negatives = [...feasible.filter(isNegative)];
  negatives.push(...impliedNegatives(positives, negatives));
  const affinities = feasible
    .filter((rule) => rule.kind === 'node')
    .map((rule) => ({ ...rule, resources: new Set(rule.resources) }));
  for (const { resources } of positives) {
    const affinity = affinities.find((rule) => intersects(rule.resources, resources));
    for (const sid of affinity === undefined ? [] : resources) affinity?.resources.add(sid);
  }
  return {
    nodes: compileNodes(affinities, nodes),
    together: compilePairs(positives),
    apart: compilePairs(negatives),
  };
}

function mergePositives(rules: readonly ResourceAffinityRule[]): ResourceAffinityRule[] {
  return groupPositiveRules(rules).map(
    (group): ResourceAffinityRule => ({
      kind: 'resource',
      id: group.map(({ id }) => id).join('+'),
      resources: new Set(group.flatMap(({ resources }) => [...resources])),
      isPositive: true,
    }),
  );
}

/** Extends negative rules to all members of a positive group. The implied rules are not extended further. */
function impliedNegatives(
  positives: readonly ResourceAffinityRule[],
  negatives: readonly ResourceAffinityRule[],
): ResourceAffinityRule[] {
  const areApart = (a: string, b: string): boolean =>
    negatives.some(({ resources }) => resources.has(a) && resources.has(b));
  return positives.flatMap(({ id, resources }) => {
    const others = new Set(
      negatives
        .filter((rule) => intersects(rule.resources, resources))
        .flatMap((rule) => [...rule.resources])
        .filter((sid) => !resources.has(sid)),
    );
    return [...others].flatMap((other) =>
      [...resources]
        .filter((member) => !areApart(member, other))
        .map(
          (member): ResourceAffinityRule => ({
            kind: 'resource',
            id: `${id}-${member}-${other}`,
            resources: new Set([member, other]),
            isPositive: false,
          }),
        ),
    );
  });
}

function compileNodes(
  rules: readonly NodeAffinityRule[],
  clusterNodes: readonly string[],
): Map<string, ReadonlyMap<string, number>> {
  const compiled = new Map<string, ReadonlyMap<string, number>>();
  for (const { resources, nodes, isStrict } of rules) {
    const all = new Map(nodes);
    if (!isStrict) for (const node of clusterNodes) if (!all.has(node)) all.set(node, unlistedPriority);
    for (const sid of resources) compiled.set(sid, all);
  }
  return compiled;
}

function compilePairs(rules: readonly ResourceAffinityRule[]): Map<string, Set<string>> {
  const compiled = new Map<string, Set<string>>();
  for (const { resources } of rules)
    for (const sid of resources) {
      const others = compiled.get(sid) ?? new Set();
      for (const other of resources) if (other !== sid) others.add(other);
      compiled.set(sid, others);
    }
  return compiled;
}
