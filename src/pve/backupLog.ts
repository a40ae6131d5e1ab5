import { redactText } from '../base/redact.ts';
import { plainText } from '../base/text.ts';
import { type BackupSelection, parseVzdumpSelection } from './backupSelection.ts';
import { pveTaskLogLine } from './tasks.ts';
import { parsePveRows } from './values.ts';

/** The selection and the results of a backup job. */
export interface BackupLog {
  /** `null` if the job ended before it started any backup. */
  readonly selection: BackupSelection | null;
  /** The processed guests by VMID, each with its error, or `null` if the backup succeeded. */
  readonly guests: ReadonlyMap<number, string | null>;
}

const jobStartPrefix = 'INFO: starting new backup job: vzdump ';

/** Each guest produces about a hundred lines. */
const linesPerCall = 5_000;
const maxLines = 200_000;

/**
 * Reads the log of a `vzdump` task, which is the only record of a job's guests. The log calls containers "VM" too.
 * Resolves to `null` if the log is too long or has an unexpected format. Rejects if `get` does.
 */
export async function readBackupLog(
  get: (path: string) => Promise<unknown>,
  { node, upid }: { readonly node: string; readonly upid: string },
): Promise<BackupLog | null> {
  const path = `/nodes/${encodeURIComponent(node)}/tasks/${encodeURIComponent(upid)}/log`;
  const guests = new Map<number, string | null>();
  let selection: BackupSelection | null = null;
  for (let start = 0; start < maxLines; start += linesPerCall) {
    const rows = await get(`${path}?start=${start}&limit=${linesPerCall}`);
    if (!Array.isArray(rows)) return null;
    for (const { t } of parsePveRows(pveTaskLogLine, rows).rows) {
      if (t?.startsWith(jobStartPrefix) === true)
        selection ??= parseVzdumpSelection(t.slice(jobStartPrefix.length));
      const saved = /^INFO: Finished Backup of VM (\d+)/.exec(t ?? '');
      if (saved !== null) guests.set(Number(saved[1]), null);
      const failed = /^ERROR: Backup of VM (\d+) failed - (.*)/.exec(t ?? '');
      if (failed !== null) guests.set(Number(failed[1]), plainText(redactText(failed[2] ?? ''), 200));
    }
    if (rows.length < linesPerCall) return { selection, guests };
  }
  return null;
}
