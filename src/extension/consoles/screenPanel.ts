import * as vscode from 'vscode';
import { plainText } from '../../base/text.ts';
import type { ConsoleSession } from '../../client/consoleClient.ts';
import { type HostToScreenMessage, screenToHostSchema } from '../../contract/screen.ts';
import type { ConsoleOpener } from '../../ui/consoles/consoleOpener.ts';
import { showError } from '../dialogs.ts';
import type { Services } from '../services.ts';
import { pageHtml } from '../webviews/html.ts';
import { tabIcon } from '../webviews/tabIcon.ts';

/** Shows a VM's screen in a webview panel. The panel is not restored after a reload. */
export function openScreen(
  services: Services,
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
  new ScreenPanel(services, panel, opener, session);
  panel.webview.html = pageHtml(panel.webview, extensionUri, 'screen');
  return panel;
}

/** Relays data between the page and the VM's console. */
class ScreenPanel {
  readonly #services: Services;
  readonly #panel: vscode.WebviewPanel;
  readonly #opener: ConsoleOpener;
  #session: ConsoleSession | null;
  #state: 'loading' | 'open' | 'opening' | 'ended' | 'closed' = 'loading';

  constructor(
    services: Services,
    panel: vscode.WebviewPanel,
    opener: ConsoleOpener,
    session: ConsoleSession,
  ) {
    this.#services = services;
    this.#panel = panel;
    this.#opener = opener;
    this.#session = session;
    panel.webview.onDidReceiveMessage((message: unknown) => this.#receive(message));
    panel.onDidDispose(() => {
      this.#state = 'closed';
      this.#session?.close();
    });
  }

  #receive(message: unknown): void {
    const parsed = screenToHostSchema.safeParse(message).data;
    switch (parsed?.type) {
      case undefined:
        this.#services.logger.warn('Ignored an invalid message from the screen page');
        return;
      case 'ready':
        if (this.#state === 'loading' && this.#session !== null) this.#attach(this.#session);
        else if (this.#state !== 'opening') void this.#reopen();
        return;
      case 'bytes':
        this.#session?.send(parsed.bytes);
        return;
      case 'reopen':
        if (this.#state === 'ended') void this.#reopen();
        return;
      case 'openTerminal':
        void vscode.commands.executeCommand('proxbox.row.openConsole', {
          id: this.#opener.target.id,
          display: 'terminal',
        });
    }
  }

  #attach(session: ConsoleSession): void {
    this.#session = session;
    this.#state = 'open';
    this.#send({
      type: 'opened',
      title: this.#opener.target.title,
      password: session.password ?? '',
      hasTerminal: session.has_terminal === true,
    });
    session.listen({
      onBytes: (bytes) => this.#send({ type: 'bytes', bytes }),
      onEnd: (reason) => this.#end(reason),
    });
  }

  #end(reason: string): void {
    this.#session = null;
    this.#state = 'ended';
    this.#send({ type: 'ended', reason: plainText(reason, 300) });
  }

  async #reopen(): Promise<void> {
    this.#session?.close();
    this.#session = null;
    this.#state = 'opening';
    this.#send({ type: 'opening' });
    try {
      const session = await this.#opener.open();
      // The page may have been closed in the meantime.
      if (this.#isClosed()) session.close();
      else this.#attach(session);
    } catch (error) {
      if (this.#isClosed()) return;
      const message = this.#opener.formatError(error);
      this.#end(message);
      void showError(message);
    }
  }

  #send(message: HostToScreenMessage): void {
    if (!this.#isClosed()) void this.#panel.webview.postMessage(message);
  }

  #isClosed(): boolean {
    return this.#state === 'closed';
  }
}
