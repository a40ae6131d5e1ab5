/**
 * Replaces any of many strings in a text in one pass (Aho-Corasick). The cost is the sum of the text and pattern
 * lengths, not their product.
 */
export class TextHider {
  /** Transitions by state and character. A state is a prefix of one or more patterns. */
  readonly #next = new Map<number, number>();
  /** For each state, its longest proper suffix that is also a state. */
  readonly #fallback: number[] = [0];
  /** For each state, the length of the longest pattern that it ends with, or 0. */
  readonly #found: number[] = [0];

  constructor(texts: Iterable<string>) {
    const made: {
      readonly state: number;
      readonly parent: number;
      readonly unit: number;
      readonly depth: number;
    }[] = [];
    for (const text of texts) {
      let state = 0;
      for (let at = 0; at < text.length; at += 1) {
        const unit = text.charCodeAt(at);
        const parent = state;
        state = this.#next.get(keyOf(parent, unit)) ?? this.#found.length;
        if (state < this.#found.length) continue;
        this.#next.set(keyOf(parent, unit), state);
        this.#found.push(0);
        made.push({ state, parent, unit, depth: at + 1 });
      }
      if (text.length > 0) this.#found[state] = text.length;
    }
    // A state's fallback is always shorter than the state itself.
    made.sort((a, b) => a.depth - b.depth);
    for (const { state, parent, unit, depth } of made) {
      const fallback = depth === 1 ? 0 : this.#step(this.#fallback[parent] ?? 0, unit);
      this.#fallback[state] = fallback;
      if (this.#found[state] === 0) this.#found[state] = this.#found[fallback] ?? 0;
    }
  }

  /** Replaces every pattern in the text. Overlapping matches are replaced as one. */
  hide(text: string, replacement: string): string {
    if (this.#next.size === 0) return text;
    const hidden: { from: number; readonly to: number }[] = [];
    let state = 0;
    for (let at = 0; at < text.length; at += 1) {
      state = this.#step(state, text.charCodeAt(at));
      const length = this.#found[state] ?? 0;
      if (length === 0) continue;
      let from = at + 1 - length;
      for (let last = hidden.at(-1); last !== undefined && last.to > from; last = hidden.at(-1)) {
        from = Math.min(from, last.from);
        hidden.pop();
      }
      hidden.push({ from, to: at + 1 });
    }
    let result = '';
    let doneTo = 0;
    for (const { from, to } of hidden) {
      result += text.slice(doneTo, from) + replacement;
      doneTo = to;
    }
    return result + text.slice(doneTo);
  }

  #step(from: number, unit: number): number {
    for (let state = from; ; state = this.#fallback[state] ?? 0) {
      const next = this.#next.get(keyOf(state, unit));
      if (next !== undefined) return next;
      if (state === 0) return 0;
    }
  }
}

function keyOf(state: number, unit: number): number {
  return state * 0x1_0000 + unit;
}
