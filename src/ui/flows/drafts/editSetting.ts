import type { EditableSetting } from '../../../contract/pages/pageElements.ts';
import { guestEdits } from '../../drafts/editActions.ts';
import { editMessages as messages } from '../../drafts/editMessages.ts';
import { parseName } from '../../drafts/settingInputs.ts';
import type { FormRequest } from '../../forms/formRequest.ts';
import { UserFacingError } from '../../host/userFacingError.ts';
import { commonMessages } from '../../text/commonMessages.ts';
import type { FlowContext } from '../flowContext.ts';
import {
  beginEdit,
  checkEditAccess,
  describeEdit,
  type Edit,
  type EditedGuest,
  finishEdit,
} from './editedGuest.ts';
import { promptForValue } from './prompts.ts';

/** Commands that edit a setting of a guest. Each also sends the old value, so that concurrent edits are detected. */

type Setting = Exclude<EditableSetting, 'tags' | 'notes'>;

/** Where each command enters the hardware form, given the key of its device if it has one. */
const formEntries: Record<
  Exclude<Setting, 'name' | 'onboot'>,
  (key?: string, value?: string) => Pick<FormRequest, 'focus' | 'presets'>
> = {
  cpu: () => ({ focus: 'cores' }),
  memory: () => ({ focus: 'memory' }),
  disk: (key = 'disk') => ({ focus: key }),
  iso: (key = 'iso', value) => ({ focus: key, ...(value !== undefined && { presets: { [key]: value } }) }),
  network: (key = 'net0') => ({ focus: `${key}.bridge` }),
  bootOrder: () => ({ focus: 'bootOrder' }),
  cloudInit: () => ({ focus: 'cloud_init.user', presets: { cloudInit: 'true' } }),
  devices: (key = 'newDevice') => ({ focus: key }),
  newDisk: () => ({ focus: 'newDisk', presets: { addDisk: 'true' } }),
  newNetwork: () => ({ focus: 'newNic.bridge', presets: { addNic: 'true' } }),
};

/**
 * @param device the device to edit, such as `scsi0`.
 * @param value the value to propose for it.
 */
export async function editSetting(
  context: FlowContext,
  setting: Setting,
  guestId: string,
  device?: string,
  value?: string,
): Promise<void> {
  const { title } = guestEdits[setting];
  if (setting === 'name' || setting === 'onboot') {
    const edited = await beginEdit(context, guestId, title);
    const edit = edited && (await (setting === 'name' ? promptForName : promptForOnboot)(context, edited));
    if (edited !== null && edit !== null)
      await finishEdit(context, edited, edit.fields, () => ({ summary: edit.summary }));
    return;
  }
  if (
    ['iso', 'bootOrder', 'cloudInit', 'devices'].includes(setting) &&
    context.model.guest(guestId)?.kind === 'lxc'
  )
    throw new UserFacingError(messages.onlyForVms({ title }));
  if ((await checkEditAccess(context, guestId, messages.editHardware())) !== null)
    await context.host.form({ kind: 'hardware', subject: guestId, ...formEntries[setting](device, value) });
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
