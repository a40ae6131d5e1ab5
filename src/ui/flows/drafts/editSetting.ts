import { plainText } from '../../../base/text.ts';
import { formatGuestLabel } from '../../changes/planText.ts';
import { guestEdits } from '../../drafts/editActions.ts';
import { editMessages as messages } from '../../drafts/editMessages.ts';
import {
  diskSize,
  formatGib,
  formatMib,
  parseCores,
  parseMemory,
  parseName,
} from '../../drafts/settingInputs.ts';
import { UserFacingError } from '../../host/userFacingError.ts';
import { commonMessages } from '../../text/commonMessages.ts';
import type { FlowContext } from '../flowContext.ts';
import {
  beginEdit,
  describeEdit,
  type Edit,
  type EditedGuest,
  finishEdit,
  pendingFields,
} from './editedGuest.ts';
import { hardwarePrompts } from './hardwarePrompts.ts';
import { promptForValue } from './prompts.ts';

/** Commands that edit one setting of a guest. Each also sends the old value, so that concurrent edits are detected. */

const prompts = {
  name: promptForName,
  onboot: promptForOnboot,
  cpu: promptForCores,
  memory: promptForMemory,
  disk: promptForDiskSize,
  ...hardwarePrompts,
};

/** @param disk the device to edit, such as `scsi0`. The user picks one if it is omitted. */
export async function editSetting(
  context: FlowContext,
  setting: keyof typeof prompts,
  guestId: string,
  disk?: unknown,
): Promise<void> {
  const edited = await beginEdit(context, guestId, guestEdits[setting].title);
  const edit = edited === null ? null : await prompts[setting](context, edited, disk);
  if (edited === null || edit === null) return;
  await finishEdit(context, edited, edit.fields, (codes) => ({
    summary: edit.summary,
    // The button label makes it clear that the change will be saved as pending.
    ...(codes.includes('saved_as_pending') ? { applyButton: messages.saveAsPending() } : {}),
  }));
}

async function promptForName(
  context: FlowContext,
  { promptTitle: title, settings: { kind, name } }: EditedGuest,
): Promise<Edit | null> {
  const prompt = kind === 'lxc' ? messages.hostnamePrompt() : messages.namePrompt();
  const answer = await promptForValue(context, { title, prompt, value: name ?? '' }, parseName);
  return (
    answer && {
      fields: { name: answer.value, expect: { name } },
      summary: [describeEdit(messages.name(), name, answer.value)],
    }
  );
}

async function promptForOnboot(
  context: FlowContext,
  { promptTitle: title, guest, settings: { onboot } }: EditedGuest,
): Promise<Edit | null> {
  const labelOf = (value: boolean): string => (value ? commonMessages.yes() : commonMessages.no());
  const chosen = await context.host.pick(
    [!onboot, onboot].map((value) => ({
      label: labelOf(value),
      description: value === onboot ? messages.current() : '',
      value,
    })),
    { title, placeHolder: messages.onbootPrompt() },
  );
  if (chosen === undefined) return null;
  return {
    fields: { onboot: chosen.value, expect: { onboot } },
    summary: [
      describeEdit(messages.onboot(), labelOf(onboot), chosen.label),
      ...(guest.haManaged === 'managed' ? [messages.onbootIgnored()] : []),
    ],
  };
}

async function promptForCores(context: FlowContext, edited: EditedGuest): Promise<Edit | null> {
  const { cores, sockets } = edited.settings;
  const [label, prompt] =
    sockets > 1
      ? [messages.coresPerSocket(), messages.coresPerSocketPrompt({ sockets })]
      : [messages.cores(), messages.coresPrompt()];
  const answer = await promptForValue(
    context,
    { title: edited.promptTitle, prompt, value: String(cores ?? '') },
    parseCores,
  );
  return (
    answer && {
      fields: { cores: answer.value, ...pendingFields(edited), expect: { cores } },
      summary: [describeEdit(label, cores?.toString() ?? null, String(answer.value))],
    }
  );
}

async function promptForMemory(context: FlowContext, edited: EditedGuest): Promise<Edit | null> {
  const { memory_mib: current } = edited.settings;
  const options = { title: edited.promptTitle, prompt: messages.memoryPrompt(), value: String(current) };
  const answer = await promptForValue(context, options, parseMemory);
  return (
    answer && {
      fields: { memory_mib: answer.value, ...pendingFields(edited), expect: { memory_mib: current } },
      summary: [describeEdit(messages.memory(), formatMib(current), formatMib(answer.value))],
    }
  );
}

async function promptForDiskSize(
  context: FlowContext,
  { promptTitle: title, guest, settings }: EditedGuest,
  requested: unknown,
): Promise<Edit | null> {
  const { disks, kind } = settings;
  if (disks.length === 0) throw new UserFacingError(messages.noDisks({ guest: formatGuestLabel(guest) }));
  const items = disks.map((disk) => ({
    ...disk,
    label: plainText(disk.key, 40),
    description: messages.diskDescription({
      size: formatGib(disk.size_gib),
      storage: plainText(disk.storage, 60),
    }),
  }));
  const preselected =
    requested === undefined && items.length === 1 ? items[0] : items.find(({ key }) => key === requested);
  const disk = preselected ?? (await context.host.pick(items, { title, placeHolder: messages.selectDisk() }));
  if (disk === undefined) return null;
  const { key, size_gib: current } = disk;
  const answer = await promptForValue(
    context,
    { title, prompt: messages.diskPrompt({ key }), placeHolder: disk.description },
    diskSize(current),
  );
  return (
    answer && {
      fields: { disks: [{ key, size_gib: answer.value }], expect: { disks: { [key]: current } } },
      summary: [
        describeEdit(messages.disk({ key }), formatGib(current), formatGib(answer.value)),
        messages.cannotShrinkLater(),
        ...(kind === 'qemu' ? [messages.growPartition()] : []),
      ],
    }
  );
}
