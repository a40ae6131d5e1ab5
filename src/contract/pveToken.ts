/** A Proxmox API token, taken apart. */
export interface PveToken {
  /** `user@realm!name`. */
  readonly id: string;
  readonly secret: string;
}

/** The user's name may hold "@" itself, as mail addresses do: the realm begins at the last one. */
const idPattern = /^\S+@[^\s@!=]+![^\s@!=]+$/;
/** Blanks are looked for first, so that it does not come upon one from every "=". */
const wholePattern = /^(?=\S+$)(\S+?@[^\s@!=]+![^\s@!=]+)=(\S+)$/;

/** Whether a text is the id of a token: `user@realm!name`. */
export function isPveTokenId(text: string): boolean {
  return idPattern.test(text) && !wholePattern.test(text);
}

/**
 * Takes a whole token apart, `user@realm!name=secret`, also with what stands around it where people copy it from: quotes,
 * `PVEAPIToken=`, the name of the header. `null` for anything else.
 */
export function parsePveToken(text: string): PveToken | null {
  const bare = text
    .trim()
    .replace(/^["'](.*)["']$/, '$1')
    .replace(/^(?:Authorization:\s*)?PVEAPIToken=/i, '');
  const [, id, secret] = wholePattern.exec(bare) ?? [];
  return id === undefined || secret === undefined ? null : { id, secret };
}

/** The token as Proxmox takes it in its header. */
export function pveTokenText({ id, secret }: PveToken): string {
  return `${id}=${secret}`;
}
