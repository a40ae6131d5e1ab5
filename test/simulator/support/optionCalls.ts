import type { Row } from './writingClient.ts';

/** Describes the effect of a call on a guest's options, in a form that is equal for a real and a simulated cluster. */

/** A write by a token with the manual's roles, or by an administrator's token. */
export interface OptionCall {
  readonly method: string;
  readonly path: string;
  readonly params: Record<string, string>;
  readonly isAdmin?: boolean;
}

/** What a call did. */
export interface OptionEffect {
  /** `OK`, the task's error, or the status and message of a rejection. */
  readonly result: string;
  /** The changed keys, with `pending ` before those that wait for a start. Null marks a removed key. */
  readonly changes: Record<string, unknown>;
}

/** Returns the path of the guest that a call creates or changes. */
export function affectedGuest({ path, params }: OptionCall): string {
  const [, , node, type, vmid] = path.split('/');
  return `/nodes/${params.target ?? node}/${type}/${params.newid ?? params.vmid ?? vmid}`;
}

/** Formats a rejection on one line. */
export function formatRejection(status: number, { message, errors }: Row): string {
  const details = Object.entries(errors ?? {}).map(([key, text]) => `${key}: ${text}`);
  return `${status} ${details.join(' ') || message}`.replaceAll(/\s+/g, ' ').trim();
}

/** Compares two responses of a guest's `pending` route, ignoring generated values. */
export function changesBetween(before: readonly Row[], after: readonly Row[]): OptionEffect['changes'] {
  const left = toValues(before);
  const right = toValues(after);
  const keys = [...left.keys(), ...right.keys()].filter((key) => left.get(key) !== right.get(key));
  return Object.fromEntries(keys.sort().map((key) => [key, right.get(key) ?? null]));
}

function toValues(rows: readonly Row[]): Map<string, unknown> {
  const values = new Map<string, unknown>();
  const masked = (value: unknown): unknown =>
    typeof value === 'string' ? value.replace(/BC:24:11[:\dA-F]{9}/, 'MAC') : value;
  for (const row of rows) {
    if (/^(?:digest|meta|smbios1|vmgenid)$/.test(String(row.key))) continue;
    values.set(String(row.key), masked(row.value));
    values.set(`pending ${row.key}`, row.delete ? '(deletion)' : masked(row.pending));
  }
  return values;
}
