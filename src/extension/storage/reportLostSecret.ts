import * as vscode from 'vscode';
import { plainText } from '../../base/text.ts';
import { hostMessages as messages } from '../../ui/host/hostMessages.ts';
import { showWarning } from '../dialogs.ts';
import type { SecretContents } from './lostSecrets.ts';

const setupCommands = { channels: 'proxbox.notifications.setUp', backupServers: 'proxbox.backupServer.add' };

/** Offers to set up lost channels or backup servers again. Resolves to whether the user no longer needs them. */
export async function reportLostSecret({ kind, names }: SecretContents): Promise<boolean> {
  const text = messages[`${kind}Lost`]({ names: plainText(names.join(', '), 200) });
  const choice = await showWarning(text, messages.setUpAgain(), messages.forgetLost());
  if (choice === messages.setUpAgain()) await vscode.commands.executeCommand(setupCommands[kind]);
  return choice === messages.forgetLost();
}
