import { pastedTextMessages as messages } from './pastedTextMessages.ts';

/** Detects stray characters, such as curly quotes, in YAML or JSON that was pasted from formatted text. */

/** An invisible or lookalike character, or a code fence, that was probably pasted by accident. */
export interface PasteArtifact {
  /** UTF-16 offsets. The end is exclusive. */
  readonly start: number;
  readonly end: number;
  readonly message: string;
}

const maxArtifacts = 10;

const space = String.raw`[\u00a0\u2000-\u200a\u202f\u205f\u3000]`;

type Pattern = readonly [RegExp, (found: string) => string];

const slashComment: Pattern = [/\/[/*](?<=^[ \t]{0,200}..)(?= |$)/, () => messages.slashComment()];

/** Each pattern matches only where the character has a role in the syntax. Inside a value, it may be intended. */
const patterns: readonly Pattern[] = [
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

/** The header of a block of text, after which a line can start with anything. */
const blockHeader = /[:-] +[|>][-+\d]*\s*$/;

/**
 * Returns the first artifact of each line, up to a limit. Call it only for a document that is invalid, to explain
 * why, because a valid one may contain such characters on purpose.
 */
export function findPasteArtifacts(text: string): PasteArtifact[] {
  const artifacts: PasteArtifact[] = [];
  let offset = 0;
  let hasTextBlock = false;
  for (const line of text.split('\n')) {
    const code = line.replace(/\r$/, '').replace(/(?:^| )#.*/, '');
    hasTextBlock ||= blockHeader.test(code.slice(-40));
    for (const [pattern, describe] of hasTextBlock ? patterns : [...patterns, slashComment]) {
      const match = pattern.exec(code);
      if (match === null) continue;
      const start = offset + match.index;
      artifacts.push({ start, end: start + match[0].length, message: describe(match[0]) });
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
