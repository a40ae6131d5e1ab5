import * as vscode from 'vscode';
import { systemClock } from '../../base/clock.ts';
import { type Disposable, DisposableStore, toDisposable } from '../../base/lifecycle.ts';
import { hostMessages } from '../../ui/host/hostMessages.ts';
import type { PageType } from '../../ui/host/pageTypes.ts';
import { formerPageTypes, pageTypes } from '../../ui/host/pageTypes.ts';
import type { PageController } from '../../ui/pages/pageController.ts';
import type { PagePanel } from './pagePanel.ts';

/** The lazily loaded code of the pages. */
export interface PageLoader {
  restoredPageKey(state: unknown): string;
  /** Loads what {@link createPage} needs. */
  preparePage(type: PageType, pageKey: string): Promise<void>;
  createPage(type: PageType, pageKey: string): PageController | null;
  createPanel(panel: vscode.WebviewPanel, page: PageController): PagePanel;
}

/** Opens and restores the extension's webview pages. A page that is already open is revealed instead. */
export class PageManager implements Disposable {
  readonly #loadPages: () => Promise<PageLoader>;
  readonly #disposables = new DisposableStore();
  readonly #panels = new Set<PagePanel>();

  constructor(loadPages: () => Promise<PageLoader>) {
    this.#loadPages = loadPages;
    const types = [...pageTypes.map((type) => [type, type] as const), ...Object.entries(formerPageTypes)];
    for (const [savedType, type] of types) {
      const serializer = vscode.window.registerWebviewPanelSerializer(savedType, {
        deserializeWebviewPanel: (panel, state: unknown) => this.#restore(type, panel, state),
      });
      this.#disposables.add(toDisposable(() => serializer.dispose()));
    }
  }

  /**
   * Opens or reveals a page.
   *
   * @param pageKey identifies what the page shows.
   * @param options.shouldOpenBeside opens the page next to the active editor, which keeps the focus.
   * @param options.isPreview replaces the group's previous preview page, like a file that is clicked once. A page stops being a
   * preview when it is opened again or used.
   */
  async open(
    type: PageType,
    pageKey: string,
    { shouldOpenBeside = false, isPreview = false } = {},
  ): Promise<PageController> {
    const { openPage, show } = await this.#load(type, pageKey);
    const existing = this.#find(type, pageKey);
    if (existing !== undefined) {
      existing.isPreview = false;
      existing.panel.reveal(undefined, shouldOpenBeside);
      existing.page.navigateTo?.(pageKey);
      return existing.page;
    }
    const page = openPage(pageKey);
    if (page === null) throw new Error(hostMessages.pageUnavailable({ key: pageKey }));
    const viewColumn = shouldOpenBeside ? vscode.ViewColumn.Beside : vscode.ViewColumn.Active;
    const title = titleOf(page);
    const replaced = isPreview ? this.#previewInActiveGroup() : undefined;
    const panel = vscode.window.createWebviewPanel(type, title, {
      viewColumn,
      preserveFocus: shouldOpenBeside,
    });
    show(page, panel).isPreview =
      isPreview && vscode.workspace.getConfiguration('workbench.editor').get('enablePreview') !== false;
    replaced?.panel.dispose();
    return page;
  }

  /** Returns the key of the active editor if it is a page of this type. */
  activePageKey(type: PageType): string | undefined {
    return [...this.#panels].find(({ panel }) => panel.viewType === type && panel.active)?.page.pageKey;
  }

  isVisible(type: PageType, pageKey: string): boolean {
    return this.#find(type, pageKey)?.panel.visible === true;
  }

  dispose(): void {
    for (const pagePanel of this.#panels) pagePanel.dispose();
    this.#disposables.dispose();
  }

  /** Fills a panel that VS Code restored after a reload, or closes it if it is a duplicate or has no content. */
  async #restore(type: PageType, panel: vscode.WebviewPanel, state: unknown): Promise<void> {
    const { restoredPageKey } = await this.#loadPages();
    const pageKey = restoredPageKey(state);
    const { openPage, show } = await this.#load(type, pageKey);
    const page = this.#find(type, pageKey) === undefined ? openPage(pageKey) : null;
    if (page === null) {
      panel.dispose();
      return;
    }
    panel.title = titleOf(page);
    show(page, panel);
  }

  /**
   * Does all asynchronous loading first, so that the caller can look up and open the page without racing a second
   * call.
   */
  async #load(type: PageType, pageKey: string) {
    const loader = await this.#loadPages();
    await loader.preparePage(type, pageKey);
    return {
      openPage: (pageKey: string) => loader.createPage(type, pageKey),
      show: (page: PageController, panel: vscode.WebviewPanel): PagePanel => {
        const pagePanel = loader.createPanel(panel, page);
        this.#panels.add(pagePanel);
        panel.onDidDispose(() => this.#panels.delete(pagePanel));
        return pagePanel;
      },
    };
  }

  #previewInActiveGroup(): PagePanel | undefined {
    const active = vscode.window.tabGroups.activeTabGroup.viewColumn;
    // A newly created panel has no column yet.
    return [...this.#panels].find(
      ({ isPreview, panel }) => isPreview && (panel.viewColumn ?? active) === active,
    );
  }

  #find(type: PageType, pageKey: string): PagePanel | undefined {
    return [...this.#panels].find(
      ({ panel, page }) =>
        panel.viewType === type && (page.pageKey === pageKey || page.navigateTo !== undefined),
    );
  }
}

/** VS Code takes a webview's accessible name from its initial title, so the title must be set from the start. */
function titleOf(page: PageController): string {
  return page.build(systemClock.now()).tab;
}
