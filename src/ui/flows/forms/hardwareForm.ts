import type { CreationSources, GuestSettings } from '../../../contract/intent/guidedChanges.ts';
import { fieldsOfOption, mergeFields } from '../../../contract/intent/options/entryFields.ts';
import { optionOfField } from '../../../contract/intent/options/guestOptions.ts';
import type { PlanFinding } from '../../../contract/intent/plan.ts';
import type { Guest } from '../../../contract/model/guests/guest.ts';
import { formatGuestTitle } from '../../changes/planText.ts';
import { editLines } from '../../drafts/editLines.ts';
import { editMessages as messages } from '../../drafts/editMessages.ts';
import {
  cdDriveKeys,
  type DeviceEdit,
  type HardwareEdit,
  hardwareFields,
} from '../../drafts/hardwareFields.ts';
import { newDeviceField } from '../../drafts/mappedDeviceFields.ts';
import { planHeading } from '../../drafts/planSummary.ts';
import type { Form, FormPlan, PlanNotice } from '../../forms/form.ts';
import { formMessages } from '../../forms/formMessages.ts';
import { failureText } from '../../forms/formPlanner.ts';
import { lines, text } from '../../pages/blocks.ts';
import { proxmoxPageMessages } from '../../proxmoxPageMessages.ts';
import { hasWebInterface, type ProxmoxPage, proxmoxLinks } from '../../proxmoxUrl.ts';
import { type EditedFields, updateEntry } from '../drafts/editedGuest.ts';
import { fetchFrom } from '../drafts/prompts.ts';
import { type FormLoader, type FormTarget, formTarget } from './formTarget.ts';
import { planIntent } from './intentPlan.ts';
import { returnToGuest } from './returnToGuest.ts';

/** The form of the commands that edit a guest's hardware. Its subject is the guest. */

export const loadHardwareForm: FormLoader = async (context, id, presets) => {
  const { model } = context;
  const target = formTarget(context, id);
  const guest = model.guest(id);
  if (target === null || guest === undefined) return null;
  const node = guest.node ?? '';
  const [settings, resources, images] = await Promise.all([
    fetchFrom(target.access, (client, key) => client.guestSettings(key, guest.vmid)),
    // The other fields are useful without the node's storages and bridges.
    fetchFrom(target.access, (client, key) => client.nodeResources(key, node)).catch(() => ({
      storages: [],
      bridges: [],
    })),
    guest.kind === 'qemu' ? readImages(target, node) : { sources: [], problems: [] },
  ]);
  const proxmoxLink = (page: ProxmoxPage) =>
    hasWebInterface(model, id)
      ? ({ label: proxmoxPageMessages[page](), action: { kind: 'openInProxmox', id, page } } as const)
      : undefined;
  const choices = { settings, proxmoxLink, resources, images, nodeId: model.nodeId(target.entry.id, node) };
  const { disks, hardware } = settings;
  const keys = settings.pending?.join(', ') ?? '';
  const notices: PlanNotice[] = keys === '' ? [] : [{ tone: 'warn', text: messages.showsPending({ keys }) }];
  if (presets.cloudInit === 'true' && settings.has_cloud_init === false)
    notices.push({
      tone: 'neutral',
      text: messages.addCloudInitDrive(),
      blocks: hasWebInterface(model, id) ? [text(proxmoxLinks(id, 'hardware'))] : [],
    });
  return {
    subtitle: formMessages.onCluster({ subject: formatGuestTitle(guest), cluster: target.cluster }),
    submitLabel: messages.applyChanges(),
    fieldAliases: { disk: disks[0]?.key, iso: hardware && cdDriveKeys(hardware)[0] },
    read: (fields) => hardwareFields(fields, choices),
    plan: (edit) => planHardware(target, guest, settings, edit, notices),
  } satisfies Form<HardwareEdit>;
};

async function readImages({ access }: FormTarget, node: string): Promise<CreationSources> {
  try {
    const { sources, problems } = await fetchFrom(access, (client, key) =>
      client.creationSources(key, 'qemu'),
    );
    return {
      sources: sources.filter((source) => source.type === 'iso' && source.nodes.includes(node)),
      problems,
    };
  } catch (error) {
    return { sources: [], problems: [failureText(error)] };
  }
}

