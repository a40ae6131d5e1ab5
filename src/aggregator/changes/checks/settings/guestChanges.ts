import { isDiskKey, isNicKey } from '../../../../base/deviceKeys.ts';
import { redactText } from '../../../../base/redact.ts';
import { redactFreeText } from '../../../../base/redactFreeText.ts';
import { mapEncodedSmbios } from '../../../../base/smbios.ts';
import type { ParsedDiff } from '../../../../contract/intent/diff.ts';
import type { GuestKind } from '../../../../contract/intent/guestPayload.ts';
import {
  fieldValue,
  type GuestConfigValues,
  optionValue,
} from '../../../../contract/intent/options/guestOptions.ts';
import { decodeSshKeys } from '../../../../contract/intent/options/optionCodecs.ts';
import type { PlanChange } from '../../../../contract/intent/plan.ts';
import type { PveParams } from '../../../../pve/pveClient.ts';
import { guestSettingMessages } from '../../execution/guestCalls/guestSettingMessages.ts';
import type { CheckResult } from '../findings/checkResult.ts';
import { removedNics, removedOptions, withoutOptions } from './deviceResets.ts';
import { duplicateDeviceFindings } from './duplicateDevices.ts';
import { changeableOptions, planDiskChange, withMedium } from './existingDisk.ts';
import { desiredDisks, desiredNics, newNicValue } from './guestParams.ts';
import { mergeDisk, mergeNic } from './mergeDevice.ts';
import { changedOptions, optionParams, redactedOptions, toRedactedFinding } from './optionChanges.ts';
import type { GuestSize } from './preparedChange.ts';

/** Computes the difference between the desired and the actual configuration of a guest. */

/** The effect of an update on a configuration. */
export interface GuestChanges {
  readonly changes: readonly PlanChange[];
  /** Parameters of the configuration PUT, without digest. */
  readonly params: PveParams;
  /** Disks to enlarge, with their new size in GiB. */
  readonly resized: ReadonlyMap<string, number>;
  /** Settings to remove. */
  readonly cleared: readonly string[];
  /** The whole configuration afterward. */
  readonly config: GuestConfigValues;
  /** Requested changes that a configuration update cannot make. */
  readonly findings: readonly CheckResult[];
}

/** Compares an entry with a configuration. What the entry neither lists nor resets stays as it is, unless it is complete. */
export function guestChanges(
  diff: Pick<ParsedDiff, 'kind' | 'payload'>,
  live: GuestConfigValues,
): GuestChanges {
  const { kind } = diff;
  const options = [...changedOptions(diff, live)];
  const devices = deviceChanges(diff, live);
  const values = {
    ...optionParams(
      options.filter(([{ applies }]) => applies !== 'creation'),
      live,
    ),
    ...devices.values,
  };
  const changes: PlanChange[] = [];
  const params: Record<string, string | number> = {};
  const cleared: string[] = [];
  const config = { ...live };
  const redacted = redactedOptions(diff, live);
  for (const [key, value] of Object.entries(values)) {
    const sizeGib = devices.resized.get(key);
    const after = sizeGib === undefined ? String(value) : mergeDisk(key, String(value), `size=${sizeGib}G`);
    if (after === live[key]) continue;
    changes.push({ key, before: displayValue(key, live[key] ?? null), after: displayValue(key, after) });
    config[key] = after;
    if (value === '') cleared.push(key);
    else if (value !== live[key] && !redacted.some((option) => option.key === key)) params[key] = value;
  }
  for (const key of cleared) delete config[key];
  const findings = [
    ...devices.findings,
    ...duplicateDeviceFindings(kind, config),
    ...redacted.map(toRedactedFinding),
  ];
  for (const [option] of options.filter(([{ applies }]) => applies === 'creation')) {
    const { field } = option;
    const suggestion = String(optionValue(option, live));
    findings.push({
      code: 'field_not_changeable',
      verdict: 'blocked',
      message: guestSettingMessages.fixedOption({ field, live: suggestion }),
      field,
      suggestion,
    });
  }
  return { changes, findings, params, resized: devices.resized, cleared, config };
}

/** Returns the values that devices will have before any is resized. That of a removed network device is empty. */
function deviceChanges({ kind, payload }: Pick<ParsedDiff, 'kind' | 'payload'>, live: GuestConfigValues) {
  const values: Record<string, string> = {};
  const resized = new Map<string, number>();
  const findings: CheckResult[] = [];
  const nics = desiredNics(payload);
  const disks = desiredDisks(kind, payload);
  for (const nic of nics) {
    const before = live[nic.key];
    values[nic.key] = before === undefined ? newNicValue(kind, nic) : mergeNic(before, nic.value);
  }
  for (const disk of disks) {
    const { key, source } = disk;
    const before = live[key];
    if (before === undefined) {
      if (disk.value !== '') values[key] = disk.value;
      if (source?.kind === 'new' && source.image !== undefined && source.sizeGib !== null)
        resized.set(key, source.sizeGib);
      continue;
    }
    const drive = withMedium(before, disk);
    const plan = planDiskChange(disk, drive);
    findings.push(...plan.findings);
    if (plan.newSizeGib !== null) resized.set(key, plan.newSizeGib);
    values[key] = mergeDisk(key, drive, changeableOptions(disk.options));
  }
  if (payload.complete !== true && payload.reset === undefined) return { values, resized, findings };
  for (const [key, before] of Object.entries(live)) {
    if (!isNicKey(key) && !isDiskKey(kind, key)) continue;
    const listed = [...nics, ...disks].find((device) => device.key === key);
    values[key] = withoutOptions(
      values[key] ?? before,
      removedOptions(payload, key, before, listed?.options),
    );
  }
  for (const key of removedNics(payload, live)) values[key] = '';
  return { values, resized, findings };
}

/** Returns the memory and vCPUs that a configuration gives a guest. */
export function guestSize(kind: GuestKind, params: PveParams): GuestSize {
  const config = Object.fromEntries(Object.entries(params).map(([key, value]) => [key, String(value)]));
  const count = (field: 'memory_mib' | 'sockets' | 'cores'): number =>
    Number(fieldValue(kind, field, config) ?? Number.NaN);
  return {
    memoryBytes: count('memory_mib') * 1024 ** 2,
    vcpus: kind === 'qemu' ? count('sockets') * count('cores') : null,
  };
}

/** Matches snippet references, which contain no secrets, unlike inline user data. */
const snippetReferencePattern = /^(\w+=)?[\w.-]+:snippets\/[^\s,]+(,\w+=[\w.-]+:snippets\/[^\s,]+)*$/;

/** Formats a setting for display, with secrets removed. */
export function displayValue(key: string, value: string | null): string | null {
  if (value === null || value === '') return null;
  if (key === 'cipassword' || key === 'password') return guestSettingMessages.hiddenPassword();
  if (key === 'cicustom' && !snippetReferencePattern.test(value))
    return guestSettingMessages.hiddenUserData();
  if (key === 'entrypoint') return value.replace(/\s.*/, ' …');
  if (key === 'env')
    return value
      .split('\0')
      .map((variable) => `${variable.split('=')[0]}=…`)
      .join(' ');
  if (key === 'smbios1') return redactText(mapEncodedSmbios(value, redactText));
  if (key === 'description') return redactFreeText(value);
  return redactText(key === 'sshkeys' ? decodeSshKeys(value) : value);
}

/** Returns the parameters of a new guest as the changes of a plan. */
export function changesOf(params: PveParams): PlanChange[] {
  return Object.entries(params).map(([key, value]) => ({
    key,
    before: null,
    after: displayValue(key, String(value)),
  }));
}
