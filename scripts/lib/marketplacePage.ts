/**
 * Turns the user guide into the extension's Marketplace page. The Marketplace and VS Code load images only over HTTPS
 * and cannot follow relative links.
 *
 * @param docsUrl the HTTPS address of the published `docs` folder. Without it, images are omitted and links become text.
 */
export function marketplacePage(guide: string, docsUrl: string | undefined): string {
  if (docsUrl !== undefined && !docsUrl.startsWith('https://'))
    throw new Error(`PROXBOX_DOCS_URL must start with https://, but it is "${docsUrl}".`);
  return guide.replaceAll(
    /(!?)\[([^\]]*)\]\((?!https:\/\/|#)([^)]+)\)/g,
    (_, imageMark: string, text: string, target: string) => {
      if (docsUrl === undefined) return imageMark === '' ? text : '';
      return `${imageMark}[${text}](${new URL(target, docsUrl.replace(/\/?$/, '/')).href})`;
    },
  );
}
