/**
 * Whether two names are one person. Case, blanks, accents and what cannot be seen do not make a second person; names from
 * before the set of characters was narrowed may hold them.
 */
export function isSameActor(a: string, b: string): boolean {
  return personOf(a) === personOf(b);
}

/** The same text for every spelling of one name, see {@link isSameActor}. */
export function personOf(name: string): string {
  return name
    .normalize('NFKD')
    .replace(/[\p{Default_Ignorable_Code_Point}\p{C}\p{Z}\p{M}]/gu, '')
    .toLowerCase()
    .replaceAll('\u0131', 'i');
}
