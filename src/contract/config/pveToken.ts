/** Parses and formats Proxmox API tokens. */

/** A parsed Proxmox API token. */
export interface PveToken {
  /** `user@realm!name`. */
  readonly id: string;
  readonly secret: string;
}

/** A user name can contain "@", as email addresses do, so the realm starts at the last one. */
const idPattern = /^\S+@[^\s@!=]+![^\s@!=]+$/;
/** The lookahead rejects whitespace first, which avoids backtracking from every "=". */
const tokenPattern = /^(?=\S+$)(\S+?@[^\s@!=]+![^\s@!=]+)=(\S+)$/;

/** Returns whether a text is a token ID: `user@realm!name`. */
export function isPveTokenId(text: string): boolean {
  return idPattern.test(text) && !tokenPattern.test(text);
}

/**
 * Parses a complete token, `user@realm!name=secret`. It also accepts what users often copy along with it: quotes,
 * `PVEAPIToken=` and the header name. Returns `null` for anything else.
 */
export function parsePveToken(text: string): PveToken | null {
  const bare = text
    .trim()
    .replace(/^["'](.*)["']$/, '$1')
    .replace(/^(?:Authorization:\s*)?PVEAPIToken=/i, '');
  const [, id, secret] = tokenPattern.exec(bare) ?? [];
  return id === undefined || secret === undefined ? null : { id, secret };
}

/** Spaces, quotes, commas, brackets and table borders, which surround a value that was copied from other text. */
export const pasteSeparators = /[\s"'`,;|<>()«»\u200b\u200e\u200f\u2060\u2018-\u201f\u2500-\u257f]+/;

const secretPattern = /^[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}$/i;

/** Bounds the cost of the patterns. */
const maxWordLength = 300;

/**
 * Finds a token's ID and its complete secret in pasted text, such as the output of `pveum user token add` in any format,
 * with or without line breaks. Of several secrets, it returns the last, with the ID that precedes it.
 */
export function findPveToken(text: string): Partial<PveToken> {
  const words = text
    // A shell command can escape the "!" of a token ID.
    .replaceAll('\\!', '!')
    .split(pasteSeparators)
    .filter((word) => word.length <= maxWordLength)
    .flatMap((word) => word.split(/[=:]/));
  const index = words.findLastIndex((word) => secretPattern.test(word));
  return {
    id: words.slice(0, index + 1).findLast(isPveTokenId) ?? words.find(isPveTokenId),
    secret: words[index],
  };
}

/** Parses a complete token that may be surrounded by other text, such as table borders. */
export function parsePastedToken(text: string, defaultId?: string): PveToken | null {
  const { id = defaultId, secret } = findPveToken(text);
  return id === undefined || secret === undefined ? parsePveToken(text) : { id, secret };
}

/** Formats a token for Proxmox's Authorization header. */
export function formatPveToken({ id, secret }: PveToken): string {
  return `${id}=${secret}`;
}

/** A token that no host knows. A request with it shows a certificate's status without sending a secret. */
export const placeholderToken: PveToken = {
  id: 'proxbox@pve!certificate-check',
  secret: '00000000-0000-0000-0000-000000000000',
};
