import { deepEqual } from '../../../base/deepEqual.ts';
import { formatNameList } from '../../../base/format.ts';
import { plainText } from '../../../base/text.ts';
import type { Preview } from '../../../contract/operate/consequences.ts';
import type { OperationStep } from '../../../contract/operate/operationRoutes.ts';
import { operations } from '../../../contract/operate/operations.ts';
import { clusterSnapshotOf } from '../../../domain/prediction/modelSnapshot.ts';
import { resourceLabel } from '../../../domain/text/labels.ts';
import { planHeading, type SummaryFact, summaryFacts } from '../../drafts/planSummary.ts';
import type { Form, FormPlan } from '../../forms/form.ts';
import { FormFields } from '../../forms/formFields.ts';
import { formMessages } from '../../forms/formMessages.ts';
import { UserFacingError } from '../../host/userFacingError.ts';
import { haChangeMap } from '../../map/haChangeMap.ts';
import { fetchPreview, previewLines } from '../../operations/consequenceText.ts';
import {
  type GroupDraft,
  groupOptions,
  groupToDraft,
  nodesText,
  type RuleDraft,
  ruleKinds,
  ruleOptions,
  ruleToDraft,
} from '../../operations/haDrafts.ts';
import { text } from '../../pages/blocks.ts';
import { confirmIfProtected } from '../operations/clusterAccess.ts';
import { haCommandMessages as messages } from '../operations/haCommandMessages.ts';
import { startAndTrackRun } from '../operations/trackRun.ts';
import { checkSteps } from './checkedSteps.ts';
import { type FormLoader, type FormTarget, formTarget } from './formTarget.ts';
import { groupFields, type Named, ruleFields } from './haFields.ts';

/**
 * The forms of HA rules and groups. Their subject is the rule or group, or the cluster for a new one. Each sends the
 * digest from when it was loaded, so that it cannot overwrite a change that the user has not seen.
 */

const maxListedGuests = 12;

/** A rule or group as it will be. */
interface Proposal {
  readonly step: OperationStep;
  readonly label: string;
  readonly facts: readonly SummaryFact[];
}

export const loadHaRuleForm: FormLoader = async (context, id) => {
  const { model } = context;
  const target = formTarget(context, id);
  const rule = model.rule(id);
  if (target === null) return null;
  const clusterId = target.entry.id;
  const rules = [...model.index(clusterId).ids.rule].flatMap((ruleId) => model.rule(ruleId) ?? []);
  const current = rule && ruleToDraft(rule);
  if (current === null)
    throw new UserFacingError(messages.ruleNotEditable({ name: plainText(rule?.name ?? '', 60) }));
  const existing = rule && current ? { name: rule.name, draft: current } : null;
  const section = { model, clusterId, existing, takenNames: rules.map(({ name }) => name) };
  const labelOf = (sid: string): string => {
    const resource = model.resource(model.resourceId(clusterId, sid));
    return resource === undefined ? sid : resourceLabel(resource);
  };
  return sectionForm<RuleDraft>(
    target,
    existing,
    (fields) => ruleFields(fields, section),
    ({ name, draft }) => ({
      step: {
        operation: existing ? 'change_ha_rule' : 'create_ha_rule',
        name,
        options: { ...ruleOptions(draft, rules[0]?.digest ?? null) },
      },
      label: messages.ruleLabel({ name: plainText(name, 60) }),
      facts: [
        [
          messages.type(),
          draft.isDisabled
            ? `${ruleKinds[draft.kind].label} (${messages.disabled()})`
            : ruleKinds[draft.kind].label,
        ],
        [messages.guests(), formatNameList(draft.resources.map(labelOf), maxListedGuests)],
        [messages.nodes(), nodesText(draft.nodes)],
      ],
    }),
  );
};

