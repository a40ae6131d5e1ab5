// Runs the host suite in a real extension host: starts the editor server on loopback with its test driver, and opens the
// workbench in a browser, which loads this extension and the bundled tests from their folders.
// Usage: node test/host/run.ts [--oldest] [--grep TEXT] [TEST FILES…]

import { existsSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type { Browser, Page } from 'playwright-core';
import { announce, resultsDir, rootDir } from '../../scripts/lib/base.mjs';
import { launchBrowser, stopAnimations } from '../../scripts/lib/browser.ts';
import { type EditorServer, startEditorServer } from '../../scripts/lib/editorServer.ts';
import { prepareRun } from './prepareRun.ts';

const workDir = mkdtempSync(path.join(tmpdir(), 'proxbox-host-'));
const { workspace, dataDir, testsPath, env } = prepareRun(workDir);

/** The editor version to test: the newest, or the oldest that the extension supports. */
const host = process.argv.includes('--oldest') ? 'oldest' : 'newest';
const suite = host === 'oldest' ? 'oldest' : 'host';

let server: EditorServer | undefined;
let browser: Browser | undefined;

async function cleanUp(): Promise<void> {
  await browser?.close().catch(() => undefined);
  await server?.stop();
  rmSync(workDir, { recursive: true, force: true });
}

let isExiting = false;

function exitWith(code: number): void {
  isExiting = true;
  void cleanUp().finally(() => process.exit(code));
}

for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) {
  process.once(signal, () => exitWith(130));
}

function textOf(value: unknown): string {
  return typeof value === 'string' ? value : JSON.stringify(value);
}

/** Loads the workbench with the extension and resolves with the exit code of the suite. */
async function runInPage(page: Page, origin: string): Promise<number> {
  const problems: string[] = [];
  const exitCode = new Promise<number>((resolve) => {
    void page.exposeFunction('codeAutomationLog', (type: string, args: unknown[]) => {
      const text = args.map(textOf).join(' ');
      if (type === 'error') {
        problems.push(text);
      }
      if (process.env.PROXBOX_HOST_LOG) {
        announce(`[${type}] ${text}`);
      }
    });
    void page.exposeFunction('codeAutomationExit', (code: number) => resolve(code));
  });
  const authority = `vscode-remote://${new URL(origin).host}`;
  const payload = [
    ['extensionDevelopmentPath', `${authority}${rootDir}`],
    ['extensionTestsPath', `${authority}${testsPath}`],
    ['skipWelcome', 'true'],
  ];
  const query = new URLSearchParams({
    folder: workspace,
    payload: JSON.stringify(payload),
  });
  await page.goto(`${origin}/?${query}`, { timeout: 60_000 });
  const crashed = new Promise<number>((resolve) => {
    page.once('crash', () => {
      announce('host: the page crashed');
      resolve(1);
    });
    void server?.process.exited.then((code) => {
      if (!isExiting) {
        announce(`host: the editor host exited with ${code ?? 'a signal'}`);
      }
      resolve(1);
    });
  });
  const code = await Promise.race([exitCode, crashed]);
  if (code !== 0) {
    mkdirSync(resultsDir, { recursive: true });
    await page
      .screenshot({ path: path.join(resultsDir, `${suite}-failure.png`), timeout: 15_000 })
      .catch(() => undefined);
    announce(`host: a screenshot of the workbench is in test-results/${suite}-failure.png`);
    for (const problem of problems.filter((text) => !text.includes('ENOTFOUND')).slice(-10)) {
      announce(`host: ${problem.slice(0, 1_000)}`);
    }
  }
  return code;
}

async function main(): Promise<number> {
  if (!existsSync(testsPath)) {
    throw new Error('The host tests are not bundled yet. Run: npm run test:host');
  }
  server = await startEditorServer({
    host,
    dataDir,
    smokeTestDriver: true,
    isMinimal: true,
    env,
  });
  browser = await launchBrowser();
  const page = await browser.newPage({ viewport: { width: 1280, height: 800 } });
  await stopAnimations(page.context());
  return runInPage(page, server.origin);
}

try {
  exitWith(await main());
} catch (error) {
  announce(error instanceof Error ? (error.stack ?? error.message) : String(error));
  exitWith(1);
}
