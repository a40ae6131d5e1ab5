import * as vscode from 'vscode';
import type { Services } from './services.ts';

const stateKey = 'proxbox.startPageOpened';

/**
 * Opens the Clusters view and the Overview if `PROXBOX_OPEN_OVERVIEW` is set, as it is by `npm start`. After the first
 * start, it opens the Overview only in a window that has no tabs to restore.
 */
export async function openStartPage({ userState }: Services): Promise<void> {
  if (process.env.PROXBOX_OPEN_OVERVIEW !== '1') return;
  await vscode.commands.executeCommand('proxbox.clusters.focus');
  const hasTabs = vscode.window.tabGroups.all.some(({ tabs }) => tabs.length > 0);
  if (hasTabs && userState.get<boolean>(stateKey) === true) return;
  await userState.update(stateKey, true);
  await vscode.commands.executeCommand('proxbox.showOverview');
}
