/** The plain word filter of lists, tables and the tree. */

/** Splits a filter into lowercase words. */
export function filterWords(filter: string): string[] {
  return filter.toLowerCase().match(/\S+/g) ?? [];
}

/** Whether every word occurs in a lowercase text. Long lists prepare both arguments once. */
export function containsWords(text: string, words: readonly string[]): boolean {
  return words.every((word) => text.includes(word));
}

/** Whether every word of a filter occurs in the texts, ignoring case. `texts` is not called for an empty filter. */
export function matchesWords(filter: string, texts: () => readonly string[]): boolean {
  const words = filterWords(filter.normalize('NFKC'));
  return words.length === 0 || containsWords(texts().join(' ').normalize('NFKC').toLowerCase(), words);
}
