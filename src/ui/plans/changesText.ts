import { plainText } from '../../base/text.ts';
import type { PlanChange, PlanVerdict } from '../../contract/intent/plan.ts';
import { isSettingFinding } from '../changes/applyConfirmation.ts';
import { changeTextMessages } from '../changes/changeTextMessages.ts';
import { changeText } from '../changes/planText.ts';
import { describeSetting } from '../hardware/guestHardware.ts';
import { previewMessages } from '../preview/previewMessages.ts';
import { fieldChanges } from './fieldChanges.ts';
import { planPageMessages as messages } from './planPageMessages.ts';

/** Formats a short summary of the settings that a plan changes on one guest. */

const maxListedChanges = 6;
const sizeKeys = ['memory', 'swap', 'balloon'];

/** The options that are listed for a new device. For an existing one, all that change are listed. */
const keyOptionPattern = /^(?:ip6?|gw6?|mp)=/;

/** Proxmox stores these sizes in MiB. They are not rounded, because that could hide the change. */
export function withMemoryUnits(change: PlanChange): PlanChange {
  if (!sizeKeys.includes(change.key)) return change;
  const format = (mib: string | null): string | null => {
    if (mib === null || !/^[1-9]\d*$/.test(mib)) return mib;
    return Number(mib) % 1024 === 0 ? `${Number(mib) / 1024} GiB` : `${mib} MiB`;
  };
  return { ...change, before: format(change.before), after: format(change.after) };
}

function tagTexts({ before, after }: PlanChange): string[] {
  const tagsOf = (list: string | null): string[] => (list ?? '').split(/[;, ]+/).filter((tag) => tag !== '');
  const findMissingTags = (list: string | null, tags: string | null): string[] =>
    tagsOf(tags)
      .filter((tag) => !tagsOf(list).includes(tag))
      .map((tag) => plainText(tag, 60));
  return [
    ...findMissingTags(before, after).map((tag) => messages.addTag({ tag })),
    ...findMissingTags(after, before).map((tag) => messages.removeTag({ tag })),
  ];
}

/** Describes a change to the hardware in words, followed by the options that change. */
function hardwareText({ key, before, after }: PlanChange): string | null {
  const next = after === null ? null : describeSetting(key, after);
  if (next === null) return null;
  const old = before === null ? null : describeSetting(key, before);
  const side = (row: typeof next, other: typeof next): string => {
    const shared = [...other.details.split(', '), ''].filter(
      (option) => old !== null || !keyOptionPattern.test(option),
    );
    const options = row.details
      .split(', ')
      .filter((option) => !shared.includes(option) && !option.startsWith('size='));
    return [row.value, ...options, ...(row.warning === undefined ? [] : [row.warning])].join(', ');
  };
  const from = old && side(old, next);
  const to = side(next, old ?? next);
  // Rounding can hide a change, and a pending value comes with an explanation that cannot be parsed.
  return from === to || before?.includes(' (') === true
    ? null
    : changeText({ key: next.device, before: from, after: to });
}

/** Describes the change of one setting. */
export function settingText(change: PlanChange): string {
  const { key, after } = change;
  if (key === 'onboot' && after !== null)
    return after === '1' ? messages.startAtBoot() : messages.noStartAtBoot();
  return (
    (key === 'tags' && tagTexts(change).join(', ')) ||
    (hardwareText(change) ?? changeText(withMemoryUnits(change)))
  );
}

/** Summarizes the fields that a planned change sets. The label of a new guest already shows its name. */
export function changesText(verdict: Pick<PlanVerdict, 'op' | 'kind' | 'changes'>, entry?: object): string {
  const listed = fieldChanges(verdict, entry)
    .filter(({ key }) => verdict.op !== 'create' || (key !== 'name' && key !== 'hostname'))
    .map((change) => changeText(change, 100));
  const count = listed.length - maxListedChanges;
  const moreText = count > 0 ? ` ${changeTextMessages.andMore({ count })}` : '';
  return `${listed.slice(0, maxListedChanges).join(', ')}${moreText}`;
}

/** Lists the fields that a planned change sets. A server before 0.9.0 has no plain names for them. */
export function fieldLines(verdict: PlanVerdict, entry?: object): string[] {
  const settings = verdict.ranked_findings?.filter(isSettingFinding) ?? [];
  return settings.length === 0
    ? fieldChanges(verdict, entry).map((change) => changeText(change, 100))
    : settings.map(({ label, value }) => plainText(previewMessages.labeled({ label, value })));
}
