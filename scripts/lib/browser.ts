import { type Browser, type BrowserContext, chromium } from 'playwright-core';
import { findBrowser, SetupError, testV8Options } from './base.mjs';
import { markOwnChildren } from './processes.ts';

/** Starts the installed Chromium in headless mode. It is killed when this process exits. */
export async function launchBrowser(): Promise<Browser> {
  const executablePath = findBrowser();
  if (!executablePath) {
    throw new SetupError('Chromium was not found. Run: npm run setup');
  }
  markOwnChildren();
  return chromium.launch({
    executablePath,
    timeout: 60_000,
    args: [
      '--no-sandbox',
      '--disable-gpu',
      '--disable-quic',
      '--no-first-run',
      '--disable-background-networking',
      '--disable-component-update',
      '--disable-sync',
      '--disable-dev-shm-usage',
      // Benchmarks keep the default options.
      ...(process.env.PROXBOX_SUITE ? [`--js-flags=${testV8Options.join(' ')}`] : []),
    ],
  });
}

/** Stops spinners and progress bars, which would keep the software renderer busy for as long as they are visible. */
export async function stopAnimations(context: BrowserContext): Promise<void> {
  await context.addInitScript(`if (window === top) {
    const sheet = new CSSStyleSheet();
    sheet.replaceSync('*, ::before, ::after { animation: none !important; caret-animation: manual }');
    document.adoptedStyleSheets.push(sheet);
  }`);
}
