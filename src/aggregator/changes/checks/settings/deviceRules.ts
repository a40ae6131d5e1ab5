import { isDiskKey, isNicKey } from '../../../../base/deviceKeys.ts';
import type { ParsedDiff } from '../../../../contract/intent/diff.ts';
import { reasonCodes } from '../../../../contract/intent/reasonCodes.ts';
import type { DesiredDevice } from '../../execution/guestCalls/devices.ts';
import { importedImage } from '../../execution/guestCalls/devices.ts';
import { guestSettingMessages } from '../../execution/guestCalls/guestSettingMessages.ts';
import type { CheckResult } from '../findings/checkResult.ts';
import { optionFormats } from './deviceOptions.ts';
import { desiredDisks, desiredNics, desiredRoot } from './guestParams.ts';
import { nicModels } from './mergeDevice.ts';

/** Validates the names and options of the disks and network interfaces in a payload. */

type Kind = 'qemu' | 'lxc';

/**
 * Validates the disks and network interfaces of a payload. A device's key becomes the name of a Proxmox parameter, so
 * the resolved key is checked, whichever field it came from. Otherwise, a payload could set any parameter, including
 * `delete`.
 */
export function deviceFindings({ kind, payload }: Pick<ParsedDiff, 'kind' | 'payload'>): CheckResult[] {
  const findings: CheckResult[] = [];
  const blocked = (code: string, message: string, field: string): void => {
    findings.push({ code, verdict: 'blocked', message, field });
  };
  const seen = new Set<string>();
  if (payload.iso !== undefined && kind === 'qemu') seen.add('ide2');
  const validate = ({ key, value, ignored, source }: DesiredDevice, field: 'disks' | 'nics'): void => {
    if (field === 'disks' ? !isDiskKey(kind, key) : !isNicKey(key)) {
      blocked(reasonCodes.deviceUnsupported, invalidKeyMessage(kind, field, truncate(key)), field);
      return;
    }
    if (seen.has(key)) blocked(reasonCodes.duplicateDevice, guestSettingMessages.duplicate({ key }), field);
    seen.add(key);
    const formats = optionFormats(kind, key);
    for (const name of ignored)
      blocked(
        'field_not_applied',
        guestSettingMessages.optionIgnored({ key, option: truncate(name) }),
        field,
      );
    const seenNames = new Set<string>();
    for (const [index, part] of value.split(',').entries()) {
      // The schema has validated `import_from`.
      if (index === 1 && importedImage({ source }) !== undefined) continue;
      const equals = part.indexOf('=');
      const name = equals > 0 ? part.slice(0, equals) : part;
      const format = Object.hasOwn(formats, name) ? formats[name] : undefined;
      if (equals <= 0) {
        // Only the first part may be unnamed: the volume of a disk, or the model of a VM's network interface.
        if (index === 0 && kind === 'qemu' && field === 'nics' && part !== '' && !nicModels.includes(part))
          blocked(
            'device_option_unknown',
            guestSettingMessages.unknownModel({ key, model: truncate(part), models: nicModels.join(', ') }),
            field,
          );
        else if ((index > 0 || (kind === 'lxc' && field === 'nics')) && value !== '')
          blocked(
            'device_option_unknown',
            guestSettingMessages.notAnOption({ key, text: truncate(part) }),
            field,
          );
      } else if (format === undefined)
        blocked(
          'device_option_unknown',
          name === 'import-from'
            ? guestSettingMessages.rawImport({ key })
            : guestSettingMessages.unknownOption({ key, option: truncate(name) }),
          field,
        );
      else if (equals === part.length - 1)
        blocked('device_option_invalid', guestSettingMessages.emptyOption({ key, option: name }), field);
      else if (!format.accepts(part.slice(equals + 1)))
        blocked(
          'device_option_invalid',
          guestSettingMessages.invalidOption({
            key,
            text: truncate(part),
            option: name,
            expected: format.expected,
          }),
          field,
        );
      for (const option of optionsSetBy(name, equals > 0, field)) {
        if (seenNames.has(option))
          blocked('device_option_unknown', guestSettingMessages.duplicateOption({ key, option }), field);
        seenNames.add(option);
      }
    }
  };
  const root = kind === 'lxc' ? desiredRoot(payload) : null;
  if (root !== null) validate(root, 'disks');
  for (const disk of desiredDisks(kind, payload)) validate(disk, 'disks');
  for (const nic of desiredNics(payload)) validate(nic, 'nics');
  return findings;
}

/** Returns the options that one part of a value sets. For example, `virtio=MAC` sets the model and the address. */
function optionsSetBy(name: string, isNamed: boolean, field: 'disks' | 'nics'): readonly string[] {
  if (field === 'disks') return [!isNamed || name === 'file' ? 'volume' : name];
  if (!nicModels.includes(name)) return [name];
  return isNamed ? ['model', 'macaddr'] : ['model'];
}

function invalidKeyMessage(kind: Kind, field: 'disks' | 'nics', key: string): string {
  if (field === 'nics') return guestSettingMessages.notNetworkDevice({ key });
  return kind === 'qemu'
    ? guestSettingMessages.notVmDisk({ key })
    : guestSettingMessages.notContainerVolume({ key });
}

/** Truncates user input for use in a message. */
function truncate(text: string): string {
  return text.length <= 40 ? text : `${text.slice(0, 39)}…`;
}
