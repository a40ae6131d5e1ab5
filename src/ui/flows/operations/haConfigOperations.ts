import { plainText } from '../../../base/text.ts';
import type { HaGroup, HaRule } from '../../../contract/model/placement.ts';
import type { HaGroupOperation, HaRuleOperation } from '../../../contract/operate/haConfigOperations.ts';
import { clusterDisplayName } from '../../../domain/fleet/clusterNames.ts';
import { describeGroup, describeRule } from '../../../domain/states/placementStates.ts';
import { operationLabels } from '../../../domain/text/operationLabels.ts';
import { UserFacingError } from '../../host/userFacingError.ts';
import { type HaChange, previewHaChange } from '../../operations/haChangePreview.ts';
import {
  draftToGroup,
  draftToRule,
  type GroupDraft,
  groupOptions,
  groupToDraft,
  nodesText,
  type RuleDraft,
  ruleKinds,
  ruleOptions,
  ruleToDraft,
} from '../../operations/haDrafts.ts';
import { knownRecordId, rowIdsOf } from '../commandArguments.ts';
import type { FlowContext } from '../flowContext.ts';
import { checkClusterAccess, confirmOnCluster } from './clusterAccess.ts';
import { haCommandMessages } from './haCommandMessages.ts';
import {
  pickKey,
  promptForComment,
  promptForName,
  promptForNodes,
  promptForResources,
} from './haConfigPrompts.ts';
import { chooseCluster } from './haStackOperations.ts';
import { preflightSteps } from './preflight.ts';
import { startAndTrackRun } from './trackRun.ts';

/** Commands that create, change and delete HA rules and HA groups. */

const create = { title: haCommandMessages.createTitle, button: haCommandMessages.createButton };
const edit = { title: haCommandMessages.changeTitle, button: haCommandMessages.changeButton };
const remove = { title: haCommandMessages.deleteTitle, button: haCommandMessages.deleteButton };

/** The texts of each operation's confirmation dialog. */
const confirmations = {
  create_ha_rule: { ...create, label: haCommandMessages.ruleLabel },
  change_ha_rule: { ...edit, label: haCommandMessages.ruleLabel },
  delete_ha_rule: { ...remove, label: haCommandMessages.ruleLabel },
  create_ha_group: { ...create, label: haCommandMessages.groupLabel },
  change_ha_group: { ...edit, label: haCommandMessages.groupLabel },
  delete_ha_group: { ...remove, label: haCommandMessages.groupLabel },
};

/** A rule or group to send to the aggregator, and the change to preview before sending it. */
interface SectionUpdate {
  readonly name: string;
  readonly options: Readonly<Record<string, unknown>>;
  readonly change: HaChange;
}

/** Creates, changes or deletes an HA rule after showing its predicted effect. */
export async function runHaRuleOperation(
  context: FlowContext,
  operation: HaRuleOperation,
  argument: unknown,
  selection: unknown,
): Promise<void> {
  const { model } = context;
  const clusterId = await chooseCluster(context, argument, operationLabels[operation].title);
  const cluster = clusterId === undefined ? undefined : model.cluster(clusterId);
  if (clusterId === undefined || cluster === undefined) return;
  if (cluster.placementModel === 'groups') throw new UserFacingError(haCommandMessages.rulesUnsupported());
  if (!(await checkPreconditions(context, clusterId, operation))) return;
  const rules = [...model.index(clusterId).ids.rule].flatMap((id) => model.rule(id) ?? []);
  const digest = rules[0]?.digest ?? null;
  const toSectionUpdate = (name: string, draft: RuleDraft): SectionUpdate => ({
    name,
    options: { ...ruleOptions(draft, digest) },
    change: { rule: { name, record: draftToRule(draft, cluster.key, name) } },
  });
  if (operation === 'create_ha_rule') {
    const draft = await promptForNewRule(context, clusterId, rowIdsOf(argument, selection));
    if (draft === undefined) return;
    const existingNames = rules.map(({ name }) => name);
    const name = await promptForName(context, 'rule', existingNames, unusedName(draft.kind, existingNames));
    if (name !== undefined) await confirmAndSend(context, clusterId, operation, toSectionUpdate(name, draft));
    return;
  }
  const rule = await chooseRuleOrGroup(
    context,
    rules,
    model.rule(knownRecordId(model, argument) ?? ''),
    'rule',
    describeRule,
  );
  if (rule === undefined) return;
  const { name } = rule;
  if (operation === 'delete_ha_rule') {
    const section = { name, options: { digest }, change: { rule: { name, record: null } } };
    await confirmAndSend(context, clusterId, operation, section);
    return;
  }
  const current = ruleToDraft(rule);
  if (current === null)
    throw new UserFacingError(haCommandMessages.ruleNotEditable({ name: plainText(name, 60) }));
  const draft = await promptForRuleChange(context, clusterId, current);
  if (draft !== undefined) await confirmAndSend(context, clusterId, operation, toSectionUpdate(name, draft));
}

