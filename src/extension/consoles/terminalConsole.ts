import * as vscode from 'vscode';
import type { ConsoleSession } from '../../client/consoleClient.ts';
import type { ConsoleOpener, TerminalOptions } from '../../ui/consoles/consoleOpener.ts';
import { TerminalSession } from '../../ui/consoles/terminalSession.ts';

/** Shows a text console in a VS Code terminal. */
export function openTerminal(
  opener: ConsoleOpener,
  session: ConsoleSession,
  { preparedCommand, preserveFocus }: TerminalOptions = {},
): vscode.Terminal {
  const terminal = vscode.window.createTerminal({
    name: opener.target.title,
    pty: new TerminalSession(opener, session, preparedCommand),
    iconPath: new vscode.ThemeIcon('terminal'),
    // The console cannot be restored after a reload.
    isTransient: true,
  });
  terminal.show(preserveFocus);
  return terminal;
}
