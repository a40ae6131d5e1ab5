import { mkdtempSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { installVsix } from '../../scripts/lib/editorServer.ts';
import { ensureVsix } from '../../scripts/lib/vsix.ts';
import { launchWorkbench, type Workbench } from '../e2e/support/workbench.ts';
import { type Figure, median } from './figure.ts';

/** Benchmarks the activation time of the extension. */

/** The number of window loads. Each starts a new extension host. */
const rounds = 5;

const connections = [{ id: 'demo', name: 'Demo', kind: 'demo', enabled: true }];

/** Returns the activation time that the editor reports in its list of running extensions. */
async function reportedActivationMs(workbench: Workbench, extension: RegExp): Promise<number> {
  const row = workbench.page
    .locator('.runtime-extensions-editor .extension')
    .filter({ has: workbench.page.locator('.name', { hasText: extension }) })
    .locator('.activation-time')
    .filter({ hasText: /\d+ms/ });
  const text = (await row.first().textContent({ timeout: 45_000 })) ?? '';
  const found = /(\d+)ms/.exec(text)?.[1];
  if (found === undefined) throw new Error(`Expected an activation time, but the editor shows "${text}".`);
  return Number(found);
}

/**
 * Instruments the installed extension to measure the time from loading its code until `activate` returns. The
 * editor's own figure starts earlier and includes the loading of other extensions that start at the same time.
 */
function instrumentEntryPoint(dataDir: string, timingsFile: string): void {
  const extensions = path.join(dataDir, 'extensions');
  const name = readdirSync(extensions).find((folder) => folder.startsWith('proxbox.'));
  if (name === undefined) throw new Error(`No extension is installed in ${extensions}.`);
  const entry = path.join(extensions, name, 'dist', 'extension.cjs');
  renameSync(entry, path.join(path.dirname(entry), 'timed.cjs'));
  writeFileSync(
    entry,
    `const startedAt = performance.now();
const extension = require('./timed.cjs');
const loadedMs = performance.now() - startedAt;
exports.activate = (context) => {
  const calledAt = performance.now();
  const result = extension.activate(context);
  const activateMs = performance.now() - calledAt;
  require('node:fs').appendFileSync(${JSON.stringify(timingsFile)}, loadedMs + activateMs + '\\n');
  return result;
};
`,
  );
}

/** Measures the activation time of the installed extension in the real host, with the demo connected. */
export async function measureActivation(): Promise<Figure[]> {
  const workDir = mkdtempSync(path.join(tmpdir(), 'proxbox-activation-'));
  const dataDir = path.join(workDir, 'data');
  const timingsFile = path.join(workDir, 'times');
  await installVsix(dataDir, await ensureVsix());
  instrumentEntryPoint(dataDir, timingsFile);
  const workbench = await launchWorkbench({
    dataDir,
    hasAllBuiltIns: true,
    settings: { 'proxbox.connections': connections },
  });
  // The list is sorted by activation time and renders only the visible rows.
  await workbench.page.setViewportSize({ width: 1280, height: 2400 });
  try {
    const reportedTimes: number[] = [];
    const builtIn: number[] = [];
    for (let round = 0; round < rounds; round += 1) {
      if (round > 0) await workbench.page.reload();
      await workbench.page.locator('.statusbar-item[id*="proxbox.quorum"]').waitFor({ timeout: 45_000 });
      await workbench.runCommand('Developer: Show Running Extensions');
      reportedTimes.push(await reportedActivationMs(workbench, /^Proxbox Operator Console$/));
      builtIn.push(await reportedActivationMs(workbench, /^Git$/));
    }
    const activationTimes = readFileSync(timingsFile, 'utf8').trim().split('\n').map(Number);
    return [
      {
        name: `loading and activating in the editor, median of ${activationTimes.length} windows`,
        value: median(activationTimes),
        unit: 'ms',
        goal: 100,
      },
      { name: '  slowest', value: Math.max(...activationTimes), unit: 'ms' },
      {
        name: 'as the editor lists it, with the extensions that load before it',
        value: median(reportedTimes),
        unit: 'ms',
      },
      {
        name: 'the built-in Git extension, for comparison',
        value: median(builtIn),
        unit: 'ms',
      },
    ];
  } finally {
    await workbench.close();
    rmSync(workDir, { recursive: true, force: true, maxRetries: 5 });
  }
}
