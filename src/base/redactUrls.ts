/** What replaces the path and the query of a URL. */
export const redactedPath = '/[redacted]';

/**
 * Reduces every URL in a text to its scheme and host, and removes the targets of logged redirects. Any other part of a
 * download link can be a secret.
 */
export function redactUrls(text: string): string {
  return text
    .replace(/(https?:\/\/)(?:[^\s/?#]*@)?([^\s/?#]*)\S*/gi, `$1$2${redactedPath}`)
    .replace(/^Location: \S+/gm, 'Location: [redacted]');
}
