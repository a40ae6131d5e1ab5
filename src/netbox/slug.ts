/**
 * Converts any text to a NetBox slug (`^[-a-zA-Z0-9_]+$`, at most 100 characters). A text without Latin letters or
 * digits is spelled out as code points, so that such names do not all get the same empty slug.
 */
export function slugOf(text: string): string {
  const latin = text
    .normalize('NFKD')
    .replace(/\p{M}/gu, '')
    .toLowerCase()
    .replace(/\+/g, '-plus')
    .replace(/[^a-z0-9_]+/g, '-')
    .replace(/^-+|-+$/g, '');
  const slug =
    latin === '' ? [...text].map((letter) => (letter.codePointAt(0) ?? 0).toString(16)).join('-') : latin;
  return slug.slice(0, 100);
}
