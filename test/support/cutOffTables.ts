import type { Page } from 'playwright-core';

/** Returns the names of the tables that are wider than their place on the page. */
export function cutOffTables(page: Page): Promise<string[]> {
  return page.evaluate(`new Promise((resolve) => requestAnimationFrame(() => requestAnimationFrame(resolve))).then(() =>
    [...document.querySelectorAll('main table')]
      .filter((table) => table.offsetWidth > table.parentElement.clientWidth + 1)
      .map((table) => table.ariaLabel ?? table.caption.textContent))`);
}
