import type { QuorumSummary } from './quorumSummary.ts';

/** The first checks of a large fleet take minutes, and must not hide its votes for that long. */
export const maxHoldMs = 20_000;

/** Keeps the first provisional text of a new window until the status is known. An alarm ends that at once. */
export class StartupHold {
  #first: { readonly summary: QuorumSummary; readonly untilMs: number } | null = null;
  #hasEnded = false;

  /** Returns the summary to show. Its tooltip and its color are always current. */
  apply(summary: QuorumSummary, monotonicMs: number): QuorumSummary {
    if (this.#hasEnded || !summary.visible) return summary;
    this.#first ??= { summary, untilMs: monotonicMs + maxHoldMs };
    const remainingMs = this.#first.untilMs - monotonicMs;
    this.#hasEnded = !summary.isProvisional || remainingMs <= 0;
    if (this.#hasEnded) return summary;
    const { text, accessibleLabel } = this.#first.summary;
    return {
      ...summary,
      text,
      accessibleLabel,
      nextTickMs: Math.min(summary.nextTickMs ?? remainingMs, remainingMs),
    };
  }
}
