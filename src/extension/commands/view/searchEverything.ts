import * as vscode from 'vscode';
import type { Services } from '../../services.ts';
import { editorCommandMessages } from '../editorCommandMessages.ts';
import { pickBySearch } from '../searchPick.ts';

/** Searches all clusters and opens the page of the selected object, or reveals it in the tree if it has no page. */
export async function searchEverything(services: Services): Promise<void> {
  const hit = await pickBySearch(services.model, '', editorCommandMessages.searchPlaceholder());
  if (hit === undefined) return;
  if (hit.target.kind === 'guest')
    await vscode.commands.executeCommand('proxbox.guest.open', hit.target.guestId);
  else await vscode.commands.executeCommand(hit.target.command, hit.target.argument);
}
