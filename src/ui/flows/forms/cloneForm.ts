import { plainText } from '../../../base/text.ts';
import type { Guest } from '../../../contract/model/guests/guest.ts';
import type { OperationName } from '../../../contract/operate/operationNames.ts';
import type { OperationStep } from '../../../contract/operate/operationRoutes.ts';
import { operationLabels } from '../../../domain/text/operationLabels.ts';
import { formatGuestLabel } from '../../changes/planText.ts';
import { creationMessages as messages } from '../../drafts/creationMessages.ts';
import { editMessages } from '../../drafts/editMessages.ts';
import { firstNicOf, type Membership, membershipEntry } from '../../drafts/newGuest.ts';
import { linkText, membershipFacts, planHeading, summaryFacts } from '../../drafts/planSummary.ts';
import { parseName } from '../../drafts/settingInputs.ts';
import { linkFields, membershipFields } from '../../drafts/sharedFields.ts';
import type { Form, FormPlan, PlanNotice } from '../../forms/form.ts';
import { formMessages } from '../../forms/formMessages.ts';
import { fetchFrom } from '../drafts/prompts.ts';
import { confirmIfProtected } from '../operations/clusterAccess.ts';
import { startAndTrackRun } from '../operations/trackRun.ts';
import { checkSteps } from './checkedSteps.ts';
import { type FormLoader, type FormTarget, formTarget, readMembershipChoices } from './formTarget.ts';

/** The form that clones a guest. A template is cloned with Create VM or Create Container, which offer more settings. */

interface Clone extends Membership {
  readonly name: string;
  /** Present if the first network device differs from the original's. */
  readonly link: { readonly bridge: string; readonly vlan: number | undefined } | undefined;
}

export const loadCloneForm: FormLoader = async (context, id) => {
  const [target, guest] = [formTarget(context, id), context.model.guest(id)];
  if (target === null || guest === undefined) return null;
  // The clone itself needs neither, and older servers lack them.
  const [settings, resources, choices] = await Promise.all([
    fetchFrom(target.access, (client, key) => client.guestSettings(key, guest.vmid)).catch(() => null),
    fetchFrom(target.access, (client, key) => client.nodeResources(key, guest.node ?? '')).catch(() => null),
    readMembershipChoices(target),
  ]);
  const nic = firstNicOf(settings);
  const original = nic.get('bridge');
  return {
    subtitle: formMessages.onCluster({ subject: formatGuestLabel(guest), cluster: target.cluster }),
    submitLabel: operationLabels.clone.title,
    read(fields) {
      const name =
        fields.text('name', {
          label: editMessages.name(),
          initial: `${guest.name ?? 'guest'}-copy`,
          parse: parseName,
        }) ?? '';
      fields.section(messages.network());
      const link =
        original === undefined
          ? null
          : linkFields(fields, '', resources?.bridges ?? [], { bridge: original, tag: nic.get('tag') });
      fields.section(messages.options());
      return {
        name,
        link: link?.hasChanged === true ? { bridge: link.bridge ?? '', vlan: link.vlan } : undefined,
        ...membershipFields(fields, choices),
      };
    },
    plan: (clone) => planClone(target, guest, clone),
  } satisfies Form<Clone>;
};

function hasSettings({ link, pool, ha }: Clone): boolean {
  return (link ?? pool ?? ha) !== undefined;
}

async function planClone(target: FormTarget, guest: Guest, clone: Clone): Promise<FormPlan> {
  const { name, link, shouldStart } = clone;
  const label = formatGuestLabel(guest);
  const steps = cloneSteps(guest, clone);
  const notices: PlanNotice[] = await checkSteps(target, steps);
  if (shouldStart && link === undefined)
    notices.push({ tone: 'warn', text: messages.cloneKeepsAddresses({ guest: label }) });
  const blocks = [
    planHeading(
      messages.newClone({ name: plainText(name, 100) }),
      guest.node,
      messages.fullCloneOf({ source: label }),
    ),
    summaryFacts([
      [messages.vmid(), messages.nextFree()],
      [messages.network(), link && linkText(link.bridge, link.vlan)],
      ...membershipFacts(clone),
    ]),
  ];
  return {
    view: () => ({ blocks, notices }),
    async submit(didStart) {
      const { context, entry, access } = target;
      if (hasSettings(clone) && !(await confirmIfProtected(context, entry.id, messages.cloneTitle()))) return;
      await startAndTrackRun(context, {
        connection: access.connection,
        cluster: access.cluster,
        steps,
        didStart,
        progressTitle: operationLabels.clone.progressTitle,
        targetLabel: label,
        isCancellable: true,
      });
    },
  };
}

/** Returns the steps of the run. The clone is started only once it has its network and its pool. */
function cloneSteps(guest: Guest, clone: Clone): OperationStep[] {
  const { name, link, shouldStart } = clone;
  const { pool, ha } = membershipEntry(clone);
  const steps: OperationStep[] = [
    {
      operation: 'clone',
      vmid: guest.vmid,
      name: guest.name,
      options: pool === undefined ? { name } : { name, pool },
    },
  ];
  const append = (operation: OperationName, options: OperationStep['options']): void => {
    steps.push({ operation, options, guest_from: 0, depends_on: [steps.length - 1] });
  };
  if (link !== undefined)
    append('configure', { nics: [{ key: 'net0', bridge: link.bridge, tag: link.vlan ?? 'none' }] });
  if (ha !== undefined) append('add_to_ha', ha);
  else if (shouldStart) append('start', {});
  return steps;
}
