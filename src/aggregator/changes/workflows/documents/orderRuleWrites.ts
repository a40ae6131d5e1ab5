import { type DocumentRule, documentRuleSchema } from '../../../../contract/intent/haEntries.ts';
import type { OperationStep } from '../../../../contract/operate/operationRoutes.ts';
import type { AffinityRule } from '../../../../ha/rules/affinityRules.ts';
import { findConflicts } from '../../../../ha/rules/checkRules.ts';
import { liveRule } from './liveHaEntries.ts';
import type { OperationScope } from './planOperations.ts';
import { suspendRule } from './suspendedRule.ts';

/** Orders the writes of HA rules. Proxmox checks each write against the other rules as they are at that moment. */

/** The writes in order, and the names of the rules that are disabled in between. */
export interface RuleWrites {
  readonly steps: readonly OperationStep[];
  readonly suspended: readonly string[];
}

/**
 * Writes each rule once nothing conflicts with it. If rules wait for each other, as in a swap, one first gives up the guests
 * that leave it, or else is disabled. Rules that conflict in the end keep their order, and Proxmox rejects them.
 */
export function orderRuleWrites(
  requested: readonly OperationStep[],
  { facts, managedSids }: OperationScope,
): RuleWrites {
  const pending = new Map(
    requested.map((step) => [documentRuleSchema.parse({ ...step.options, name: step.name }), step]),
  );
  const live = (facts.ha.rules ?? [])
    .flatMap((row) => liveRule(row) ?? [])
    .map((rule) => withOnly(rule, managedSids));
  const final = new RuleSet([...live, ...pending.keys()], facts.nodes.length);
  const unordered = { steps: requested, suspended: [] };
  if (![...pending.keys()].every((rule) => final.accepts(rule))) return unordered;
  const current = new RuleSet(live, facts.nodes.length);
  const steps: OperationStep[] = [];
  const suspended: string[] = [];
  while (pending.size > 0) {
    const countBefore = pending.size;
    for (const [rule, step] of pending) {
      if (!current.accepts(rule)) continue;
      current.set(rule);
      steps.push(step);
      pending.delete(rule);
    }
    if (pending.size < countBefore) continue;
    const interim = findInterimRule([...pending.keys()], current);
    if (interim === undefined) return unordered;
    current.set(interim);
    const { name, ...options } = interim;
    steps.push({ operation: 'change_ha_rule', name, options });
    if (interim.disabled === true) suspended.push(name);
  }
  return { steps, suspended };
}

/** Returns a weaker version of one of the rules that keep others from being written. */
function findInterimRule(pending: readonly DocumentRule[], current: RuleSet): DocumentRule | undefined {
  const blockingNames = new Set(
    pending.flatMap((rule) => current.conflictsOf(rule).filter((name) => name !== rule.name)),
  );
  const blocking = pending.filter(({ name }) => blockingNames.has(name));
  for (const { name, resources } of blocking) {
    const rule = current.get(name);
    if (rule === undefined) continue;
    const reduced = withOnly(rule, new Set(resources));
    const count = reduced.resources.length;
    if (count > 0 && count < rule.resources.length && current.accepts(reduced)) return reduced;
  }
  const rule = blocking[0] && current.get(blocking[0].name);
  return rule && suspendRule(rule);
}

function withOnly(rule: DocumentRule, sids: ReadonlySet<string>): DocumentRule {
  return { ...rule, resources: rule.resources.filter((sid) => sids.has(sid)) };
}

/** The rules of a cluster at one moment. */
class RuleSet {
  readonly #rules: Map<string, DocumentRule>;
  readonly #nodeCount: number;

  constructor(rules: readonly DocumentRule[], nodeCount: number) {
    this.#rules = new Map(rules.map((rule) => [rule.name, rule]));
    this.#nodeCount = nodeCount;
  }

  get(name: string): DocumentRule | undefined {
    return this.#rules.get(name);
  }

  set(rule: DocumentRule): void {
    this.#rules.set(rule.name, rule);
  }

  accepts(rule: DocumentRule): boolean {
    return this.conflictsOf(rule).length === 0;
  }

  /** Returns the names of all rules in the conflicts that a rule would have if it were written now. */
  conflictsOf(rule: DocumentRule): string[] {
    const others = [...this.#rules.values()].filter(({ name }) => name !== rule.name);
    const enabled = [...others, rule].filter(({ disabled }) => disabled !== true);
    return findConflicts(enabled.map(toAffinityRule), this.#nodeCount)
      .map(({ rules }) => rules.map(({ id }) => id))
      .filter((names) => names.includes(rule.name))
      .flat();
  }
}

function toAffinityRule(rule: DocumentRule): AffinityRule {
  const id = rule.name;
  const resources = new Set(rule.resources);
  if (rule.type === 'resource-affinity')
    return { kind: 'resource', id, resources, isPositive: rule.affinity === 'positive' };
  const nodes = new Map(rule.nodes.map(({ name, priority = 0 }) => [name, priority]));
  return { kind: 'node', id, resources, nodes, isStrict: rule.strict === true };
}
