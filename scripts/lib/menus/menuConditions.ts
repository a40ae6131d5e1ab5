/** Builds the `when` clauses that select the rows of the Clusters tree and of the pages. */

/** Selects the rows that show a menu item. Omit `tree` or `page` to hide the item there. */
export interface Rows {
  /** A condition on the context value of a tree row; see `TreeRow.contextValue`. */
  readonly tree?: string;
  /** A condition on the context of a page's row; see `webview/rowContext.ts`. */
  readonly page?: string;
}

/**
 * Selects the rows of some kinds of records.
 *
 * @param kinds alternatives of a regular expression, such as `node|guest`.
 * @param tags a regular expression that the rest of a tree row's context value must match.
 * @param unless the tag that hides the item on a page.
 */
export function rows(kinds: string, tags = '', unless?: string): Required<Rows> {
  return {
    tree: `viewItem =~ /^(${kinds})\\b${tags}/`,
    page: `webviewSection =~ /^(${kinds})$/${unless === undefined ? '' : ` && !(menuTags =~ /\\b${unless}\\b/)`}`,
  };
}

/** Selects the rows of guests, and of HA resources whose guest is known. */
export function guests(tags = '', unless?: string): Required<Rows> {
  const { tree, page } = rows('guest|ha', tags, unless);
  return { tree, page: `${page} && (webviewSection == 'guest' || hasGuest)` };
}

/** Selects the rows whose operations are disabled for a reason; see `disabledTags`. */
export function disabledBy(reason: string): Required<Rows> {
  return { tree: `viewItem =~ /!reason_${reason}\\b/`, page: `menuTags =~ /\\breason_${reason}\\b/` };
}

/** Limits a selection to the rows of clusters that are not simulated. */
export function real({ tree, page }: Required<Rows>): Required<Rows> {
  return {
    tree: `${tree} && !(viewItem =~ /\\+demo\\b/)`,
    page: `${page} && connectionId not in proxbox.demoConnections`,
  };
}

/** Limits a selection to the tree. */
export function inTree({ tree }: Required<Rows>): Rows {
  return { tree };
}

/** Limits a selection to the pages. */
export function onPages({ page }: Required<Rows>): Rows {
  return { page };
}

/** Matches the context value of a tree row that has none of these tags. */
export function without(tags: string): string {
  return `(?!.*[+!](${tags})\\b)`;
}

/** Matches the context value of a tree row that has this tag. */
export function having(tag: string): string {
  return `(?=.*\\+${tag}\\b)`;
}