async function planHardware(
  target: FormTarget,
  guest: Guest,
  settings: GuestSettings,
  edit: HardwareEdit,
  notices: readonly PlanNotice[],
): Promise<FormPlan> {
  const { cores, memoryMib, bootOrder, disks, drives, nics } = edit;
  const devices = [...disks, ...drives, ...nics];
  if ((cores ?? memoryMib ?? bootOrder ?? devices[0] ?? Object.keys(edit.options)[0]) === undefined)
    return {
      view: () => ({ blocks: [], notices, hasNoChanges: true }),
      submit: async () => undefined,
    };
  const notes = [...new Set(devices.flatMap((device) => device.notes ?? []))];
  return planIntent(target, {
    title: messages.hardwareTitle(),
    entry: updateEntry(guest, editedFields(settings, edit)),
    fieldOf: (finding) => optionFieldOf(finding, edit, settings) ?? fieldOf(finding, edit),
    reportSuccess: (result) => returnToGuest(target, guest, result),
    describe: ({ changes, findings, node }) => ({
      blocks: [
        planHeading(formatGuestTitle(guest), node),
        ...(changes.length === 0 ? [] : [lines(editLines(changes))]),
      ],
      notices: [...notices, ...notes.map((text): PlanNotice => ({ tone: 'neutral', text }))],
      // The label makes it clear that the change does not take effect yet.
      submitLabel: findings.some(({ code }) => code === 'saved_as_pending')
        ? (findings.filter(({ code }) => code === 'saved_as_pending').length === changes.length
            ? messages.saveAsPending
            : messages.applyPartlyPending)()
        : undefined,
    }),
  });
}

/** Each change also names the value that the form showed, so that the server detects another user's edit. */
function editedFields(
  settings: GuestSettings,
  { cores, memoryMib, bootOrder, disks, drives, nics, options }: HardwareEdit,
): EditedFields {
  const { kind, status, hardware } = settings;
  const unlessEmpty = <T>(edits: readonly DeviceEdit[], convert: (edits: readonly DeviceEdit[]) => T) =>
    edits.length === 0 ? undefined : convert(edits);
  const toPayload = (edits: readonly DeviceEdit[]) =>
    edits.map((edit) => ({ key: edit.key, ...edit.options }));
  const sizeOf = (key: string): number => settings.disks.find((disk) => disk.key === key)?.size_gib ?? 0;
  const edited = Object.keys(options);
  const reset = edited.filter((field) => options[field] === null);
  const resized = disks.filter((disk) => 'size_gib' in disk.options);
  const switched = disks.filter((disk) => Object.keys(disk.options).some((name) => name !== 'size_gib'));
  // The other edits of a container take effect at once, and an older server rejects `allow_pending` for it.
  const mayBePending = kind === 'qemu' || edited.length + switched.length > 0;
  return {
    ...mergeFields(
      Object.entries(options).flatMap(([field, value]) =>
        value === null ? [] : fieldsOfOption({ field }, value),
      ),
    ),
    reset: reset.length === 0 ? undefined : reset,
    cores,
    memory_mib: memoryMib,
    disks: unlessEmpty([...disks, ...drives], toPayload),
    nics: unlessEmpty(nics, toPayload),
    boot_order: bootOrder && [...bootOrder],
    allow_pending: mayBePending && status !== 'stopped' ? true : undefined,
    expect: {
      options:
        edited.length === 0
          ? undefined
          : Object.fromEntries(Object.entries(settings.options ?? {}).filter(([field]) => field in options)),
      ssh_keys: 'cloud_init.ssh_keys' in options ? settings.ssh_keys : undefined,
      cores: cores === undefined ? undefined : settings.cores,
      memory_mib: memoryMib === undefined ? undefined : settings.memory_mib,
      boot_order: bootOrder && hardware?.boot_order,
      disks: unlessEmpty(resized, (edits) => Object.fromEntries(edits.map(({ key }) => [key, sizeOf(key)]))),
      devices: unlessEmpty([...switched, ...drives, ...nics], (edits) =>
        Object.fromEntries(edits.map(({ key }) => [key, hardware?.devices[key] ?? null])),
      ),
    },
  };
}

const fieldNames: Readonly<Record<string, string>> = {
  address_in_use: 'address',
  address_not_usable: 'address',
  gateway_missing: 'gateway',
  gateway_not_usable: 'gateway',
  cores: 'cores',
  memory_mib: 'memory',
  boot_order: 'bootOrder',
};

function optionFieldOf(
  { code, field }: PlanFinding,
  { options }: HardwareEdit,
  settings: GuestSettings,
): string | undefined {
  const name = Object.keys(options).find((edited) => `${field}.`.startsWith(`${edited}.`));
  if (name === undefined) return undefined;
  const option = optionOfField('qemu', name);
  if (option?.key.startsWith('ipconfig')) return `${name}.${fieldNames[code] === 'gateway' ? 'gw' : 'ip'}`;
  return option?.mapping !== undefined && settings.options?.[name] === null ? newDeviceField : name;
}

function fieldOf({ code, field }: PlanFinding, { disks, drives, nics }: HardwareEdit): string | undefined {
  const [root = '', index] = field?.split('.') ?? [];
  const devices =
    root === 'nics' ? nics : root === 'disks' || root === 'storage' ? [...disks, ...drives] : [];
  return fieldNames[code] ?? fieldNames[root] ?? devices[devices.length === 1 ? 0 : Number(index)]?.field;
}
