import { plainText } from '../../../base/text.ts';
import type { IntentRun } from '../../../contract/intent/run.ts';
import type { Guest } from '../../../contract/model/guests/guest.ts';
import { operationLabels } from '../../../domain/text/operationLabels.ts';
import { formatGuestLabel } from '../../changes/planText.ts';
import { isRunSuccessful } from '../../changes/runStates.ts';
import { creationMessages as messages } from '../../drafts/creationMessages.ts';
import { draftProblem, effectiveChanges } from '../../drafts/draftReview.ts';
import { editMessages } from '../../drafts/editMessages.ts';
import { firstNicOf, type Membership, membershipEntry } from '../../drafts/newGuest.ts';
import { linkText, membershipFacts, planHeading, summaryFacts } from '../../drafts/planSummary.ts';
import { parseName } from '../../drafts/settingInputs.ts';
import { linkFields, membershipFields } from '../../drafts/sharedFields.ts';
import type { Form, FormPlan, PlanNotice } from '../../forms/form.ts';
import { formMessages } from '../../forms/formMessages.ts';
import { UserFacingError } from '../../host/userFacingError.ts';
import { Draft, withDrafts } from '../drafts/draft.ts';
import { updateEntry } from '../drafts/editedGuest.ts';
import { fetchFrom } from '../drafts/prompts.ts';
import { confirmProtectedClusters, reviewDrafts } from '../drafts/reviewDrafts.ts';
import { applyConfirmedPlan } from '../intent/applyPlan.ts';
import { startAndTrackRun, startNewGuest } from '../operations/trackRun.ts';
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
  const steps = [{ operation: 'clone', vmid: guest.vmid, name: guest.name, options: { name } } as const];
  const notices: PlanNotice[] = await checkSteps(target, steps);
  if (shouldStart && link === undefined)
    notices.push({ tone: 'warn', text: messages.cloneKeepsAddresses({ guest: label }) });
  if (shouldStart || hasSettings(clone)) notices.push({ tone: 'neutral', text: messages.keepOpen() });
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
    submit: (didStart) =>
      startAndTrackRun(target.context, {
        ...{ connection: target.access.connection, cluster: target.access.cluster, steps, didStart },
        progressTitle: operationLabels.clone.progressTitle,
        targetLabel: label,
        isCancellable: true,
        async report(run) {
          if (isRunSuccessful(run) && (shouldStart || hasSettings(clone)))
            await finishClone(target, guest, clone, run);
          return false;
        },
      }),
  };
}

/** Applies the settings that Proxmox's clone call lacks. The clone is started only if it has all of them. */
async function finishClone(
  target: FormTarget,
  original: Guest,
  clone: Clone,
  { results: [result] }: IntentRun,
): Promise<void> {
  const { context, entry, access } = target;
  const fail = (reason: string) => new UserFacingError(messages.cloneNotConfigured({ reason }));
  if (result?.new_vmid == null) throw fail(messages.cloneVmidUnknown());
  const { name, link } = clone;
  const guest = { ...original, vmid: result.new_vmid, name };
  if (hasSettings(clone)) {
    const draft = new Draft(context, entry, messages.cloneTitle());
    await withDrafts([draft], async () => {
      const nics = link && [{ key: 'net0', bridge: link.bridge, tag: link.vlan ?? 'none' }];
      await draft.plan([updateEntry(guest, { identity: `name=${name}`, nics, ...membershipEntry(clone) })]);
      const problem = draftProblem(draft.document.session);
      if (problem !== null) throw fail(problem);
      if (!(await applySettings(draft))) throw fail(messages.cloneSettingsNotApplied());
    });
  }
  if (clone.shouldStart && clone.ha === undefined) await startNewGuest(context, access, guest);
}

/** The user has confirmed the settings in the form, but has not seen this plan's warnings. */
async function applySettings(draft: Draft): Promise<boolean> {
  const { context, document } = draft;
  const { plan } = document.session;
  if (plan === null || effectiveChanges(plan).length === 0) return plan !== null;
  if (plan.verdicts.some(({ verdict }) => verdict !== 'permitted'))
    return (await reviewDrafts(context, [draft], { summary: [] })) === 'applied';
  if (
    !(await confirmProtectedClusters(context, [
      { draft, plan, cluster: document.session.plannedClusterName() ?? '' },
    ]))
  )
    return false;
  const run = await applyConfirmedPlan(context, document, plan);
  return run !== null && isRunSuccessful(run);
}
