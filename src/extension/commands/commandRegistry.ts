import * as vscode from 'vscode';
import { type Disposable, toDisposable } from '../../base/lifecycle.ts';
import type { Logger } from '../../base/logger.ts';
import { redactText } from '../../base/redact.ts';
import { hostMessages } from '../../ui/host/hostMessages.ts';
import { showError } from '../dialogs.ts';

export type CommandHandler = (argument: unknown, selection: unknown) => unknown;

/**
 * Registers a command, and shows any error that it throws with a link to the log. Arguments can come from menus,
 * links and other extensions, so handlers receive them as `unknown` and must validate them.
 */
export function registerCommand(id: string, logger: Logger, handler: CommandHandler): Disposable {
  const registration = vscode.commands.registerCommand(id, async (...args: unknown[]) => {
    // VS Code passes an empty argument for a row that was redrawn while its menu was open. Unlike the Command Palette,
    // which passes none, that must not mean the open guest.
    const argument = args.length === 0 ? undefined : (args[0] ?? null);
    try {
      await handler(argument, args[1]);
    } catch (error) {
      const message = redactText(error instanceof Error ? error.message : hostMessages.unexpectedError());
      logger.error(`${id} failed`, { message, stack: error instanceof Error ? error.stack : undefined });
      const choice = await showError(message, hostMessages.openLog());
      if (choice !== undefined) await vscode.commands.executeCommand('proxbox.view.openLog');
    }
  });
  return toDisposable(() => registration.dispose());
}
