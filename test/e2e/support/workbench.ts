// Drives a VS Code workbench with the extension in a browser, for end-to-end tests. The helpers wait for the elements
// that they need instead of sleeping, and name them on timeout.

import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type { Frame, Locator, Page } from 'playwright-core';
import { resultsDir, rootDir } from '../../../scripts/lib/base.mjs';
import { launchBrowser } from '../../../scripts/lib/browser.ts';
import {
  type EditorServer,
  installVsix,
  quietSettings,
  startEditorServer,
  writeSettings,
} from '../../../scripts/lib/editorServer.ts';
import { waitUntil } from '../../../scripts/lib/processes.ts';
import { ensureVsix } from '../../../scripts/lib/vsix.ts';
import { intentCommandMessages } from '../../../src/extension/commands/intent/intentCommandMessages.ts';
import { changeTextMessages } from '../../../src/ui/changes/changeTextMessages.ts';
import { messagePattern } from '../../support/messagePattern.ts';

/** A busy machine can take a minute to render the first workbench. */
const waitMs = 90_000;

/** Each theme's ID in the settings, and the class that it puts on the root element. */
export const themes = {
  dark: { id: 'Dark Modern', cssClass: 'vs-dark' },
  light: { id: 'Light Modern', cssClass: 'vs' },
  highContrast: { id: 'Default High Contrast', cssClass: 'hc-black' },
  highContrastLight: { id: 'Default High Contrast Light', cssClass: 'hc-light' },
} as const;

export type ThemeName = keyof typeof themes;

export interface WorkbenchOptions {
  /** `vsix` (default) installs the packaged extension. `development` runs it from dist/. */
  readonly extension?: 'vsix' | 'development';
  /** Settings of any scope, in addition to those that turn off distractions. */
  readonly settings?: Readonly<Record<string, unknown>>;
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
  setTheme(name: ThemeName): Promise<void>;
  /** Replaces the launch settings in the running workbench. */
  setSettings(settings: Readonly<Record<string, unknown>>): void;
  /**
   * Runs a command from the Command Palette by its title, with or without the category (`Proxbox: Refresh` or
   * `Refresh`).
   */
  runCommand(title: string): Promise<void>;
  /** The open quick pick or input box. */
  quickInput(): Locator;
  /** Clicks the first matching row of the open quick pick, after typing `filter` if given. */
  choose(label: RegExp, filter?: string): Promise<void>;
  /** Types into the input box with this prompt and presses Enter. */
  fillInputBox(question: RegExp, text: string): Promise<void>;
  /** Opens a workspace file by name. */
  openFile(name: string): Promise<void>;
  /** Turns on writes for a cluster through the UI. */
  turnOnWrites(cluster: string): Promise<void>;
  /** Waits for a notification with this text. */
  waitForNotification(expected: RegExp, withinMs?: number): Promise<void>;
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

/** Escapes for a CSS attribute selector. */
function quoted(text: string): string {
  return JSON.stringify(text);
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
    return this.pane.locator('.monaco-list-row[role="treeitem"]').evaluateAll(compiled<TreeRow[]>(read));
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
        if (await collapsed.isVisible()) await collapsed.click({ timeout: 5_000 });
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
        if ((await row.getAttribute('aria-expanded', { timeout: waitMs })) === String(expanded)) {
          return true;
        }
        await row.locator('.monaco-tl-twistie').click({ timeout: 5_000 });
        await row.and(row.page().locator(`[aria-expanded="${expanded}"]`)).waitFor({ timeout: 5_000 });
        return true;
      },
      waitMs,
    );
  }

  async click(label: string): Promise<void> {
    await this.row(label).locator('.monaco-icon-label').click({ timeout: waitMs });
  }

  /**
   * Opens a row's context menu and returns its labels. VS Code closes a menu when the focus moves, such as while a
   * page loads, so this clicks until the menu stays open.
   */
  async openContextMenu(label: string): Promise<string[]> {
    const page = this.pane.page();
    const entries = page.locator('.monaco-menu .action-label');
    return waitUntil(
      `the menu of "${label}" to open`,
      async () => {
        if ((await entries.count()) === 0) {
          // A tooltip left open by the pointer would intercept the click.
          await page.mouse.move(2, 2);
          await this.row(label).click({ button: 'right', timeout: 5_000 });
          await entries.first().waitFor({ timeout: 5_000 });
        }
        const labels = (await entries.allInnerTexts()).map((text) => text.trim());
        return labels.length > 0 ? labels : undefined;
      },
      waitMs,
    );
  }

  /** Opens the context menu of a row and chooses an entry. An entry of a submenu is written as `Power > Start Guest`. */
  async chooseInContextMenu(label: string, path: string): Promise<void> {
    await this.openContextMenu(label);
    const menu = this.pane.page().locator('.monaco-menu').first();
    const [first = '', second] = path.split(' > ');
    if (second !== undefined) await menu.locator('.action-label', { hasText: exactly(first) }).hover();
    const entry = second ?? first;
    const item = menu
      .locator('.action-label')
      .filter({ hasText: exactly(entry) })
      .first();
    await item.waitFor({ timeout: waitMs });
    await waitUntil(
      `the menu of "${label}" to take "${entry}"`,
      async () => {
        // A newly opened menu ignores clicks, so that the click that opened it selects nothing.
        if (await item.isVisible()) await item.click({ timeout: 1_000 });
        await menu.waitFor({ state: 'hidden', timeout: 1_000 });
        return true;
      },
      waitMs,
    );
  }
}

