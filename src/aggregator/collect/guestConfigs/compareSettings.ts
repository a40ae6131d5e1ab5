import { hash } from 'node:crypto';
import { parseFlag } from '../../../base/propertyString.ts';
import { redactFreeText } from '../../../base/redactFreeText.ts';
import {
  hiddenValue,
  isFreeTextKey,
  type SettingChange,
  withoutFreeText,
} from '../../../contract/model/history.ts';
import type { ConfigLogLine, LoggedSetting } from '../../../pve/configLog.ts';
import { isSecretConfigKey } from '../../../pve/guestDetail.ts';
import { maskSecretPatterns } from '../../store/audit/secretText.ts';

/** Finds the changed settings of a guest, and attributes them to the log lines that explain them. */

type Settings = Readonly<Record<string, string>>;

/** A setting that an aggregator changed. The audit journal already has it. */
export interface OwnChange {
  readonly id: string;
  readonly key: string;
  readonly after: string | null;
  /** The Proxmox tokens with which it may have been sent. */
  readonly users: readonly string[];
}

export interface SettingsComparison {
  /** The changes of each log line. `isApplied` is false unless the configuration shows all of them. */
  readonly logged: readonly {
    readonly line: ConfigLogLine;
    readonly settings: SettingChange[];
    readonly isApplied: boolean;
  }[];
  /** The changes that no log line explains. Their user is unknown. */
  readonly unexplained: SettingChange[];
  /** The IDs of the own changes that were recognized. */
  readonly ownIds: readonly string[];
  /** Whether the configuration shows the last request for each setting. */
  readonly isSettled: boolean;
}

const fingerprintPattern = /^\[text [0-9a-f]{8}\]$/;
const maxValueLength = 500;

/** Proxmox maintains these settings itself. */
const internalKeyPattern = /^(?:lock|parent|snap(?:time|state)|vmstate|vmgenid|meta|running.+)$/;

/**
 * Removes the secrets from the value of a setting. Public SSH keys are kept out of the store too. Of free text, only a
 * short hash remains, which is enough to notice a change.
 */
export function redactSetting(key: string, value: string): string {
  if (isSecretConfigKey(key)) return hiddenValue;
  return toComparable(key, maskSecretPatterns(redactFreeText(value)).trimEnd());
}

/** Replaces redacted free text with its hash. Version 0.5.0 stored the text itself. */
export function toComparable(key: string, value: string): string {
  return isFreeTextKey(key) && !fingerprintPattern.test(value)
    ? `[text ${hash('sha256', value).slice(0, 8)}]`
    : value;
}

/** Returns a change as the history stores it. `before` is `undefined` if it is unknown. */
export function toSettingChange(
  key: string,
  before: string | null | undefined,
  after: string | null,
): SettingChange {
  return withoutFreeText({
    key,
    ...(before !== undefined && { before: shorten(before) }),
    after: shorten(after),
  });
}

/**
 * Compares the redacted settings of a guest. A change is attributed only to a line that requested its value.
 *
 * @param before `null` if the old values are unknown.
 * @param after `null` if the guest no longer exists.
 * @param lines the lines that no earlier comparison has used, oldest first.
 */
