/** Whether every word of a filter occurs in the texts, ignoring case. `texts` is not called for an empty filter. */
export function matchesWords(filter: string, texts: () => readonly string[]): boolean {
  const fold = (text: string): string => text.normalize('NFKC').toLowerCase();
  const words = fold(filter).match(/\S+/g);
  if (words === null) return true;
  const haystack = fold(texts().join(' '));
  return words.every((word) => haystack.includes(word));
}
