import { reasonCodes } from '../../../../../contract/intent/reasonCodes.ts';
import type { HaGroupOptions } from '../../../../../contract/operate/haOperations.ts';
import type { HaRuleOptions } from '../../../../../contract/operate/haSchemas.ts';
import {
  type PveHaGroup,
  type PveHaRule,
  parsePrioritizedNodes,
  splitList,
} from '../../../../../pve/haConfig.ts';
import type { PveParams } from '../../../../../pve/pveClient.ts';
import { type HaSectionSubject, haGroups, haRules } from '../haSectionSubject.ts';
import { haStepMessages } from '../haStepMessages.ts';
import type { StepBlocker } from '../operation.ts';
import { operationStepMessages } from '../operationStepMessages.ts';
import { encodeRuleComment } from './haComment.ts';
import { withPreservedSecrets } from './preserveSecrets.ts';
import { type SectionOperations, sectionOperations } from './sectionOperations.ts';

/** The operations on HA groups and rules. */

type Nodes = HaGroupOptions['nodes'];

/** Formats nodes as `pve1:2,pve2`. Priority 0 is omitted. */
function nodesText(nodes: Nodes): string {
  return nodes.map(({ name, priority = 0 }) => (priority === 0 ? name : `${name}:${priority}`)).join(',');
}

function sameNodes(text: string | null, nodes: Nodes): boolean {
  const currentNodes = parsePrioritizedNodes(text).map(({ name, priority }) => `${name}:${priority}`);
  return (
    currentNodes.sort().join() ===
    nodes
      .map(({ name, priority = 0 }) => `${name}:${priority}`)
      .sort()
      .join()
  );
}

/** Converts flags and texts to Proxmox parameters. Options that are being cleared are listed in `delete`. */
function optionalParams(
  desired: Readonly<Record<string, boolean | string | undefined>>,
  entry: Readonly<Record<string, unknown>> | null,
): PveParams {
  const isSet = (value: unknown): boolean => value !== undefined && value !== false && value !== '';
  const clearedKeys = Object.keys(desired).filter(
    (key) => !isSet(desired[key]) && isSet(entry?.[key]) && entry?.[key] !== null,
  );
  // Proxmox may reject a comment that it has corrupted itself, so an unchanged one is not sent back.
  const isKept = (key: string): boolean => key === 'comment' && desired[key] === entry?.[key];
  return {
    ...Object.fromEntries(
      Object.entries(desired).flatMap(([key, value]) =>
        isSet(value) && !isKept(key) ? [[key, value === true ? 1 : String(value)]] : [],
      ),
    ),
    ...(clearedKeys.length === 0 ? {} : { delete: clearedKeys.join(',') }),
  };
}

/** Returns a blocker for the first node or HA resource that does not exist. */
function unknownReferenceBlocker(
  { facts }: HaSectionSubject<unknown>,
  nodes: Nodes,
  resources: readonly string[] = [],
): StepBlocker | null {
  const node = nodes.find(({ name }) => !facts.nodes.some((existing) => existing.name === name));
  if (node !== undefined)
    return { code: 'node_unknown', message: operationStepMessages.noSuchNode({ node: node.name }) };
  const sid = resources.find(
    (candidate) => facts.ha.resources?.some((existing) => existing.sid === candidate) === false,
  );
  return sid === undefined
    ? null
    : { code: 'not_ha_managed', message: haStepMessages.resourceNotManaged({ sid }) };
}

const groups: SectionOperations<PveHaGroup, HaGroupOptions> = sectionOperations({
  sectionType: 'group',
  subjectKind: haGroups,
  path: '/cluster/ha/groups',
  unsupportedMessage: haStepMessages.groupsUnsupported(),
  isSame: (entry, { nodes, restricted = false, nofailback = false }) =>
    sameNodes(entry.nodes, nodes) && entry.restricted === restricted && entry.nofailback === nofailback,
  params: ({ nodes, restricted, nofailback, comment }, entry) => ({
    nodes: nodesText(nodes),
    ...optionalParams({ restricted, nofailback, comment: comment?.trim() }, entry),
  }),
  optionsBlocker: (group, { nodes }) => unknownReferenceBlocker(group, nodes),
  deletionBlocker({ facts, name }) {
    const members = (facts.ha.resources ?? []).filter(({ group }) => group === name);
    const [first] = members;
    return first === undefined
      ? null
      : {
          code: reasonCodes.groupInUse,
          message:
            members.length > 1
              ? haStepMessages.groupHasMembers({ name, sid: first.sid, others: members.length - 1 })
              : haStepMessages.groupHasMember({ name, sid: first.sid }),
        };
  },
});

const rules: SectionOperations<PveHaRule, HaRuleOptions> = sectionOperations({
  sectionType: 'rule',
  subjectKind: haRules,
  path: '/cluster/ha/rules',
  unsupportedMessage: haStepMessages.rulesUnsupported(),
  isSame: (entry, options) =>
    entry.type === options.type &&
    splitList(entry.resources).sort().join() === [...options.resources].sort().join() &&
    entry.disable === (options.disabled ?? false) &&
    (options.type === 'node-affinity'
      ? sameNodes(entry.nodes, options.nodes) && entry.strict === (options.strict ?? false)
      : entry.affinity === options.affinity),
  params(options, entry) {
    const { type, resources, disabled: disable } = options;
    const comment = options.comment && encodeRuleComment(options.comment.trim());
    return {
      type,
      resources: resources.join(','),
      ...(options.type === 'node-affinity'
        ? {
            nodes: nodesText(options.nodes),
            ...optionalParams({ strict: options.strict, disable, comment }, entry),
          }
        : { affinity: options.affinity, ...optionalParams({ disable, comment }, entry) }),
    };
  },
  optionsBlocker: (rule, options) =>
    rule.entry === null || rule.entry.type === options.type
      ? unknownReferenceBlocker(
          rule,
          options.type === 'node-affinity' ? options.nodes : [],
          options.resources,
        )
      : {
          code: reasonCodes.ruleTypeMismatch,
          message: haStepMessages.ruleTypeImmutable({ name: rule.name, type: String(rule.entry.type) }),
        },
  deletionBlocker: () => null,
});

export const groupOperations: typeof groups = {
  ...groups,
  create: withPreservedSecrets(groups.create),
  change: withPreservedSecrets(groups.change),
};
export const ruleOperations: typeof rules = {
  ...rules,
  create: withPreservedSecrets(rules.create),
  change: withPreservedSecrets(rules.change),
};
