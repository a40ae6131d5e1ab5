import { readFileSync } from 'node:fs';
import http from 'node:http';
import type { AddressInfo } from 'node:net';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { build, type OutputFile } from 'esbuild';
import type { Page } from 'playwright-core';
import { waitUntil } from '../../../scripts/lib/processes.ts';
import type { PageContent } from '../../../src/ui/pages/pageController.ts';
import { PageDiffer } from '../../../src/ui/pages/pageDiffer.ts';
import { openSharedBrowserPage } from './sharedBrowser.ts';

/** Loads the webview bundles in a real browser, with a stub for VS Code. */

const root = fileURLToPath(new URL('../../../', import.meta.url));

/** The colors that pages use, as VS Code's themes define them. */
export const themes = {
  dark: {
    background: '#1f1f1f',
    foreground: '#cccccc',
    description: '#9d9d9d',
    border: '#454545',
    focus: '#0078d4',
    red: '#f14c4c',
    error: '#f14c4c',
    yellow: '#cca700',
    blue: '#3794ff',
    green: '#89d185',
    purple: '#b180d7',
    link: '#4daafc',
    button: '#0078d4',
    buttonText: '#ffffff',
    secondButton: '#313131',
    danger: '#c72e0f',
  },
  light: {
    background: '#ffffff',
    foreground: '#3b3b3b',
    description: '#616161',
    border: '#c8c8c8',
    focus: '#005fb8',
    red: '#c72e2f',
    error: '#e51400',
    yellow: '#b26a00',
    blue: '#1a5cff',
    green: '#388a34',
    purple: '#652d90',
    link: '#005fb8',
    button: '#005fb8',
    buttonText: '#ffffff',
    secondButton: '#e5e5e5',
    danger: '#c72e0f',
  },
  highContrast: {
    background: '#000000',
    foreground: '#ffffff',
    description: '#ffffff',
    border: '#6fc3df',
    focus: '#f38518',
    red: '#f14c4c',
    error: '#f48771',
    yellow: '#cca700',
    blue: '#3794ff',
    green: '#89d185',
    purple: '#b180d7',
    link: '#21a6ff',
    button: '#000000',
    buttonText: '#ffffff',
    secondButton: '#000000',
    // VS Code's high-contrast theme does not define this background.
    danger: null,
  },
  highContrastLight: {
    background: '#ffffff',
    foreground: '#292929',
    description: '#292929',
    border: '#0f4a85',
    focus: '#006bbd',
    red: '#b5200d',
    error: '#b5200d',
    yellow: '#855f00',
    blue: '#1a5cff',
    green: '#374e06',
    purple: '#652d90',
    link: '#0f4a85',
    button: '#0f4a85',
    buttonText: '#ffffff',
    secondButton: '#ffffff',
    danger: '#b5200d',
  },
} as const;
export type ThemeName = keyof typeof themes;

export interface PageHarness {
  readonly page: Page;
  /** CSP violations, uncaught exceptions and rendering errors. */
  readonly errors: string[];
  /** Returns the messages that the page has sent. */
  sent(): Promise<unknown[]>;
  /** Sends a message and resolves after the page has rendered it. */
  post(message: unknown): Promise<void>;
  /** Sends the difference from the previous content, as the extension does. */
  show(content: PageContent, nowMs: number): Promise<void>;
  setTheme(theme: ThemeName): Promise<void>;
  close(): Promise<void>;
}

type BundleName = 'page' | 'screen';

const bundles = new Map<BundleName, readonly OutputFile[]>();

async function bundleFiles(bundle: BundleName): Promise<readonly OutputFile[]> {
  const cached = bundles.get(bundle);
  if (cached !== undefined) return cached;
  const entry = bundle === 'page' ? ['index.ts'] : ['screen', 'index.ts'];
  const { outputFiles } = await build({
    entryPoints: [path.join(root, 'webview', ...entry)],
    bundle: true,
    format: 'esm',
    platform: 'browser',
    target: 'es2023',
    outdir: path.join(root, 'dist', 'test'),
    write: false,
    logLevel: 'silent',
  });
  bundles.set(bundle, outputFiles);
  return outputFiles;
}

function codiconFile(name: string): Buffer {
  return readFileSync(path.join(root, 'node_modules', '@vscode', 'codicons', 'dist', name));
}