/** @param rows the rows that the command was invoked on. Their guests are preselected. */
async function promptForNewRule(
  context: FlowContext,
  clusterId: string,
  rows: readonly string[],
): Promise<RuleDraft | undefined> {
  const { model } = context;
  const kind = await pickKey(context, ruleKinds, haCommandMessages.selectRuleType());
  if (kind === undefined) return undefined;
  const commandTargets = rows.flatMap(
    (id) => (model.resource(id) ?? model.resource(model.resourceIdOf(id) ?? ''))?.sid ?? [],
  );
  const isNodeAffinity = kind === 'prefer' || kind === 'only';
  const resources = await promptForResources(context, clusterId, isNodeAffinity ? 1 : 2, commandTargets);
  if (resources === undefined) return undefined;
  const nodes = isNodeAffinity
    ? await promptForNodes(context, clusterId, haCommandMessages.selectNodes())
    : [];
  return nodes === undefined ? undefined : { kind, resources, nodes, isDisabled: false, comment: '' };
}

async function promptForRuleChange(
  context: FlowContext,
  clusterId: string,
  current: RuleDraft,
): Promise<RuleDraft | undefined> {
  const { kind, resources, nodes, isDisabled, comment } = current;
  const isNodeAffinity = kind === 'prefer' || kind === 'only';
  const oppositeKind = ({ apart: 'together', together: 'apart', prefer: 'only', only: 'prefer' } as const)[
    kind
  ];
  const property = await pickKey(
    context,
    {
      resources: { label: haCommandMessages.editGuests(), description: resources.join(', ') },
      ...(isNodeAffinity
        ? { nodes: { label: haCommandMessages.editNodes(), description: nodesText(nodes) } }
        : {}),
      kind: {
        label: ruleKinds[oppositeKind].label,
        description: haCommandMessages.currentRuleType({ type: ruleKinds[kind].label }),
      },
      isDisabled: { label: isDisabled ? haCommandMessages.enable() : haCommandMessages.disable() },
      comment: { label: haCommandMessages.editComment(), description: plainText(comment, 100) },
    },
    haCommandMessages.selectProperty(),
  );
  switch (property) {
    case 'resources': {
      const chosen = await promptForResources(context, clusterId, isNodeAffinity ? 1 : 2, resources);
      return chosen === undefined ? undefined : { ...current, resources: chosen };
    }
    case 'nodes': {
      const chosen = await promptForNodes(context, clusterId, haCommandMessages.selectNodes(), nodes);
      return chosen === undefined ? undefined : { ...current, nodes: chosen };
    }
    case 'kind':
      return { ...current, kind: oppositeKind };
    case 'isDisabled':
      return { ...current, isDisabled: !isDisabled };
    case 'comment': {
      const newComment = await promptForComment(context, comment);
      return newComment === undefined ? undefined : { ...current, comment: newComment };
    }
    default:
      return undefined;
  }
}

/** Creates, changes or deletes an HA group after showing its predicted effect. */
export async function runHaGroupOperation(
  context: FlowContext,
  operation: HaGroupOperation,
  argument: unknown,
): Promise<void> {
  const { model } = context;
  const clusterId = await chooseCluster(context, argument, operationLabels[operation].title);
  const cluster = clusterId === undefined ? undefined : model.cluster(clusterId);
  if (clusterId === undefined || cluster === undefined) return;
  if (cluster.placementModel === 'rules') throw new UserFacingError(haCommandMessages.groupsUnsupported());
  if (!(await checkPreconditions(context, clusterId, operation))) return;
  const groups = [...model.index(clusterId).ids.group].flatMap((id) => model.group(id) ?? []);
  const digest = groups[0]?.digest ?? null;
  const toSectionUpdate = (name: string, draft: GroupDraft): SectionUpdate => ({
    name,
    options: { ...groupOptions(draft, digest) },
    change: { group: { name, record: draftToGroup(draft, cluster.key, name) } },
  });
  if (operation === 'create_ha_group') {
    const nodes = await promptForNodes(context, clusterId, haCommandMessages.selectGroupNodes());
    if (nodes === undefined) return;
    const { prefer, only } = ruleKinds;
    const kind = await pickKey(context, { prefer, only }, haCommandMessages.selectGroupRestriction());
    if (kind === undefined) return;
    const existingNames = groups.map(({ name }) => name);
    const name = await promptForName(
      context,
      'group',
      existingNames,
      unusedName(`on-${nodes[0]?.name ?? 'nodes'}`, existingNames),
    );
    const draft = { nodes, isRestricted: kind === 'only', hasFailback: true, comment: '' };
    if (name !== undefined) await confirmAndSend(context, clusterId, operation, toSectionUpdate(name, draft));
    return;
  }
  const commandTarget = model.group(knownRecordId(model, argument) ?? '');
  const group = await chooseRuleOrGroup(context, groups, commandTarget, 'group', describeGroup);
  if (group === undefined) return;
  const { name } = group;
  if (operation === 'delete_ha_group') {
    const section = { name, options: { digest }, change: { group: { name, record: null } } };
    await confirmAndSend(context, clusterId, operation, section);
    return;
  }
  const current = groupToDraft(group);
  if (current === null)
    throw new UserFacingError(haCommandMessages.groupIncomplete({ name: plainText(name, 60) }));
  const draft = await promptForGroupChange(context, clusterId, current);
  if (draft !== undefined) await confirmAndSend(context, clusterId, operation, toSectionUpdate(name, draft));
}

