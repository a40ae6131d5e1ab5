import type { HaConstraints } from '../../../../ha/localResources/placementQuery.ts';
import { preferredNodes } from '../../../../ha/prediction/clusterSnapshot.ts';
import { type AffinityRule, groupToRule, readRules } from '../../../../ha/rules/affinityRules.ts';
import { findInfeasibleRules } from '../../../../ha/rules/checkRules.ts';
import { type CompiledRules, compileFeasible } from '../../../../ha/rules/compileRules.ts';
import type { Section } from '../../../../ha/rules/sections.ts';
import { type PveHaResource, type PveHaRule, parsePrioritizedNodes } from '../../../../pve/haConfig.ts';
import type { ClusterFacts } from './clusterFacts.ts';
import { clusterProbeMessages } from './clusterProbeMessages.ts';

/** Determines where the cluster's current HA rules and groups allow a guest to run. */
export class LiveHaRules {
  readonly #facts: ClusterFacts;
  readonly #resources: ReadonlyMap<string, PveHaResource>;
  readonly #rules: readonly AffinityRule[];
  readonly #compiled: CompiledRules;

  constructor(facts: ClusterFacts) {
    const { ha, nodes } = facts;
    const resources = (ha.resources ?? []).filter(({ state }) => state !== 'ignored');
    const rules = (ha.rules ?? []).filter(
      ({ disable, errors }) => disable !== true && Object.keys(errors).length === 0,
    );
    const allRules = [
      ...readRules(rules.map((rule) => toSection(rule, facts))),
      ...(ha.groups ?? []).map(({ group, nodes: list, restricted }) =>
        groupToRule(
          { type: 'group', id: group, properties: { nodes: list ?? '', restricted: restricted ? '1' : '0' } },
          resources.flatMap((resource) => (resource.group === group ? [resource.sid] : [])),
        ),
      ),
    ].filter((rule) => rule.resources.size > 0);
    const infeasible = findInfeasibleRules(allRules, nodes.length);
    this.#facts = facts;
    this.#resources = new Map(resources.map((resource) => [resource.sid, resource]));
    this.#rules = allRules.filter((rule) => !infeasible.has(rule));
    this.#compiled = compileFeasible(
      this.#rules,
      nodes.map(({ name }) => name),
    );
  }

  /** Returns the resources that HA keeps on the same node as this one. */
  colocatedWith(sid: string): string[] {
    return [...(this.#compiled.together.get(sid) ?? [])];
  }

  /**
   * Returns the constraints of a resource, or `null` if HA does not manage it.
   *
   * @param planned the nodes that earlier steps of a plan move resources to, by ID.
   */
  constraints(sid: string, planned: ReadonlyMap<string, string> = new Map()): HaConstraints | null {
    const resource = this.#resources.get(sid);
    if (resource === undefined) return null;
    const group = this.#facts.ha.groups?.find((candidate) => candidate.group === resource.group);
    const members = [sid, ...this.colocatedWith(sid)];
    const rule = this.#rules.find(
      ({ kind, resources }) => kind === 'node' && members.some((member) => resources.has(member)),
    );
    const separatedGuests = [...(this.#compiled.apart.get(sid) ?? [])].flatMap((other) => {
      const guest = this.#facts.guests.get(Number(other.split(':')[1]));
      const isActive = this.#resources.has(other) && guest?.status !== 'stopped';
      const node = planned.get(other) ?? (isActive ? guest?.node : null);
      return node == null ? [] : [[other, node] as const];
    });
    return {
      label: clusterProbeMessages.haSectionLabel(
        group === undefined
          ? { section: 'rule', name: rule?.id ?? '' }
          : { section: 'group', name: group.group },
      ),
      priorities: this.#compiled.nodes.get(sid) ?? null,
      hasFailback: group === undefined ? resource.failback !== false : group.nofailback !== true,
      separatedResources: new Map(separatedGuests),
    };
  }
}

function toSection(
  { rule, type, affinity, nodes, resources, strict }: PveHaRule,
  facts: ClusterFacts,
): Section {
  const preferred = preferredNodes(
    { affinity: affinity === 'negative' ? 'negative' : 'positive', nodes: parsePrioritizedNodes(nodes) },
    facts.nodes,
  );
  return {
    type: type ?? '',
    id: rule,
    properties: {
      resources: resources ?? '',
      affinity: affinity ?? '',
      nodes: preferred.map(({ name, priority }) => `${name}:${priority ?? 0}`).join(','),
      strict: strict === true ? '1' : '0',
    },
  };
}
