import type { Browser, BrowserContextOptions, Page } from 'playwright-core';
import { launchBrowser } from '../../../scripts/lib/browser.ts';

/** How long the browser stays open without a page, so that the next test can reuse it. */
const idleMs = 2_000;

let browser: Promise<Browser> | undefined;
let openPages = 0;
let idleTimer: NodeJS.Timeout | undefined;

function releasePage(): void {
  openPages -= 1;
  if (openPages > 0) return;
  idleTimer = setTimeout(() => {
    const closing = browser;
    browser = undefined;
    void closing?.then((idle) => idle.close());
  }, idleMs);
}

/** Opens an isolated page in a browser that all tests of this process share, which saves a launch per test. */
export async function openSharedBrowserPage(options: BrowserContextOptions): Promise<Page> {
  clearTimeout(idleTimer);
  openPages += 1;
  browser ??= launchBrowser();
  const page = await (await browser).newPage(options);
  page.once('close', releasePage);
  return page;
}
