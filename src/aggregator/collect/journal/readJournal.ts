import { HttpFailure } from '../../../http/httpFailure.ts';
import { orNull } from '../../../http/orNull.ts';
import { pveApi } from '../../../pve/api/pveApi.ts';
import type { PveGet } from '../../../pve/api/reader.ts';
import {
  isJournalCursor,
  type JournalLine,
  journalZoneMs,
  parseJournal,
  rebootMarker,
} from '../../../pve/journal.ts';

/**
 * Reads a node's journal backward from a time. That is the only request whose size Proxmox limits. `since` is never
 * sent: with `lastentries` it gives status 200 and an empty body, and after the last entry it gives incomplete JSON.
 */

export interface JournalRequest {
  readonly node: string;
  /** Exclusive, in epoch milliseconds on the node's clock. It is rounded up to seconds. Default: the journal's end. */
  readonly untilMs?: number;
  readonly count: number;
  /** Selects only warnings and errors, which Proxmox VE supports since 9.2.4. */
  readonly onlyWarnings?: boolean;
}

export interface JournalPage {
  /** Oldest first. */
  readonly lines: readonly JournalLine[];
  /** Whether the journal may have earlier entries. */
  readonly hasEarlier: boolean;
  /** The offset of the node's time zone from UTC. */
  readonly zoneMs: number;
}

const timeoutMs = 6_000;
/** An entry can have thousands of lines. */
const maxLinesPerEntry = 20;
const maxZoneMs = 14 * 3_600_000;

/** Returns the last entries before a time. Rejects with `HttpFailure`. */
export async function readJournal(get: PveGet, request: JournalRequest, nowMs: number): Promise<JournalPage> {
  const { node, untilMs, count, onlyWarnings } = request;
  // Proxmox ignores a parameter that is 0, and would then return other entries, or all of them.
  const until = untilMs === undefined ? undefined : Math.max(1, Math.ceil(untilMs / 1000));
  const params = {
    node,
    until,
    lastentries: Math.max(1, count),
    priority: onlyWarnings ? '0..4' : undefined,
  };
  try {
    const rows = await pveApi.journal.readAll(get, params, timeoutMs);
    const entryCount = rows.filter((row) => !isJournalCursor(row) && row !== rebootMarker).length;
    const zoneMs = entryCount === 0 ? 0 : (journalZoneMs(rows) ?? (await readZoneMs(get, node)));
    const shortened = rows.slice(-2 * count - 2).map((row) => row.split('\n', maxLinesPerEntry).join('\n'));
    const lines = parseJournal(shortened, until === undefined ? nowMs + maxZoneMs : until * 1000, zoneMs);
    return { lines, zoneMs, hasEarlier: entryCount >= count };
  } catch (error) {
    if (!(error instanceof HttpFailure && error.code === 'bodyTooLarge') || count < 100) throw error;
    return readJournal(get, { ...request, count: Math.min(99, Math.floor(count / 10)) }, nowMs);
  }
}

async function readZoneMs(get: PveGet, node: string): Promise<number> {
  const { time = null, localtime = null } =
    (await orNull(pveApi.nodeTime.read(get, { node }, timeoutMs))) ?? {};
  return time === null || localtime === null ? 0 : (localtime - time) * 1000;
}
