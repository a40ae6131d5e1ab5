import * as vscode from 'vscode';
import * as z from 'zod';
import { type Disposable, DisposableStore } from '../../base/lifecycle.ts';
import { parseWire, wireName } from '../../contract/wireNames.ts';
import type { FlowContext } from '../../ui/flows/flowContext.ts';
import { PageSession } from '../../ui/flows/pageSession.ts';
import type { PageType } from '../../ui/host/pageTypes.ts';
import { holdsDraft } from '../../ui/host/pageTypes.ts';
import type { PageController } from '../../ui/pages/pageController.ts';
import { pageHtml } from './html.ts';
import { tabIcon } from './tabIcon.ts';

/** Connects a page to the webview panel that displays it. */

/** The state that a webview saves. The page key is stored as `about`. */
const savedStateSchema = z.object({ pageKey: wireName('about', z.string().max(2_000)) });

/** Returns the page key from a restored webview's state, or an empty string if the state is invalid. */
export function restoredPageKey(state: unknown): string {
  return parseWire(savedStateSchema, state).data?.pageKey ?? '';
}

export interface PageLocation {
  readonly type: PageType;
  readonly pageKey: string;
}

/** A page in its webview panel. It is disposed with the panel. */
export class PagePanel implements Disposable {
  readonly panel: vscode.WebviewPanel;
  readonly page: PageController;
  /** The pages that its tab showed before, oldest first. */
  history: readonly PageLocation[] = [];
  #isKept = false;
  readonly #disposables = new DisposableStore();

  constructor(
    context: FlowContext,
    extensionUri: vscode.Uri,
    panel: vscode.WebviewPanel,
    page: PageController,
    goBack: () => Promise<unknown>,
  ) {
    this.panel = panel;
    this.page = page;
    const disposables = this.#disposables;
    const session = disposables.add(
      new PageSession(context, page, {
        type: panel.viewType,
        isVisible: () => panel.visible,
        setTitle: (title) => {
          if (panel.title !== title) panel.title = title;
        },
        post: (message) => void panel.webview.postMessage(message),
        editorTab: {
          state: () =>
            holdsDraft(panel.viewType)
              ? undefined
              : { canGoBack: this.history.length > 0, isKept: this.#isKept },
          handle: async (control) => {
            if (control === 'back') await goBack();
            else this.#isKept = control === 'keep';
          },
        },
      }),
    );
    disposables.add(panel.onDidChangeViewState(() => session.updateVisibility()));
    disposables.add(panel.webview.onDidReceiveMessage((message: unknown) => session.receive(message)));
    disposables.add(panel.onDidDispose(() => disposables.dispose()));
    panel.iconPath = tabIcon(panel.viewType as PageType);
    panel.webview.options = {
      enableScripts: true,
      enableCommandUris: false,
      localResourceRoots: [vscode.Uri.joinPath(extensionUri, 'dist', 'webview')],
    };
    panel.webview.html = pageHtml(panel.webview, extensionUri);
  }

  /** Whether the next page may take its tab. The user prevents that with Keep Open, or by pinning the tab. */
  get isReusable(): boolean {
    const { viewType, title } = this.panel;
    const isPinned = vscode.window.tabGroups.all.some(({ tabs }) =>
      tabs.some((tab) => tab.isPinned && tab.label === title),
    );
    return !this.#isKept && !isPinned && !holdsDraft(viewType);
  }

  dispose(): void {
    this.#disposables.dispose();
  }
}
