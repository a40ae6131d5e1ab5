/** Encodes the server-sent events of a fleet snapshot lazily, and caches them so that all clients share one copy. */
export class SharedFrames {
  readonly #source: Iterator<Buffer, void>;
  readonly #frames: Buffer[] = [];

  constructor(source: Iterator<Buffer, void>) {
    this.#source = source;
  }

  /** Returns the frame at an index, or `undefined` after the last one. */
  at(index: number): Buffer | undefined {
    while (this.#frames.length <= index) {
      const next = this.#source.next();
      if (next.done === true) return undefined;
      this.#frames.push(next.value);
    }
    return this.#frames[index];
  }
}
