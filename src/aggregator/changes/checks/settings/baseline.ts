import { busOf, isDiskKey, isNicKey } from '../../../../base/deviceKeys.ts';
import { parsePropertyString } from '../../../../base/propertyString.ts';
import { compareNatural } from '../../../../base/text.ts';
import type { ParsedDiff } from '../../../../contract/intent/diff.ts';
import type { GuestKind, GuestPayload } from '../../../../contract/intent/guestPayload.ts';
import {
  type GuestConfigValues,
  guestOptions,
  haveSameEffect,
  optionText,
  proxmoxName,
} from '../../../../contract/intent/options/guestOptions.ts';
import { pendingTag } from '../../execution/guestCalls/tags.ts';
import { snippetsOf } from './cloudInit.ts';
import { removedOptions } from './deviceResets.ts';
import { displayValue } from './guestChanges.ts';
import { desiredDisks, desiredNics } from './guestParams.ts';
import { listedValue } from './optionChanges.ts';
import { otherSettings } from './otherSettings.ts';

/**
 * The `baseline` of an entry names the settings that its guest had when it was exported. It distinguishes a setting that
 * was added in Proxmox, which is drift, from a field that the user deleted from the entry, which is not.
 */

/** A setting that differs from its default. */
export interface NamedSetting {
  /** Its name in `baseline` and `unmanaged`, such as `cores`, `net1` or `net0.tag`. */
  readonly name: string;
  /** The device or the key in Proxmox that holds it. */
  readonly parent?: string | undefined;
  /** Its name in exports from before it became an option, such as `cpu.flags`. */
  readonly alias?: string;
  /** `null` if it may hold a secret. */
  readonly value: string | null;
}

/** Returns the options, devices, device options and other settings of a configuration. */
export function configSettings(kind: GuestKind, config: GuestConfigValues): NamedSetting[] {
  const options = guestOptions[kind].flatMap((option): NamedSetting[] => {
    const { field, key } = option;
    const text = optionText(option, config);
    if (
      field === 'smbios_uuid' ||
      haveSameEffect(option, text, '') ||
      (key === 'tags' && text === pendingTag)
    )
      return [];
    return [
      {
        name: field,
        parent: key,
        ...(option.isExtended && { alias: proxmoxName(option) }),
        value: option.exported === 'never' ? null : displayValue(key, text),
      },
    ];
  });
  const devices = Object.entries(config).flatMap(([key, text]): NamedSetting[] => {
    if (!isNicKey(key) && !isDiskKey(kind, key) && busOf(key) !== 'unused') return [];
    const { pairs } = parsePropertyString(text);
    return [
      { name: key, value: displayValue(key, text) },
      ...removedOptions({ complete: true }, key, text, '').map((option) => ({
        name: `${key}.${option}`,
        parent: key,
        value: displayValue(key, pairs.get(option) ?? null),
      })),
    ];
  });
  const others = otherSettings(kind, config).map((name) => ({
    name,
    parent: name.split('.')[0],
    value: null,
  }));
  return [...options, ...snippetSettings(config.cicustom), ...devices, ...others];
}

/** An update keeps the snippets that it does not mention, so each is a setting of its own. */
function snippetSettings(cicustom = ''): NamedSetting[] {
  const parent = 'cloud_init.user_data';
  const { pairs } = parsePropertyString(cicustom);
  return ['user', 'network', 'vendor', 'meta']
    .filter((type) => pairs.has(type))
    .map((type) => ({ name: `${parent}.${type}`, parent, value: null }));
}

/** Returns the names of the options, devices and device options that an entry sets. */
export function listedSettings(entry: Pick<ParsedDiff, 'kind' | 'payload'>): string[] {
  const { kind, payload } = entry;
  return [
    ...guestOptions[kind].flatMap((option) => (listedValue(entry, option) === undefined ? [] : option.field)),
    ...snippetSettings(snippetsOf(payload.cloud_init ?? {})).map(({ name }) => name),
    ...(payload.add_tags === undefined ? [] : ['tags']),
    ...[...desiredDisks(kind, payload), ...desiredNics(payload)].flatMap(({ key, options }) => [
      key,
      ...[...parsePropertyString(options).pairs.keys()].map((option) => `${key}.${option}`),
    ]),
  ];
}

/** Returns the `baseline` of an export, which does not repeat its `unmanaged` list. */
export function toBaseline(settings: readonly NamedSetting[], unmanaged: readonly string[]): string[] {
  return except(settings, unmanaged)
    .map(({ name }) => name)
    .sort(compareNatural);
}

/** The fields of an entry that decide what its omitted settings mean. */
export type EntryScope = Pick<GuestPayload, 'baseline' | 'complete' | 'unmanaged' | 'reset'>;

/** Returns the settings that are neither in an entry nor in its baseline. A new device stands for its options. */
export function addedSettings(
  { baseline, complete, unmanaged = [], reset = [] }: EntryScope,
  settings: readonly NamedSetting[],
  listed: readonly string[],
): NamedSetting[] {
  if (baseline === undefined || complete === true) return [];
  const known = new Set([...baseline, ...listed]);
  const added = except(settings, [...unmanaged, ...reset]).filter(({ name }) => !known.has(name));
  return added.filter(({ name }) => !added.some((other) => name.startsWith(`${other.name}.`)));
}

function except(settings: readonly NamedSetting[], names: readonly string[]): NamedSetting[] {
  return settings.filter(
    ({ name, parent = name, alias = name }) => ![name, parent, alias].some((known) => names.includes(known)),
  );
}
