import { plainText } from '../../base/text.ts';
import type { HaGroup, HaRule, PrioritizedNode } from '../../contract/model/placement.ts';
import type { StateView } from '../../contract/stateView.ts';
import { isRefused } from '../../ha/prediction/clusterPicture.ts';
import { stateView } from './states.ts';

/** An HA rule, with how reality breaks it right now (see {@link ruleViolations}). */
export function ruleState(rule: HaRule, violations: readonly string[] = []): StateView {
  if (rule.disabled === true) return stateView('disabled', 'off', 'circle-slash', 'Switched off.');
  if (isRefused(rule)) {
    const conflicts = Object.values(rule.errors).flat();
    const text = conflicts.map((conflict) => plainText(conflict, 200)).join(' ');
    return stateView(
      'infeasible, not applied',
      'warn',
      'warning',
      `HA ignores this rule when it places guests; they keep running.${text === '' ? '' : ` Proxmox says: "${plainText(text, 300)}".`}`,
      'Change or remove the rule.',
    );
  }
  if (rule.disabled === null) {
    return stateView(
      'not reported whether in force',
      'unknown',
      'question',
      'Whether this rule is switched off could not be read.',
      'Look in Proxmox.',
    );
  }
  if (violations.length > 0) {
    return stateView(
      'violated',
      'warn',
      'warning',
      `Reality differs: ${violations.slice(0, 3).join('; ')}${violations.length > 3 ? `; ${violations.length - 3} more` : ''}.`,
      'Compare the rule with where its members run.',
    );
  }
  if (rule.fromGroup !== null) {
    return stateView(
      `from group ${plainText(rule.fromGroup, 60)}`,
      'calm',
      'references',
      'Same limit as the group, shown once during the move to rules.',
    );
  }
  if (rule.kind === 'unknown' || rule.affinity === 'unknown') {
    return stateView(
      'kind not known',
      'unknown',
      'question',
      'This console does not know this kind of rule yet.',
      'Look in Proxmox.',
    );
  }
  if (rule.conflictsTold === false) {
    return stateView(
      'not reported whether in force',
      'unknown',
      'question',
      'This server does not report which rules contradict each other, and HA leaves those out.',
      'Look in Proxmox, or update the server.',
    );
  }
  return stateView('in force', 'calm', 'law', 'Applied.');
}

/** An HA group. */
export function groupState(group: HaGroup, movedToRule: boolean): StateView {
  return movedToRule
    ? stateView(
        'in force · also a rule',
        'calm',
        'references',
        'Groups are moving to rules on this cluster; the same limit is listed as a rule.',
      )
    : stateView(
        'in force',
        'calm',
        'layers',
        group.restricted === null
          ? 'Applied, but whether only its nodes are allowed or just preferred was not reported.'
          : group.restricted
            ? 'Applied: only its nodes are allowed.'
            : 'Applied: its nodes are preferred.',
      );
}

/** What a rule asks for: "keep apart", "prefer pve1 then pve2", "must avoid pve4". */
export function ruleWords(rule: HaRule): string {
  if (rule.kind === 'resourceAffinity') {
    if (rule.affinity === 'unknown') return rawType(rule);
    return rule.affinity === 'negative' ? 'keep apart' : 'keep together';
  }
  if (rule.kind !== 'nodeAffinity' || rule.affinity === 'unknown') return rawType(rule);
  if (rule.affinity === 'negative') return limitWords(rule.strict, 'must avoid', 'avoid', rule.nodes);
  return limitWords(rule.strict, 'only', 'prefer', rule.nodes);
}

/** What a group asks for: "only pve1", "prefer pve1 then pve2". */
export function groupWords({ restricted, nodes }: HaGroup): string {
  return limitWords(restricted, 'only', 'prefer', nodes);
}

function limitWords(
  isLimit: boolean | null,
  limit: string,
  wish: string,
  nodes: readonly PrioritizedNode[],
): string {
  return `${isLimit === null ? `${limit} or ${wish} (not reported)` : isLimit ? limit : wish} ${nodeOrder(nodes)}`;
}

function rawType(rule: HaRule): string {
  return rule.rawType === null ? 'kind not reported' : plainText(rule.rawType, 60);
}

/** Nodes by falling priority: equals joined by a comma, steps by "then"; last those of which it cannot be read. */
export function nodeOrder(nodes: readonly PrioritizedNode[]): string {
  if (nodes.length === 0) return 'no node';
  const steps = new Map<number, string[]>();
  const unplaced: string[] = [];
  for (const { name, priority } of nodes) {
    const step = priority === null ? unplaced : (steps.get(priority) ?? []);
    step.push(plainText(name, 60));
    if (priority !== null) steps.set(priority, step);
  }
  const order = [...steps]
    .sort(([a], [b]) => b - a)
    .map(([, names]) => names.sort().join(', '))
    .join(' then ');
  if (unplaced.length === 0) return order;
  return [order, `${unplaced.sort().join(', ')} (priority not readable)`]
    .filter((part) => part !== '')
    .join(' and ');
}

/** A member of a rule and where the CRM has it; `node` is `null` when that is not reported. */
export interface PlacedMember {
  readonly sid: string;
  readonly node: string | null;
  /** Only running members can break a rule. */
  readonly started: boolean;
}

/**
 * How the present placement breaks a rule. Non-strict node rules are wishes and cannot be broken; members whose place is
 * not reported are left out.
 */
export function ruleViolations(rule: HaRule, members: readonly PlacedMember[]): string[] {
  if (rule.disabled !== false || Object.keys(rule.errors).length > 0) return [];
  const placed = members.flatMap(({ sid, node, started }) =>
    started && node !== null ? [{ sid, node }] : [],
  );
  if (rule.kind === 'nodeAffinity') {
    if (rule.strict !== true || rule.affinity === 'unknown') return [];
    const named = new Set(rule.nodes.map((node) => node.name));
    return placed
      .filter(({ node }) => named.has(node) === (rule.affinity === 'negative'))
      .map(({ sid, node }) => `${sid} is on ${plainText(node, 60)}`);
  }
  if (rule.kind !== 'resourceAffinity') return [];
  const byNode = new Map<string, string[]>();
  for (const { sid, node } of placed) byNode.set(node, [...(byNode.get(node) ?? []), sid]);
  if (rule.affinity === 'positive') {
    return byNode.size < 2
      ? []
      : [[...byNode].map(([node, sids]) => `${listed(sids)} on ${plainText(node, 60)}`).join(', ')];
  }
  if (rule.affinity === 'negative') {
    return [...byNode]
      .filter(([, sids]) => sids.length > 1)
      .map(([node, sids]) => `${listed(sids)} are together on ${plainText(node, 60)}`);
  }
  return [];
}

function listed(sids: readonly string[]): string {
  return sids.length <= 4 ? sids.join(' and ') : `${sids.slice(0, 3).join(', ')} and ${sids.length - 3} more`;
}
