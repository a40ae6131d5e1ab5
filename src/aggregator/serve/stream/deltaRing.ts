export interface DeltaRingLimits {
  readonly maxCount: number;
  readonly maxBytes: number;
}

interface Entry {
  readonly seq: number;
  readonly frame: Buffer;
}

/** A ring buffer of the latest consecutive delta frames, limited by count and size. */
export class DeltaRing {
  readonly #limits: DeltaRingLimits;
  #entries: Entry[] = [];
  #bytes = 0;

  constructor(limits: DeltaRingLimits) {
    this.#limits = limits;
  }

  get bytes(): number {
    return this.#bytes;
  }

  get count(): number {
    return this.#entries.length;
  }

  /** Adds the delta with this sequence number. A gap in the numbers clears the buffer. */
  push(seq: number, frame: Buffer): void {
    const last = this.#entries.at(-1);
    if (last !== undefined && last.seq + 1 !== seq) this.clear();
    this.#entries.push({ seq, frame });
    this.#bytes += frame.length;
    let dropCount = 0;
    while (
      this.#entries.length - dropCount > this.#limits.maxCount ||
      (this.#bytes > this.#limits.maxBytes && this.#entries.length - dropCount > 1)
    ) {
      this.#bytes -= this.#entries[dropCount]?.frame.length ?? 0;
      dropCount += 1;
    }
    if (dropCount > 0) this.#entries = this.#entries.slice(dropCount);
  }

  /** Returns the delta with this sequence number, or `undefined` if it is not in the buffer. */
  at(seq: number): Buffer | undefined {
    const first = this.#entries[0];
    return first === undefined ? undefined : this.#entries[seq - first.seq]?.frame;
  }

  /** Whether the buffer has every delta after `fromSeq` up to `toSeq`. */
  covers(fromSeq: number, toSeq: number): boolean {
    if (fromSeq === toSeq) return true;
    return fromSeq < toSeq && this.at(fromSeq + 1) !== undefined && this.at(toSeq) !== undefined;
  }

  clear(): void {
    this.#entries = [];
    this.#bytes = 0;
  }
}
