import * as vscode from 'vscode';
import { systemClock } from '../../base/clock.ts';
import { type Disposable, DisposableStore, toDisposable } from '../../base/lifecycle.ts';
import type { ConsolePage, PageSurroundings } from '../../ui/pages/consolePage.ts';
import { extensionMessages } from '../extensionMessages.ts';
import type { Services } from '../services.ts';
import { type PageSources, type PageType, pageKinds } from './pageKinds.ts';
import type { ShownPage } from './shownPage.ts';

/** Opens and restores the extension's webview pages. A page that is already open is revealed instead. */
export class ConsolePages implements Disposable {
  readonly #services: Services;
  readonly #sources: PageSources;
  readonly #owned = new DisposableStore();
  readonly #shown = new Set<ShownPage>();

  constructor(services: Services, sources: PageSources) {
    this.#services = services;
    this.#sources = sources;
    for (const type of Object.keys(pageKinds) as PageType[]) {
      const serializer = vscode.window.registerWebviewPanelSerializer(type, {
        deserializeWebviewPanel: (panel, state: unknown) => this.#restore(type, panel, state),
      });
      this.#owned.add(toDisposable(() => serializer.dispose()));
    }
  }

  /**
   * Opens or reveals a page.
   *
   * @param about identifies what the page shows.
   * @param options.isBeside opens the page next to the active editor, which keeps the focus.
   * @param options.isPreview replaces the group's previous preview page, like a file that is clicked once. A page stops being a
   * preview when it is opened again or used.
   */
  async open(
    type: PageType,
    about: string,
    { isBeside = false, isPreview = false } = {},
  ): Promise<ConsolePage> {
    const { openPage, show } = await this.#load(type, about);
    const known = this.#find(type, about);
    if (known !== undefined) {
      known.isPreview = false;
      known.panel.reveal(undefined, isBeside);
      known.page.turnTo?.(about);
      return known.page;
    }
    const page = openPage(about);
    if (page === null) throw new Error(extensionMessages.pageUnavailable({ key: about }));
    const viewColumn = isBeside ? vscode.ViewColumn.Beside : vscode.ViewColumn.Active;
    const title = titleOf(page);
    const replaced = isPreview ? this.#previewInActiveGroup() : undefined;
    const panel = vscode.window.createWebviewPanel(type, title, { viewColumn, preserveFocus: isBeside });
    show(page, panel).isPreview =
      isPreview && vscode.workspace.getConfiguration('workbench.editor').get('enablePreview') !== false;
    replaced?.panel.dispose();
    return page;
  }

  /** Returns the key of the active editor if it is a page of this type. */
  activeAbout(type: PageType): string | undefined {
    return [...this.#shown].find(({ panel }) => panel.viewType === type && panel.active)?.page.about;
  }

  isVisible(type: PageType, about: string): boolean {
    return this.#find(type, about)?.panel.visible === true;
  }

  dispose(): void {
    for (const shown of this.#shown) shown.dispose();
    this.#owned.dispose();
  }

  /** Fills a panel that VS Code restored after a reload, or closes it if it is a duplicate or has no content. */
  async #restore(type: PageType, panel: vscode.WebviewPanel, state: unknown): Promise<void> {
    const { restoredAbout } = await import('./shownPage.ts');
    const about = restoredAbout(state);
    const { openPage, show } = await this.#load(type, about);
    const page = this.#find(type, about) === undefined ? openPage(about) : null;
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
  async #load(type: PageType, about: string) {
    const [openPage, { ShownPage: Shown }] = await Promise.all([
      pageKinds[type](this.#sources, about),
      import('./shownPage.ts'),
    ]);
    const surroundings: PageSurroundings = {
      model: this.#services.model,
      clock: systemClock,
      run: async (command, argument) => void (await vscode.commands.executeCommand(command, argument)),
      copy: async (text) => vscode.env.clipboard.writeText(text),
    };
    return {
      openPage: (about: string) => openPage(about, surroundings),
      show: (page: ConsolePage, panel: vscode.WebviewPanel): ShownPage => {
        const shown = new Shown(this.#services, panel, page);
        this.#shown.add(shown);
        panel.onDidDispose(() => this.#shown.delete(shown));
        return shown;
      },
    };
  }

  #previewInActiveGroup(): ShownPage | undefined {
    const active = vscode.window.tabGroups.activeTabGroup.viewColumn;
    // A newly created panel has no column yet.
    return [...this.#shown].find(
      ({ isPreview, panel }) => isPreview && (panel.viewColumn ?? active) === active,
    );
  }

  #find(type: PageType, about: string): ShownPage | undefined {
    return [...this.#shown].find(
      ({ panel, page }) => panel.viewType === type && (page.about === about || page.turnTo !== undefined),
    );
  }
}

/** VS Code takes a webview's accessible name from its initial title, so the title must be set from the start. */
function titleOf(page: ConsolePage): string {
  return page.build(systemClock.now()).tab;
}
