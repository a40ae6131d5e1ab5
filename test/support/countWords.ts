/** Counts the words that a user reads in lines of text. A sign such as an arrow is not a word. */
export function countWords(lines: readonly string[]): number {
  return lines
    .join(' ')
    .split(/\s+/)
    .filter((word) => /[\p{L}\d]/u.test(word)).length;
}
