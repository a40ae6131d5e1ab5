import * as z from 'zod';
import { formatPropertyString, parsePropertyString } from '../../base/propertyString.ts';
import type { GuestSettings } from '../../contract/intent/guidedChanges.ts';
import { type GuestOption, guestOptions } from '../../contract/intent/options/guestOptions.ts';
import type { OptionValue } from '../../contract/intent/options/optionCodecs.ts';
import { maxFieldLength } from '../../contract/pages/fieldLength.ts';
import type { FormField } from '../../contract/pages/form.ts';
import type { FormFields, InputParser } from '../forms/formFields.ts';
import { creationMessages } from './creationMessages.ts';
import { draftMessages } from './draftMessages.ts';
import { editMessages as messages } from './editMessages.ts';
import { type OptionEdits, optionField } from './optionFields.ts';
import { optional, parseAddress, parseGateway } from './settingInputs.ts';

/** Declares the cloud-init options of a VM that has the drive, and returns what the user has changed. */
export function cloudInitFields(
  fields: FormFields,
  settings: GuestSettings,
  passwordLink?: FormField['link'],
): OptionEdits {
  const edits: Record<string, OptionValue | null> = {};
  if (settings.has_cloud_init !== true) return edits;
  fields.section(messages.cloudInit());
  for (const option of guestOptions.qemu.filter(({ formSection }) => formSection === 'cloudInit')) {
    const value = cloudInitField(fields, option, settings, passwordLink);
    if (value !== undefined && value !== settings.options?.[option.field]) edits[option.field] = value;
  }
  return edits;
}

function cloudInitField(
  fields: FormFields,
  option: GuestOption,
  { options, hardware, ssh_keys: keys }: GuestSettings,
  passwordLink: FormField['link'],
): OptionValue | null | undefined {
  const { key, field, formLabel: label = field } = option;
  if (key === 'sshkeys') return keys && keysField(fields, option, label, keys, passwordLink);
  const current = options?.[field];
  if (current === undefined) return undefined;
  if (!key.startsWith('ipconfig')) return optionField(fields, option, label, current);
  const device = key.replace('ipconfig', 'net');
  return hardware?.devices[device] === undefined
    ? undefined
    : ipConfigFields(fields, field, device, String(current ?? ''));
}

function keysField(
  fields: FormFields,
  { field, schema }: GuestOption,
  label: string,
  keys: readonly string[],
  link: FormField['link'],
) {
  return fields.changedText<string[] | null>(field, {
    label,
    link,
    control: 'lines',
    width: 'full',
    hint: keys.join('\n').length < maxFieldLength ? messages.keysHint() : messages.keysTooLong(),
    initial: keys.join('\n'),
    placeholder: creationMessages.none(),
    parse(text) {
      // The page cuts off a longer text.
      if (text.length >= maxFieldLength) return { error: messages.keysTooLong() };
      const value = text.split('\n').flatMap((line) => line.trim() || []);
      if (value.length === 0) return { value: null };
      return schema.safeParse(value).success ? { value } : { error: draftMessages.invalidKey() };
    },
  });
}

function parserOf(schema: z.ZodType<string>, error: string): InputParser<string> {
  return (text) => (schema.safeParse(text.trim()).success ? { value: text.trim() } : { error });
}

const families = [
  {
    version: 4,
    ip: 'ip',
    gw: 'gw',
    example: 'dhcp, 192.0.2.10/24',
    parseIp: parseAddress,
    parseGw: parseGateway,
  },
  {
    version: 6,
    ip: 'ip6',
    gw: 'gw6',
    example: 'auto, 2001:db8::10/64',
    parseIp: parserOf(z.union([z.enum(['auto', 'dhcp']), z.cidrv6()]), messages.invalidIpv6Address()),
    parseGw: parserOf(z.ipv6(), messages.invalidIpv6Gateway()),
  },
];

/** Returns the whole new value of an `ipconfig` setting, or `undefined` if it is unchanged. */
function ipConfigFields(
  fields: FormFields,
  field: string,
  device: string,
  current: string,
): string | null | undefined {
  const { pairs: before } = parsePropertyString(current);
  const pairs = new Map(before);
  const declare = (part: string, label: string, parse: InputParser<string>, hint?: string): void => {
    const name = `${field}.${part}`;
    const value = fields.changedText(name, {
      label,
      hint,
      initial: before.get(part),
      placeholder: creationMessages.none(),
      parse: optional(parse),
    });
    if (value !== undefined) pairs.set(part, value);
    else if (fields.chosen(name)?.trim() === '') pairs.delete(part);
  };
  for (const { version, ip, gw, example, parseIp, parseGw } of families) {
    declare(ip, messages.ipAddress({ version, device }), parseIp, messages.examples({ example }));
    const isStatic = pairs.get(ip)?.includes('/') === true;
    declare(
      gw,
      messages.ipGateway({ version, device }),
      isStatic ? parseGw : () => ({ error: draftMessages.gatewayNeedsAddress() }),
    );
    // Proxmox rejects a gateway without a static address.
    if (!isStatic && pairs.get(ip) !== before.get(ip)) pairs.delete(gw);
  }
  const text = formatPropertyString({ head: null, pairs });
  return text === formatPropertyString({ head: null, pairs: before }) ? undefined : text || null;
}
