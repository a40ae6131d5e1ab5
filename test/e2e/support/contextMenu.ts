import type { Locator, Page } from 'playwright-core';
import { waitUntil } from '../../../scripts/lib/processes.ts';
import { attemptOptions, exactly, waitMs } from './locators.ts';

const entrySelector = '.action-label';

/**
 * Drives the context menu of a row in a tree or on a page. VS Code closes a menu when the focus moves, such as while a
 * page loads, so every step opens it again if necessary.
 */
export class ContextMenu {
  readonly #page: Page;
  readonly #row: Locator;
  readonly #owner: Locator;
  readonly #menus: Locator;

  /** @param owner matches the row only while the open menu is the row's. */
  constructor(page: Page, row: Locator, owner: Locator = row) {
    this.#page = page;
    this.#row = row;
    this.#owner = owner;
    this.#menus = page.locator('.monaco-menu');
  }

  /** Opens the menu, or one of its submenus, and returns the labels. */
  open(submenu?: string): Promise<string[]> {
    return waitUntil(
      `the menu ${submenu ?? 'of a row'} to open`,
      async () => {
        const texts = await (await this.#show(submenu)).locator(entrySelector).allInnerTexts();
        const labels = texts.map((text) => text.trim()).filter((text) => text !== '');
        return labels.length > 0 ? labels : undefined;
      },
      waitMs,
    );
  }

  /** Chooses an entry. An entry of a submenu is written as `Copy > Copy Name`. */
  async choose(path: string): Promise<void> {
    const [entry = '', submenu] = path.split(' > ').reverse();
    let isPressed = false;
    await waitUntil(
      `the menu to accept "${path}"`,
      async () => {
        if (isPressed && (await this.#menus.count()) === 0) return true;
        const enabled = (await this.#show(submenu)).locator(`.action-item:not(.disabled) ${entrySelector}`);
        const item = enabled.filter({ hasText: exactly(entry) }).first();
        // An open menu does not follow changes of its row, such as the end of a lock.
        if ((await item.count()) === 0) {
          await closeMenus(this.#page);
          throw new Error('The entry is missing or disabled.');
        }
        await item.hover(attemptOptions);
        isPressed = true;
        // A newly opened menu ignores the release of a button, so that the click that opened it selects nothing.
        await item.click({ ...attemptOptions, delay: 200 });
        await this.#menus.first().waitFor({ ...attemptOptions, state: 'hidden' });
        return true;
      },
      waitMs,
    );
  }

  /** Returns the menu or submenu, after opening it if necessary. */
  async #show(submenu: string | undefined): Promise<Locator> {
    const entries = this.#menus.first().locator(entrySelector);
    if ((await entries.count()) === 0) {
      // A tooltip left open by the pointer would intercept the click.
      await this.#page.mouse.move(2, 2);
      await this.#row.click({ ...attemptOptions, button: 'right' });
      await entries.first().waitFor(attemptOptions);
    }
    if ((await this.#owner.count()) === 0) {
      await closeMenus(this.#page);
      throw new Error('The menu belongs to another row.');
    }
    if (submenu === undefined) return this.#menus.first();
    await entries.filter({ hasText: exactly(submenu) }).hover(attemptOptions);
    const nested = this.#menus.nth(1);
    await nested.locator(entrySelector).first().waitFor(attemptOptions);
    return nested;
  }
}

/** Closes the open menu and its submenus. */
export async function closeMenus(page: Page): Promise<void> {
  await waitUntil(
    'the menu to close',
    async () => {
      if ((await page.locator('.monaco-menu').count()) === 0) return true;
      await page.keyboard.press('Escape');
      return false;
    },
    waitMs,
  );
}
