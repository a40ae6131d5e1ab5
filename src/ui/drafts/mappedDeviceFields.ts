import { formatPropertyString, parsePropertyString } from '../../base/propertyString.ts';
import { plainText } from '../../base/text.ts';
import type { GuestSettings, NodeResources } from '../../contract/intent/guidedChanges.ts';
import { type GuestOption, guestOptions } from '../../contract/intent/options/guestOptions.ts';
import type { FormField } from '../../contract/pages/form.ts';
import type { FormFields } from '../forms/formFields.ts';
import { creationMessages } from './creationMessages.ts';
import { editMessages as messages } from './editMessages.ts';
import type { OptionEdits } from './optionFields.ts';
import { nameOptions } from './sourceOptions.ts';

/** The fields for the USB devices, PCI devices and directories that a VM gets through resource mappings. */

type Mappings = NonNullable<NodeResources['mappings']>;

/** No mapping can have this name. */
const removal = '(remove)';

/** The field that adds a device. */
export const newDeviceField = 'newDevice';

/** Declares a field for each device and one for a new device, and returns what the user has changed. */
export function mappedDeviceFields(
  fields: FormFields,
  { options = {} }: GuestSettings,
  mappings: Mappings = {},
  link?: FormField['link'],
): OptionEdits {
  const slots = guestOptions.qemu.filter(({ field, mapping }) => mapping !== undefined && field in options);
  const edits: Record<string, string | null> = {};
  if (slots.length === 0) return edits;
  fields.section(messages.mappedDevices());
  const free = slots.filter(({ field }) => options[field] === null);
  const isQ35 = String(options.machine).includes('q35');
  for (const slot of slots.filter((candidate) => !free.includes(candidate))) {
    const current = String(options[slot.field]);
    const chosen = existingDeviceField(fields, slot, current, mappings);
    const value = chosen && withSwitches(fields, slot, chosen, isQ35);
    if (value !== undefined && value !== current) edits[slot.field] = value;
  }
  const added = addedDeviceField(fields, free, mappings, link);
  if (added !== undefined)
    edits[added.slot.field] = withSwitches(
      fields,
      added.slot,
      withMapping(added.slot, '', added.name),
      isQ35,
    );
  return edits;
}

function namesFor({ mapping }: GuestOption, mappings: Mappings): readonly string[] {
  return mappings[mapping?.type ?? ''] ?? [];
}

/** Keeps the other options of the device. */
function withMapping({ mapping }: GuestOption, current: string, name: string): string {
  const others = [...parsePropertyString(current).pairs].filter(([part]) => part !== 'host');
  return formatPropertyString({ head: null, pairs: new Map([...others, [mapping?.part ?? '', name]]) });
}

function existingDeviceField(
  fields: FormFields,
  slot: GuestOption,
  current: string,
  mappings: Mappings,
): string | null | undefined {
  const { field, schema, mapping, formLabel = field } = slot;
  const label = messages.deviceLabel({ label: formLabel, key: field });
  if (!schema.safeParse(current).success) {
    fields.select(field, {
      label,
      options: [{ value: '', label: plainText(current, 80) }],
      hint: messages.rootOnlyDevice(),
    });
    return undefined;
  }
  const { head, pairs } = parsePropertyString(current);
  const initial = pairs.get(mapping?.part ?? '') ?? pairs.get('host') ?? head ?? '';
  const name = fields.select(field, {
    label,
    initial,
    options: [
      ...nameOptions([initial, ...namesFor(slot, mappings)]),
      { value: removal, label: messages.removeDevice() },
    ],
  });
  if (name === undefined || name === initial) return current;
  return name === removal ? null : withMapping(slot, current, name);
}

function addedDeviceField(
  fields: FormFields,
  free: readonly GuestOption[],
  mappings: Mappings,
  link: FormField['link'],
) {
  const choices = free
    .filter((slot, index) => slot.mapping?.type !== free[index - 1]?.mapping?.type)
    .flatMap((slot) =>
      namesFor(slot, mappings).map((name) => ({ slot, name, value: `${slot.mapping?.type}/${name}` })),
    );
  // Directories can be mapped only since Proxmox VE 8.4.
  const isListed = 'usb' in mappings && 'pci' in mappings;
  const chosen = fields.select(newDeviceField, {
    label: messages.addDevice(),
    width: 'full',
    link,
    options: [
      { value: '', label: creationMessages.none() },
      ...choices.map(({ slot, name, value }) => ({
        value,
        label: plainText(name, 80),
        group: slot.formLabel ?? '',
      })),
    ],
    hint: isListed ? messages.mappingsHint() : messages.mappingsUnreadable(),
  });
  return choices.find(({ value }) => value === chosen);
}

/** Declares the switches of a PCI device. PCI Express needs the machine `q35`. */
function withSwitches(
  fields: FormFields,
  { key, mapping }: GuestOption,
  value: string,
  isQ35: boolean,
): string {
  if (mapping?.type !== 'pci') return value;
  const pairs = new Map(parsePropertyString(value).pairs);
  const switches = {
    ...((isQ35 || pairs.has('pcie')) && { pcie: messages.pciExpress }),
    'x-vga': messages.primaryGpu,
  };
  for (const [part, label] of Object.entries(switches)) {
    const initial = pairs.get(part) === '1';
    if (fields.checkbox(`${key}.${part}`, { label: label({ key }), initial }) === initial) continue;
    if (initial) pairs.delete(part);
    else pairs.set(part, '1');
  }
  return formatPropertyString({ head: null, pairs });
}