function exactly(text: string): RegExp {
  return new RegExp(`^\\s*${text.replace(/[.*+?^${}()|[\]\\]/g, '\\$&')}\\s*$`);
}

/** Playwright sends functions as text; this keeps browser types out of a project without DOM types. */
function compiled<T>(source: string): (elements: unknown) => T {
  return new Function('elements', `return (${source})(elements)`) as (elements: unknown) => T;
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
    const isDevelopment = options.extension === 'development';
    const extensions = path.join(dataDir, 'extensions');
    if (!isDevelopment && !existsSync(extensions)) symlinkSync(await installedExtensions(), extensions);
    server = await startEditorServer({ dataDir, smokeTestDriver: isDevelopment, env: options.env });
    browser = await launchBrowser();
    const context = await browser.newContext({ viewport: options.viewport ?? { width: 1280, height: 800 } });
    const page = await context.newPage();
    const query = new URLSearchParams({ folder });
    if (isDevelopment) {
      const authority = `vscode-remote://${new URL(server.origin).host}`;
      query.set(
        'payload',
        JSON.stringify([
          ['extensionDevelopmentPath', `${authority}${rootDir}`],
          ['skipWelcome', 'true'],
        ]),
      );
    }
    const url = `${server.origin}/?${query}`;
    await page.goto(url, { timeout: waitMs });

    const waitForTheme = async (): Promise<void> => {
      await page.locator(`.monaco-workbench.${themes[theme].cssClass}`).first().waitFor({ timeout: waitMs });
    };
    await page
      .locator('.monaco-workbench .part.statusbar .statusbar-item')
      .first()
      .waitFor({ timeout: waitMs });
    await waitForTheme();

    /** Clicks a list row. On a busy machine, the list may close before Playwright confirms the click. */
    const press = async (row: Locator): Promise<void> => {
      await row.waitFor({ timeout: 5_000 });
      await row.click({ timeout: 5_000 }).catch(async (error: unknown) => {
        if (await row.isVisible()) throw error;
      });
    };
    // VS Code returns the focus to a webview shortly after a prompt closes, which closes this list again, so retry.
    const fromQuickAccess = async (what: string, key: string, text: string, row: Locator): Promise<void> => {
      await waitUntil(
        `${what} to choose`,
        async () => {
          // A list that is still open would keep its old results.
          if (await workbench.quickInput().isVisible()) await page.keyboard.press('Escape');
          await page.keyboard.press(key);
          await workbench.quickInput().locator('input').first().fill(text, { timeout: 3_000 });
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
        const drawn = page.frames().map((frame) => frame.evaluate('document.fonts.ready.then(() => null)'));
        await Promise.allSettled(drawn);
        await page.screenshot({ path: file, animations: 'disabled', caret: 'hide', timeout: waitMs });
        return file;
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
            if (filter !== undefined) await open.locator('input').first().fill(filter, { timeout: 3_000 });
            await press(open.locator('.monaco-list-row', { hasText: label }).first());
            return true;
          },
          waitMs,
        );
      },
      async fillInputBox(question, text) {
        const box = workbench.quickInput().filter({ hasText: question }).locator('input').first();
        await box.fill(text, { timeout: waitMs });
        await box.press('Enter');
      },
      async turnOnWrites(cluster) {
        await workbench.runCommand('Proxbox: Enable Write Access…');
        const title = messagePattern(changeTextMessages.enableWritesTitle);
        const question = workbench.quickInput().filter({ hasText: title });
        const row = workbench.quickInput().locator('.monaco-list-row', { hasText: cluster });
        // There is no cluster prompt if there is only one cluster.
        await question.or(row).first().waitFor({ timeout: waitMs });
        if (!(await question.isVisible())) await workbench.choose(new RegExp(cluster));
        await workbench.fillInputBox(title, cluster);
        await workbench.waitForNotification(messagePattern(intentCommandMessages.writesEnabled, { cluster }));
      },
      async waitForNotification(expected, withinMs = waitMs) {
        await waitUntil(
          `a notification ${expected}`,
          async () => {
            const texts = await workbench.notifications();
            if (!texts.some((text) => expected.test(text))) throw new Error(texts.join(' | '));
            return true;
          },
          withinMs,
        );
      },
      quickInput: () => page.locator('.quick-input-widget:visible').first(),
      async openViewContainer(title) {
        const tab = page
          .locator(`.part.activitybar .action-item:has(> .action-label[aria-label^=${quoted(title)}])`)
          .first();
        await tab.waitFor({ timeout: waitMs });
        await waitUntil(
          `the view container "${title}" to show`,
          async () => {
            const classes = (await tab.getAttribute('class')) ?? '';
            if (classes.includes('checked')) {
              return true;
            }
            await tab.click({ timeout: 5_000 });
            return false;
          },
          waitMs,
          300,
        );
      },
      tree: (viewTitle) => new Tree(page, viewTitle),
      statusBarItems: () =>
        page.locator('.part.statusbar .statusbar-item:visible').evaluateAll(
          compiled<StatusBarItem[]>(`elements => elements.map(element => ({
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
      async webviewFrame(title) {
        return waitUntil(
          `the page "${title}"`,
          async () => {
            const titles: string[] = [];
            for (const frame of page.frames()) {
              const element = frame.parentFrame()
                ? await frame.frameElement().catch(() => undefined)
                : undefined;
              if ((await element?.getAttribute('id').catch(() => null)) !== 'active-frame') {
                continue;
              }
              // VS Code drops a title change while the frame is loading, but the document has the new title.
              const drawn = await frame.title().catch(() => '');
              const framed = (await element?.getAttribute('title').catch(() => null)) ?? '';
              const own = ['', 'Proxbox'].includes(drawn) ? framed : drawn;
              titles.push(own);
              if (own === title) {
                return frame;
              }
            }
            const notifications = (await workbench.notifications()).join(' | ');
            throw new Error(
              `Pages open: ${titles.join(', ') || 'none'}. Notifications: ${notifications || 'none'}.`,
            );
          },
          waitMs,
        );
      },
      notifications: () =>
        page.locator('.notifications-toasts .notification-list-item-message').allInnerTexts(),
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
