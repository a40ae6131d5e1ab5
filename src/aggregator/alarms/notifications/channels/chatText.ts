/** Makes text safe for chat services, and fits it into their limits. */

/** Slack and Google Chat have no escape character, so markup is replaced with characters that look alike. */
const lookalikes: Readonly<Record<string, string>> = {
  '<': '\u2039',
  '>': '\u203a',
  '@': '@\u200b',
  '*': '\u2217',
  '`': '\u02cb',
  '~': '\u223c',
  '[': '\uff3b',
  ']': '\uff3d',
  _: '\uff3f',
};

/** Prevents mentions, labeled links and formatting. An underscore inside a word has no effect, and is kept. */
export function replaceMarkup(text: string): string {
  return text.replace(
    /[<>*`~[\]]|@(?!\u200b)|(?<![\p{L}\p{N}])_|_(?![\p{L}\p{N}])/gu,
    (character) => lookalikes[character] ?? character,
  );
}

/** Inserts a zero-width space into URLs, host names, IPv4 addresses and `@names`, which apps link even in plain text. */
export function breakLinks(text: string): string {
  return text.replace(/@|:(?=\/\/)|(?<=[\p{L}\p{N}])\.(?=\p{L}{2}|\d+\.\d+\.\d)/gu, '$&\u200b');
}

/** Cuts a text to a number of UTF-16 code units, including the ellipsis, without splitting a character. */
export function truncate(text: string, maxLength: number): string {
  return text.length <= maxLength ? text : `${text.slice(0, maxLength - 1).replace(/[\ud800-\udbff]$/, '')}…`;
}

/** Cuts a text so that a link fits on a line after it. */
export function truncateWithLink(text: string, maxLength: number, link: string | undefined): string {
  return link === undefined
    ? truncate(text, maxLength)
    : `${truncate(text, maxLength - link.length - 1)}\n${link}`;
}
