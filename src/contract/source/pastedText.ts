import { pastedTextMessages as messages } from './pastedTextMessages.ts';

/** Detects stray characters, such as curly quotes, in YAML or JSON that was pasted from formatted text. */

/** An invisible or lookalike character, or a code fence, that was probably pasted by accident. */
export interface PasteArtifact {
  /** UTF-16 offsets. The end is exclusive. */
  readonly start: number;
  readonly end: number;
  /** Counted from 1. */
  readonly line: number;
  readonly column: number;
  readonly message: string;
}

const maxArtifacts = 10;

const space = String.raw`[\u00a0\u2000-\u200a\u202f\u205f\u3000]`;

/** Each pattern matches only where the character has a role in the syntax. Inside a value, it may be intended. */
const patterns: readonly (readonly [RegExp, (found: string) => string])[] = [
  [/^(?:```|~~~).*/, (found) => messages.codeFence({ fence: found.slice(0, 3) })],
  [
    new RegExp(`${space}(?:(?<=(?:^ {0,200}|[-:,[{] {0,200}).)|(?= {0,200}(?:$|:)))`),
    (found) =>
      (/[\u00a0\u2007\u202f]/.test(found) ? messages.noBreakSpace : messages.specialSpace)(
        codePointOf(found),
      ),
  ],
  [/[\u00ad\u200b\u200e\u200f\u2060]|(?<!^)\ufeff/, (found) => messages.zeroWidth(codePointOf(found))],
  [
    /[\u2018\u2019\u201c-\u201e](?<=(?:^ {0,200}|[-:,[{] {0,200}).)/,
    (found) => messages.curlyQuote(codePointOf(found)),
  ],
  [/[\u2013\u2014\u2022\u2212](?<=^ {0,200}.)/, (found) => messages.dash(codePointOf(found))],
];

/**
 * Returns the first artifact of each line, up to a limit. Call it only for a document that is invalid, to explain
 * why, because a valid one may contain such characters on purpose.
 */
export function findPasteArtifacts(text: string): PasteArtifact[] {
  const artifacts: PasteArtifact[] = [];
  let offset = 0;
  for (const [index, line] of text.split('\n').entries()) {
    const code = line.replace(/\r$/, '').replace(/(?:^| )#.*/, '');
    for (const [pattern, describe] of patterns) {
      const match = pattern.exec(code);
      if (match === null) continue;
      const start = offset + match.index;
      const position = { start, end: start + match[0].length, line: index + 1, column: match.index + 1 };
      artifacts.push({ ...position, message: describe(match[0]) });
      break;
    }
    if (artifacts.length === maxArtifacts) break;
    offset += line.length + 1;
  }
  return artifacts;
}

function codePointOf(character: string): { codePoint: string } {
  return { codePoint: `U+${character.charCodeAt(0).toString(16).toUpperCase().padStart(4, '0')}` };
}
