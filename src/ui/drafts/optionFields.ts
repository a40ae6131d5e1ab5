/** The advanced options of Edit Hardware, which come from the option table. */

import * as z from 'zod';
import { busOf } from '../../base/deviceKeys.ts';
import { parseDisk } from '../../base/guestDisk.ts';
import { parseFlag } from '../../base/propertyString.ts';
import type { GuestSettings } from '../../contract/intent/guidedChanges.ts';
import { type GuestOption, guestOptions } from '../../contract/intent/options/guestOptions.ts';
import type { OptionValue } from '../../contract/intent/options/optionCodecs.ts';
import type { FormFields } from '../forms/formFields.ts';
import { hardwareMessages } from '../hardware/hardwareMessages.ts';
import { editMessages as messages } from './editMessages.ts';
import { nameOptions } from './sourceOptions.ts';

/** New values by field. `null` resets the option. */
export type OptionEdits = Readonly<Record<string, OptionValue | null>>;

/** Declares a field for each option that the server has reported, and returns what the user has changed. */
export function advancedOptionFields(fields: FormFields, { kind, options = {} }: GuestSettings): OptionEdits {
  const edits: Record<string, OptionValue | null> = {};
  for (const option of kind === 'unknown' ? [] : guestOptions[kind]) {
    const current = options[option.field];
    if (current === undefined || option.formLabel === undefined || option.formSection !== undefined) continue;
    const value = optionField(fields, option, option.formLabel, current);
    if (value !== undefined && value !== current) edits[option.field] = value;
  }
  return edits;
}

/** Declares the field of an option. Returns `null` to reset it, and `undefined` for an unchanged or invalid text. */
export function optionField(
  fields: FormFields,
  option: GuestOption,
  label: string,
  current: string | number | boolean | null,
): OptionValue | null | undefined {
  const { field, schema } = option;
  // The labels of the other sections say as much as their descriptions.
  const hint = option.formSection === undefined ? option.description.replaceAll('`', '') : undefined;
  const initial = String(current ?? '');
  if (schema instanceof z.ZodBoolean)
    return typeof current === 'boolean'
      ? fields.checkbox(field, { label, hint, initial: current })
      : undefined;
  if (schema instanceof z.ZodEnum)
    return fields.select(field, {
      label,
      hint,
      initial,
      options: nameOptions([...new Set([...schema.options.map(String), initial])]),
    });
  return fields.changedText<OptionValue | null>(field, {
    label,
    hint,
    initial,
    placeholder: hardwareMessages.default(),
    parse(text) {
      if (text.trim() === '') return { value: null };
      const value = option.codec.decode(text.trim());
      if (schema.safeParse(value).success) return { value };
      return {
        error:
          schema instanceof z.ZodNumber
            ? messages.invalidOptionNumber({ min: schema.minValue ?? 0, max: schema.maxValue ?? 0 })
            : messages.invalidOption(),
      };
    },
  });
}

/** The switches of a disk, with the buses that have them. */
const diskSwitches = {
  backup: { buses: ['scsi', 'virtio', 'sata', 'ide', 'mp'], label: messages.backUpDisk },
  discard: { buses: ['scsi', 'virtio', 'sata', 'ide'], label: messages.discard },
  ssd: { buses: ['scsi', 'sata', 'ide'], label: messages.ssd },
  iothread: { buses: ['scsi', 'virtio'], label: messages.ioThread },
};

/** Declares these switches of a disk, if it has them, and returns those that the user has changed. */
export function diskSwitchFields(
  fields: FormFields,
  key: string,
  value: string | undefined,
  names: readonly (keyof typeof diskSwitches)[],
): Record<string, boolean> {
  const edits: Record<string, boolean> = {};
  if (value === undefined) return edits;
  const disk = parseDisk(key, value);
  for (const name of names) {
    const { buses, label } = diskSwitches[name];
    if (!buses.includes(busOf(key) ?? '')) continue;
    const initial = name === 'backup' ? disk.isBackedUp : parseFlag(disk.options.get(name)) === true;
    if (fields.checkbox(`${key}.${name}`, { label: label({ key }), initial }) !== initial)
      edits[name] = !initial;
  }
  return edits;
}
