import { Emitter, type Event } from '../../base/event.ts';

/** Catches and records exceptions in the evaluation of a cluster, so that other clusters are not affected. */

/** An exception in the evaluation of one cluster. */
export interface EvaluationError {
  readonly clusterId: string;
  /** The rule, computation or record whose evaluation failed. */
  readonly part: string;
  readonly error: unknown;
}

/** Confines exceptions in the evaluation to their cluster, and keeps each one until the same part succeeds. */
export class EvaluationErrors {
  /** Error messages by cluster id and part. */
  readonly #messages = new Map<string, Map<string, string>>();
  readonly #failed = new Emitter<EvaluationError>();

  /** Fires when a part fails, but not again while it keeps failing with the same message. */
  readonly onDidFail: Event<EvaluationError> = this.#failed.event;

  /** Runs one part of a cluster's evaluation. Returns `undefined` if it throws. */
  attempt<Result>(clusterId: string, part: string, work: () => Result): Result | undefined {
    try {
      const result = work();
      this.clear(clusterId, part);
      return result;
    } catch (error) {
      const message = error instanceof Error ? error.message : String(error);
      const messages = this.#messages.get(clusterId) ?? new Map<string, string>();
      const isKnown = [...messages.values()].includes(message);
      this.#messages.set(clusterId, messages.set(part, message));
      if (!isKnown) this.#failed.fire({ clusterId, part, error });
      return undefined;
    }
  }

  /** Returns the message of a cluster's oldest error; `null` if it has none. */
  firstErrorMessage(clusterId: string): string | null {
    return this.#messages.get(clusterId)?.values().next().value ?? null;
  }

  /** Discards the error of one part, or all errors of a cluster. */
  clear(clusterId: string, part?: string): void {
    if (this.#messages.size === 0) return;
    const messages = this.#messages.get(clusterId);
    if (part !== undefined) messages?.delete(part);
    if (part === undefined || messages?.size === 0) this.#messages.delete(clusterId);
  }
}
