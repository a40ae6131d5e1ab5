import { forEachBounded } from '../../../base/forEachBounded.ts';
import { redactText } from '../../../base/redact.ts';
import { plainText } from '../../../base/text.ts';
import { appendCauseFromLog, withoutDownloadLink } from '../../../pve/taskLog.ts';
import type { ClusterTask } from '../../store/records/historyStore.ts';
import type { CheckOptions } from '../checks/check.ts';

/** How often a log that has added nothing is read again, because its request may have failed. */
const retryMs = 10 * 60_000;
const maxConcurrency = 2;

/** Reads why tasks have failed from their logs. */
export class FailureCauses {
  readonly #options: CheckOptions;
  readonly #causes = new Map<string, { readonly text: string; readonly dueMs: number }>();
  #isReading = false;

  constructor(options: CheckOptions) {
    this.#options = options;
  }

  /** Returns a task's error with its cause, or `undefined` until its log has been requested. */
  of({ upid }: ClusterTask): string | undefined {
    return this.#causes.get(upid)?.text;
  }

  /** Reads the missing causes of these tasks, and drops all others. Rejects only on an internal error. */
  async read(tasks: readonly ClusterTask[], onlineNodes: readonly string[]): Promise<void> {
    if (this.#isReading) return;
    const { get, clock, changed } = this.#options;
    const upids = new Set(tasks.map(({ upid }) => upid));
    for (const upid of this.#causes.keys()) if (!upids.has(upid)) this.#causes.delete(upid);
    const due = tasks.filter(({ upid }) => clock.monotonicMs() >= (this.#causes.get(upid)?.dueMs ?? 0));
    this.#isReading = true;
    await forEachBounded(due, maxConcurrency, async ({ upid, node, status }) => {
      const summary = withoutDownloadLink(upid, status ?? '');
      const text = onlineNodes.includes(node ?? '') ? await appendCauseFromLog(get, upid, summary) : summary;
      const dueMs = text === summary ? clock.monotonicMs() + retryMs : Number.POSITIVE_INFINITY;
      this.#causes.set(upid, { text: plainText(redactText(text), 400), dueMs });
      changed();
    }).finally(() => {
      this.#isReading = false;
    });
  }
}
