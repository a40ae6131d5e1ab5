/** Generates frames lazily for the first client, and caches them for the other clients. */
export class SharedFrames {
  readonly #source: Iterator<Buffer, void>;
  readonly #made: Buffer[] = [];

  constructor(source: Iterator<Buffer, void>) {
    this.#source = source;
  }

  /** Returns the frame at an index, or `undefined` after the last one. */
  at(place: number): Buffer | undefined {
    while (this.#made.length <= place) {
      const next = this.#source.next();
      if (next.done === true) return undefined;
      this.#made.push(next.value);
    }
    return this.#made[place];
  }
}
