import * as vscode from 'vscode';

/** Returns the icon for webview tabs. VS Code does not recolor it, so light and dark themes each need their own. */
export function tabIcon(extensionUri: vscode.Uri): { readonly light: vscode.Uri; readonly dark: vscode.Uri } {
  return {
    light: vscode.Uri.joinPath(extensionUri, 'media', 'proxbox-light.svg'),
    dark: vscode.Uri.joinPath(extensionUri, 'media', 'proxbox.svg'),
  };
}
