import { createHash, randomUUID } from 'node:crypto';
import type { Clock } from '../../../base/clock.ts';

/** Derives a run's ID from the `Idempotency-Key` header, so that a repeated request starts no second run. */

/** How long a repeated `Idempotency-Key` refers to the same run. */
const idempotencyWindowMs = 60_000;

interface StoredRuns {
  find(runId: string): Promise<{ readonly run: { readonly created_at_ms: number } } | null>;
}

/**
 * Returns the run ID for a request. Requests with the same key get the same ID for one minute.
 *
 * @param clock the clock that timestamps runs. A run dated more than a minute in the future counts as expired, because
 * the clock must have been set back.
 * @param requestKey `null` always returns a new ID.
 */
export async function idempotentRunId(
  runs: StoredRuns,
  clock: Clock,
  requestKey: string | null,
): Promise<string> {
  if (requestKey === null) return randomUUID();
  const digest = createHash('sha256').update(requestKey).digest('hex').slice(0, 32);
  for (let count = 1; ; count += 1) {
    const runId = `verb-${digest}-${count}`;
    const found = await runs.find(runId);
    if (found === null || Math.abs(clock.now() - found.run.created_at_ms) < idempotencyWindowMs) return runId;
  }
}
