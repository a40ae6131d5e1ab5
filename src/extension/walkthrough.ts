import * as vscode from 'vscode';
import type { Services } from './services.ts';

const stateKey = 'proxbox.walkthroughOpened';
const walkthrough = 'proxbox.proxbox-operator-console#proxbox.firstSteps';

/**
 * Opens the walkthrough once if `PROXBOX_OPEN_WALKTHROUGH` is set. VS Code does this itself only for extensions that
 * are installed while it is running.
 */
export async function openWalkthroughOnce({ userState }: Services): Promise<void> {
  if (process.env.PROXBOX_OPEN_WALKTHROUGH !== '1' || userState.get<boolean>(stateKey) === true) return;
  await userState.update(stateKey, true);
  await vscode.commands.executeCommand('workbench.action.openWalkthrough', walkthrough, false);
}
