/**
 * A debounced alarm state. The first value is accepted silently. After that, a value that differs from the reported one
 * becomes a transition once it has lasted long enough. An unknown value changes nothing.
 */
export class DebouncedState {
  #reported: boolean | null;
  #value: boolean | null = null;
  #isKnown = false;
  #changedMs = 0;
  #hasObservedChange = false;
  #previousDurationMs: number | null = null;

  /** @param reported the initial reported value. With `null`, the first observed value is accepted silently. */
  constructor(reported: boolean | null) {
    this.#reported = reported;
  }

  /** When the current value was first seen. */
  get changedMs(): number {
    return this.#changedMs;
  }

  /** How long the previous value lasted; `null` if its start was not observed. */
  get previousDurationMs(): number | null {
    return this.#previousDurationMs;
  }

  /** Whether the last known value is `true`. */
  get isActive(): boolean {
    return this.#value === true;
  }

  /** Whether it is inactive and has no pending transition, so that it can be discarded. */
  get isIdle(): boolean {
    return this.#value !== true && this.#reported !== true;
  }

  observe(value: boolean | null, nowMs: number): void {
    this.#isKnown = value !== null;
    if (value === null || value === this.#value) return;
    this.#previousDurationMs = this.#hasObservedChange ? nowMs - this.changedMs : null;
    this.#hasObservedChange = this.#value !== null;
    this.#value = value;
    this.#changedMs = nowMs;
    this.#reported ??= value;
  }

  /** The transition that is waiting to be reported, if any. */
  get transition(): 'rise' | 'fall' | null {
    if (!this.#isKnown || this.#value === null || this.#value === this.#reported) return null;
    return this.#value ? 'rise' : 'fall';
  }

  /** Marks the current value as reported. */
  accept(): void {
    this.#reported = this.#value;
  }
}
