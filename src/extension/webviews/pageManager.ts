import * as vscode from 'vscode';
import { systemClock } from '../../base/clock.ts';
import { type Disposable, DisposableStore, toDisposable } from '../../base/lifecycle.ts';
import { hostMessages } from '../../ui/host/hostMessages.ts';
import type { PageType } from '../../ui/host/pageTypes.ts';
import { formerPageTypes, holdsDraft, pageTypes, sharedPanelType } from '../../ui/host/pageTypes.ts';
import type { PageController } from '../../ui/pages/pageController.ts';
import type { PageLocation, PagePanel, TypedPage } from './pagePanel.ts';

/** The lazily loaded code of the pages. */
export interface PageLoader {
  restoredLocation(state: unknown, defaultType: PageType): PageLocation;
  /** Loads what {@link createPage} needs. */
  preparePage(type: PageType, pageKey: string): Promise<void>;
  createPage(type: PageType, pageKey: string): PageController | null;
  createPanel(panel: vscode.WebviewPanel, first: TypedPage, goBack: () => Promise<unknown>): PagePanel;
}

const maxHistoryLength = 50;

/** Opens and restores the extension's webview pages. A new page takes the place of the last one, as in a browser. */
export class PageManager implements Disposable {
  readonly #loadPages: () => Promise<PageLoader>;
  readonly #disposables = new DisposableStore();
  readonly #panels = new Set<PagePanel>();
  /** The plans that were opened beside their documents. */
  readonly #sidePanels = new WeakSet<PagePanel>();

  constructor(loadPages: () => Promise<PageLoader>) {
    this.#loadPages = loadPages;
    const types = [
      [sharedPanelType, 'proxbox.overview'] as const,
      ...pageTypes.map((type) => [type, type] as const),
      ...Object.entries(formerPageTypes),
    ];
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
   * @param options.preserveFocus leaves the focus where it is, if the page opens in the active editor group.
   */
  async open(
    type: PageType,
    pageKey: string,
    { shouldOpenBeside = false, preserveFocus = false } = {},
  ): Promise<PageController> {
    // Another group becomes active only with the focus. Until then, commands would apply to the active group's guest.
    const keepsFocus = ({ panel }: PagePanel): boolean =>
      preserveFocus && panel.viewColumn === vscode.window.tabGroups.activeTabGroup.viewColumn;
    const { openPage, show } = await this.#load(type, pageKey);
    if (type === 'proxbox.deletion') await this.#closeSideGroup();
    const existing = this.#find(type, pageKey);
    if (existing !== undefined) {
      existing.panel.reveal(undefined, shouldOpenBeside || keepsFocus(existing));
      const history = historyAfter(existing);
      existing.page.navigateTo?.(pageKey);
      if (existing.page.pageKey !== history.at(-1)?.pageKey) existing.history = history;
      return existing.page;
    }
    const page = openPage(pageKey);
    if (page === null) throw new Error(hostMessages.pageUnavailable({ key: pageKey }));
    const replaced = shouldOpenBeside || holdsDraft(type) ? undefined : this.#reusablePanel();
    if (replaced !== undefined) {
      replaced.history = historyAfter(replaced);
      replaced.replacePage({ type, page });
      replaced.panel.reveal(undefined, keepsFocus(replaced));
      return page;
    }
    const panel = vscode.window.createWebviewPanel(
      holdsDraft(type) ? type : sharedPanelType,
      titleOf(page),
      {
        viewColumn: shouldOpenBeside ? vscode.ViewColumn.Beside : vscode.ViewColumn.Active,
        preserveFocus: shouldOpenBeside || preserveFocus,
      },
      // Otherwise, the tab is empty while it reloads after a document or a plan has covered it.
      { retainContextWhenHidden: !holdsDraft(type) },
    );
    const shown = show(page, panel);
    if (shouldOpenBeside) this.#sidePanels.add(shown);
    return page;
  }

  /** Returns the key of the active editor if it is a page of this type. */
  activePageKey(type: PageType): string | undefined {
    return [...this.#panels].find((open) => open.type === type && open.panel.active)?.page.pageKey;
  }

  close(type: PageType, pageKey: string): void {
    [...this.#panels].find((open) => open.type === type && open.page.pageKey === pageKey)?.panel.dispose();
  }

  isVisible(type: PageType, pageKey: string): boolean {
    return this.#find(type, pageKey)?.panel.visible === true;
  }

  dispose(): void {
    for (const pagePanel of this.#panels) pagePanel.dispose();
    this.#disposables.dispose();
  }

  /** Fills a panel that VS Code restored after a reload, or closes it if it is a duplicate or has no content. */
  async #restore(defaultType: PageType, panel: vscode.WebviewPanel, state: unknown): Promise<void> {
    const { type, pageKey } = (await this.#loadPages()).restoredLocation(state, defaultType);
    const { openPage, show } = await this.#load(type, pageKey);
    const duplicate = this.#find(type, pageKey);
    const page = duplicate?.page.pageKey === pageKey ? null : openPage(pageKey);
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
        const pagePanel: PagePanel = loader.createPanel(panel, { type, page }, () => this.#goBack(pagePanel));
        this.#panels.add(pagePanel);
        panel.onDidDispose(() => this.#panels.delete(pagePanel));
        return pagePanel;
      },
    };
  }

  async #goBack(from: PagePanel): Promise<void> {
    const previous = from.history.at(-1);
    if (previous === undefined) return;
    const history = from.history.slice(0, -1);
    from.history = history;
    const page = await this.open(previous.type, previous.pageKey);
    for (const pagePanel of this.#panels) if (pagePanel.page === page) pagePanel.history = history;
  }

  /** Gives the next page the full width if only plans have split the window. A layout of the user's own is kept. */
  async #closeSideGroup(): Promise<void> {
    const { Two } = vscode.ViewColumn;
    const groups = vscode.window.tabGroups.all;
    const plans = [...this.#panels].filter(
      (open) => this.#sidePanels.has(open) && open.panel.viewColumn === Two,
    );
    const tabCount = groups.find(({ viewColumn }) => viewColumn === Two)?.tabs.length;
    if (groups.length === 2 && plans.length > 0 && plans.length === tabCount)
      await vscode.commands.executeCommand('workbench.action.joinAllGroups');
  }

  #reusablePanel(): PagePanel | undefined {
    const reusable = [...this.#panels].filter(({ isReusable }) => isReusable);
    return reusable.find(({ panel }) => panel.active) ?? reusable.at(-1);
  }

  #find(type: PageType, pageKey: string): PagePanel | undefined {
    const candidates = [...this.#panels].filter((open) => open.type === type);
    return (
      candidates.find(({ page }) => page.pageKey === pageKey) ??
      candidates.find(
        ({ page, isReusable }) =>
          page.navigateTo !== undefined && (isReusable || holdsDraft(type) || pageKey === ''),
      )
    );
  }
}

/** VS Code takes a webview's accessible name from its initial title, so the title must be set from the start. */
function titleOf(page: PageController): string {
  return page.build(systemClock.now()).tab;
}

/** Returns the history of a tab once it has left its current page. */
function historyAfter({ history, type, page }: PagePanel): PageLocation[] {
  return [...history, { type, pageKey: page.pageKey }].slice(-maxHistoryLength);
}
