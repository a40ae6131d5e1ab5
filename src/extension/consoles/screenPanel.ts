import * as vscode from 'vscode';
import type { ConsoleSession } from '../../client/consoleClient.ts';
import type { ConsoleOpener } from '../../ui/consoles/consoleOpener.ts';
import { type ScreenServices, ScreenSession } from '../../ui/consoles/screenSession.ts';
import type { Services } from '../services.ts';
import { pageHtml } from '../webviews/html.ts';
import { tabIcon } from '../webviews/tabIcon.ts';

/** Shows a VM's screen in a webview panel. The panel is not restored after a reload. */
export function openScreen(
  services: ScreenServices & Pick<Services, 'extensionUri'>,
  opener: ConsoleOpener,
  session: ConsoleSession,
): vscode.WebviewPanel {
  const { extensionUri } = services;
  const panel = vscode.window.createWebviewPanel(
    'proxbox.screen',
    opener.target.title,
    vscode.ViewColumn.Active,
    {
      enableScripts: true,
      enableCommandUris: false,
      localResourceRoots: [vscode.Uri.joinPath(extensionUri, 'dist', 'webview')],
      // Reloading the page would lose the screen, and the console's password is valid only once.
      retainContextWhenHidden: true,
    },
  );
  panel.iconPath = tabIcon('proxbox.guest');
  const screen = new ScreenSession(
    services,
    opener,
    session,
    (message) => void panel.webview.postMessage(message),
  );
  panel.webview.onDidReceiveMessage((message: unknown) => screen.receive(message));
  panel.onDidDispose(() => screen.dispose());
  panel.webview.html = pageHtml(panel.webview, extensionUri, 'screen');
  return panel;
}
