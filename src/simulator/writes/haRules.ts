import { allowedValues, flag, type Params, type Rules, required, text } from '../parameters.ts';
import { PveError } from '../pveError.ts';
import { digestOfSections } from '../routes/haConfig.ts';
import { ruleOfSection, sectionOfRule } from '../world/ha/configSections.ts';
import type { HaRule } from '../world/model.ts';
import { ruleErrors } from '../world/ruleErrors.ts';
import { configIdList } from './formats.ts';
import { requireHaLock } from './haConfigWrites.ts';
import { requireQuorum, type WriteContext, type WriteRoute } from './writeContext.ts';

const privileges = [{ path: '/', privileges: ['Sys.Console'] }];
const type = required(allowedValues('node-affinity', 'resource-affinity'));
const settings: Rules = {
  affinity: allowedValues('positive', 'negative'),
  comment: text({ maxLength: 4096 }),
  disable: flag,
  nodes: text(),
  resources: text(),
  strict: flag,
  type,
};
const controlRules: Rules = { delete: { ...configIdList, maxLength: 4096 }, digest: text({ maxLength: 64 }) };
const allowedKeys: Readonly<Record<HaRule['type'], readonly string[]>> = {
  'node-affinity': ['comment', 'disable', 'nodes', 'resources', 'strict'],
  'resource-affinity': ['affinity', 'comment', 'disable', 'resources'],
};

/** Routes that create, update and delete HA rules (`/cluster/ha/rules`) in Proxmox VE 9. */
export const haRuleRoutes: readonly WriteRoute[] = [
  {
    method: 'POST',
    template: '/cluster/ha/rules',
    rules: { ...settings, resources: required(text()), rule: required(text()) },
    privileges,
    handle: createRule,
  },
  {
    method: 'PUT',
    template: '/cluster/ha/rules/{rule}',
    rules: { ...settings, ...controlRules },
    // The allowed parameters depend on the rule's type.
    rulesFor: (provided) =>
      provided.type === undefined ? { type, ...controlRules } : { ...settings, ...controlRules },
    privileges,
    handle: updateRule,
  },
  {
    method: 'DELETE',
    template: '/cluster/ha/rules/{rule}',
    rules: {},
    privileges,
    handle(context) {
      requireRuleSupport(context);
      requireHaLock(context, 'delete ha rule failed: ');
      context.view.cluster.store.rules.delete(context.parameters.rule ?? '');
      return null;
    },
  },
];

function createRule(context: WriteContext): null {
  const { params, view } = context;
  const prefix = 'create ha rule failed: ';
  requireRuleSupport(context);
  requireQuorum(context);
  const { rule: id = '', ...properties } = params;
  if (view.cluster.store.rules.has(id)) throw new PveError(500, `${prefix}HA rule '${id}' already defined\n`);
  storeRule(context, id, properties, prefix);
  return null;
}

function updateRule(context: WriteContext): null {
  const { params, parameters, view } = context;
  const { rules } = view.cluster.store;
  const prefix = 'update HA rules failed: ';
  requireRuleSupport(context);
  requireHaLock(context, prefix);
  const { delete: deletedKeys = '', digest, ...changes } = params;
  if (digest !== undefined && digest !== digestOfSections(rules))
    throw new PveError(
      500,
      `${prefix}detected modified configuration - file changed by other user? Try again.\n`,
    );
  const id = parameters.rule ?? '';
  const existing = rules.get(id);
  if (existing === undefined) throw new PveError(500, `${prefix}HA rule '${id}' does not exist\n`);
  const properties: Record<string, string> = { ...sectionOfRule(existing).properties, ...changes };
  for (const key of deletedKeys.split(/[;,\s]+/)) delete properties[key];
  storeRule(context, id, { ...properties, type: existing.type }, prefix);
  return null;
}

