import { compareNatural, plainText } from '../../../base/text.ts';
import type { HaResource } from '../../../contract/model/placement.ts';
import { haComment, haSectionName } from '../../../contract/operate/haSchemas.ts';
import type { FormOption } from '../../../contract/pages/form.ts';
import type { FleetModel } from '../../../domain/fleet/fleetModel.ts';
import { resourceTitle } from '../../../domain/text/labels.ts';
import { optional, wholeNumber } from '../../drafts/settingInputs.ts';
import { nameOptions } from '../../drafts/sourceOptions.ts';
import type { FormFields } from '../../forms/formFields.ts';
import { formMessages } from '../../forms/formMessages.ts';
import { type GroupDraft, type RuleDraft, type RuleKind, ruleKinds } from '../../operations/haDrafts.ts';
import { haCommandMessages as messages } from '../operations/haCommandMessages.ts';

/** The fields of HA rules and groups. */

/** The rule or group that a form starts from. */
export interface HaSection<Draft> {
  readonly model: FleetModel;
  readonly clusterId: string;
  /** `null` for a new one. */
  readonly existing: { readonly name: string; readonly draft: Draft } | null;
  readonly takenNames: readonly string[];
}

export interface Named<Draft> {
  readonly name: string;
  readonly draft: Draft;
}

const nodeKinds: readonly RuleKind[] = ['prefer', 'only'];
const resourceKinds: readonly RuleKind[] = ['apart', 'together'];

/** Declares the fields of a rule, and returns it. */
export function ruleFields(fields: FormFields, section: HaSection<RuleDraft>): Named<RuleDraft> {
  const current = section.existing?.draft;
  // Proxmox cannot change the type of a rule.
  const kinds = [resourceKinds, nodeKinds]
    .filter((family) => current === undefined || family.includes(current.kind))
    .flat();
  const kind = kindField(fields, kinds, current?.kind);
  const isNodeAffinity = nodeKinds.includes(kind);
  const minCount = isNodeAffinity ? 1 : 2;
  const options = resourceOptions(section, current?.resources ?? []);
  fields.section(messages.members());
  const resources = fields.checklist('resources', {
    label: messages.guests(),
    options,
    minCount,
    initial: current?.resources ?? [],
    hint: options.length < minCount ? messages.tooFewResources() : undefined,
  });
  const nodes = isNodeAffinity ? nodeFields(fields, section, current?.nodes ?? []) : [];
  const { name, comment } = detailFields(fields, section, kind, messages.ruleExists);
  const isEnabled = fields.checkbox('enabled', {
    label: messages.enabled(),
    initial: current?.isDisabled !== true,
  });
  return { name, draft: { kind, resources, nodes, isDisabled: !isEnabled, comment } };
}

/** Declares the fields of a group, and returns it. */
export function groupFields(fields: FormFields, section: HaSection<GroupDraft>): Named<GroupDraft> {
  const current = section.existing?.draft;
  const kind = kindField(fields, nodeKinds, current?.isRestricted === true ? 'only' : 'prefer');
  fields.section(messages.members());
  const nodes = nodeFields(fields, section, current?.nodes ?? []);
  const { name, comment } = detailFields(
    fields,
    section,
    `on-${nodes[0]?.name ?? 'nodes'}`,
    messages.groupExists,
  );
  const hasFailback = fields.checkbox('failback', {
    label: messages.failback(),
    hint: messages.failbackHint(),
    initial: current?.hasFailback ?? true,
    width: 'full',
  });
  return { name, draft: { nodes, isRestricted: kind === 'only', hasFailback, comment } };
}

function kindField(fields: FormFields, kinds: readonly RuleKind[], initial: RuleKind | undefined): RuleKind {
  const options = kinds.map((value) => ({ value, ...ruleKinds[value] }));
  const chosen = fields.select('kind', {
    label: messages.type(),
    control: 'radio',
    width: 'full',
    options,
    initial,
  });
  return kinds.find((kind) => kind === chosen) ?? 'prefer';
}

function resourceOptions({ model, clusterId }: HaSection<unknown>, members: readonly string[]): FormOption[] {
  const resources = [...model.index(clusterId).ids.ha]
    .flatMap((id) => model.resource(id) ?? [])
    .sort((a, b) => (a.vmid ?? 0) - (b.vmid ?? 0));
  const listed = new Set(resources.map(({ sid }) => sid));
  return [
    ...resources.map((resource) => ({
      value: resource.sid,
      label: resourceTitle(resource),
      detail: describeResource(resource),
    })),
    // A member that is not listed must not silently leave the rule.
    ...nameOptions(members.filter((sid) => !listed.has(sid))),
  ];
}

function describeResource({ state, node }: HaResource): string {
  if (state === 'started' && node !== null) return plainText(node, 60);
  const label = state ?? messages.resourceStateUnknown();
  return plainText(node === null ? label : messages.resourceLocation({ state: label, node }), 100);
}

function nodeFields(
  fields: FormFields,
  { model, clusterId }: HaSection<unknown>,
  current: GroupDraft['nodes'],
): GroupDraft['nodes'] {
  const initial = current.map(({ name }) => name);
  const known = [...model.index(clusterId).ids.node].flatMap((id) => model.node(id)?.name ?? []);
  const names = fields.checklist('nodes', {
    label: messages.nodes(),
    options: nameOptions([...known, ...initial].sort(compareNatural)),
    initial,
    minCount: 1,
  });
  return names.map((name, index) => {
    const stored = current.find((node) => node.name === name)?.priority;
    const priority =
      names.length === 1
        ? stored
        : fields.text(`priority.${name}`, {
            label: messages.priority({ node: plainText(name, 60) }),
            width: 'third',
            initial: stored,
            placeholder: '0',
            hint: index === 0 ? messages.priorityHint() : undefined,
            parse: optional(wholeNumber(0, 1_000)),
          });
    return { name, ...(priority ? { priority } : {}) };
  });
}

function detailFields(
  fields: FormFields,
  { existing, takenNames }: HaSection<{ readonly comment: string }>,
  preferredName: string,
  exists: typeof messages.ruleExists,
): { readonly name: string; readonly comment: string } {
  fields.section(messages.details());
  const name =
    existing?.name ??
    fields.text('name', {
      label: messages.name(),
      initial: unusedName(preferredName, takenNames),
      parse(text) {
        const value = text.trim();
        if (takenNames.includes(value)) return { error: exists({ name: value }) };
        return haSectionName.safeParse(value).success ? { value } : { error: messages.invalidName() };
      },
    });
  const comment = fields.changedText('comment', {
    label: messages.comment(),
    initial: existing?.draft.comment,
    placeholder: formMessages.optional(),
    parse: (text) =>
      haComment.safeParse(text.trim()).success
        ? { value: text.trim() }
        : { error: formMessages.maxLength({ max: 500 }) },
  });
  return { name: name ?? '', comment: comment ?? existing?.draft.comment ?? '' };
}

/** Returns the preferred name, with a number appended if it is taken: "apart", then "apart-2". */
function unusedName(preferred: string, takenNames: readonly string[]): string {
  for (let count = 1; ; count += 1) {
    const name = count === 1 ? preferred : `${preferred}-${count}`;
    if (!takenNames.includes(name)) return name;
  }
}
