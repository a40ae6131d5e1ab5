import { plainText, splitWords } from '../../base/text.ts';
import { cloudInitSchema, guestPayloadSchema, maxDiskGib } from '../../contract/intent/guestPayload.ts';
import { guestNameSchema } from '../../contract/intent/options/valueSchemas.ts';
import type { InputParser, ParseResult } from '../forms/formFields.ts';
import { draftMessages as messages } from './draftMessages.ts';

/** Parses what the user types for a setting. The limits match the server's validation of a plan. */

const { shape } = guestPayloadSchema;
const maxTags = 64;

/** Lets a parser accept an empty text, which means "not set". */
export function optional<T>(parse: InputParser<T>): InputParser<T | undefined> {
  return (text) => (text.trim() === '' ? { value: undefined } : parse(text));
}

/** Returns a parser for a whole number within limits. */
export function wholeNumber(min: number, max: number): InputParser<number> {
  return (text) => {
    const value = /^\d+$/.test(text.trim()) ? Number(text) : Number.NaN;
    return value >= min && value <= max ? { value } : { error: messages.invalidNumber({ min, max }) };
  };
}

export const parseVmid = wholeNumber(100, 999_999_999);
export const parseCores = wholeNumber(1, 8192);
export const parseVlan = optional(wholeNumber(1, 4094));

/** Parses a guest's name, which must be a DNS name. */
export function parseName(text: string): ParseResult<string> {
  const value = text.trim();
  return guestNameSchema.safeParse(value).success ? { value } : { error: messages.invalidName() };
}

/** Parses a size to MiB. A number without a unit is in GiB. Returns NaN for any other text. */
function toMib(text: string): number {
  const [, amount, enteredUnit = 'G'] = /^(\d+(?:\.\d+)?)\s*(?:([MGT])(?:i?B)?)?$/i.exec(text.trim()) ?? [];
  return Math.round(Number(amount) * 1024 ** 'MGT'.indexOf(enteredUnit.toUpperCase()));
}

/** Parses memory to MiB: `4` for GiB, or `512 MiB`. */
export function parseMemory(text: string): ParseResult<number> {
  const value = toMib(text);
  return shape.memory_mib.safeParse(value).success ? { value } : { error: messages.invalidMemory() };
}

/** Returns a parser for the new size of a disk in GiB: `64`, `1T`, or `+10` for an increase. */
export function diskSize(currentGib: number): InputParser<number> {
  return (text) => {
    const isIncrease = text.trim().startsWith('+');
    const value = toMib(text.trim().replace(/^\+/, '')) / 1024 + (isIncrease ? currentGib : 0);
    if (!(value <= maxDiskGib)) return { error: messages.invalidDiskSize() };
    return value > currentGib ? { value } : { error: messages.diskTooSmall({ size: formatGib(currentGib) }) };
  };
}

/** Parses tags that are separated by spaces, commas or semicolons. */
export function parseTagList(text: string): ParseResult<string[]> {
  const value = [...new Set(splitWords(text))];
  const invalid = value.find((tag) => !shape.tags.safeParse([tag]).success);
  if (invalid !== undefined) return { error: messages.invalidTag({ tag: plainText(invalid, 40) }) };
  return value.length > maxTags ? { error: messages.tooManyTags({ max: maxTags }) } : { value };
}

/** The tags to add to and remove from each guest. */
export interface TagEdit {
  readonly added: readonly string[];
  readonly removed: readonly string[];
}

/**
 * Returns a parser that compares the edited list with the one that was shown, so that tags which the user never saw are
 * kept. `-tag` removes a tag that was not shown.
 */
export function tagEdit(currentTags: readonly string[]): InputParser<TagEdit> {
  return (text) => {
    const words = splitWords(text);
    const removals = words.filter((word) => /^-./.test(word)).map((word) => word.slice(1));
    const listed = words.filter((word) => !/^-./.test(word) && !removals.includes(word));
    const added = parseTagList(listed.filter((tag) => !currentTags.includes(tag)).join(' '));
    const removed = parseTagList(
      [...currentTags.filter((tag) => !listed.includes(tag)), ...removals].join(' '),
    );
    if ('error' in added) return added;
    return 'error' in removed ? removed : { value: { added: added.value, removed: removed.value } };
  };
}

/** The IPv4 configuration of a guest's first interface. `ip` is `dhcp` or an address with its prefix length. */
export interface Address {
  readonly ip: string;
  readonly gw?: string;
}

/** Parses `dhcp`, or an address with its prefix length. */
export function parseAddress(text: string): ParseResult<string> {
  const value = text.trim().toLowerCase();
  const [, host = '', prefix] = /^(.*)\/(\d{1,2})$/.exec(value) ?? [];
  return value === 'dhcp' || (isIpv4(host) && Number(prefix) <= 32)
    ? { value }
    : { error: messages.invalidAddress() };
}

/** Parses an IPv4 address without a prefix length. */
export function parseGateway(text: string): ParseResult<string> {
  return isIpv4(text.trim()) ? { value: text.trim() } : { error: messages.invalidGateway() };
}

function isIpv4(text: string): boolean {
  return /^\d{1,3}(\.\d{1,3}){3}$/.test(text) && text.split('.').every((part) => Number(part) <= 255);
}

/** Parses one SSH public key. */
export function parseSshKey(text: string): ParseResult<string> {
  const value = text.trim();
  return cloudInitSchema.safeParse({ ssh_keys: [value] }).success
    ? { value }
    : { error: messages.invalidKey() };
}

/** Parses the user that cloud-init creates. */
export function parseUser(text: string): ParseResult<string> {
  return /^[\w.@-]{1,64}$/.test(text.trim()) ? { value: text.trim() } : { error: messages.invalidUser() };
}

/** Parses a root password. Spaces at its ends are part of it. */
export function parsePassword(value: string): ParseResult<string> {
  return shape.password.safeParse(value).success ? { value } : { error: messages.invalidPassword() };
}

/** Formats a size in MiB without rounding, because a confirmation must show the exact value. */
export function formatMib(mib: number): string {
  return mib >= 1024 && mib % 256 === 0 ? `${mib / 1024} GiB` : `${mib} MiB`;
}

/** Formats a size in MiB for a field in GiB, without rounding. */
export function gibFieldText(mib: number): string {
  return mib % 256 === 0 ? String(mib / 1024) : `${mib} MiB`;
}

/** Like {@link formatMib}, for a size in GiB. */
export function formatGib(gib: number): string {
  return formatMib(Math.round(gib * 1024));
}