/** Stores a rule. A rule that conflicts with others or names unknown objects is rejected. */
function storeRule(
  { view, params }: WriteContext,
  id: string,
  { type: kind = '', ...provided }: Params,
  prefix: string,
): void {
  const { cluster } = view;
  const { store } = cluster;
  const comment: Params = params.comment === undefined ? {} : { comment: storedComment(params.comment) };
  const rule = ruleOfSection({ type: kind, id, properties: { ...provided, ...comment } });
  const unexpectedKey =
    rule === null ? undefined : Object.keys(provided).find((key) => !allowedKeys[rule.type].includes(key));
  if (unexpectedKey !== undefined)
    throw new PveError(500, `${prefix}unexpected property '${unexpectedKey}'\n`);
  if (rule === null) throw new PveError(500, `${prefix}missing value for required option 'affinity'\n`);
  const unmanaged = rule.resources.filter((sid) => !store.resources.has(sid));
  if (unmanaged.length > 0)
    throw new PveError(500, `${prefix}cannot use unmanaged resource(s) ${unmanaged.join(', ')}.\n`);
  const nodes = rule.type === 'node-affinity' ? [...rule.nodes.keys()] : [];
  const unknownNodes = nodes.filter((node) => !cluster.nodes.has(node));
  if (unknownNodes.length > 0)
    throw new PveError(500, `${prefix}cannot use non-existent node(s) ${unknownNodes.join(', ')}.\n`);
  const others = new Map([...store.rules].filter(([name]) => name !== id));
  const errors = [
    ...(ruleErrors(rule, { ...store, rules: others })?.resources ?? []),
    ...sharedResourceErrors(rule, others.values()),
    ...priorityErrors(rule, [...others.values()]),
  ];
  if (errors.length > 0)
    throw new PveError(500, `${prefix}400 Rule '${id}' is invalid.\nresources: ${errors.join('\n')}\n`);
  store.rules.set(id, rule);
}

/**
 * Proxmox trims a rule's comment, resolves percent escapes, and decodes it as UTF-8 a second time. This corrupts
 * non-ASCII Latin-1 characters, and fails for characters outside Latin-1.
 */
function storedComment(comment: string): string {
  if (/[\u0100-\uffff]/.test(comment))
    throw new PveError(500, 'Wide character at /usr/share/perl5/PVE/ParseUtils.pm line 67.\n');
  const unescaped = comment
    .trim()
    .replace(/%([\da-f]{2})/gi, (_escape, hex: string) => String.fromCharCode(Number.parseInt(hex, 16)));
  return Buffer.from(unescaped, 'latin1').toString('utf8');
}

/** A resource can be in only one enabled node affinity rule. */
function sharedResourceErrors(rule: HaRule, others: Iterable<HaRule>): string[] {
  if (rule.type !== 'node-affinity' || rule.disable !== undefined) return [];
  const taken = new Set(
    [...others].flatMap((other) =>
      other.type === rule.type && other.disable === undefined ? other.resources : [],
    ),
  );
  return rule.resources
    .filter((sid) => taken.has(sid))
    .map((sid) => `resource '${sid}' is already used in another node affinity rule`);
}

/** A resource affinity rule cannot share a resource with a node affinity rule that has several priorities. */
function priorityErrors(rule: HaRule, others: readonly HaRule[]): string[] {
  const hasPriorities = (candidate: HaRule): boolean =>
    candidate.type === 'node-affinity' && new Set(candidate.nodes.values()).size > 1;
  const isConflict = (other: HaRule): boolean =>
    other.type !== rule.type &&
    [rule, other].every(({ disable }) => disable === undefined) &&
    [rule, other].some(hasPriorities) &&
    other.resources.some((sid) => rule.resources.includes(sid));
  if (!others.some(isConflict)) return [];
  return [
    rule.type === 'node-affinity'
      ? 'resources are in a resource affinity rule and cannot be in a node affinity rule with multiple priorities'
      : 'resources are in node affinity rules with multiple priorities',
  ];
}

function requireRuleSupport({ view }: WriteContext): void {
  if (!view.cluster.release.haRules) throw new PveError(501, "Method '/cluster/ha/rules' not implemented");
}
