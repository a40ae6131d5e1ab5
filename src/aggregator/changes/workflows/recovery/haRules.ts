import { groupBy } from '../../../../base/groupBy.ts';
import { haRuleOptionsSchema } from '../../../../contract/operate/haSchemas.ts';
import type { OperationStep } from '../../../../contract/operate/operationRoutes.ts';
import { type PveHaRule, parsePrioritizedNodes, splitList } from '../../../../pve/haConfig.ts';
import { haSid } from '../../checks/feasibility/haConsequences.ts';
import { warning } from '../../checks/findings/checkResult.ts';
import { omit } from './addSetting.ts';
import { guestRecoveryMessages as messages } from './guestRecoveryMessages.ts';
import {
  addFindings,
  type LostGuest,
  type NodeLookup,
  type PlacedDraft,
  type PlanContext,
} from './planContext.ts';

/** Reads the saved HA rules of lost guests, and puts them back. */

/** Parses the arguments of `ha-manager` that a guest's record holds. */
export function parseHaArguments(text: string | null | undefined): {
  words: string[];
  options: Map<string, string>;
} {
  const [head = '', ...rest] = ` ${text ?? ''}`.split(' --');
  const options = rest
    .map((option) => option.split(' '))
    .map(([name = '', value = '']) => [name, value] as const);
  return { words: head.trim().split(' '), options: new Map(options) };
}

/** Returns the name of a guest's HA group, and the target's group of that name as a rule. */
export function haGroupOf(
  { facts }: PlanContext,
  { setup }: LostGuest,
): { name: string; rule: string | undefined } {
  const [name = ''] = parseHaArguments(setup?.haGroup).words;
  const group = facts.ha.groups?.find((row) => row.group === name);
  return { name, rule: group && `--nodes ${group.nodes}` };
}

function vmidsOf(sids: string | undefined): number[] {
  return splitList(sids ?? null).map((sid) => Number(sid.split(':')[1]));
}

/** Whether a rule would make HA move a guest away from a node. */
export function violates(
  { nodes: online }: PlanContext,
  rule: string,
  vmid: number,
  node: string,
  nodeOf: NodeLookup,
): boolean {
  const { options } = parseHaArguments(rule);
  const listed = parsePrioritizedNodes(options.get('nodes') ?? null).filter(({ name }) =>
    online.includes(name),
  );
  if (options.has('disable')) return false;
  if (options.has('nodes'))
    return !listed.some(({ name, priority }) => name === node && priority === listed[0]?.priority);
  const others = vmidsOf(options.get('resources')).flatMap((other) =>
    other === vmid ? [] : (nodeOf(other) ?? []),
  );
  return others.length > 0 && others.includes(node) === (options.get('affinity') === 'negative');
}

/**
 * Adds each rule to its last member that will be in HA. A rule that would make HA move a guest is left out, because
 * the move could overfill a node.
 */
export async function planHaRules(
  context: PlanContext,
  managed: readonly PlacedDraft[],
  nodeOf: NodeLookup,
): Promise<void> {
  const memberships = managed.flatMap((draft) =>
    (draft.guest.setup?.haRules ?? []).map((rule) => ({ rule, draft })),
  );
  const hasRules = memberships.length > 0 && ((await context.probe.majorVersion()) ?? 0) >= 9;
  for (const [rule, rows] of groupBy(memberships, (row) => row.rule)) {
    const members = rows.map(({ draft }) => draft);
    const [, name = ''] = parseHaArguments(rule).words;
    const step =
      hasRules &&
      members.every(({ guest, placement }) => !violates(context, rule, guest.vmid, placement.node, nodeOf))
        ? toRuleStep(context, rule, members)
        : null;
    if (step === 'done') continue;
    for (const draft of members) {
      const rights = step && (await context.rights.check([step], draft.guest)).join(', ');
      if (step === null)
        addFindings(draft, warning('setting_omitted', messages.ruleOmitted.finding({ name })));
      else if (rights) omit(draft, messages.ruleLabel({ name }), messages.rightsMissing({ rights }));
      else
        draft.settings.push({
          label: messages.ruleLabel({ name }),
          steps: draft === members.at(-1) ? [step] : [],
        });
    }
  }
}

function toRuleStep(
  { facts, choices }: PlanContext,
  rule: string,
  members: readonly PlacedDraft[],
): OperationStep | 'done' | null {
  const {
    words: [type, savedName = ''],
    options,
  } = parseHaArguments(rule);
  const sids = members.map(({ guest, placement }) => haSid(guest.kind, placement.vmid));
  const isOwn = (row: PveHaRule): boolean =>
    row.type === type &&
    (choices.source === choices.target || splitList(row.resources).some((sid) => sids.includes(sid)));
  const find = (candidate: string) => facts.ha.rules?.find((row) => row.rule === candidate);
  const name = [savedName, `${savedName}-recovered`].find((candidate) =>
    [find(candidate)].every((row) => row === undefined || isOwn(row)),
  );
  // The operations cannot express a negative node affinity.
  if (name === undefined || (options.has('nodes') && options.has('affinity'))) return null;
  const current = find(name);
  const listed = splitList(current?.resources ?? null);
  if (sids.every((sid) => listed.includes(sid))) return 'done';
  const originals =
    choices.source === choices.target ? members.map(({ guest }) => haSid(guest.kind, guest.vmid)) : [];
  const nodes = parsePrioritizedNodes(current?.nodes ?? options.get('nodes') ?? null).filter((node) =>
    facts.nodes.some((row) => row.name === node.name),
  );
  const { data } = haRuleOptionsSchema.safeParse({
    type,
    resources: [...new Set([...listed.filter((sid) => !originals.includes(sid)), ...sids])],
    disabled: current?.disable ?? options.has('disable'),
    ...(current?.comment != null && { comment: current.comment }),
    ...(options.has('nodes')
      ? { nodes, strict: current?.strict ?? options.get('strict') === '1' }
      : { affinity: options.get('affinity') }),
  });
  return data === undefined
    ? null
    : { operation: current ? 'change_ha_rule' : 'create_ha_rule', name, options: data };
}
