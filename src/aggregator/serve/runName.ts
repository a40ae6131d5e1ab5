import { createHash, randomUUID } from 'node:crypto';
import type { Clock } from '../../base/clock.ts';

/** How long the same Idempotency-Key means the same order, milliseconds. */
const sameOrderMs = 60_000;

interface StoredRuns {
  find(name: string): Promise<{ readonly run: { readonly created_at_ms: number } } | null>;
}

/**
 * Name of the run for an order: the same for the same order within a minute.
 *
 * @param clock the one that runs are dated by. A run that lies ahead by more than that minute is from before it went back.
 * @param order `null` for one that is never taken for another.
 */
export async function runName(runs: StoredRuns, clock: Clock, order: string | null): Promise<string> {
  if (order === null) return randomUUID();
  const digest = createHash('sha256').update(order).digest('hex').slice(0, 32);
  for (let count = 1; ; count += 1) {
    const name = `verb-${digest}-${count}`;
    const found = await runs.find(name);
    if (found === null || Math.abs(clock.now() - found.run.created_at_ms) < sameOrderMs) return name;
  }
}
