/** Builds the context that VS Code's context menu receives for an element of a page. */

/** Properties of a record that determine its menu items. */
export interface RowContextOptions {
  /** The record has a guest page. */
  readonly hasGuest?: boolean;
  /** The record's node is known. */
  readonly hasNode?: boolean;
  /** Space-separated tags of the menu items that are hidden (not applicable) or disabled. */
  readonly menuTags?: string | undefined;
  /** Hides VS Code's Cut, Copy and Paste, which do not apply to a row. */
  readonly hideDefaultItems?: boolean;
}

/**
 * Returns the value for `data-vscode-context`. VS Code passes it to context menu commands, and the `webview/context` conditions in
 * package.json read it.
 *
 * @param rowId the record's ID. Its prefix becomes `webviewSection`.
 */
export function rowContext(rowId: string, options: RowContextOptions): string {
  return JSON.stringify({
    webviewSection: rowId.slice(0, rowId.indexOf(':')),
    rowId,
    connectionId: /:(.*?)\./s.exec(rowId)?.[1] ?? '',
    hasGuest: options.hasGuest === true,
    hasNode: options.hasNode === true,
    menuTags: options.menuTags ?? '',
    preventDefaultContextMenuItems: options.hideDefaultItems === true,
  });
}

/** The context for a deleted record, which has no menu. */
export const deletedRowContext = JSON.stringify({
  webviewSection: 'deleted',
  // Overrides the record of the page, which the row would otherwise inherit.
  rowId: null,
  preventDefaultContextMenuItems: true,
});
