import { patternSequence } from './patternSequence.ts';

/** Builds the composite texts and patterns that the editor and browser tests look for. */

/** Returns a pattern that matches the parts in this order, with any text between them. */
export function inOrder(...parts: readonly (string | RegExp)[]): RegExp {
  const literal = (text: string): RegExp => new RegExp(text.replace(/[\\^$.*+?()[\]{}|/]/g, '\\$&'));
  return patternSequence(...parts.map((part) => (typeof part === 'string' ? literal(part) : part)));
}

/** Returns a pattern that matches the parts in this order, starting at the beginning of the text. */
export function startsWith(...parts: readonly (string | RegExp)[]): RegExp {
  return new RegExp(`^${inOrder(...parts).source}`, 's');
}