/** Checks the conditions that do not depend on user input, before the first prompt. */
async function checkPreconditions(
  context: FlowContext,
  clusterId: string,
  operation: HaRuleOperation | HaGroupOperation,
): Promise<boolean> {
  const { title } = operationLabels[operation];
  const access = await checkClusterAccess(context, clusterId, title, 'manage_ha');
  if (access !== null) await preflightSteps(access, title, [{ operation, name: 'unnamed' }]);
  return access !== null;
}

async function promptForGroupChange(
  context: FlowContext,
  clusterId: string,
  current: GroupDraft,
): Promise<GroupDraft | undefined> {
  const { nodes, isRestricted, hasFailback, comment } = current;
  const property = await pickKey(
    context,
    {
      nodes: { label: haCommandMessages.editNodes(), description: nodesText(nodes) },
      isRestricted: isRestricted ? ruleKinds.prefer : ruleKinds.only,
      hasFailback: {
        label: hasFailback ? haCommandMessages.disableFailback() : haCommandMessages.enableFailback(),
        detail: haCommandMessages.failbackHint(),
      },
      comment: { label: haCommandMessages.editComment(), description: plainText(comment, 100) },
    },
    haCommandMessages.selectProperty(),
  );
  switch (property) {
    case 'nodes': {
      const chosen = await promptForNodes(context, clusterId, haCommandMessages.selectGroupNodes(), nodes);
      return chosen === undefined ? undefined : { ...current, nodes: chosen };
    }
    case 'isRestricted':
      return { ...current, isRestricted: !isRestricted };
    case 'hasFailback':
      return { ...current, hasFailback: !hasFailback };
    case 'comment': {
      const newComment = await promptForComment(context, comment);
      return newComment === undefined ? undefined : { ...current, comment: newComment };
    }
    case undefined:
      return undefined;
  }
}

/** Shows the predicted effect of the change, and sends it after confirmation. */
async function confirmAndSend(
  context: FlowContext,
  clusterId: string,
  operation: HaRuleOperation | HaGroupOperation,
  { name, options, change }: SectionUpdate,
): Promise<void> {
  const { model } = context;
  const { title, progressTitle } = operationLabels[operation];
  const access = await checkClusterAccess(context, clusterId, title, 'manage_ha');
  const entry = model.clusterEntry(clusterId);
  if (access === null || entry === undefined) return;
  const { lines } = previewHaChange(model, clusterId, change, context.clock.now());
  const clusterName = plainText(clusterDisplayName(model, entry), 60);
  const confirmation = confirmations[operation];
  const target = confirmation.label({ name: plainText(name, 60) });

  const dialog = { title: confirmation.title({ target, cluster: clusterName }), lines };
  if ((await confirmOnCluster(context, clusterId, dialog, { confirm: confirmation.button() })) === undefined)
    return;
  await startAndTrackRun(context, {
    connection: access.connection,
    cluster: access.cluster,
    steps: [{ operation, name, options }],
    progressTitle,
    targetLabel: target,
    isCancellable: false,
  });
}

/** Returns the rule or group that a command was invoked on, or prompts for one. */
async function chooseRuleOrGroup<RuleOrGroup extends HaRule | HaGroup>(
  context: FlowContext,
  records: readonly RuleOrGroup[],
  commandTarget: RuleOrGroup | undefined,
  kind: 'rule' | 'group',
  describe: (record: RuleOrGroup) => string,
): Promise<RuleOrGroup | undefined> {
  if (commandTarget !== undefined) return commandTarget;
  if (records.length === 0)
    throw new UserFacingError(kind === 'rule' ? haCommandMessages.noRules() : haCommandMessages.noGroups());
  const choices = Object.fromEntries(
    records.map((record) => [
      record.name,
      { label: plainText(record.name, 100), description: describe(record) },
    ]),
  );
  const name = await pickKey(
    context,
    choices,
    kind === 'rule' ? haCommandMessages.selectRule() : haCommandMessages.selectGroup(),
  );
  return records.find((record) => record.name === name);
}

/** Returns the preferred name, with a number appended if it is taken: "apart", then "apart-2". */
function unusedName(preferred: string, existingNames: readonly string[]): string {
  for (let count = 1; ; count += 1) {
    const name = count === 1 ? preferred : `${preferred}-${count}`;
    if (!existingNames.includes(name)) return name;
  }
}
