import { redactText } from '../base/redact.ts';
import { plainText } from '../base/text.ts';
import { type BackupChoice, choiceOfArguments } from './backupChoice.ts';
import { pveTaskLogLine } from './tasks.ts';
import { parsePveRows } from './values.ts';

/** What a backup job was to do, and did. */
export interface BackupLog {
  /** `null` when it ended before it began to work. */
  readonly choice: BackupChoice | null;
  /** The guests that it got to, by VMID: why it failed, or `null` when it was saved. */
  readonly guests: ReadonlyMap<number, string | null>;
}

const firstWords = 'INFO: starting new backup job: vzdump ';

/** A guest takes about a hundred lines. */
const linesPerCall = 5_000;
const mostLines = 200_000;

/**
 * Reads the log of a `vzdump` task, which alone names the guests of a job. Containers are called VM there too. Resolves with `null`
 * when it is too long or has another form; rejects as `get` does.
 */
export async function readBackupLog(
  get: (path: string) => Promise<unknown>,
  { node, upid }: { readonly node: string; readonly upid: string },
): Promise<BackupLog | null> {
  const path = `/nodes/${encodeURIComponent(node)}/tasks/${encodeURIComponent(upid)}/log`;
  const guests = new Map<number, string | null>();
  let choice: BackupChoice | null = null;
  for (let start = 0; start < mostLines; start += linesPerCall) {
    const rows = await get(`${path}?start=${start}&limit=${linesPerCall}`);
    if (!Array.isArray(rows)) return null;
    for (const { t } of parsePveRows(pveTaskLogLine, rows).rows) {
      if (t?.startsWith(firstWords) === true) choice ??= choiceOfArguments(t.slice(firstWords.length));
      const saved = /^INFO: Finished Backup of VM (\d+)/.exec(t ?? '');
      if (saved !== null) guests.set(Number(saved[1]), null);
      const failed = /^ERROR: Backup of VM (\d+) failed - (.*)/.exec(t ?? '');
      if (failed !== null) guests.set(Number(failed[1]), plainText(redactText(failed[2] ?? ''), 200));
    }
    if (rows.length < linesPerCall) return { choice, guests };
  }
  return null;
}
