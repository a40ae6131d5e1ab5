import * as z from 'zod';
import { compareNatural, splitWords } from '../base/text.ts';
import { pveMessages } from './pveMessages.ts';
import { fieldIndexes, type RowValues, valuesOf } from './rowValues.ts';
import {
  pveFlagDefaultFalse,
  pveNumber,
  pveText,
  type RawRow,
  readFlag,
  readNonEmptyText,
  readNumber,
  readSetting,
  readText,
} from './values.ts';

/** Parses the HA resource, group and rule configuration. */

/** A row of `/cluster/ha/resources`. It has only the options that are set, without defaults. */
export interface PveHaResource {
  readonly sid: string;
  readonly type: string | null;
  readonly state: string | null | undefined;
  readonly group: string | null;
  readonly max_restart: number | null | undefined;
  readonly max_relocate: number | null | undefined;
  readonly failback: boolean | null | undefined;
  readonly comment: string | null;
  readonly digest: string | null;
}

const allFields: Record<keyof PveHaResource, true> = {
  sid: true,
  type: true,
  state: true,
  group: true,
  max_restart: true,
  max_relocate: true,
  failback: true,
  comment: true,
  digest: true,
};

/** The fields to read, in their order in {@link RowValues}. */
export const haResourceFields: readonly string[] = Object.keys(allFields);

const column = fieldIndexes(allFields);

export function parseHaResourceValues(row: RowValues): PveHaResource | null {
  const sid = readNonEmptyText(row[column.sid]);
  if (sid === null) return null;
  return {
    sid,
    type: readText(row[column.type]),
    state: readSetting(readText, row[column.state]),
    group: readText(row[column.group]),
    max_restart: readSetting(readNumber, row[column.max_restart]),
    max_relocate: readSetting(readNumber, row[column.max_relocate]),
    failback: readSetting(readFlag, row[column.failback]),
    comment: readText(row[column.comment]),
    digest: readText(row[column.digest]),
  };
}

/** Returns the previous row if the new one is equal to it. */
export function reuseHaResource(row: PveHaResource, previous: PveHaResource | undefined): PveHaResource {
  const isSame =
    previous !== undefined &&
    previous.sid === row.sid &&
    previous.type === row.type &&
    previous.state === row.state &&
    previous.group === row.group &&
    previous.max_restart === row.max_restart &&
    previous.max_relocate === row.max_relocate &&
    previous.failback === row.failback &&
    previous.comment === row.comment &&
    previous.digest === row.digest;
  return isSame ? previous : row;
}

export function pveHaResource(row: RawRow): PveHaResource | null {
  return parseHaResourceValues(valuesOf(row, haResourceFields));
}

/** Row of `/cluster/ha/groups`. */
export const pveHaGroup = z.object({
  group: z.string().min(1),
  nodes: pveText,
  restricted: pveFlagDefaultFalse,
  nofailback: pveFlagDefaultFalse,
  comment: pveText,
  digest: pveText,
});
export type PveHaGroup = z.infer<typeof pveHaGroup>;

const unreadableConflictText = pveMessages.unreadableRuleConflict();

/** Returns a rule's conflict descriptions. A conflict in an unknown format still counts as a conflict. */
function conflictTexts(value: unknown): string[] {
  const reported: readonly unknown[] = Array.isArray(value) ? value : [value];
  const texts = reported.map((text) =>
    typeof text === 'string' && text !== '' ? text : unreadableConflictText,
  );
  return texts.length === 0 ? [unreadableConflictText] : texts;
}

/** The errors that make HA ignore a rule, by field. Errors without a field are listed under `rule`. */
const pveRuleErrors = z
  .unknown()
  .optional()
  .transform((value): Record<string, string[]> => {
    if (value === undefined || value === null) return {};
    if (typeof value !== 'object' || Array.isArray(value)) return { rule: conflictTexts(value) };
    return Object.fromEntries(
      Object.entries(value).map(([field, reported]) => [field, conflictTexts(reported)]),
    );
  });

/** Row of `/cluster/ha/rules`. */
export const pveHaRule = z.object({
  rule: z.string().min(1),
  type: pveText,
  affinity: pveText,
  nodes: pveText,
  resources: pveText,
  strict: pveFlagDefaultFalse,
  disable: pveFlagDefaultFalse,
  comment: pveText,
  order: pveNumber,
  digest: pveText,
  errors: pveRuleErrors,
});
export type PveHaRule = z.infer<typeof pveHaRule>;

/**
 * Parses `pve1:2,pve2` into names and priorities, highest first. The default priority is 0, and an invalid one
 * becomes `null`. The result is sorted because Proxmox returns a group's nodes in random order.
 */
export function parsePrioritizedNodes(text: string | null): { name: string; priority: number | null }[] {
  return splitList(text)
    .map((part) => {
      const colon = part.lastIndexOf(':');
      if (colon === -1) return { name: part, priority: 0 };
      const priority = part.slice(colon + 1);
      return { name: part.slice(0, colon), priority: /^\d+$/.test(priority) ? Number(priority) : null };
    })
    .sort((a, b) => (b.priority ?? 0) - (a.priority ?? 0) || compareNatural(a.name, b.name));
}

/** Splits a Proxmox list at commas, semicolons and whitespace, dropping empty parts. */
export function splitList(text: string | null): string[] {
  return splitWords(text ?? '');
}