/** Opens a page with the real bundle and content security policy. */
export async function openPage(width = 1280, bundle: BundleName = 'page'): Promise<PageHarness> {
  const outputFiles = await bundleFiles(bundle);
  const text = (suffix: string): string => outputFiles.find((file) => file.path.endsWith(suffix))?.text ?? '';
  const nonce = 'testnonce';
  const server = http.createServer((request, response) => {
    const files: Record<string, readonly [string, string | Buffer]> = {
      '/codicon.css': ['text/css', codiconFile('codicon.css')],
      '/codicon.ttf': ['font/ttf', codiconFile('codicon.ttf')],
      '/page.js': ['text/javascript', text('.js')],
      '/page.css': ['text/css', text('.css')],
      '/host.js': ['text/javascript', hostScript],
      '/': [
        'text/html',
        `<!DOCTYPE html><html lang="en"><head><title>Proxbox</title><meta property="csp-nonce" content="${nonce}"><link nonce="${nonce}" rel="stylesheet" href="/codicon.css"><link nonce="${nonce}" rel="stylesheet" href="/page.css"><style nonce="${nonce}" id="theme"></style></head><body><div id="app"></div><script nonce="${nonce}" src="/host.js"></script><script nonce="${nonce}" type="module" src="/page.js"></script></body></html>`,
      ],
    };
    const file = files[request.url?.replace(/\?.*/, '') ?? ''];
    response.writeHead(file === undefined ? 404 : 200, {
      'content-type': `${file?.[0] ?? 'text/plain'}; charset=utf-8`,
      'content-security-policy': `default-src 'none'; style-src http://127.0.0.1:* 'nonce-${nonce}'; script-src 'nonce-${nonce}'; font-src http://127.0.0.1:*; img-src http://127.0.0.1:*${bundle === 'screen' ? ' data:' : ''}`,
    });
    response.end(file?.[1] ?? '');
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const page = await openSharedBrowserPage({ viewport: { width, height: 800 } });
  const errors: string[] = [];
  page.on('pageerror', (error) => errors.push(error.message));
  await page.exposeFunction('reportPageError', (error: string) => errors.push(error));
  await page.goto(`http://127.0.0.1:${(server.address() as AddressInfo).port}/`);
  await waitUntil(
    'the page to be ready',
    async () =>
      (await page.evaluate('window.sentMessages.some((message) => message.type === "ready")')) === true,
    20_000,
  );
  const differ = new PageDiffer();
  const harness: PageHarness = {
    page,
    errors,
    sent: () => page.evaluate('window.sentMessages'),
    // The page's listener was added first, so it has rendered the message one frame after this listener runs.
    post: (message) =>
      page.evaluate(
        `new Promise((resolve) => { window.addEventListener('message', () => requestAnimationFrame(() => resolve()), { once: true }); window.postMessage(${JSON.stringify(message)}, '*'); })`,
      ),
    async show(content, nowMs) {
      const message = differ.computeUpdate('about', content, nowMs);
      if (message !== null) await harness.post(message);
    },
    async setTheme(theme) {
      const colors = themes[theme];
      const css = `:root{--vscode-editor-background:${colors.background};--vscode-foreground:${colors.foreground};--vscode-descriptionForeground:${colors.description};--vscode-widget-border:${colors.border};--vscode-focusBorder:${colors.focus};--vscode-charts-red:${colors.red};--vscode-editorError-foreground:${colors.error};--vscode-charts-yellow:${colors.yellow};--vscode-proxbox-warning:${colors.yellow};--vscode-charts-blue:${colors.blue};--vscode-charts-green:${colors.green};--vscode-charts-purple:${colors.purple};--vscode-textLink-foreground:${colors.link};--vscode-input-background:${colors.background};--vscode-input-foreground:${colors.foreground};--vscode-editorWidget-background:${colors.background};--vscode-dropdown-background:${colors.background};--vscode-dropdown-foreground:${colors.foreground};--vscode-settings-dropdownBackground:${colors.background};--vscode-settings-dropdownForeground:${colors.foreground};--vscode-font-family:sans-serif;--vscode-font-weight:400;--vscode-font-size:13px;--vscode-button-secondaryBackground:${colors.secondButton};--vscode-button-secondaryHoverBackground:${colors.secondButton};--vscode-button-hoverBackground:${colors.button};--vscode-button-background:${colors.button};--vscode-button-foreground:${colors.buttonText};--vscode-button-secondaryForeground:${colors.foreground}${colors.danger === null ? '' : `;--vscode-statusBarItem-errorBackground:${colors.danger};--vscode-statusBarItem-errorForeground:#ffffff`}}`;
      await page.evaluate(
        `document.getElementById('theme').textContent = ${JSON.stringify(css)}; document.body.className = 'theme-${theme}';`,
      );
    },
    async close() {
      await page.close();
      server.closeAllConnections();
      await new Promise((resolve) => server.close(resolve));
    },
  };
  await harness.setTheme('dark');
  return harness;
}

const hostScript = `
window.sentMessages = [];
let state;
window.acquireVsCodeApi = () => ({
  postMessage: (message) => {
    window.sentMessages.push(message);
    if (message.type === 'renderFailed') window.reportPageError('renderFailed: ' + message.reason);
  },
  getState: () => state,
  setState: (next) => { state = next; window.savedState = next; return next; },
});
// Imitates how VS Code handles link clicks that the page does not stop.
window.addEventListener('click', (event) => {
  const link = event.composedPath().find((node) => node.tagName === 'A' && node.href);
  if (link === undefined) return;
  if (link.getAttribute('href') === '#') window.scrollTo(0, 0);
  else document.getElementById(link.hash.slice(1))?.scrollIntoView();
  event.preventDefault();
});
document.addEventListener('securitypolicyviolation', (event) => window.reportPageError('policy: ' + event.violatedDirective + ' ' + event.blockedURI));
`;
