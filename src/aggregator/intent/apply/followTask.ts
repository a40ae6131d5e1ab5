import { type Clock, delay } from '../../../base/clock.ts';
import { plainText } from '../../../base/text.ts';
import { HttpFailure } from '../../../http/httpFailure.ts';
import { type PveTaskLogLine, pveTaskLogLine, pveTaskStatus } from '../../../pve/tasks.ts';
import { parsePveRows } from '../../../pve/values.ts';
import type { ClusterApi } from '../intentCluster.ts';

/**
 * How a Proxmox task ended. `abandoned`: its worker died, and Proxmox itself does not know how far it came. `unknown`: it could
 * not be followed to its end.
 */
export type TaskEnd =
  | { readonly state: 'ok'; readonly warnings: number }
  | { readonly state: 'abandoned'; readonly message: string }
  | { readonly state: 'failed'; readonly message: string }
  | { readonly state: 'unknown'; readonly message: string };

/** The node in a UPID: `UPID:node:pid:pstart:starttime:type:id:user:`. `null` for anything else. */
export function nodeOfUpid(upid: unknown): string | null {
  const match = typeof upid === 'string' ? /^UPID:([A-Za-z0-9][A-Za-z0-9.-]*):/.exec(upid) : null;
  return match?.[1] ?? null;
}

export interface FollowOptions {
  readonly clock: Clock;
  /** Pause between looks, milliseconds. */
  readonly pauseMs: number;
  /** Gives up after so long without any answer, milliseconds. */
  readonly patienceMs: number;
  /** Called after each look with the share that is done, where the log reports one. */
  readonly onLook?: (progress: number | null) => void | Promise<void>;
  /** Ends the following early; the task goes on in Proxmox. */
  readonly isStopped?: () => boolean;
}

/**
 * Follows a task to its end. A node that does not answer is asked again, because the task goes on without us; only after
 * `patienceMs` without an answer the end counts as unknown.
 */
export async function followTask(api: ClusterApi, upid: string, options: FollowOptions): Promise<TaskEnd> {
  const node = nodeOfUpid(upid);
  if (node === null)
    return { state: 'unknown', message: `Proxmox named no task (${plainText(String(upid), 80)})` };
  const path = `/nodes/${encodeURIComponent(node)}/tasks/${encodeURIComponent(upid)}`;
  let lastAnswerMs = options.clock.monotonicMs();
  let why = '';
  for (;;) {
    try {
      const parsed = pveTaskStatus.safeParse(await api.get(`${path}/status`));
      lastAnswerMs = options.clock.monotonicMs();
      if (parsed.success && parsed.data.status === 'stopped')
        return await withReason(api, path, toEnd(parsed.data.exitstatus));
      await options.onLook?.(await progressOf(api, path));
    } catch (error) {
      why = error instanceof HttpFailure ? error.message : 'unexpected failure';
      if (options.clock.monotonicMs() - lastAnswerMs >= options.patienceMs)
        return { state: 'unknown', message: `its task could not be followed: ${why}` };
      await options.onLook?.(null);
    }
    if (options.isStopped?.() === true)
      return { state: 'unknown', message: 'this server stopped following it' };
    await delay(options.clock, options.pauseMs);
  }
}

/** What Proxmox says of a task whose log has no last line, because its worker died or its node was reset. */
const withoutEnd =
  /^(?:unexpected status$|unable to (?:open file -|extract last line|read tail|get last line from task log))/;

/** `OK` and `WARNINGS: n` are good ends; anything else is the error. */
function toEnd(exitStatus: string | null): TaskEnd {
  if (exitStatus === 'OK') return { state: 'ok', warnings: 0 };
  const warnings = exitStatus === null ? null : /^WARNINGS(?::\s*(\d+))?/.exec(exitStatus);
  if (warnings !== null) return { state: 'ok', warnings: Number(warnings[1] ?? 1) };
  if (exitStatus === null || withoutEnd.test(exitStatus))
    return { state: 'abandoned', message: 'the worker of its task died' };
  return { state: 'failed', message: plainText(exitStatus) };
}

/** A migration that fails says why in its log alone: `ERROR: migration aborted (duration 00:00:22): No route to host`. */
async function withReason(api: ClusterApi, path: string, end: TaskEnd): Promise<TaskEnd> {
  if (end.state !== 'failed' || !/^migration (?:aborted|problems)$/.test(end.message)) return end;
  const rows = await newestLines(api, path).catch(() => []);
  // Each line of a migration begins with date and time.
  const lines = rows.map(({ t }) => (t ?? '').replace(/^\d{4}-\S+ \S+ /, ''));
  const at = lines.findIndex((line) => line.startsWith('ERROR: '));
  // "Check log" means the line before.
  const line = (/check log$/.test(lines[at] ?? '') ? lines[at - 1] : lines[at]) ?? '';
  const reason = line
    .replace(/^ERROR: (?:migration [a-z ]+\(duration [\d:]+\):? ?)?/, '')
    .replace(/(?<![.!])[.!]+$/, '');
  return reason === '' ? end : { ...end, message: `${end.message}: ${plainText(reason, 300)}` };
}

/** How far a task has got, 0…1; `null` when its log does not report. */
export function taskProgress(api: ClusterApi, upid: string): Promise<number | null> {
  const node = encodeURIComponent(nodeOfUpid(upid) ?? '');
  return progressOf(api, `/nodes/${node}/tasks/${encodeURIComponent(upid)}`);
}

/** Share that a copying task reports in its newest lines, such as `transferred 1.2 GiB of 8.0 GiB (15.00%)`. */
async function progressOf(api: ClusterApi, path: string): Promise<number | null> {
  try {
    const lines = await newestLines(api, path);
    for (const { t } of [...lines].reverse()) {
      const percent = /(\d{1,3}(?:\.\d+)?)\s?%/.exec(t ?? '')?.[1];
      if (percent !== undefined) return Math.min(1, Number(percent) / 100);
    }
  } catch {
    // The log only adds to what the status reports.
  }
  return null;
}

/** Lines of a log that are read at a time. */
const logPage = 500;

/** The end of a task's log. Proxmox counts from the beginning, so a long log is read page by page. */
async function newestLines(api: ClusterApi, path: string): Promise<readonly PveTaskLogLine[]> {
  let newest: readonly PveTaskLogLine[] = [];
  for (let start = 0; start < logPage * 100; start += logPage) {
    const data = await api.get(`${path}/log?start=${start}&limit=${logPage}`);
    const { rows } = parsePveRows(pveTaskLogLine, Array.isArray(data) ? data : []);
    newest = [...newest, ...rows].slice(-logPage);
    if (rows.length < logPage) break;
  }
  return newest;
}
