import * as vscode from 'vscode';

/** Tracks which guest or node the user has a console of. VS Code does not report whether a terminal has the focus. */

const screens = new Map<vscode.WebviewPanel, string>();
let lastUsed: {
  readonly terminal: vscode.Terminal;
  readonly id: string;
  readonly watch: vscode.Disposable;
} | null = null;

/** Records the guest of a screen until its panel closes. */
export function trackScreen(panel: vscode.WebviewPanel, id: string): void {
  screens.set(panel, id);
  panel.onDidDispose(() => screens.delete(panel));
}

/** Records that the user has opened a terminal or typed in it. That counts until a tab changes. */
export function trackTerminal(terminal: vscode.Terminal, id: string): void {
  if (lastUsed?.terminal === terminal) return;
  forgetTerminal();
  lastUsed = { terminal, id, watch: vscode.window.tabGroups.onDidChangeTabs(forgetTerminal) };
}

/** Returns the guest or node of the console that may have the focus, unless that could be either of two. */
export function activeConsoleId(): string | undefined {
  const inTerminal = lastUsed?.terminal === vscode.window.activeTerminal ? lastUsed?.id : undefined;
  const onScreen = [...screens].find(([panel]) => panel.active)?.[1];
  return inTerminal && onScreen && inTerminal !== onScreen ? undefined : (inTerminal ?? onScreen);
}

function forgetTerminal(): void {
  lastUsed?.watch.dispose();
  lastUsed = null;
}
