import { busOf, isDiskKey, isNicKey } from '../../../../base/deviceKeys.ts';
import { compareNatural } from '../../../../base/text.ts';
import { parseDiff } from '../../../../contract/intent/diff.ts';
import type { GuestKind, GuestPayload } from '../../../../contract/intent/guestPayload.ts';
import { fieldsOfOption, mergeFields } from '../../../../contract/intent/options/entryFields.ts';
import {
  type GuestConfigValues,
  guestOptions,
  optionText,
  proxmoxName,
} from '../../../../contract/intent/options/guestOptions.ts';
import type { GuestAddress } from '../../../../pve/api/paths.ts';
import { redactedConfig } from '../../../../pve/guestDetail.ts';
import { fieldFindings } from '../../checks/documentEntries/fieldFindings.ts';
import { isInLine } from '../../checks/documentEntries/resolveEntry.ts';
import { removedOptions } from '../../checks/settings/deviceResets.ts';
import { deviceFindings } from '../../checks/settings/deviceRules.ts';
import { deviceEntry, documentValue } from '../../checks/settings/documentFields.ts';
import { identityFieldOf } from '../../checks/settings/entryIdentity.ts';
import { networkFindings } from '../../checks/settings/networkValidation.ts';
import { otherSettings } from '../../checks/settings/otherSettings.ts';
import type { GuestState } from '../../facts/cluster/guestState.ts';

/** Expresses one guest as the fields of an entry. */

/** The keys of the options that release 0.5.0 exported. Its clients and servers reject the others. */
const releasedKeys: Readonly<Record<GuestKind, RegExp>> = {
  qemu: /^(?:name|cores|memory|onboot|tags|boot|ciuser|cicustom|ipconfig0|searchdomain|nameserver)$/,
  lxc: /^(?:hostname|cores|memory|swap|onboot|tags)$/,
};

/** Returns the fields of a guest's entry, and the names of the settings that they leave out. */
export function exportGuest(
  guest: GuestAddress,
  settings: GuestConfigValues,
  hasAllOptions: boolean,
  hasExtendedOptions = false,
): { fields: Partial<GuestPayload>; unmanaged: string[] } {
  const { kind } = guest;
  const visible = redactedConfig(settings) ?? {};
  const parts: Partial<GuestPayload>[] = [];
  const isTemplate = hasExtendedOptions && settings.template === '1';
  const unmanaged = [
    ...otherSettings(kind, settings).filter((name) => name !== 'template' || !isTemplate),
    ...Object.keys(settings).filter((key) => busOf(key) === 'unused'),
  ];
  const add = (name: string, key: string, fields: Partial<GuestPayload> | null): void => {
    if (fields !== null && visible[key] === settings[key] && survivesPlanning(guest, fields, settings))
      parts.push(fields);
    else unmanaged.push(hasAllOptions ? name : key);
  };
  for (const option of guestOptions[kind]) {
    // The UUID is exported as `identity`.
    const isRedundant = option.field === 'smbios_uuid' || optionText(option, settings) === option.default;
    if (option.isImplicit === true && (isRedundant || !hasExtendedOptions)) continue;
    if (option.isExtended === true && !hasExtendedOptions) {
      if (optionText(option, settings) !== '') unmanaged.push(proxmoxName(option));
      continue;
    }
    const isExported = option.exported !== 'never' && (hasAllOptions || releasedKeys[kind].test(option.key));
    const value = isExported ? documentValue(option, settings) : null;
    if (optionText(option, settings) !== '' || (option.exported === 'always' && value !== null))
      add(option.field, option.key, value === null ? null : fieldsOfOption(option, value));
  }
  for (const [key, value] of Object.entries(settings).sort(([a], [b]) => compareNatural(a, b))) {
    if (!isNicKey(key) && !isDiskKey(kind, key)) continue;
    const device = deviceEntry(key, value);
    add(key, key, device && { [isNicKey(key) ? 'nics' : 'disks']: [device] });
    // The entry of a CD/DVD or cloud-init drive has only its medium.
    if ((device?.iso ?? device?.value) !== undefined)
      unmanaged.push(
        ...removedOptions({ complete: true }, key, value, '').map((option) => `${key}.${option}`),
      );
  }
  const { name, disks, nics, cloud_init: cloudInit, ...options } = mergeFields(parts);
  return {
    fields: {
      name,
      identity: identityFieldOf(settings),
      ...(isTemplate && { make_template: true }),
      ...options,
      disks,
      nics,
      cloud_init: cloudInit,
    },
    unmanaged: [...new Set(unmanaged)].sort(compareNatural),
  };
}

/** Older tools wrote values that a document does not accept, or would write differently. */
function survivesPlanning(
  { kind, vmid, node }: GuestAddress,
  fields: Partial<GuestPayload>,
  settings: GuestState['next'],
): boolean {
  const diff = parseDiff({ op: 'update', kind, payload: { ...fields, vmid, node } }, 0);
  if ('problem' in diff) return false;
  return (
    fieldFindings(diff).length === 0 &&
    deviceFindings(diff).length === 0 &&
    networkFindings(diff).every(({ verdict }) => verdict !== 'blocked') &&
    isInLine(diff, settings)
  );
}
