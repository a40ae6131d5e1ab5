/** Normalizes and compares the user names of API keys. */

/**
 * Whether two actor names belong to the same person. Case, whitespace, accents and invisible characters are ignored,
 * because names stored by earlier releases may contain them.
 */
export function isSameActor(a: string, b: string): boolean {
  return normalizeActorName(a) === normalizeActorName(b);
}

/** Returns the same string for every spelling of an actor name. */
export function normalizeActorName(name: string): string {
  return name
    .normalize('NFKD')
    .replace(/[\p{Default_Ignorable_Code_Point}\p{C}\p{Z}\p{M}]/gu, '')
    .toLowerCase()
    .replaceAll('\u0131', 'i');
}
