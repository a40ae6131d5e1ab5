import type { ExplainedFinding } from '../../../../contract/operate/findingCatalog.ts';
import { type CheckResult, note, warning } from '../findings/checkResult.ts';
/** Names what an apply leaves as it is on an existing guest: fields that cannot be compared, and differences that remain. */

import { busOf, isDiskKey, isNicKey } from '../../../../base/deviceKeys.ts';
import { formatBytes } from '../../../../base/format.ts';
import { parseDisk, sizeGibOf } from '../../../../base/guestDisk.ts';
import { plainText } from '../../../../base/text.ts';
import type { ParsedDiff } from '../../../../contract/intent/diff.ts';
import {
  type GuestConfigValues,
  guestOptions,
  haveSameEffect,
  optionOfField,
  optionText,
} from '../../../../contract/intent/options/guestOptions.ts';
import { reasonCodes } from '../../../../contract/intent/reasonCodes.ts';
import { importedImage, isFirmwareDisk } from '../../execution/guestCalls/devices.ts';
import { addedSettings, configSettings, listedSettings, type NamedSetting } from '../settings/baseline.ts';
import { bootDiskOf } from '../settings/bootDisk.ts';
import { changeableOptions, hasSize } from '../settings/existingDisk.ts';
import { desiredDisks, isClone } from '../settings/guestParams.ts';
import { mergeDisk } from '../settings/mergeDevice.ts';
import { isOmitted } from '../settings/optionChanges.ts';
import { otherSettings } from '../settings/otherSettings.ts';
import { sourceFields } from '../settings/toUpdate.ts';
import { optionFindingMessages as messages } from './optionFindingMessages.ts';
import { existingOverrides } from './overrideFindings.ts';
import { setupMessages } from './setupMessages.ts';

/**
 * @param entry the entry as it was written
 * @param update the same entry as an update of its guest
 */
export function unappliedFindings(
  entry: ParsedDiff,
  update: ParsedDiff,
  settings: GuestConfigValues,
): CheckResult[] {
  return [
    ...uncomparedFindings(entry, settings),
    ...diskDifferences(entry, settings),
    ...unlistedFindings(update, settings),
    ...addedFindings(update, settings),
    ...existingOverrides(update, settings),
  ];
}

/** Names the settings that are neither in an entry nor in its baseline. */
export function addedFindings(update: ParsedDiff, settings: GuestConfigValues): CheckResult[] {
  if (update.payload.baseline === undefined) return [];
  return addedSettings(update.payload, configSettings(update.kind, settings), listedSettings(update)).map(
    addedFinding,
  );
}

/** Returns the warning about a setting that was added since the export, and that an apply keeps. */
export function addedFinding({ name, value }: NamedSetting): CheckResult {
  const setting = value === null ? name : `${name} (${plainText(value, 100)})`;
  return warning(reasonCodes.driftRemains, messages.addedSinceExport.finding({ setting, name }), 'baseline');
}

/** Names the fields that describe only the creation, and the guest's settings on which the entry is silent. */
export function uncomparedNames(
  entry: ParsedDiff,
  update: ParsedDiff,
  settings: GuestConfigValues,
): string[] {
  const { complete, unmanaged = [], reset = [] } = update.payload;
  const listed = new Set([
    ...listedSettings(update),
    ...reset,
    ...(entry.payload.make_template === true ? ['template'] : []),
  ]);
  const omitted = configSettings(update.kind, settings).filter(
    ({ name, parent = '' }) =>
      !listed.has(name) && name !== 'template' && !isNicKey(parent) && !isDiskKey(update.kind, parent),
  );
  const names = [
    ...unmanaged.filter((name) => !listed.has(name)),
    ...omitted
      .map(({ name }) => name)
      .filter((name) => complete !== true || optionOfField(update.kind, name)?.isImplicit),
  ];
  return [
    ...new Set([
      ...creationOnlyFields(entry, settings),
      ...names.map((name) => (name === 'cipassword' ? 'password_secret' : name)),
    ]),
  ];
}

function creationOnlyFields(
  { op, kind, payload, isTemplatePinned }: ParsedDiff,
  settings: GuestConfigValues,
): string[] {
  const fields: string[] = [];
  if (op === 'create')
    fields.push(...([...sourceFields, 'rootfs'] as const).filter((field) => payload[field] !== undefined));
  if (desiredDisks(kind, payload).some((disk) => importedImage(disk) !== undefined && disk.key in settings))
    fields.push('import_from');
  return fields.map((field) => (isTemplatePinned && field === 'template_vmid' ? 'template' : field));
}

