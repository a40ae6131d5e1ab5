// Drives a VS Code workbench with the extension in a browser, for end-to-end tests. The helpers wait for the elements
// that they need instead of sleeping, and name them on timeout.

import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type { Frame, Locator, Page } from 'playwright-core';
import { resultsDir, savesScreenshots } from '../../../scripts/lib/base.mjs';
import { launchBrowser, stopAnimations } from '../../../scripts/lib/browser.ts';
import {
  type EditorServer,
  installVsix,
  quietSettings,
  startEditorServer,
  writeSettings,
} from '../../../scripts/lib/editorServer.ts';
import { waitUntil } from '../../../scripts/lib/processes.ts';
import { ensureVsix } from '../../../scripts/lib/vsix.ts';
import { changeTextMessages } from '../../../src/ui/changes/changeTextMessages.ts';
import { intentCommandMessages } from '../../../src/ui/flows/intent/intentCommandMessages.ts';
import { messagePattern } from '../../support/messagePattern.ts';
import { attemptOptions, compilePageFunction, exactly, quoted, waitMs } from './locators.ts';
import { notificationTexts, webviewFrame } from './pages.ts';
import { Tree } from './tree.ts';

const watchRowClicks = `window.isRowClicked = false;
  addEventListener('click', window.markRowClick ??= ({ target }) => {
    window.isRowClicked ||= target.closest('.quick-input-widget .monaco-list-row') !== null;
  }, true)`;

/** Each theme's ID in the settings, and the class that it puts on the root element. */
export const themes = {
  dark: { id: 'Dark Modern', cssClass: 'vs-dark' },
  light: { id: 'Light Modern', cssClass: 'vs' },
  highContrast: { id: 'Default High Contrast', cssClass: 'hc-black' },
  highContrastLight: { id: 'Default High Contrast Light', cssClass: 'hc-light' },
} as const;

export type ThemeName = keyof typeof themes;

export interface WorkbenchOptions {
  /** Settings of any scope, in addition to those that turn off distractions. */
  readonly settings?: Readonly<Record<string, unknown>>;
  /** Loads all built-in extensions, as a user's editor does. */
  readonly hasAllBuiltIns?: boolean;
  /** Folder to open. Defaults to an empty one. */
  readonly folder?: string;
  readonly theme?: ThemeName;
  /** In pixels. Defaults to 1280 × 800. */
  readonly viewport?: { readonly width: number; readonly height: number };
  /** Environment variables for the editor server and the extension. */
  readonly env?: Readonly<Record<string, string | undefined>>;
  /** Reuses this server data folder, to start the same installation again. `close` does not remove it. */
  readonly dataDir?: string;
}

export interface StatusBarItem {
  /** `publisher.name.itemId` */
  readonly id: string;
  readonly text: string;
  readonly ariaLabel: string;
  /** Includes `error-kind` or `warning-kind` if the item has a background color. */
  readonly classes: string;
}

export interface Workbench {
  readonly page: Page;
  readonly url: string;
  readonly dataDir: string;
  /** Writes test-results/e2e/NAME.png and returns its path. */
  screenshot(name: string): Promise<string>;
  /** Takes a screenshot if `PROXBOX_TEST_SCREENSHOTS` is set. */
  saveForReview(name: string): Promise<void>;
  setTheme(name: ThemeName): Promise<void>;
  /** Replaces the launch settings in the running workbench. */
  setSettings(settings: Readonly<Record<string, unknown>>): void;
  /**
   * Runs a command from the Command Palette by its title, with or without the category (`Proxbox: Refresh` or
   * `Refresh`).
   */
  runCommand(title: string): Promise<void>;
  /** Returns the titles of this extension's commands that the Command Palette lists for a text. */
  listCommands(text: string): Promise<string[]>;
  /** The open quick pick or input box. */
  quickInput(): Locator;
  /** Clicks the first matching row of the open quick pick, after typing `filter` if given. */
  choose(label: RegExp, filter?: string): Promise<void>;
  /** Types into the input box with this prompt and presses Enter. */
  fillInputBox(prompt: RegExp, text: string): Promise<void>;
  /** Types the cluster's name to apply a plan: in an input box, or on a page if the preview is long. */
  confirmPlan(cluster: string): Promise<void>;
  /** Types a name into the confirmation page whose title matches, and submits it. */
  confirmOnPage(title: RegExp, name: string): Promise<Frame>;
  /** Opens a workspace file by name. */
  openFile(name: string): Promise<void>;
  /** Turns on writes for a cluster through the UI. */
  turnOnWrites(cluster: string): Promise<void>;
  /** Waits for a notification with this text. */
  waitForNotification(expected: RegExp, timeoutMs?: number): Promise<void>;
  /** Opens the activity bar's view container with this title. */
  openViewContainer(title: string): Promise<void>;
  /** A tree view by its title. */
  tree(viewTitle: string): Tree;
  statusBarItems(): Promise<StatusBarItem[]>;
  /** Text of all visible status bar items, one per line. */
  statusBarText(): Promise<string>;
  /** Waits for the webview with this title to load and returns its frame. */
  webviewFrame(title: string): Promise<Frame>;
  /** Texts of the visible notifications. */
  notifications(): Promise<string[]>;
  /** Returns the extension host's logs, to help diagnose a failure. */
  readLogs(): string;
  /** Stops the browser, the editor server and their child processes. Safe to call twice. */
  close(): Promise<void>;
}

