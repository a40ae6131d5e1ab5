import * as vscode from 'vscode';
import { plainText } from '../../base/text.ts';
import type { ConsoleSession } from '../../client/consoleClient.ts';
import { type HostToScreenMessage, screenToHostSchema } from '../../contract/screen.ts';
import { showError } from '../dialogs.ts';
import type { Services } from '../services.ts';
import { pageHtml } from '../webviews/html.ts';
import { tabIcon } from '../webviews/tabIcon.ts';
import type { ConsoleOpener } from './consoleOpener.ts';

/** Shows a VM's screen in a webview panel. The panel is not restored after a reload. */
export function openScreen(
  services: Services,
  host: ConsoleOpener,
  console: ConsoleSession,
): vscode.WebviewPanel {
  const { extensionUri } = services;
  const panel = vscode.window.createWebviewPanel(
    'proxbox.screen',
    host.subject.title,
    vscode.ViewColumn.Active,
    {
      enableScripts: true,
      enableCommandUris: false,
      localResourceRoots: [vscode.Uri.joinPath(extensionUri, 'dist', 'webview')],
      // Reloading the page would lose the screen, and the console's password is valid only once.
      retainContextWhenHidden: true,
    },
  );
  panel.iconPath = tabIcon(extensionUri);
  new ScreenPanel(services, panel, host, console);
  panel.webview.html = pageHtml(panel.webview, extensionUri, 'screen');
  return panel;
}

/** Relays data between the page and the VM's console. */
class ScreenPanel {
  readonly #services: Services;
  readonly #panel: vscode.WebviewPanel;
  readonly #host: ConsoleOpener;
  #console: ConsoleSession | null;
  #state: 'loading' | 'open' | 'opening' | 'ended' | 'closed' = 'loading';

  constructor(services: Services, panel: vscode.WebviewPanel, host: ConsoleOpener, console: ConsoleSession) {
    this.#services = services;
    this.#panel = panel;
    this.#host = host;
    this.#console = console;
    panel.webview.onDidReceiveMessage((message: unknown) => this.#receive(message));
    panel.onDidDispose(() => {
      this.#state = 'closed';
      this.#console?.close();
    });
  }

  #receive(message: unknown): void {
    const parsed = screenToHostSchema.safeParse(message).data;
    switch (parsed?.type) {
      case undefined:
        this.#services.logger.warn('Ignored an invalid message from the screen page');
        return;
      case 'ready':
        if (this.#state === 'loading' && this.#console !== null) this.#show(this.#console);
        else if (this.#state !== 'opening') void this.#reopen();
        return;
      case 'bytes':
        this.#console?.send(parsed.bytes);
        return;
      case 'reopen':
        if (this.#state === 'ended') void this.#reopen();
        return;
      case 'openTerminal':
        void vscode.commands.executeCommand('proxbox.row.openConsole', {
          id: this.#host.subject.id,
          display: 'terminal',
        });
    }
  }

  #show(console: ConsoleSession): void {
    this.#console = console;
    this.#state = 'open';
    this.#send({
      type: 'opened',
      title: this.#host.subject.title,
      password: console.password ?? '',
      hasTerminal: console.has_terminal === true,
    });
    console.listen({
      onBytes: (bytes) => this.#send({ type: 'bytes', bytes }),
      onEnd: (reason) => this.#end(reason),
    });
  }

  #end(reason: string): void {
    this.#console = null;
    this.#state = 'ended';
    this.#send({ type: 'ended', why: plainText(reason, 300) });
  }

  async #reopen(): Promise<void> {
    this.#console?.close();
    this.#console = null;
    this.#state = 'opening';
    this.#send({ type: 'opening' });
    try {
      const console = await this.#host.open();
      // The page may have been closed in the meantime.
      if (this.#isClosed()) console.close();
      else this.#show(console);
    } catch (error) {
      if (this.#isClosed()) return;
      const message = this.#host.explain(error);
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
