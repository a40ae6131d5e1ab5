import * as vscode from 'vscode';

/** Quick picks that stay open when they lose focus. */

// A webview regains focus shortly after the previous prompt closes. Without this option, that would close the next
// quick pick before the user sees it.
const keepOpenOptions = { ignoreFocusOut: true };

/** Prompts for one item. Resolves to `undefined` if the user cancels. */
export function showQuickPick<T extends vscode.QuickPickItem>(
  items: readonly T[],
  options: vscode.QuickPickOptions,
): Thenable<T | undefined> {
  return vscode.window.showQuickPick(items, { ...options, ...keepOpenOptions });
}

/** Prompts for any number of items. Resolves to `undefined` if the user cancels. */
export function showMultiQuickPick<T extends vscode.QuickPickItem>(
  items: readonly T[],
  options: vscode.QuickPickOptions,
): Thenable<T[] | undefined> {
  return vscode.window.showQuickPick(items, { ...options, ...keepOpenOptions, canPickMany: true });
}
