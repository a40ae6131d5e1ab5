import type { ParsedDiff } from '../../../../contract/intent/diff.ts';
import {
  type GuestConfigValues,
  guestOptions,
  optionsOfKey,
} from '../../../../contract/intent/options/guestOptions.ts';
import { advice, type CheckResult, note, warning } from '../findings/checkResult.ts';
import { settingName } from '../findings/describeSetting.ts';
import { findOverridingSnippet } from '../settings/cloudInitData.ts';
import { guestChanges } from '../settings/guestChanges.ts';
import { listedValue } from '../settings/optionChanges.ts';
import { planFindingMessages as messages } from './planFindingMessages.ts';

/** Names the fields that Proxmox stores, but that a cloud-init snippet keeps from reaching the VM. */

const code = 'overridden_by_snippet';

/** Advises on the fields of a new VM, whose snippets may come from its template. */
export function newGuestOverrides(diff: ParsedDiff, config: GuestConfigValues): CheckResult[] {
  const password = diff.payload.password_secret === undefined ? [] : ['cipassword'];
  return describe([...listedKeys(diff, config), ...password], config, advice);
}

/** Warns about the changes that will have no effect, and about the settings that a new snippet overrides. */
export function changedOverrides(before: GuestConfigValues, after: GuestConfigValues): CheckResult[] {
  const keys = Object.keys({ ...before, ...after }).filter((key) => isAffected(key, before, after));
  return describe(keys, after, warning);
}

/** Advises on the fields of an existing VM that already have no effect. */
export function existingOverrides(diff: ParsedDiff, before: GuestConfigValues): CheckResult[] {
  if (before.cicustom === undefined) return [];
  const after = guestChanges(diff, before).config;
  const keys = listedKeys(diff, after).filter((key) => key !== 'name' && !isAffected(key, before, after));
  return describe(keys, after, advice);
}

function isAffected(key: string, before: GuestConfigValues, after: GuestConfigValues): boolean {
  return findOverridingSnippet(key, before) === null ? key in after : before[key] !== after[key];
}

function listedKeys(diff: ParsedDiff, config: GuestConfigValues): string[] {
  return guestOptions[diff.kind]
    .filter((option) => option.key in config && listedValue(diff, option) !== undefined)
    .map(({ key }) => key);
}

function describe(
  keys: readonly string[],
  config: GuestConfigValues,
  toFinding: typeof warning,
): CheckResult[] {
  return keys.flatMap((key) => {
    const snippet = findOverridingSnippet(key, config);
    if (snippet === null) return [];
    // The name still labels the VM in Proxmox.
    if (key === 'name') return note(code, messages.hostNameOverridden.finding(snippet), key);
    const field = key === 'cipassword' ? 'password_secret' : (optionsOfKey('qemu', key)[0]?.field ?? key);
    const message = snippet.type === 'user' ? messages.overriddenByUserSnippet : messages.overriddenBySnippet;
    return { ...toFinding(code, message.finding({ ...snippet, field }), field), setting: settingName(key) };
  });
}
