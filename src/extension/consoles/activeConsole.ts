import * as vscode from 'vscode';

/** Tracks which guest or node the user has a console of. VS Code does not report whether a terminal has the focus. */

const screens = new Map<vscode.WebviewPanel, string>();
const terminals = new WeakMap<vscode.Terminal, { readonly id: string; readonly tab: string | undefined }>();

const activeTab = (): string | undefined => vscode.window.tabGroups.activeTabGroup.activeTab?.label;

/** Records the guest of a screen until its panel closes. */
export function trackScreen(panel: vscode.WebviewPanel, id: string): void {
  screens.set(panel, id);
  panel.onDidDispose(() => screens.delete(panel));
}

/** Records the guest or node of a new terminal. */
export function trackTerminal(terminal: vscode.Terminal, id: string): void {
  terminals.set(terminal, { id, tab: activeTab() });
}

/** Returns the subject of the active screen, or of the active terminal unless the user has gone to another tab since it opened. */
export function activeConsoleId(): string | undefined {
  for (const [panel, id] of screens) if (panel.active) return id;
  const { activeTerminal } = vscode.window;
  const known = activeTerminal && terminals.get(activeTerminal);
  return known?.tab === activeTab() ? known?.id : undefined;
}
