import { plainText } from '../../../base/text.ts';
import { actsOn, type OperationOn, operations } from '../../../contract/operate/operations.ts';
import { clusterDisplayName } from '../../../domain/fleet/clusterNames.ts';
import type { FleetModel } from '../../../domain/fleet/fleetModel.ts';
import { describeGroup, describeRule } from '../../../domain/states/placementStates.ts';
import { UserFacingError } from '../../host/userFacingError.ts';
import { fetchPreview } from '../../operations/consequenceText.ts';
import { consequenceFindings } from '../../preview/releasedFindings.ts';
import { toPreview } from '../../preview/toPreview.ts';
import { knownRecordId, rowIdsOf } from '../commandArguments.ts';
import type { FlowContext } from '../flowContext.ts';
import { checkClusterAccess, confirmOnCluster } from './clusterAccess.ts';
import { haCommandMessages as messages } from './haCommandMessages.ts';
import { chooseCluster } from './haStackOperations.ts';
import { preflightSteps } from './preflight.ts';
import { startAndTrackRun } from './trackRun.ts';

/** Commands that create, change and delete HA rules and HA groups. */

const sections = {
  rule: {
    otherModel: 'groups',
    unsupported: messages.rulesUnsupported,
    none: messages.noRules,
    select: messages.selectRule,
    label: messages.ruleLabel,
    find(model: FleetModel, id: string) {
      const rule = model.rule(id);
      return rule && { id, name: rule.name, digest: rule.digest, description: describeRule(rule) };
    },
  },
  group: {
    otherModel: 'rules',
    unsupported: messages.groupsUnsupported,
    none: messages.noGroups,
    select: messages.selectGroup,
    label: messages.groupLabel,
    find(model: FleetModel, id: string) {
      const group = model.group(id);
      return group && { id, name: group.name, digest: group.digest, description: describeGroup(group) };
    },
  },
} as const;

/** Opens the form of a rule or group, or deletes one after showing the predicted effect. */
export async function runHaConfigOperation(
  context: FlowContext,
  operation: OperationOn<'group' | 'rule'>,
  argument: unknown,
  selection: unknown,
): Promise<void> {
  const { model, host } = context;
  const kind = actsOn(operation, 'rule') ? 'rule' : 'group';
  const section = sections[kind];
  const { title, progressTitle } = operations[operation];
  const entry = model.clusterEntry((await chooseCluster(context, argument, title)) ?? '');
  if (entry === undefined) return;
  if (entry.record.placementModel === section.otherModel) throw new UserFacingError(section.unsupported());
  const access = await checkClusterAccess(context, entry.id, title, operation);
  if (access === null) return;
  await preflightSteps(access, title, [{ operation, name: 'unnamed' }]);
  if (operation.startsWith('create')) {
    const sids = rowIdsOf(argument, selection).flatMap(
      (id) => (model.resource(id) ?? model.resource(model.resourceIdOf(id) ?? ''))?.sid ?? [],
    );
    return host.form({
      kind: `ha-${kind}`,
      subject: entry.id,
      presets: sids.length === 0 ? {} : { resources: sids.join(' ') },
      focus: 'kind',
    });
  }
  const record =
    section.find(model, knownRecordId(model, argument) ?? '') ?? (await pickSection(context, entry.id, kind));
  if (record === undefined) return;
  if (operation.startsWith('change'))
    return host.form({ kind: `ha-${kind}`, subject: record.id, focus: 'kind' });
  const { name, digest } = record;
  const target = section.label({ name: plainText(name, 60) });
  const steps = [{ operation, name, options: { digest } }];
  const preview = await fetchPreview(access.active.intent, access.cluster, steps);
  const dialog = {
    title: messages.deleteTitle({ target, cluster: plainText(clusterDisplayName(model, entry), 60) }),
    lines: [],
    preview: toPreview(consequenceFindings(preview), { vmids: [] }),
  };
  if ((await confirmOnCluster(context, entry.id, dialog, { confirm: messages.deleteButton() })) === undefined)
    return;
  await startAndTrackRun(context, {
    connection: access.connection,
    cluster: access.cluster,
    progressTitle,
    steps,
    targetLabel: target,
    isCancellable: false,
  });
}

function pickSection({ model, host }: FlowContext, clusterId: string, kind: keyof typeof sections) {
  const { find, none, select } = sections[kind];
  const records = [...model.index(clusterId).ids[kind]].flatMap((id) => find(model, id) ?? []);
  if (records.length === 0) throw new UserFacingError(none());
  return host.pick(
    records.map((record) => ({ ...record, label: plainText(record.name, 100) })),
    { placeHolder: select() },
  );
}
