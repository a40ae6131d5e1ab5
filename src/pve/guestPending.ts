import * as z from 'zod';
import { parsePveRows } from './values.ts';

/** Parses the pending configuration changes of a guest. */

/** A guest's configuration now and after its next start. */
export interface PendingConfig {
  readonly live: Readonly<Record<string, string>>;
  /** The configuration with pending changes applied. */
  readonly next: Readonly<Record<string, string>>;
  /** Lets a write fail if the configuration has changed in the meantime. */
  readonly digest: string | null;
}

const scalar = z.union([z.string(), z.number(), z.boolean()]).transform(String).optional().catch(undefined);
const pendingRow = z.object({
  key: z.string().min(1),
  value: scalar,
  pending: scalar,
  /** 1 or 2 if the key is removed at the next start. */
  delete: scalar,
});

/** Parses `/nodes/{node}/{qemu|lxc}/{vmid}/pending`. Returns `null` if the response is invalid. */
export function parsePending(data: unknown): PendingConfig | null {
  const { rows } = parsePveRows(pendingRow, Array.isArray(data) ? data : []);
  if (rows.length === 0) return null;
  const live: Record<string, string> = {};
  const next: Record<string, string> = {};
  for (const row of rows) {
    if (row.value !== undefined) live[row.key] = row.value;
    const after = row.pending ?? (row.delete === undefined ? row.value : undefined);
    if (after !== undefined) next[row.key] = after;
  }
  const { digest = null } = live;
  delete live.digest;
  delete next.digest;
  return { live, next, digest };
}

/** Returns the keys of the settings that change at the next start. */
export function pendingKeys({ live, next }: Pick<PendingConfig, 'live' | 'next'>): string[] {
  return [...new Set([...Object.keys(live), ...Object.keys(next)])].filter((key) => live[key] !== next[key]);
}
