import { posix } from 'node:path';
import { cdMedium } from '../../../../base/cdDrive.ts';
import { isDiskKey, isNicKey } from '../../../../base/deviceKeys.ts';
import { parseDisk, parseDisks } from '../../../../base/guestDisk.ts';
import { parseFlag, parsePropertyString } from '../../../../base/propertyString.ts';
import { plainText } from '../../../../base/text.ts';
import {
  defaultText,
  guestOptions,
  haveSameEffect,
  optionText,
} from '../../../../contract/intent/options/guestOptions.ts';
import { changeServiceMessages } from '../../facts/changeServiceMessages.ts';
import { type CheckResult, warning } from '../findings/checkResult.ts';
import { settingName } from '../findings/describeSetting.ts';
import { bootDiskOf } from '../settings/bootDisk.ts';
import { findOverridingSnippet } from '../settings/cloudInitData.ts';
import { optionFormats } from '../settings/deviceOptions.ts';
import { displayValue } from '../settings/guestChanges.ts';
import { deviceDefault, isSameDeviceValue, normalizeNic } from '../settings/mergeDevice.ts';
import { optionFindingMessages } from './optionFindingMessages.ts';
import { riskMessages as messages } from './riskMessages.ts';
import {
  bootCandidates,
  type ConfigTransition,
  type RiskRule,
  riskRules,
  type ValueChange,
} from './riskRules.ts';

/**
 * Warns about the changes that can cut a guest off, expose it or keep it from booting. It compares two configurations,
 * so a reset and an explicit value get the same warning.
 *
 * @param options.isClone whether `before` is the fresh copy of a template, which is not in use yet
 */
export function riskFindings(guest: ConfigTransition, { isClone = false } = {}): CheckResult[] {
  const { kind, before, after } = guest;
  const devices = Object.keys({ ...before, ...after }).filter(
    (key) => (isNicKey(key) || isDiskKey(kind, key)) && before[key] !== after[key],
  );
  const changes = [...optionChanges(guest), ...devices.flatMap((key) => deviceOptionChanges(key, guest))];
  const findings: CheckResult[] = changes.flatMap(({ rules, field, ...change }) =>
    rules
      .filter(({ when, includesClones }) => (includesClones || !isClone) && when?.(change, guest) !== false)
      .map(({ code, finding }) => ({
        ...warning(code, finding(forDisplay(change), guest), field),
        setting: settingName(change.key, after[change.key]),
      })),
  );
  for (const key of devices) {
    if (!(key in after))
      findings.push(
        warning('network_device_removed', optionFindingMessages.nicRemoved.finding({ key }), 'nics'),
      );
    else if (!isClone) findings.push(...(key in before ? bootImageFindings : newDeviceFindings)(key, guest));
  }
  return [...new Map(findings.map((finding) => [finding.message, finding])).values()];
}

interface RatedChange extends ValueChange {
  readonly rules: readonly RiskRule[];
  /** The field of the entry that gets the warning. */
  readonly field: string;
}

function forDisplay(change: ValueChange): ValueChange {
  const show = (value: string): string =>
    plainText(displayValue(change.key, value) ?? changeServiceMessages.notSet(), 80);
  return { ...change, before: show(change.before), after: show(change.after) };
}

function optionChanges(guest: ConfigTransition): RatedChange[] {
  return guestOptions[guest.kind].flatMap((option) => {
    const { field, key, risks } = option;
    const before = optionText(option, guest.before) || defaultText(option);
    const after = optionText(option, guest.after) || defaultText(option);
    if (haveSameEffect(option, before, after) || findOverridingSnippet(key, guest.after) !== null) return [];
    return { name: field, field, key, before, after, rules: risks.map((risk) => riskRules[risk]) };
  });
}

/** A complete entry also removes the options that a document cannot set. */
const unknownOption: RiskRule = { code: 'may_not_boot', finding: messages.unknownOption.finding };

function deviceOptionChanges(key: string, { kind, before, after }: ConfigTransition): RatedChange[] {
  if (!(key in before && key in after)) return [];
  const old = normalizeNic(parsePropertyString(before[key] ?? '')).pairs;
  const next = normalizeNic(parsePropertyString(after[key] ?? '')).pairs;
  return [...new Set([...old.keys(), ...next.keys()])]
    .filter((option) => !isSameDeviceValue(key, option, old.get(option), next.get(option)))
    .map((option) => ({
      name: `${key}.${option}`,
      field: isNicKey(key) ? 'nics' : 'disks',
      key,
      before: old.get(option) ?? deviceDefault(key, option) ?? '',
      after: next.get(option) ?? deviceDefault(key, option) ?? '',
      rules: optionFormats(kind, key)[option]?.risks?.map((risk) => riskRules[risk]) ?? [unknownOption],
    }));
}

/** Ejecting an image is harmless if the VM can go on to its disk. */
function bootImageFindings(key: string, { kind, before, after }: ConfigTransition): CheckResult[] {
  const medium = cdMedium(after[key]);
  if (medium === cdMedium(before[key]) || !bootCandidates(before).includes(key)) return [];
  const fallsBack =
    !bootCandidates(after).includes(key) && bootCandidates(after).includes(bootDiskOf(kind, after) ?? '');
  return fallsBack ? [] : [warning('may_not_boot', messages.bootImage.finding({ key }), 'disks')];
}

/** Matches the directories that are meant for additional volumes. Some distributions install services in `/srv`. */
const dataPath = /^\/(?:mnt|media|data|storage|backups?|srv(?!\/(?:www|http|t?ftp)\/))\//;

function mayHideFiles(path: string, config: ConfigTransition['before']): boolean {
  const toDirectory = (text: string): string => posix.join('/', text, '/');
  const directory = toDirectory(path);
  const mounted = parseDisks(config)
    .flatMap(({ options }) => options.get('mp') ?? [])
    .map(toDirectory);
  return (
    !dataPath.test(directory) ||
    mounted.some((other) => other.startsWith(directory) || directory.startsWith(other))
  );
}

function newDeviceFindings(key: string, { before, after }: ConfigTransition): CheckResult[] {
  const value = after[key] ?? '';
  const { pairs } = parsePropertyString(value);
  if (isNicKey(key))
    return parseFlag(pairs.get('link_down')) === true
      ? []
      : [
          warning(
            'may_expose',
            messages.nicAdded.finding({ key, bridge: pairs.get('bridge') ?? 'NAT' }),
            'nics',
          ),
        ];
  const path = pairs.get('mp');
  if (path !== undefined && mayHideFiles(path, before))
    return [warning('may_not_boot', messages.mountHidesFiles.finding({ key, path }), 'disks')];
  if (parseFlag(pairs.get('pre-enrolled-keys')) === true && after.bios === 'ovmf')
    return [warning('may_not_boot', messages.secureBoot.finding({ key }), 'disks')];
  return parseDisk(key, value).role === 'cloudInit'
    ? [warning('may_cut_off', messages.cloudInitAdded.finding({ key }), 'disks')]
    : [];
}
