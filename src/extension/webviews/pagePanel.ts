import * as vscode from 'vscode';
import * as z from 'zod';
import { type Disposable, DisposableStore } from '../../base/lifecycle.ts';
import { parseWire, wireName } from '../../contract/wireNames.ts';
import type { FlowContext } from '../../ui/flows/flowContext.ts';
import { PageSession } from '../../ui/flows/pageSession.ts';
import type { PageType } from '../../ui/host/pageTypes.ts';
import { holdsDraft, pageTypes } from '../../ui/host/pageTypes.ts';
import type { PageController } from '../../ui/pages/pageController.ts';
import { pageHtml } from './html.ts';
import { tabIcon } from './tabIcon.ts';

/** Connects a page to the webview panel that displays it. */

/** The state that a webview saves. The page key is stored as `about`. */
const savedStateSchema = z.object({
  pageKey: wireName('about', z.string().max(2_000)),
  type: z.enum(pageTypes).optional(),
});

const envelopeSchema = z.looseObject({ type: z.string(), pageId: z.number().optional() });

/** Returns the page that a restored webview showed. Releases up to 0.6.0 saved no type, and had a panel type for each page. */
export function restoredLocation(state: unknown, defaultType: PageType): PageLocation {
  const saved = parseWire(savedStateSchema, state).data;
  return { type: saved?.type ?? defaultType, pageKey: saved?.pageKey ?? '' };
}

export interface PageLocation {
  readonly type: PageType;
  readonly pageKey: string;
}

export interface TypedPage {
  readonly type: PageType;
  readonly page: PageController;
}

/** A webview panel and its current page. It is disposed with the panel. */
export class PagePanel implements Disposable {
  readonly panel: vscode.WebviewPanel;
  /** The pages that its tab showed before, oldest first. */
  history: readonly PageLocation[] = [];
  readonly #context: FlowContext;
  readonly #goBack: () => Promise<unknown>;
  readonly #disposables = new DisposableStore();
  #current: TypedPage & { readonly id: number; readonly session: PageSession };
  #isKept = false;
  /** Whether the webview's script is running. */
  #isLoaded = false;

  constructor(
    context: FlowContext,
    extensionUri: vscode.Uri,
    panel: vscode.WebviewPanel,
    first: TypedPage,
    goBack: () => Promise<unknown>,
  ) {
    this.panel = panel;
    this.#context = context;
    this.#goBack = goBack;
    this.#current = this.#startSession(first, 1);
    let wasVisible = panel.visible;
    this.#disposables.add(
      panel.onDidChangeViewState(() => {
        this.#current.session.updateVisibility();
        if (!panel.visible && panel.options.retainContextWhenHidden !== true) this.#isLoaded = false;
        if (panel.visible && !wasVisible) this.#redraw();
        wasVisible = panel.visible;
      }),
    );
    this.#disposables.add(panel.webview.onDidReceiveMessage((message: unknown) => this.#receive(message)));
    this.#disposables.add(panel.onDidDispose(() => this.dispose()));
    panel.webview.options = {
      enableScripts: true,
      enableCommandUris: false,
      localResourceRoots: [vscode.Uri.joinPath(extensionUri, 'dist', 'webview')],
    };
    panel.webview.html = pageHtml(panel.webview, extensionUri);
  }

  get type(): PageType {
    return this.#current.type;
  }

  get page(): PageController {
    return this.#current.page;
  }

  /** Whether the next page may take its tab. The user prevents that with Keep Open, or by pinning the tab. */
  get isReusable(): boolean {
    const { title } = this.panel;
    const isPinned = vscode.window.tabGroups.all.some(({ tabs }) =>
      tabs.some((tab) => tab.isPinned && tab.label === title),
    );
    return !this.#isKept && !isPinned && !holdsDraft(this.type);
  }

  /** Shows another page without reloading the webview, and disposes the current one. */
  replacePage(next: TypedPage): void {
    const previous = this.#current;
    // The new session starts first, so that the lease on live data is never released.
    this.#current = this.#startSession(next, previous.id + 1);
    previous.session.dispose();
    this.#redraw();
  }

  dispose(): void {
    this.#current.session.dispose();
    this.#disposables.dispose();
  }

  #startSession({ type, page }: TypedPage, id: number) {
    const { panel } = this;
    panel.iconPath = tabIcon(type);
    const session = new PageSession(this.#context, page, {
      type,
      isVisible: () => panel.visible,
      setTitle: (title) => {
        if (panel.title !== title) panel.title = title;
      },
      post: (message) => void panel.webview.postMessage({ ...message, page: { id, type } }),
      editorTab: {
        state: () =>
          holdsDraft(type) ? undefined : { canGoBack: this.history.length > 0, isKept: this.#isKept },
        handle: async (control) => {
          if (control === 'back') await this.#goBack();
          else this.#isKept = control === 'keep';
        },
      },
    });
    return { type, page, id, session };
  }

  #redraw(): void {
    if (this.#isLoaded) this.#current.session.receive({ type: 'ready' });
  }

  #receive(envelope: unknown): void {
    const { id, session } = this.#current;
    const { pageId = id, ...message } = envelopeSchema.safeParse(envelope).data ?? { type: 'invalid' };
    if (message.type === 'ready') this.#isLoaded = true;
    // A late click on the previous page must not act on this page's guest or request.
    if (pageId === id) session.receive(message);
  }
}
