import type { Clock } from '../../base/clock.ts';
import { Emitter, type Event } from '../../base/event.ts';
import type { Disposable } from '../../base/lifecycle.ts';
import { type ModelChange, type MutableChange, merge, newChange } from './modelChange.ts';
import { maxPreparationTurns } from './preparation.ts';

/** Emits the change events of the fleet model, both immediately and in batches. */

const batchMs = 250;

/** A batch with this many records is emitted early, to limit the work that views must do at once. */
const largeBatchSize = 1_000;
/** The delay before a large batch is emitted. It is not zero, so that other work can run first. */
const largeBatchDelayMs = 3;

/** Emits model changes both immediately and in batches. */
export class ChangeEvents implements Disposable {
  readonly #clock: Clock;
  readonly #prepare: () => boolean;
  readonly #immediate = new Emitter<ModelChange>();
  readonly #batched = new Emitter<ModelChange>();
  #pending: MutableChange | null = null;
  #batchTimer: Disposable | null = null;
  #preparationTurns = 0;

  /** Fires synchronously, for listeners that must not miss a transition. */
  readonly immediate: Event<ModelChange> = this.#immediate.event;
  /** Fires at most once per 250 ms, unless thousands of records change together. */
  readonly batched: Event<ModelChange> = this.#batched.event;

  /** @param prepare does a part of the work that all listeners of a batch need, and returns whether it is complete. */
  constructor(clock: Clock, prepare: () => boolean) {
    this.#clock = clock;
    this.#prepare = prepare;
  }

  /** Emits a change, unless it is empty. */
  publish(change: MutableChange): void {
    if (
      !change.ticked &&
      change.changed.size + change.removed.size + change.connections.size + change.contexts.size === 0
    )
      return;
    this.#immediate.fire(change);
    this.#pending = merge(this.#pending ?? newChange(), change);
    const isLargeBatch = this.#pending.changed.size + this.#pending.removed.size >= largeBatchSize;
    if (isLargeBatch) this.#batchTimer?.dispose();
    if (isLargeBatch || this.#batchTimer === null)
      this.#batchTimer = this.#clock.setTimeout(
        () => this.#flushWhenPrepared(),
        isLargeBatch ? largeBatchDelayMs : batchMs,
      );
  }

  dispose(): void {
    this.#batchTimer?.dispose();
    this.#immediate.dispose();
    this.#batched.dispose();
  }

  /** Emits the pending batch now. */
  flush(): void {
    this.#batchTimer?.dispose();
    const pending = this.#pending;
    this.#pending = null;
    this.#batchTimer = null;
    this.#preparationTurns = 0;
    if (pending !== null) this.#batched.fire(pending);
  }

  #flushWhenPrepared(): void {
    this.#preparationTurns += 1;
    if (this.#preparationTurns > maxPreparationTurns || this.#prepare()) this.flush();
    else this.#batchTimer = this.#clock.setTimeout(() => this.#flushWhenPrepared(), largeBatchDelayMs);
  }
}
