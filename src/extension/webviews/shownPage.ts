import * as vscode from 'vscode';
import * as z from 'zod';
import { systemClock } from '../../base/clock.ts';
import { DataNeed } from '../../base/dataNeed.ts';
import { type Disposable, DisposableStore } from '../../base/lifecycle.ts';
import { fromPageSchema } from '../../contract/page.ts';
import type { PageAction } from '../../contract/panels.ts';
import type { ConsolePage } from '../../ui/pages/consolePage.ts';
import { PageChanges } from '../../ui/pages/pageChanges.ts';
import { runPageAction } from '../commands/pageAction.ts';
import { showError } from '../messages.ts';
import type { Services } from '../services.ts';
import { pageHtml } from './html.ts';
import { tabIcon } from './tabIcon.ts';

const restoredSchema = z.object({ about: z.string().max(2_000) });

/** What a page that the editor brought back was about; empty when that cannot be understood. */
export function restoredAbout(state: unknown): string {
  return restoredSchema.safeParse(state).data?.about ?? '';
}

/**
 * A page in its panel. It is sent what differs whenever it reads differently, nothing while it is hidden (such messages
 * would be lost), and everything when it is shown again. It ends with the panel.
 */
export class ShownPage implements Disposable {
  readonly panel: vscode.WebviewPanel;
  readonly page: ConsolePage;
  /** Whether it was only looked at so far, and gives way to the next one that is. */
  isPreview = false;
  readonly #services: Services;
  readonly #owned = new DisposableStore();
  readonly #changes = new PageChanges();
  /** The page listens. */
  #isReady = false;

  constructor(services: Services, panel: vscode.WebviewPanel, page: ConsolePage) {
    this.#services = services;
    this.panel = panel;
    this.page = page;
    const { extensionUri, registry } = services;
    const owned = this.#owned;
    owned.add(page);
    const need = owned.add(new DataNeed(() => registry.need()));
    const noteVisibility = (): void => {
      // A hidden page is unloaded by the editor and says "ready" again when it comes back.
      if (!panel.visible) this.#isReady = false;
      need.set(panel.visible);
      page.setVisible?.(panel.visible);
    };
    owned.add(page.onDidChange(() => this.#send()));
    owned.add(panel.onDidChangeViewState(noteVisibility));
    owned.add(panel.webview.onDidReceiveMessage((message: unknown) => this.#receive(message)));
    owned.add(panel.onDidDispose(() => owned.dispose()));
    panel.iconPath = tabIcon(extensionUri);
    panel.webview.options = {
      enableScripts: true,
      enableCommandUris: false,
      localResourceRoots: [vscode.Uri.joinPath(extensionUri, 'dist', 'webview')],
    };
    noteVisibility();
    panel.webview.html = pageHtml(panel.webview, extensionUri);
  }

  dispose(): void {
    this.#owned.dispose();
  }

  #send(): void {
    if (!this.panel.visible) return;
    const nowMs = systemClock.now();
    const content = this.page.build(nowMs);
    if (this.panel.title !== content.tab) this.panel.title = content.tab;
    const message = this.#isReady ? this.#changes.next(this.page.about, content, nowMs) : null;
    if (message !== null) void this.panel.webview.postMessage(message);
  }

  #receive(message: unknown): void {
    const { logger } = this.#services;
    const { viewType } = this.panel;
    const parsed = fromPageSchema.safeParse(message).data;
    switch (parsed?.type) {
      case undefined:
        logger.warn(`${viewType} page sent a message that does not fit; it was ignored`);
        return;
      case 'ready':
        this.#isReady = true;
        this.#changes.forget();
        this.#send();
        return;
      case 'more':
        this.#send();
        return;
      case 'undrawn':
        logger.warn(`${viewType} page could not show what it was sent: ${parsed.why}`);
        return;
      case 'action':
        this.isPreview = false;
        void this.#act(parsed.action).catch((error: unknown) => {
          logger.error(`${viewType} page could not do what was asked`, { error });
          void showError(error instanceof Error ? error.message : 'An unexpected failure.');
        });
    }
  }

  async #act(action: PageAction): Promise<void> {
    if (action.kind === 'input') await this.page.handle(action);
    else await runPageAction(this.#services, action);
  }
}
