import type { Locator, Page } from 'playwright-core';
import { waitUntil } from '../../../scripts/lib/processes.ts';
import { ContextMenu } from './contextMenu.ts';
import { attemptOptions, compilePageFunction, exactly, quoted, waitMs } from './locators.ts';

/** A row as the editor has rendered it. */
export interface TreeRow {
  readonly label: string;
  readonly description: string;
  /** 1 for the top level. */
  readonly level: number;
  /** null for a row that cannot be expanded. */
  readonly expanded: boolean | null;
  readonly selected: boolean;
  readonly ariaLabel: string;
}

/** Drives one tree view. VS Code renders only the visible rows, so use a tall window for long trees. */
export class Tree {
  readonly pane: Locator;
  private readonly title: string;

  constructor(page: Page, title: string) {
    this.title = title;
    this.pane = page
      .locator('.pane')
      .filter({ has: page.locator(`.pane-header[aria-label^=${quoted(title)}]`) })
      .first();
  }

  /** Locates the visible row with exactly this label. */
  row(label: string): Locator {
    return this.pane
      .locator('.monaco-list-row[role="treeitem"]')
      .filter({ has: this.pane.page().locator('.label-name', { hasText: exactly(label) }) })
      .first();
  }

  async rows(): Promise<TreeRow[]> {
    // Read all rows in one call, because the list may be rendered again between two calls.
    const read = `elements => elements.map(element => ({
      index: Number(element.getAttribute('data-index')),
      label: element.querySelector('.label-name')?.textContent ?? '',
      description: element.querySelector('.label-description')?.textContent ?? '',
      level: Number(element.getAttribute('aria-level')),
      expanded: element.hasAttribute('aria-expanded') ? element.getAttribute('aria-expanded') === 'true' : null,
      selected: element.classList.contains('selected'),
      ariaLabel: element.getAttribute('aria-label') ?? '',
    })).sort((left, right) => left.index - right.index).map(({ index, ...row }) => row)`;
    return this.pane
      .locator('.monaco-list-row[role="treeitem"]')
      .evaluateAll(compilePageFunction<TreeRow[]>(read));
  }

  async labels(): Promise<string[]> {
    return (await this.rows()).map((row) => row.label);
  }

  /** Waits for a row that meets the condition and returns it. On timeout, the error lists the actual rows. */
  async waitForRow(label: string, condition: (row: TreeRow) => boolean = () => true): Promise<TreeRow> {
    let rows: TreeRow[] = [];
    return waitUntil(
      `row "${label}" in ${this.title}`,
      async () => {
        // Some views start collapsed.
        const collapsed = this.pane.locator('.pane-header[aria-expanded="false"]');
        if (await collapsed.isVisible()) await collapsed.click(attemptOptions);
        rows = await this.rows();
        const found = rows.find((row) => row.label === label && condition(row));
        if (!found) {
          throw new Error(
            `Rows: ${rows.map((row) => `${row.label} | ${row.description}`).join('; ') || 'none'}`,
          );
        }
        return found;
      },
      waitMs,
    );
  }

  async expand(label: string): Promise<void> {
    await this.toggle(label, true);
  }

  async collapse(label: string): Promise<void> {
    await this.toggle(label, false);
  }

  private async toggle(label: string, expanded: boolean): Promise<void> {
    await waitUntil(
      `row "${label}" in ${this.title} to be ${expanded ? 'expanded' : 'collapsed'}`,
      async () => {
        const row = this.row(label);
        if ((await row.getAttribute('aria-expanded')) === String(expanded)) {
          return true;
        }
        await row.locator('.monaco-tl-twistie').click(attemptOptions);
        await row.and(row.page().locator(`[aria-expanded="${expanded}"]`)).waitFor(attemptOptions);
        return true;
      },
      waitMs,
    );
  }

  async click(label: string): Promise<void> {
    await this.row(label).locator('.label-name').click();
  }

  /** Clicks a row until its editor tab is active. VS Code can drop a click on a row that is being refreshed. */
  async open(label: string, tab: string): Promise<void> {
    await waitUntil(
      `the tab "${tab}"`,
      async () => {
        await this.click(label);
        await this.pane.page().locator('.tab.active', { hasText: tab }).first().waitFor(attemptOptions);
        return true;
      },
      waitMs,
    );
  }

  /** Opens a row's context menu and returns its labels, or those of one of its submenus. */
  openContextMenu(label: string, submenu?: string): Promise<string[]> {
    return this.#menu(label).open(submenu);
  }

  /** Chooses an entry of a row's context menu. An entry of a submenu is written as `Copy > Copy Name`. */
  chooseInContextMenu(label: string, path: string): Promise<void> {
    return this.#menu(label).choose(path);
  }

  /**
   * VS Code reuses a row's element for another row when the tree changes, so a click can reach the wrong one. Two rows
   * can then look focused, but the tree has only one active descendant.
   */
  #menu(label: string): ContextMenu {
    const page = this.pane.page();
    const active = this.pane.locator('xpath=.//*[@id = ancestor::*/@aria-activedescendant]');
    return new ContextMenu(page, this.row(label), this.row(label).and(active));
  }
}
