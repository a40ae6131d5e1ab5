import { plainText } from '../../../base/text.ts';
import type { Guest } from '../../../contract/model/guests/guest.ts';
import type { OperationStep } from '../../../contract/operate/operationRoutes.ts';
import { type OperationName, operations } from '../../../contract/operate/operations.ts';
import type { FormOption } from '../../../contract/pages/form.ts';
import { formatGuestTitle } from '../../changes/planText.ts';
import { creationMessages as messages } from '../../drafts/creationMessages.ts';
import { editMessages } from '../../drafts/editMessages.ts';
import { firstNicOf, type Membership, membershipEntry } from '../../drafts/newGuest.ts';
import { linkText, membershipFacts, planHeading, summaryFacts } from '../../drafts/planSummary.ts';
import { type Address, optional, parseName, parseVmid } from '../../drafts/settingInputs.ts';
import { addressFields, linkFields, membershipFields } from '../../drafts/sharedFields.ts';
import { choiceOption, nameOptions } from '../../drafts/sourceOptions.ts';
import type { Form, FormPlan, PlanNotice } from '../../forms/form.ts';
import { formMessages } from '../../forms/formMessages.ts';
import { onlineNodes } from '../../onlineNodes.ts';
import { commonMessages } from '../../text/commonMessages.ts';
import { fetchFrom } from '../drafts/prompts.ts';
import { confirmIfProtected } from '../operations/clusterAccess.ts';
import { startAndTrackRun } from '../operations/trackRun.ts';
import { checkSteps } from './checkedSteps.ts';
import { type FormLoader, type FormTarget, formTarget, readMembershipChoices } from './formTarget.ts';

/** The form that clones a guest. A template is cloned with Create VM or Create Container, which offer more settings. */

interface Clone extends Membership {
  readonly name: string;
  /** These are `undefined` if the user keeps the default. */
  readonly vmid: number | undefined;
  readonly node: string | undefined;
  readonly storage: string | undefined;
  readonly address: Address | undefined;
  /** Present if the first network device differs from the original's. */
  readonly link: { readonly bridge: string; readonly vlan: number | undefined } | undefined;
}

export const loadCloneForm: FormLoader = async (context, id) => {
  const target = formTarget(context, id);
  const guest = context.model.guest(id);
  if (target === null || guest === undefined) return null;
  // The clone itself needs neither, and older servers lack them.
  const [settings, resources, choices] = await Promise.all([
    fetchFrom(target.access, (client, key) => client.guestSettings(key, guest.vmid)).catch(() => null),
    fetchFrom(target.access, (client, key) => client.nodeResources(key, guest.node ?? '')).catch(() => null),
    readMembershipChoices(target),
  ]);
  const storages = (resources?.storages ?? []).filter(({ content }) =>
    content.includes(guest.kind === 'lxc' ? 'rootdir' : 'images'),
  );
  const nic = firstNicOf(settings);
  const original = nic.get('bridge');
  return {
    subtitle: formMessages.onCluster({ subject: formatGuestTitle(guest), cluster: target.cluster }),
    submitLabel: operations.clone.title,
    read(fields) {
      const name =
        fields.text('name', {
          label: editMessages.name(),
          initial: `${guest.name ?? 'guest'}-copy`,
          parse: parseName,
        }) ?? '';
      fields.section(messages.location());
      const choose = (field: string, label: string, options: readonly FormOption[]) =>
        options.length === 0
          ? undefined
          : fields.select(field, {
              label,
              options: [{ value: '', label: messages.sameAsOriginal() }, ...options],
            }) || undefined;
      const otherNodes = onlineNodes(context.model, target.entry.id).flatMap((other) =>
        other.name === guest.node ? [] : other.name,
      );
      const node = choose('node', messages.node(), nameOptions(otherNodes));
      const vmid = fields.text('vmid', {
        label: messages.vmid(),
        placeholder: messages.nextFree(),
        parse: optional(parseVmid),
      });
      const storage = choose('storage', commonMessages.storage(), storages.map(choiceOption));
      fields.section(messages.network());
      const link =
        original === undefined
          ? null
          : linkFields(fields, '', resources?.bridges ?? [], { bridge: original, tag: nic.get('tag') });
      const hasAddress = link !== null && (guest.kind === 'lxc' || settings?.has_cloud_init === true);
      const address = hasAddress ? addressFields(fields, '', messages.sameAsOriginal()) : undefined;
      fields.section(messages.options());
      return {
        name,
        vmid,
        node,
        storage,
        address,
        link: link?.hasChanged === true ? { bridge: link.bridge ?? '', vlan: link.vlan } : undefined,
        ...membershipFields(fields, choices),
      };
    },
    plan: (clone) => planClone(target, guest, clone),
  } satisfies Form<Clone>;
};

function hasSettings({ link, address, pool, ha }: Clone): boolean {
  return (link ?? address ?? pool ?? ha) !== undefined;
}

async function planClone(target: FormTarget, guest: Guest, clone: Clone): Promise<FormPlan> {
  const { name, link, shouldStart } = clone;
  const label = formatGuestTitle(guest);
  const steps = cloneSteps(guest, clone);
  const notices: PlanNotice[] = await checkSteps(target, steps, {
    vmid_taken: 'vmid',
    vmid_not_allowed: 'vmid',
    storage_not_allowed: 'storage',
  });
  if (shouldStart && (link ?? clone.address) === undefined)
    notices.push({ tone: 'warn', text: messages.cloneKeepsAddresses({ guest: label }) });
  const blocks = [
    planHeading(
      messages.newClone({ name: plainText(name, 100) }),
      clone.node ?? guest.node,
      messages.fullCloneOf({ source: label }),
    ),
    summaryFacts([
      [messages.vmid(), String(clone.vmid ?? messages.nextFree())],
      [commonMessages.storage(), clone.storage],
      [messages.address(), clone.address?.ip],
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
        progressTitle: operations.clone.progressTitle,
        targetLabel: label,
        isCancellable: true,
      });
    },
  };
}

/** Returns the steps of the run. The clone is started only once it has its network and its pool. */
function cloneSteps(guest: Guest, clone: Clone): OperationStep[] {
  const { name, vmid, node, storage, link, address, shouldStart } = clone;
  const { pool, ha } = membershipEntry(clone);
  const steps: OperationStep[] = [
    {
      operation: 'clone',
      vmid: guest.vmid,
      name: guest.name,
      options: {
        name,
        ...(pool && { pool }),
        ...(storage && { storage }),
        ...(vmid && { newid: String(vmid) }),
      },
    },
  ];
  const append = (operation: OperationName, options: OperationStep['options']): void => {
    steps.push({ operation, options, guest_from: 0, depends_on: [steps.length - 1] });
  };
  if ((link ?? address) !== undefined)
    append('configure', {
      nics: [{ key: 'net0', ...(link && { bridge: link.bridge, tag: link.vlan ?? 'none' }) }],
      ...(address && { address }),
    });
  // Proxmox clones directly to another node only on shared storage.
  if (node !== undefined) append('migrate', { target: node });
  if (ha !== undefined) append('add_to_ha', ha);
  else if (shouldStart) append('start', {});
  return steps;
}
