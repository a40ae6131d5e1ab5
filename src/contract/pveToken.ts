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

/** Formats a token for Proxmox's Authorization header. */
export function formatPveToken({ id, secret }: PveToken): string {
  return `${id}=${secret}`;
}