export function compareSettings(
  before: Settings | null,
  after: Settings | null,
  lines: readonly ConfigLogLine[],
  ownChanges: readonly OwnChange[],
): SettingsComparison {
  const requests = lines.flatMap(({ settings }) => settings);
  const isVisible = (request: LoggedSetting): boolean => {
    const { key, value } = request;
    if (after === null) return false;
    if (value !== undefined) return isRequestedValue(key, value, after[key] ?? null);
    return before === null || before[key] !== after[key];
  };
  const applied = new Map(requests.filter(isVisible).map((request) => [request.key, request]));
  const ownIds: string[] = [];
  const isOwn = (key: string, value: string | null, user: string | null): boolean => {
    const own = ownChanges.find(
      (change) =>
        change.key === key &&
        !ownIds.includes(change.id) &&
        (user === null || change.users.includes(user)) &&
        isRequestedValue(key, change.after, value),
    );
    if (own !== undefined) ownIds.push(own.id);
    return own !== undefined;
  };

  const current = new Map<string, string | null>(Object.entries(before ?? {}));
  const logged = lines.flatMap((line) => {
    let isApplied = true;
    const settings = line.settings.flatMap((request): SettingChange[] => {
      const { key, value, isAmbiguous } = request;
      const isConfirmed = applied.get(key) === request;
      if (internalKeyPattern.test(key) || (!isConfirmed && (isAmbiguous || value === undefined))) return [];
      const from = current.get(key) ?? null;
      const to = isConfirmed ? (after?.[key] ?? null) : value == null ? null : redactSetting(key, value);
      current.set(key, to);
      if (isOwn(key, to, line.user) || (before !== null && from === to && to !== hiddenValue)) return [];
      isApplied &&= isConfirmed;
      return [toSettingChange(key, before === null ? undefined : from, to)];
    });
    return settings.length === 0 ? [] : [{ line, settings, isApplied }];
  });

  const keys = before === null || after === null ? [] : Object.keys({ ...before, ...after }).sort();
  const unlogged = keys.flatMap((key): SettingChange[] => {
    const from = before?.[key] ?? null;
    const to = after?.[key] ?? null;
    return from === to || applied.has(key) || internalKeyPattern.test(key) || isOwn(key, to, null)
      ? []
      : [toSettingChange(key, from, to)];
  });
  const unexplained: SettingChange[] = [];
  for (const change of unlogged) {
    const cause = logged.findLast(
      ({ settings, isApplied }) => isApplied && settings.some((other) => isSideEffect(change, other)),
    );
    (cause?.settings ?? unexplained).push(change);
  }
  const lastRequests = new Map(requests.map((request) => [request.key, request]));
  const isSettled = [...lastRequests.values()].every((request) => request.isAmbiguous || isVisible(request));
  return { logged, unexplained, ownIds, isSettled };
}

/** Whether Proxmox updated the boot order or an unused disk because a device was attached or detached. */
function isSideEffect({ key, before, after }: SettingChange, device: SettingChange): boolean {
  if (key === 'boot') {
    const isListed = (order: SettingChange['before']) => order?.split(/[=;,]/).includes(device.key) === true;
    return isListed(before)
      ? !isListed(after) && device.after === null
      : isListed(after) && device.before === null;
  }
  const volume = (after === null ? device.after : device.before)?.split(',')[0];
  return /^unused\d+$/.test(key) && volume === (after ?? before);
}

/** Whether a stored value is the result of a request. Proxmox sorts options, and adds MAC addresses and volume names. */
function isRequestedValue(key: string, requested: string | null, stored: string | null): boolean {
  if (requested === null || stored === null) return requested === stored;
  if (isSecretConfigKey(key) || isFreeTextKey(key)) return true;
  const value = redactSetting(key, requested);
  if (key === 'tags') return sortedTags(value) === sortedTags(stored);
  const options = normalizeOptions(stored);
  if (!/^(?:net|ide|sata|scsi|virtio|efidisk|tpmstate|mp)\d+$|^rootfs$/.test(key))
    return normalizeOptions(value).sort().join() === options.sort().join();
  return normalizeOptions(value).every((option) => {
    const newVolume = /^(?:file=|volume=)?([\w.-]+:)(?:[\d.]+|cloudinit)$/.exec(option)?.[1];
    if (newVolume !== undefined) return options[0]?.startsWith(newVolume);
    const bare = option.replace(/^(?:file|volume|model|macaddr)=/, '');
    return (
      /^(?:format|import-from|size)=/.test(option) ||
      options.some((other) => other === option || other === bare || other.split('=').includes(bare))
    );
  });
}

/** Proxmox's web interface sends flags as `on` or `no`, which are stored as `1` and `0`. */
function normalizeOptions(value: string): string[] {
  return value
    .toLowerCase()
    .split(',')
    .map((option) =>
      option.replace(/(?<=^|=)\w+$/, (word) => {
        const flag = parseFlag(word);
        return flag === null ? word : String(Number(flag));
      }),
    );
}

function sortedTags(text: string): string {
  return [...new Set(text.toLowerCase().split(/[;, ]+/))].sort().join();
}

function shorten(value: string | null): string | null {
  return value === null || value.length <= maxValueLength ? value : `${value.slice(0, maxValueLength)}…`;
}
