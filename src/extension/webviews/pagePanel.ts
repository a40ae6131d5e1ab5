import * as vscode from 'vscode';
import * as z from 'zod';
import { systemClock } from '../../base/clock.ts';
import { type Disposable, DisposableStore } from '../../base/lifecycle.ts';
import { ToggledSubscription } from '../../base/toggledSubscription.ts';
import { pageToHostSchema } from '../../contract/page.ts';
import type { PageAction } from '../../contract/pageElements.ts';
import { parseWire, wireName } from '../../contract/wireNames.ts';
import type { PageController } from '../../ui/pages/pageController.ts';
import { PageDiffer } from '../../ui/pages/pageDiffer.ts';
import { type PageWatcher, watchPage } from '../../ui/pages/pageUpdates.ts';
import { runPageAction } from '../commands/pageAction.ts';
import { showError } from '../dialogs.ts';
import { extensionMessages } from '../extensionMessages.ts';
import type { Services } from '../services.ts';
import { pageHtml } from './html.ts';
import { tabIcon } from './tabIcon.ts';

/** Connects a page to the webview panel that displays it. */

/** The state that a webview saves. The page key is stored as `about`. */
const savedStateSchema = z.object({ pageKey: wireName('about', z.string().max(2_000)) });

/** Returns the page key from a restored webview's state, or an empty string if the state is invalid. */
export function restoredPageKey(state: unknown): string {
  return parseWire(savedStateSchema, state).data?.pageKey ?? '';
}

/**
 * A page in its webview panel. It sends incremental updates while visible, nothing while hidden (the messages would
 * be lost), and the full content when shown again. It is disposed with the panel.
 */
export class PagePanel implements Disposable {
  readonly panel: vscode.WebviewPanel;
  readonly page: PageController;
  /** Whether the page is a preview, which the next preview replaces. */
  isPreview = false;
  readonly #services: Services;
  readonly #disposables = new DisposableStore();
  readonly #differ = new PageDiffer();
  readonly #watcher: PageWatcher;
  /** Whether the webview is listening for messages. */
  #isReady = false;

  constructor(services: Services, panel: vscode.WebviewPanel, page: PageController) {
    this.#services = services;
    this.panel = panel;
    this.page = page;
    const { extensionUri, registry } = services;
    const disposables = this.#disposables;
    disposables.add(page);
    const dataLease = disposables.add(new ToggledSubscription(() => registry.acquireData()));
    const updateVisibility = (): void => {
      // VS Code unloads a hidden webview, which sends "ready" again when it is shown.
      if (!panel.visible) this.#isReady = false;
      dataLease.set(panel.visible);
      page.setVisible?.(panel.visible);
    };
    this.#watcher = disposables.add(
      watchPage(
        page,
        services.model,
        () => this.#send(),
        () => panel.visible,
      ),
    );
    disposables.add(panel.onDidChangeViewState(updateVisibility));
    disposables.add(panel.webview.onDidReceiveMessage((message: unknown) => this.#receive(message)));
    disposables.add(panel.onDidDispose(() => disposables.dispose()));
    panel.iconPath = tabIcon(extensionUri);
    panel.webview.options = {
      enableScripts: true,
      enableCommandUris: false,
      localResourceRoots: [vscode.Uri.joinPath(extensionUri, 'dist', 'webview')],
    };
    updateVisibility();
    panel.webview.html = pageHtml(panel.webview, extensionUri);
    // The first update is the slowest to compute, so its caches are filled while the webview loads.
    this.#watcher.requestUpdate();
  }

  dispose(): void {
    this.#disposables.dispose();
  }

  #send(): void {
    if (!this.panel.visible) return;
    const nowMs = systemClock.now();
    const content = this.page.build(nowMs);
    if (this.panel.title !== content.tab) this.panel.title = content.tab;
    const message = this.#differ.computeUpdate(this.page.pageKey, content, nowMs);
    if (message !== null && this.#isReady) void this.panel.webview.postMessage(message);
  }

  #receive(message: unknown): void {
    const { logger } = this.#services;
    const { viewType } = this.panel;
    const parsed = pageToHostSchema.safeParse(message).data;
    switch (parsed?.type) {
      case undefined:
        logger.warn(`Ignored an invalid message from the ${viewType} page`);
        return;
      case 'ready':
        this.#isReady = true;
        this.#differ.reset();
        this.#send();
        return;
      case 'more':
        this.#watcher.requestUpdate();
        return;
      case 'renderFailed':
        logger.warn('A page failed to render', { viewType, reason: parsed.reason });
        return;
      case 'action':
        this.isPreview = false;
        void this.#handleAction(parsed.action).catch((error: unknown) => {
          logger.error(`An action of the ${viewType} page failed`, { error });
          void showError(error instanceof Error ? error.message : extensionMessages.unexpectedError());
        });
    }
  }

  async #handleAction(action: PageAction): Promise<void> {
    if (action.kind === 'input') await this.page.handle(action);
    else await runPageAction(this.#services, action);
  }
}
