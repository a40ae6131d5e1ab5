import { cdMedium } from '../../../base/cdDrive.ts';
import { busOf } from '../../../base/deviceKeys.ts';
import { volumeOf } from '../../../base/guestDisk.ts';
import { parsePropertyString } from '../../../base/propertyString.ts';
import { plainText, plainTextWithEnd } from '../../../base/text.ts';
import { joinFailedCommands } from '../../../base/withoutCommandLines.ts';
import type { RelatedFailure, SubjectEvidence } from '../../../contract/model/alarms/alarmEvidence.ts';
import { evidenceMessages } from '../../../domain/alarms/evidence/evidenceMessages.ts';
import { excerptLineText } from '../../../domain/alarms/evidence/evidenceText.ts';
import type { PveGet } from '../../../pve/api/reader.ts';
import { parseGuestConfig } from '../../../pve/guestConfig.ts';
import { toLogLine, withoutPrivateKeys } from '../../../pve/journal.ts';
import { statesFailure } from '../../../pve/replicationLog.ts';
import { readLogLines } from '../../../pve/taskLog.ts';
import type { RawRow } from '../../../pve/values.ts';
import { redactSetting } from '../../collect/guestConfigs/compareSettings.ts';
import { lineTemplate } from './lineTemplate.ts';

/** Selects the decisive part of a failed task's log, and the settings that it names. */

export interface TaskLog {
  readonly lines: readonly string[];
  readonly isTruncated: boolean;
}

const linesPerPage = 1_000;
const maxPages = 5;
const maxLines = 8;
const linesBeforeError = 3;
const maxSettings = 3;
const maxLineLength = 400;

/** Reads a task's log up to a limit. Proxmox can only page from the beginning. Rejects with `HttpFailure`. */
export async function readTaskLog(get: PveGet, upid: string): Promise<TaskLog> {
  const lines: string[] = [];
  for (let page = 0; page < maxPages; page += 1) {
    const read = await readLogLines(get, upid, linesPerPage, page * linesPerPage);
    lines.push(...read.slice(0, linesPerPage));
    if (read.length < linesPerPage) return { lines, isTruncated: false };
  }
  return { lines, isTruncated: true };
}

/** Returns the unredacted lines that show why a task has failed. Of a backup job, only the guest's own part counts. */
export function decisiveLines({ lines, isTruncated }: TaskLog, vmid: number | null): string[] {
  const starts = lines.flatMap((line, index) => (/^INFO: Starting Backup of VM \d/.test(line) ? index : []));
  const start = starts.find((index) => lines[index]?.includes(` VM ${vmid} `));
  const end = starts.find((index) => index > (start ?? Number.POSITIVE_INFINITY));
  // A job that fails before or after its guests must not be explained by one of them.
  const lastGuestEnd = lines.findLastIndex((line) =>
    /^INFO: (?:Finished Backup of VM|Failed at) /.test(line),
  );
  const early = lines.filter((line) => line.startsWith(`ERROR: Backup of VM ${vmid} failed`));
  const withoutPart = early.length > 0 ? early : lines.slice(lastGuestEnd + 1);
  const part = start === undefined ? withoutPart : lines.slice(start, end);
  const own = joinFailedCommands(withoutPrivateKeys(part.map((text) => ({ text }))).map(({ text }) => text))
    .map((text) => text.replace(/^\d{4}-\d\d-\d\d \d\d:\d\d:\d\d /, ''))
    .filter((text) => text.trim() !== '' && !/^TASK (?:ERROR|WARNINGS)|^no content$/.test(text))
    // A guest can fail before its part begins, as when it is missing.
    .filter((text) => Number(/^ERROR: Backup of VM (\d+) failed/.exec(text)?.[1] ?? vmid) === Number(vmid));
  const verdict = own.findLastIndex((text) => /^ERROR: Backup of VM \d+ failed/.test(text));
  if (verdict >= 0) {
    // Its reason can have several lines. What follows them is the cleanup, or the end of the job.
    const after = own.findIndex((text, index) => index > verdict && !isError(text));
    return selectTaskLines(after < 0 ? own : own.slice(0, after), verdict);
  }
  if (!isTruncated || end !== undefined) return selectTaskLines(own);
  return [...(own.some(isError) ? selectTaskLines(own) : []), evidenceMessages.taskLogTruncated()];
}

function isError(text: string): boolean {
  return text.startsWith('ERROR: ');
}

/**
 * Selects the end of a log, and the failures before it. Of similar lines, it keeps the last.
 *
 * @param verdict the index of the error that ended a guest's backup, whose lines are the last ones.
 */
