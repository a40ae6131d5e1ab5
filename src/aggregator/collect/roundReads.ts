import type { SectionName } from '../../contract/model/cluster.ts';
import type { RoundAnswer, RoundAnswers } from '../model/clusterParts.ts';

/** The lists that report quorum. They are the only lists that a round always waits for. */
export const headSections = ['status', 'haStatus'] as const satisfies SectionName[];

/** The requests of one polling round. Results are collected as they arrive. */
export class RoundReads {
  /** Resolves when the quorum lists have completed. */
  readonly head: Promise<unknown>;
  /** Resolves when all lists have completed. */
  readonly all: Promise<unknown>;
  readonly #open: Set<SectionName>;
  #answers: RoundAnswers = {};
  #onLate: ((name: SectionName) => void) | null = null;

  /** @param read never rejects. */
  constructor(
    names: readonly SectionName[],
    read: <Name extends SectionName>(name: Name) => Promise<RoundAnswer<Name>>,
  ) {
    this.#open = new Set(names);
    const reads = names.map(async (name) => {
      const answer = await read(name);
      this.#open.delete(name);
      this.#answers = { ...this.#answers, [name]: answer };
      this.#onLate?.(name);
    });
    const isHead = (name: SectionName): boolean => headSections.some((head) => head === name);
    this.head = Promise.all(reads.filter((_, index) => isHead(names[index] as SectionName)));
    this.all = Promise.all(reads);
  }

  /** The lists that are still in flight. */
  get open(): ReadonlySet<SectionName> {
    return this.#open;
  }

  /** The results that have not been drained yet. */
  get answers(): RoundAnswers {
    return this.#answers;
  }

  /** Returns and clears the results that have arrived so far. */
  take(): RoundAnswers {
    const answers = this.#answers;
    this.#answers = {};
    return answers;
  }

  /** Registers a callback for every later result. */
  onLate(callback: (name: SectionName) => void): void {
    this.#onLate = callback;
  }
}
