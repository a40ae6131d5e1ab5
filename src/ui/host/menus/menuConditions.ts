/** Conditions that select the rows of the Clusters tree and of the pages. */

/** A fact about the window that a menu item can require. The names are VS Code's context keys. */
export type MenuFlag = (typeof menuFlags)[number];
export const menuFlags = ['proxbox.supportsChanges', 'proxbox.hasNetBox', 'isWorkspaceTrusted'] as const;

export interface TreeCondition {
  /** A regular expression for `TreeRow.contextValue`. */
  readonly pattern: string;
  /** Excludes simulated clusters. */
  readonly isReal?: boolean;
}

/** A condition on the context of a page's row; see `webview/rowContext.ts`. */
export interface PageCondition {
  readonly kinds?: readonly string[];
  readonly withTag?: string;
  readonly withoutTag?: string;
  readonly needsGuest?: boolean;
  readonly needsNode?: boolean;
  /** Excludes simulated clusters. */
  readonly isReal?: boolean;
}

/** Selects the rows that show a menu item. Omit `tree` or `page` to hide the item there. */
export interface Rows {
  readonly tree?: TreeCondition;
  readonly page?: PageCondition;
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
    tree: { pattern: `^(${kinds})\\b${tags}` },
    page: { kinds: kinds.split('|'), withoutTag: unless },
  };
}

/** Selects the rows of guests, and of HA resources whose guest is known. */
export function guests(tags = '', unless?: string): Required<Rows> {
  const { tree, page } = rows('guest|ha', tags, unless);
  return { tree, page: { ...page, needsGuest: true } };
}

/** Selects the rows whose operations are disabled for a reason; see `disabledTags`. */
export function disabledBy(reason: string): Required<Rows> {
  return { tree: { pattern: `!reason_${reason}\\b` }, page: { withTag: `reason_${reason}` } };
}

/** Limits a selection to the rows of clusters that are not simulated. */
export function real({ tree, page }: Required<Rows>): Required<Rows> {
  return { tree: { ...tree, isReal: true }, page: { ...page, isReal: true } };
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