function uncomparedFindings(entry: ParsedDiff, settings: GuestConfigValues): CheckResult[] {
  const { op, kind, payload } = entry;
  const { vmid } = payload;
  const findings: CheckResult[] = [];
  const fields = creationOnlyFields(entry, settings);
  if (kind === 'qemu' && payload.password_secret !== undefined && settings.cipassword === undefined)
    findings.push(
      warning(reasonCodes.driftRemains, setupMessages.loginNotSet.finding({ vmid }), 'password_secret'),
    );
  if (payload.make_template === true && settings.template !== '1')
    findings.push(
      warning(
        reasonCodes.driftRemains,
        setupMessages.notConverted.finding({ vmid, program: kind === 'lxc' ? 'pct' : 'qm' }),
        'make_template',
      ),
    );
  if (fields.length > 0)
    findings.push(note('not_compared', messages.creationOnly.finding({ fields: fields.join(', ') })));
  if (op === 'create' && kind === 'lxc' && payload.cloud_init !== undefined)
    findings.push(warning('not_compared', messages.containerKeysNotCompared.finding(), 'cloud_init'));
  return findings;
}

function diskDifferences({ op, kind, payload }: ParsedDiff, settings: GuestConfigValues): CheckResult[] {
  const findings: CheckResult[] = [];
  const remains = (finding: ExplainedFinding, field: string): number =>
    findings.push(warning(reasonCodes.driftRemains, finding, field));
  const checkStorage = (key: string, desired: string | null | undefined, field: string): void => {
    const { storage } = parseDisk(key, settings[key] ?? '');
    if (storage !== null && desired != null && storage !== desired)
      remains(messages.otherStorage.finding({ key, storage, desired }), field);
  };
  const listed = desiredDisks(kind, payload).filter(({ key }) => key in settings);
  for (const disk of listed) {
    const { key, source } = disk;
    const live = settings[key] ?? '';
    if (source?.kind !== 'new') continue;
    const size = sizeGibOf(parseDisk(key, live)) ?? 0;
    if (
      source.image !== undefined &&
      source.sizeGib !== null &&
      size > source.sizeGib &&
      !hasSize(size, source.sizeGib)
    )
      remains(messages.largerThanListed.finding({ key, size: formatBytes(size * 1024 ** 3) }), 'disks');
    if (op !== 'create') continue;
    if (source.isDefault || isFirmwareDisk(key))
      checkStorage(key, source.storage, source.isDefault ? 'storage' : 'disks');
    if (isFirmwareDisk(key) && mergeDisk(key, live, changeableOptions(disk.options)) !== live)
      remains(messages.firmwareDiskDiffers.finding({ key }), 'disks');
  }
  const firstDisk =
    op === 'create' && (kind === 'lxc' || isClone(payload)) ? bootDiskOf(kind, settings) : undefined;
  if (
    firstDisk !== undefined &&
    payload.rootfs === undefined &&
    !listed.some(({ key, source }) => key === firstDisk && source !== null)
  )
    checkStorage(firstDisk, payload.storage, 'storage');
  return findings;
}

/** Names what a guest has beyond its complete entry, and keeps. */
export function unlistedFindings(update: ParsedDiff, settings: GuestConfigValues): CheckResult[] {
  const { kind, payload } = update;
  if (payload.complete !== true) return [];
  const known = new Set([
    'rootfs',
    'name',
    ...(payload.unmanaged ?? []),
    ...(payload.reset ?? []),
    ...desiredDisks(kind, payload).map(({ key }) => key),
  ]);
  const disks = Object.keys(settings).filter((key) => isDiskKey(kind, key));
  const keptOptions = guestOptions[kind].filter(
    (option) =>
      (option.reset === 'explicit' || option.reset === 'never') &&
      isOmitted(update, option) &&
      !haveSameEffect(option, optionText(option, settings), ''),
  );
  const others = otherSettings(kind, settings).filter((name) => !known.has(name.split('.')[0] ?? ''));
  const report = (names: readonly string[], describe: typeof messages.unlistedDisk): CheckResult[] =>
    names
      .filter((name) => !known.has(name))
      .map((name) => warning(reasonCodes.driftRemains, describe.finding({ name }), 'complete'));
  return [
    ...report(disks, messages.unlistedDisk),
    ...report(
      Object.keys(settings).filter((key) => busOf(key) === 'unused'),
      messages.unlistedVolume,
    ),
    ...report(
      keptOptions.map(({ field }) => field),
      messages.unlistedOption,
    ),
    ...report(others, messages.unlistedSetting),
  ];
}
