/** Returns a pattern that finds the given patterns in this order, with any text between them. */
export function patternSequence(...patterns: readonly RegExp[]): RegExp {
  return new RegExp(patterns.map(({ source }) => `(?:${source})`).join('.*'), 's');
}
