/**
 * Replaces any of many strings in a text in one pass (Aho-Corasick). The cost is the sum of the text and pattern
 * lengths, not their product.
 */
export class MultiStringReplacer {
  /** Transitions by state and character. A state is a prefix of one or more patterns. */
  readonly #next = new Map<number, number>();
  /** For each state, its longest proper suffix that is also a state. */
  readonly #fallback: number[] = [0];
  /** For each state, the length of the longest pattern that it ends with, or 0. */
  readonly #matchLength: number[] = [0];

  constructor(patterns: Iterable<string>) {
    const states: {
      readonly state: number;
      readonly parent: number;
      readonly codeUnit: number;
      readonly depth: number;
    }[] = [];
    for (const text of patterns) {
      let state = 0;
      for (let index = 0; index < text.length; index += 1) {
        const codeUnit = text.charCodeAt(index);
        const parent = state;
        state = this.#next.get(keyOf(parent, codeUnit)) ?? this.#matchLength.length;
        if (state < this.#matchLength.length) continue;
        this.#next.set(keyOf(parent, codeUnit), state);
        this.#matchLength.push(0);
        states.push({ state, parent, codeUnit, depth: index + 1 });
      }
      if (text.length > 0) this.#matchLength[state] = text.length;
    }
    // A state's fallback is always shorter than the state itself.
    states.sort((a, b) => a.depth - b.depth);
    for (const { state, parent, codeUnit, depth } of states) {
      const fallback = depth === 1 ? 0 : this.#step(this.#fallback[parent] ?? 0, codeUnit);
      this.#fallback[state] = fallback;
      if (this.#matchLength[state] === 0) this.#matchLength[state] = this.#matchLength[fallback] ?? 0;
    }
  }

  /** Replaces every pattern in the text. Overlapping matches are replaced as one. */
  replace(text: string, replacement: string): string {
    if (this.#next.size === 0) return text;
    const matches: { from: number; readonly to: number }[] = [];
    let state = 0;
    for (let index = 0; index < text.length; index += 1) {
      state = this.#step(state, text.charCodeAt(index));
      const length = this.#matchLength[state] ?? 0;
      if (length === 0) continue;
      let from = index + 1 - length;
      for (let last = matches.at(-1); last !== undefined && last.to > from; last = matches.at(-1)) {
        from = Math.min(from, last.from);
        matches.pop();
      }
      matches.push({ from, to: index + 1 });
    }
    let result = '';
    let copiedUpTo = 0;
    for (const { from, to } of matches) {
      result += text.slice(copiedUpTo, from) + replacement;
      copiedUpTo = to;
    }
    return result + text.slice(copiedUpTo);
  }

  #step(from: number, codeUnit: number): number {
    for (let state = from; ; state = this.#fallback[state] ?? 0) {
      const next = this.#next.get(keyOf(state, codeUnit));
      if (next !== undefined) return next;
      if (state === 0) return 0;
    }
  }
}

function keyOf(state: number, codeUnit: number): number {
  return state * 0x1_0000 + codeUnit;
}