let installation: Promise<string> | undefined;

/** Installs the extension once for all workbenches in this process, and returns the extensions folder. */
function installedExtensions(): Promise<string> {
  installation ??= (async () => {
    const dataDir = mkdtempSync(path.join(tmpdir(), 'proxbox-e2e-installed-'));
    process.on('exit', () => rmSync(dataDir, { recursive: true, force: true }));
    await installVsix(dataDir, await ensureVsix());
    return path.join(dataDir, 'extensions');
  })();
  return installation;
}

/** Starts the editor server with the extension, opens it in a browser, and waits until the workbench is rendered. */
export async function launchWorkbench(options: WorkbenchOptions = {}): Promise<Workbench> {
  const workDir = mkdtempSync(path.join(tmpdir(), 'proxbox-e2e-'));
  const dataDir = options.dataDir ?? path.join(workDir, 'data');
  const folder = options.folder ?? path.join(workDir, 'workspace');
  mkdirSync(folder, { recursive: true });
  let settings = options.settings ?? {};
  let theme: ThemeName = options.theme ?? 'dark';
  const applySettings = (): void => {
    const all = {
      ...quietSettings,
      'window.autoDetectColorScheme': false,
      'window.autoDetectHighContrast': false,
      'workbench.colorTheme': themes[theme].id,
      'workbench.reduceMotion': 'on',
      // Render the terminal as DOM elements, which a test can read.
      'terminal.integrated.gpuAcceleration': 'off',
      ...settings,
    };
    // Write both files, so that tests need not know a setting's scope.
    writeSettings(dataDir, 'User', all);
    writeSettings(dataDir, 'Machine', all);
  };
  applySettings();

  let server: EditorServer | undefined;
  let browser: Awaited<ReturnType<typeof launchBrowser>> | undefined;
  let closing: Promise<void> | undefined;
  const close = (): Promise<void> => {
    closing ??= (async () => {
      await browser?.close().catch(() => undefined);
      await server?.stop();
      rmSync(workDir, { recursive: true, force: true, maxRetries: 5 });
    })();
    return closing;
  };

  try {
    const extensions = path.join(dataDir, 'extensions');
    if (!existsSync(extensions)) symlinkSync(await installedExtensions(), extensions);
    server = await startEditorServer({
      dataDir,
      isMinimal: options.hasAllBuiltIns !== true,
      env: options.env,
    });
    browser = await launchBrowser();
    const context = await browser.newContext({ viewport: options.viewport ?? { width: 1280, height: 800 } });
    context.setDefaultTimeout(waitMs);
    await stopAnimations(context);
    const page = await context.newPage();
    const query = new URLSearchParams({ folder });
    const url = `${server.origin}/?${query}`;
    await page.goto(url);

    const waitForTheme = async (): Promise<void> => {
      await page.locator(`.monaco-workbench.${themes[theme].cssClass}`).first().waitFor();
    };
    await page.locator('.monaco-workbench .part.statusbar .statusbar-item').first().waitFor();
    await waitForTheme();

    /** Clicks a list row. On a busy machine, the list may close before Playwright confirms the click. */
    const press = async (row: Locator): Promise<void> => {
      await row.waitFor(attemptOptions);
      await page.evaluate(watchRowClicks);
      const cause = await row.click(attemptOptions).catch((error: unknown) => error);
      // The list also closes if a webview takes the focus. A command that reloads the window removes the mark.
      if ((await page.evaluate('window.isRowClicked').catch(() => true)) === false)
        throw new Error('The click did not reach the row.', { cause });
    };
    // VS Code returns the focus to a webview shortly after a prompt closes, which closes this list again, so retry.
    const fromQuickAccess = async (what: string, key: string, text: string, row: Locator): Promise<void> => {
      await waitUntil(
        `${what} to choose`,
        async () => {
          // A list that is still open would keep its old results.
          if (await workbench.quickInput().isVisible()) await page.keyboard.press('Escape');
          await page.keyboard.press(key);
          await workbench.quickInput().locator('input').first().fill(text, attemptOptions);
          await press(row);
          return true;
        },
        waitMs,
      );
    };

    const workbench: Workbench = {
      page,
      url,
      dataDir,
      async screenshot(name) {
        const file = path.join(resultsDir, 'e2e', `${name}.png`);
        mkdirSync(path.dirname(file), { recursive: true });
        // Wait for the icon font. Frames that close in the meantime can be ignored.
        const fontsLoaded = page
          .frames()
          .map((frame) => frame.evaluate('document.fonts.ready.then(() => null)'));
        await Promise.allSettled(fontsLoaded);
        await page.screenshot({ path: file, animations: 'disabled', caret: 'hide' });
        return file;
      },
      async saveForReview(name) {
        if (savesScreenshots) await workbench.screenshot(name);
      },
      async setTheme(name) {
        theme = name;
        applySettings();
        await waitForTheme();
      },
      setSettings(next) {
        settings = next;
        applySettings();
      },
      async runCommand(title) {
        const name = title.replace(/^.*?: /, '');
        const label = new RegExp(`^([^:]+: )?${exactly(name).source.slice(1)}`);
        const row = workbench
          .quickInput()
          .locator('.monaco-list-row')
          .filter({ has: page.locator('.label-name', { hasText: label }) })
          .first();
        await fromQuickAccess(`the command "${title}"`, 'F1', `>${title}`, row);
      },
      listCommands(text) {
        const labels = workbench.quickInput().locator('.monaco-list-row .label-name');
        return waitUntil(
          `the commands for "${text}"`,
          async () => {
            if (await workbench.quickInput().isVisible()) await page.keyboard.press('Escape');
            await page.keyboard.press('F1');
            await workbench.quickInput().locator('input').first().fill(`>Proxbox: ${text}`, attemptOptions);
            // The list has the new results once it highlights the text.
            await labels.locator('.highlight').first().waitFor(attemptOptions);
            const titles = await labels.allInnerTexts();
            await page.keyboard.press('Escape');
            return titles.length > 0 ? titles.map((title) => title.replace('Proxbox: ', '')) : undefined;
          },
          waitMs,
        );
      },
      async openFile(name) {
        const row = workbench.quickInput().locator('.monaco-list-row', { hasText: name }).first();
        await fromQuickAccess(`the file "${name}"`, 'Control+P', name, row);
      },
      async choose(label, filter) {
        // Locate the row on each attempt, because the list may be repopulated.
        await waitUntil(
          `a row ${label} to choose`,
          async () => {
            const open = workbench.quickInput();
            if (filter !== undefined) await open.locator('input').first().fill(filter, attemptOptions);
            await press(open.locator('.monaco-list-row', { hasText: label }).first());
            return true;
          },
          waitMs,
        );
      },
      async fillInputBox(prompt, text) {
        await workbench.quickInput().filter({ hasText: prompt }).waitFor();
        // Do not locate the box by its prompt, which may be a validation message that disappears on input.
        const box = workbench.quickInput().locator('input').first();
        await box.fill(text);
        await box.press('Enter');
      },
      async confirmPlan(cluster) {
        const prompt = messagePattern(changeTextMessages.applyProtectedTitle);
        const question = messagePattern(changeTextMessages.applyQuestion);
        const box = workbench.quickInput().filter({ hasText: prompt });
        await box
          .or(page.locator('.tab', { hasText: question }))
          .filter({ visible: true })
          .first()
          .waitFor();
        if (await box.isVisible()) await workbench.fillInputBox(prompt, cluster);
        else await workbench.confirmOnPage(question, cluster);
      },
      async confirmOnPage(title, name) {
        const frame = await webviewFrame(page, title);
        await frame.locator('.confirmation input').fill(name);
        await workbench.saveForReview(`confirmation-${name}`);
        await frame.locator('.confirmation [type=submit]').click({ noWaitAfter: true });
        return frame;
      },
      async turnOnWrites(cluster) {
        await workbench.runCommand('Proxbox: Enable Write Access…');
        const title = messagePattern(changeTextMessages.enableWritesTitle);
        const prompt = workbench.quickInput().filter({ hasText: title });
        const row = workbench.quickInput().locator('.monaco-list-row', { hasText: cluster });
        // There is no cluster prompt if there is only one cluster.
        await prompt.or(row).first().waitFor();
        if (!(await prompt.isVisible())) await workbench.choose(new RegExp(cluster));
        await prompt.waitFor();
        // Only a direct connection offers self-approval.
        const keep = messagePattern(intentCommandMessages.keepApprovals);
        const typed = new RegExp(
          `${messagePattern(changeTextMessages.enableWritesPrompt).source}|${messagePattern(changeTextMessages.enableOwnWritesPrompt).source}`,
        );
        await prompt.getByText(keep).or(prompt.getByText(typed)).filter({ visible: true }).first().waitFor();
        if (await prompt.getByText(keep).isVisible()) await workbench.choose(keep);
        await workbench.fillInputBox(typed, cluster);
        await workbench.waitForNotification(messagePattern(intentCommandMessages.writesEnabled, { cluster }));
      },
      async waitForNotification(expected, timeoutMs = waitMs) {
        const seen = new Set<string>();
        await waitUntil(
          `a notification ${expected}`,
          async () => {
            const texts = await workbench.notifications();
            for (const text of texts) seen.add(text);
            if (!texts.some((text) => expected.test(text))) throw new Error(`Seen: ${[...seen].join(' | ')}`);
            return true;
          },
          timeoutMs,
        );
      },
      quickInput: () => page.locator('.quick-input-widget:visible').first(),
      async openViewContainer(title) {
        const tab = page
          .locator(`.part.activitybar .action-item:has(> .action-label[aria-label^=${quoted(title)}])`)
          .first();
        await tab.waitFor();
        await waitUntil(
          `the view container "${title}" to show`,
          async () => {
            const classes = (await tab.getAttribute('class')) ?? '';
            if (classes.includes('checked')) {
              return true;
            }
            await tab.click(attemptOptions);
            return false;
          },
          waitMs,
          300,
        );
      },
      tree: (viewTitle) => new Tree(page, viewTitle),
      statusBarItems: () =>
        page.locator('.part.statusbar .statusbar-item:visible').evaluateAll(
          compilePageFunction<StatusBarItem[]>(`elements => elements.map(element => ({
            id: element.id,
            text: (element.textContent ?? '').trim(),
            ariaLabel: element.getAttribute('aria-label')
              ?? element.querySelector('[aria-label]')?.getAttribute('aria-label') ?? '',
            classes: element.className,
          }))`),
        ),
      async statusBarText() {
        return (await workbench.statusBarItems()).map((item) => item.text).join('\n');
      },
      webviewFrame: (title) => webviewFrame(page, title),
      notifications: () => notificationTexts(page),
      readLogs() {
        const folder = path.join(dataDir, 'data', 'logs');
        const files = existsSync(folder)
          ? readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((name) => name.endsWith('.log'))
          : [];
        return files.map((name) => `== ${name}\n${readFileSync(path.join(folder, name), 'utf8')}`).join('\n');
      },
      close,
    };
    return workbench;
  } catch (error) {
    await close();
    throw error;
  }
}
