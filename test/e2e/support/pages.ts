import type { Frame, Locator, Page } from 'playwright-core';
import { waitUntil } from '../../../scripts/lib/processes.ts';
import { attemptOptions, waitMs } from './locators.ts';

/** Finds and reads the extension's pages and notifications in a workbench. */

/** Returns the texts of the visible notifications. */
export function notificationTexts(page: Page): Promise<string[]> {
  return page.locator('.notifications-toasts .notification-list-item-message').allInnerTexts();
}

/** Waits for the webview with this title to load and returns its frame. */
export function webviewFrame(page: Page, title: string | RegExp): Promise<Frame> {
  return waitUntil(
    `the page "${title}"`,
    async () => {
      const titles: string[] = [];
      for (const frame of page.frames()) {
        const element = frame.parentFrame() ? await frame.frameElement().catch(() => undefined) : undefined;
        if ((await element?.getAttribute('id').catch(() => null)) !== 'active-frame') continue;
        // VS Code drops a title change while the frame is loading, but the document has the new title.
        const documentTitle = await frame.title().catch(() => '');
        const frameTitle = (await element?.getAttribute('title').catch(() => null)) ?? '';
        const pageTitle = ['', 'Proxbox'].includes(documentTitle) ? frameTitle : documentTitle;
        titles.push(pageTitle);
        if (typeof title === 'string' ? pageTitle === title : title.test(pageTitle)) return frame;
      }
      const notifications = (await notificationTexts(page)).join(' | ');
      throw new Error(
        `Pages open: ${titles.join(', ') || 'none'}. Notifications: ${notifications || 'none'}.`,
      );
    },
    waitMs,
    250,
  );
}

/** Waits until the text of a page, or of a part of it, matches a pattern, and returns the text. */
export function waitForText(container: Frame | Locator, expected: RegExp): Promise<string> {
  const element = 'first' in container ? container : container.locator('body');
  return waitUntil(
    `the page to show ${expected}`,
    async () => {
      const text = ((await element.textContent(attemptOptions)) ?? '').replaceAll(/\s+/g, ' ');
      if (!expected.test(text)) throw new Error(`It shows: ${text.slice(0, 3_000)}`);
      return text;
    },
    waitMs,
    250,
  );
}
