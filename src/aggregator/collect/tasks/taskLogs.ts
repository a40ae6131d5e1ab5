import { orNull } from '../../../http/orNull.ts';
import type { PveSource } from '../../../pve/api/reader.ts';
import { readLogLines } from '../../../pve/taskLog.ts';

/** How many lines are read. A clone names its VMID, and a restore its backup, before either reports progress. */
export const logLimits = { start: 200, whole: 50_000 } as const;

/** Reads each task log once. It must not outlive one decision, because the log of a running task grows. */
export class TaskLogs {
  readonly #api: PveSource;
  readonly #logs = new Map<string, Promise<string | null>>();

  constructor(api: PveSource) {
    this.#api = api;
  }

  /** Resolves to `null` if the log cannot be read. Proxmox never sends an empty one. */
  read(upid: string, maxLines: number): Promise<string | null> {
    const log =
      this.#logs.get(upid) ??
      orNull(readLogLines(this.#api, upid, maxLines).then((lines) => lines.join('\n') || null));
    this.#logs.set(upid, log);
    return log;
  }
}