function selectTaskLines(texts: readonly string[], verdict?: number): string[] {
  const reason = texts[verdict ?? -1]?.replace(/^.*? failed - /, '');
  // The reason is also logged when it occurs, before the cleanup.
  const occurrence = reason === undefined ? -1 : texts.lastIndexOf(`ERROR: ${reason}`);
  const groups = new Map<string, { text: string; index: number; count: number }>();
  texts.forEach((text, index) => {
    if (index === occurrence) return;
    const template = lineTemplate(text);
    groups.set(template, { text, index, count: (groups.get(template)?.count ?? 0) + 1 });
  });
  const lines = [...groups.values()].sort((a, b) => a.index - b.index);
  const before = (limit: number) => lines.filter(({ index }) => index < limit).slice(-linesBeforeError);
  const ending = lines.filter(({ index }) => index >= (verdict ?? texts.length));
  const errors = lines.filter(({ text }) => isError(text));
  const byImportance = new Set([
    ...ending.slice(0, 2),
    ...ending.slice(-1),
    ...before(occurrence >= 0 ? occurrence : (verdict ?? texts.length)),
    ...errors.slice(0, 1),
    ...errors.slice(-linesBeforeError),
    ...lines.filter(({ text }) => statesFailure(text)).reverse(),
    ...(verdict !== undefined ? [] : errors[0] === undefined ? lines : before(errors[0].index)).toReversed(),
  ]);
  return [...byImportance]
    .slice(0, maxLines)
    .sort((a, b) => a.index - b.index)
    .map(excerptLineText);
}

/** Returns a failure as it may be published. */
export function redactFailure(failure: RelatedFailure): RelatedFailure {
  const redact = (text: string): string => plainTextWithEnd(toLogLine(text), maxLineLength);
  return { ...failure, error: redact(failure.error), lines: failure.lines.map(redact) };
}

/** Returns the settings whose key, volume, bridge, device or hook these lines name. */
export function namedSettings(config: RawRow, lines: readonly string[]): SubjectEvidence['namedSettings'] {
  // A quoted command line names every device of a VM.
  const text = lines
    .map((line) => line.slice(0, maxLineLength).replace(/command '\/usr\/bin\/kvm .*/, ''))
    .join('\n');
  const words = new Set(text.split(/[\s'",=()]+/).flatMap((word) => [word, word.replace(/[:.]$/, '')]));
  const files = new Set([...words].map((word) => word.slice(word.lastIndexOf('/') + 1)));
  const isNamed = (key: string, value: string): boolean => {
    // Other keys, such as `memory`, are also ordinary words.
    if ((/\d$/.test(key) || key === 'rootfs') && words.has(key)) return true;
    const parts = parsePropertyString(value);
    if (/^net\d+$/.test(key)) return words.has(parts.pairs.get('bridge') ?? ' ');
    if (/^(?:hostpci|usb|dev)\d+$/.test(key))
      return [parts.head, ...['host', 'mapping', 'path'].map((part) => parts.pairs.get(part))].some(
        (device) => device != null && (words.has(device) || words.has(`0000:${device}`)),
      );
    if (key !== 'hookscript' && key !== 'rootfs' && busOf(key) === null) return false;
    const volume = volumeOf(parts);
    const isFile = volume.includes('/') && cdMedium(value) !== 'none';
    return (
      (/[:/]/.test(volume) && words.has(volume)) ||
      (isFile && files.has(volume.slice(volume.lastIndexOf('/') + 1)))
    );
  };
  const raw: unknown[] = Array.isArray(config.lxc) ? config.lxc : [];
  const rawOptions = raw.flatMap((row) =>
    Array.isArray(row) ? [[String(row[0]), String(row[1])] as const] : [],
  );
  return [
    ...Object.entries(parseGuestConfig(config).values).filter(([key, value]) => isNamed(key, value)),
    ...rawOptions.filter(([key]) => words.has(key)),
  ]
    .slice(0, maxSettings)
    .map(toSetting);
}

/** Returns a container's bind mounts if its pre-start hook has failed. That hook mounts them, and logs no reason. */
export function suspectBindMounts(
  config: RawRow,
  lines: readonly string[],
): SubjectEvidence['namedSettings'] {
  if (!lines.some((line) => line.includes('lxc.hook.pre-start'))) return [];
  return Object.entries(parseGuestConfig(config).values)
    .filter(([key, value]) => busOf(key) === 'mp' && volumeOf(parsePropertyString(value)).startsWith('/'))
    .slice(0, maxLines)
    .map(toSetting);
}

function toSetting([key, value]: readonly [string, string]): SubjectEvidence['namedSettings'][number] {
  return { key: plainText(key, 60), value: plainText(redactSetting(key, value), 200) };
}
