import { isRedacted, redactedTextRejection, restoreRedacted } from '../../../../base/redactFreeText.ts';
import type { ParsedDiff } from '../../../../contract/intent/diff.ts';
import type { GuestKind, GuestPayload } from '../../../../contract/intent/guestPayload.ts';
import {
  defaultText,
  fieldName,
  fieldValue,
  type GuestConfigValues,
  type GuestOption,
  guestOptions,
  haveSameEffect,
  optionsOfKey,
  optionText,
  proxmoxName,
  withOptionText,
} from '../../../../contract/intent/options/guestOptions.ts';
import { codecs, type OptionValue } from '../../../../contract/intent/options/optionCodecs.ts';
import { preservePendingTag } from '../../execution/guestCalls/tags.ts';
import type { CheckResult } from '../findings/checkResult.ts';
import { ipConfigOf, mergeCloudInit, snippetsOf } from './cloudInit.ts';

/** Compares the options of an entry with a configuration, by the option table. */

type Entry = Pick<ParsedDiff, 'kind' | 'payload'>;

/** Returns the value that an entry lists for an option, under any of its names. */
export function listedValue({ kind, payload }: Entry, { field }: GuestOption): OptionValue | undefined {
  switch (field) {
    case 'name':
      return desiredName({ kind, payload }) ?? undefined;
    case 'memory_mib':
      return payload.memory_mib ?? payload.memory;
    case 'cloud_init.user_data':
      return snippetsOf(payload.cloud_init ?? {});
    case 'cloud_init.network':
      return ipConfigOf(payload.cloud_init?.network ?? {});
    default:
      // The payload was parsed with the schema of this option.
      return (
        field.startsWith('cloud_init.')
          ? Reflect.get(payload.cloud_init ?? {}, field.slice('cloud_init.'.length))
          : Reflect.get(payload, field)
      ) as OptionValue | undefined;
  }
}

/** Returns the guest's name, which is the hostname for a container. */
export function desiredName({
  kind,
  payload,
}: {
  readonly kind: GuestKind;
  readonly payload: GuestPayload;
}): string | null {
  return (kind === 'lxc' ? (payload.hostname ?? payload.name) : (payload.name ?? payload.hostname)) ?? null;
}

/** Returns whether a complete entry declares that an option is not set, by omitting it. */
export function isOmitted(entry: Entry, option: GuestOption): boolean {
  const { complete, unmanaged = [] } = entry.payload;
  return (
    complete === true &&
    option.isImplicit !== true &&
    listedValue(entry, option) === undefined &&
    ![option.field, option.key, proxmoxName(option)].some((name) => unmanaged.includes(name))
  );
}

function isReset(entry: Entry, option: GuestOption): boolean {
  if (option.reset === 'never') return false;
  if (entry.payload.reset?.includes(option.field) === true) return true;
  return option.reset !== 'explicit' && isOmitted(entry, option);
}

/** Lists Proxmox's keys by the fields with which an entry sets them. Devices have the same names in both. */
export function formatFields(entry: Entry, keys: readonly string[]): string {
  const names = keys.map((key) => {
    const options = optionsOfKey(entry.kind, key);
    const named = options.filter(
      (option) => listedValue(entry, option) !== undefined || isReset(entry, option),
    );
    return named.map((option) => fieldName(option, entry.payload)).join('/') || (options[0]?.field ?? key);
  });
  return names.join(', ');
}

/** Returns the text that an entry asks for; empty to unset the option, and `null` if the entry leaves it alone. */
function desiredText(entry: Entry, option: GuestOption, config: GuestConfigValues): string | null {
  const value = listedValue(entry, option);
  if (value === undefined && !isReset(entry, option)) return null;
  const resetText = option.reset === 'setDefault' ? defaultText(option) : '';
  const text = value === undefined ? resetText : option.codec.encode(value);
  switch (option.key) {
    case 'description':
      return restoreRedacted(text, config.description) ?? text;
    case 'tags':
      return preservePendingTag(config.tags ?? '', text);
    case 'machine':
      return option.isMainPart === true && keepsMachineVersion(entry, text, config) ? null : text;
    default:
      return entry.payload.complete === true
        ? text
        : mergeCloudInit(option.key, config[option.key], text, entry.payload.cloud_init);
  }
}

/** `pc` and `q35` accept any of their versions. A complete entry does so only for Windows, which Proxmox pins by itself. */
function keepsMachineVersion({ payload }: Entry, desired: string, config: GuestConfigValues): boolean {
  const family = /^pc-(q35)?/.exec(String(fieldValue('qemu', 'machine', config)));
  if (family === null || (family[1] ?? 'pc') !== (desired || 'pc') || payload.reset?.includes('machine'))
    return false;
  return payload.complete !== true || (payload.os_type ?? '').startsWith('w');
}

/** Returns the options that differ from an entry, each with its new text. */
export function changedOptions(entry: Entry, config: GuestConfigValues): Map<GuestOption, string> {
  const changed = new Map<GuestOption, string>();
  for (const option of guestOptions[entry.kind]) {
    const text = desiredText(entry, option, config);
    if (text !== null && !haveSameEffect(option, optionText(option, config), text)) changed.set(option, text);
  }
  return changed;
}

/** Returns the options whose new text has a placeholder in place of a secret. They must not be sent. */
export function redactedOptions(entry: Entry, config: GuestConfigValues): GuestOption[] {
  return guestOptions[entry.kind].filter((option) => {
    const value = listedValue(entry, option);
    const text = value === undefined ? '' : option.codec.encode(value);
    return option.key === 'description'
      ? restoreRedacted(text, config.description) === null
      : isRedacted(text) && text !== optionText(option, config);
  });
}

/** Returns the refusal of one of the {@link redactedOptions}. */
export function toRedactedFinding({ field }: GuestOption): CheckResult {
  return { ...redactedTextRejection, verdict: 'blocked', field };
}

/** Returns the new values of the keys that hold these options. An empty value removes the key. */
export function optionParams(
  texts: Iterable<readonly [GuestOption, string]>,
  config: GuestConfigValues,
): Record<string, string | number> {
  const params: Record<string, string | number> = {};
  for (const [option, text] of texts) {
    const value = withOptionText(option, String(params[option.key] ?? config[option.key] ?? ''), text);
    const isNumeric = option.codec === codecs.number || option.codec === codecs.flag;
    params[option.key] = isNumeric && codecs.number.decode(value) !== null ? Number(value) : value;
  }
  return params;
}

/** Returns the parameters for the options of a new guest, including those that have their default. */
export function newOptionParams(entry: Entry): Record<string, string | number> {
  const listed = guestOptions[entry.kind].flatMap((option) => {
    const value = listedValue(entry, option);
    return value === undefined ? [] : [[option, option.codec.encode(value)] as const];
  });
  return Object.fromEntries(Object.entries(optionParams(listed, {})).filter(([, value]) => value !== ''));
}
