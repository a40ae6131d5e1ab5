import { defineMessages } from '../../base/messageCatalog.ts';

/** Problems in YAML or JSON that was copied from a web page, a chat or a word processor. */
export const pastedTextMessages = defineMessages('pastedText', {
  codeFence: 'This line is a Markdown code fence. Remove the lines with {fence}.',
  noBreakSpace: 'This is an invisible no-break space ({codePoint}). Replace it with a normal space.',
  specialSpace: 'This is a Unicode space character ({codePoint}). Replace it with a normal space.',
  zeroWidth: 'This is an invisible zero-width character ({codePoint}). Delete it.',
  curlyQuote: 'This is a typographic quote ({codePoint}). Replace it with a straight quote.',
  dash: 'This is a typographic dash or bullet ({codePoint}). Start list items with a hyphen.',
  slashComment: 'This comment is not valid. In YAML, a comment starts with #. JSON has none.',
});