export const loadHaGroupForm: FormLoader = async (context, id) => {
  const { model } = context;
  const target = formTarget(context, id);
  const group = model.group(id);
  if (target === null) return null;
  const clusterId = target.entry.id;
  const groups = [...model.index(clusterId).ids.group].flatMap((groupId) => model.group(groupId) ?? []);
  const current = group && groupToDraft(group);
  if (current === null)
    throw new UserFacingError(messages.groupIncomplete({ name: plainText(group?.name ?? '', 60) }));
  const existing = group && current ? { name: group.name, draft: current } : null;
  const section = { model, clusterId, existing, takenNames: groups.map(({ name }) => name) };
  return sectionForm<GroupDraft>(
    target,
    existing,
    (fields) => groupFields(fields, section),
    ({ name, draft }) => ({
      step: {
        operation: existing ? 'change_ha_group' : 'create_ha_group',
        name,
        options: { ...groupOptions(draft, groups[0]?.digest ?? null) },
      },
      label: messages.groupLabel({ name: plainText(name, 60) }),
      facts: [
        [messages.type(), ruleKinds[draft.isRestricted ? 'only' : 'prefer'].label],
        [messages.nodes(), nodesText(draft.nodes)],
        [messages.failback(), draft.hasFailback ? messages.failbackOn() : messages.failbackOff()],
      ],
    }),
  );
};

function sectionForm<Draft>(
  target: FormTarget,
  existing: Named<Draft> | null,
  read: (fields: FormFields) => Named<Draft>,
  propose: (section: Named<Draft>) => Proposal,
): Form<Named<Draft>> {
  const { cluster } = target;
  const unchanged = existing && read(new FormFields({ presets: {}, edits: {} }));
  const title = existing === null ? messages.createTitle : messages.changeTitle;
  return {
    subtitle:
      existing === null
        ? cluster
        : formMessages.onCluster({ subject: plainText(existing.name, 60), cluster }),
    submitLabel: existing === null ? messages.createButton() : messages.changeButton(),
    read,
    async plan(section) {
      if (deepEqual(section, unchanged))
        return {
          view: () => ({ blocks: [], notices: [], hasNoChanges: true }),
          submit: async () => undefined,
        };
      const proposal = propose(section);
      return planSection(target, proposal, title({ target: proposal.label, cluster }));
    },
  };
}

async function planSection(
  target: FormTarget,
  { step, label, facts }: Proposal,
  title: string,
): Promise<FormPlan> {
  const { context, entry, access } = target;
  const { preview, isOutdated, isStillValid } = await watchPreview(target, step);
  const notices = await checkSteps(target, [step], {}, preview);
  const { ha, moves = [] } = preview;
  if (moves.length > 0) notices.push({ tone: 'warn', text: messages.hasImpact() });
  const blocks = [
    planHeading(label, null),
    summaryFacts(facts),
    ...(preview.ranked_findings ? [] : previewLines({ consequences: [], ha }).map(text)),
  ];
  const picture = haChangeMap(context.model, entry, moves);
  return {
    view: () => ({ blocks, notices, picture }),
    isOutdated,
    async submit(didStart) {
      if (!(await isStillValid())) return;
      if (!(await confirmIfProtected(context, entry.id, title))) return;
      await startAndTrackRun(context, {
        connection: access.connection,
        cluster: access.cluster,
        didStart,
        steps: [step],
        progressTitle: operations[step.operation].progressTitle,
        targetLabel: label,
        isCancellable: false,
      });
    },
  };
}

/** Fetches a preview, and again after HA has changed. Only a different result outdates it. */
async function watchPreview(target: FormTarget, step: OperationStep) {
  const read = () => fetchPreview(target.access.active.intent, target.access.cluster, [step]);
  let placement = placementOf(target);
  const preview = await read();
  let latest = Promise.resolve<Preview | null>(preview);
  let isValid = true;
  const isStillValid = async (): Promise<boolean> => {
    const current = placementOf(target);
    if (!deepEqual(current, placement)) latest = read().catch(() => null);
    placement = current;
    if (!deepEqual(await latest, preview)) isValid = false;
    return isValid;
  };
  const isOutdated = (): boolean => {
    void isStillValid();
    return !isValid;
  };
  return { preview, isOutdated, isStillValid };
}

/** Returns what a preview of HA's moves depends on, apart from the load. */
function placementOf({ context: { model }, entry }: FormTarget): unknown {
  const snapshot = clusterSnapshotOf(model, entry.id);
  if (snapshot === null) return null;
  const { cluster, nodes, resources, rules, groups } = snapshot;
  return {
    fencing: cluster.fencing.state,
    nodes: nodes.map(({ name, online, haState }) => [name, online, haState]),
    resources: resources.map(({ sid, node, requestState, group }) => [sid, node, requestState, group]),
    rules,
    groups,
  };
}
