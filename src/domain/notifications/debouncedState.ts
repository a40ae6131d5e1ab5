/**
 * A debounced alarm state. The first value is accepted silently. After that, a value that differs from the reported one
 * becomes a transition once it has lasted long enough. An unknown value changes nothing.
 */
export class DebouncedState {
  #reported: boolean | null;
  #value: boolean | null = null;
  #isReadable = false;
  #changedMs = 0;
  #sawChange = false;
  #previousMs: number | null = null;

  /** @param reported what counts as reported before anything was seen; `null` takes the first value silently. */
  constructor(reported: boolean | null) {
    this.#reported = reported;
  }

  /** When the present value was first seen. */
  get changedMs(): number {
    return this.#changedMs;
  }

  /** How long the value before the present one stood; `null` when its beginning was not seen. */
  get previousMs(): number | null {
    return this.#previousMs;
  }

  /** As it was read last. */
  get isBad(): boolean {
    return this.#value === true;
  }

  /** Says nothing any more that could differ, so that it can be forgotten. */
  get isAtRest(): boolean {
    return this.#value !== true && this.#reported !== true;
  }

  observe(value: boolean | null, nowMs: number): void {
    this.#isReadable = value !== null;
    if (value === null || value === this.#value) return;
    this.#previousMs = this.#sawChange ? nowMs - this.changedMs : null;
    this.#sawChange = this.#value !== null;
    this.#value = value;
    this.#changedMs = nowMs;
    this.#reported ??= value;
  }

  /** The edge that is waiting to be reported, if any, and since when it stands. */
  get edge(): 'rise' | 'fall' | null {
    if (!this.#isReadable || this.#value === null || this.#value === this.#reported) return null;
    return this.#value ? 'rise' : 'fall';
  }

  /** Takes the present value as reported. */
  accept(): void {
    this.#reported = this.#value;
  }
}
