// Runs the host suite in an installed desktop VS Code: the one in PROXBOX_VSCODE, or `code` on the PATH. Nothing is downloaded.
// It fails if there is none, because nothing would be tested.
// Usage: node test/host/runDesktop.ts
import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { runTests } from '@vscode/test-electron';
import { announce, rootDir } from '../../scripts/lib/base.mjs';
import { settingsFile } from '../../scripts/lib/editorServer.ts';
import { prepareRun } from './prepareRun.ts';

/** Returns the path of the `code` command, or `null`. */
function findDesktop(): string | null {
  const named = process.env.PROXBOX_VSCODE;
  if (named !== undefined && named !== '') return named;
  const found = spawnSync(process.platform === 'win32' ? 'where' : 'which', ['code'], { encoding: 'utf8' });
  const [first = ''] = found.status === 0 ? found.stdout.split(/\r?\n/) : [];
  return first === '' ? null : first;
}

const executable = findDesktop();
if (executable === null) {
  announce('desktop: no VS Code on this machine. Set PROXBOX_VSCODE to its executable; nothing was tested.');
  process.exit(1);
}

const built = spawnSync(process.execPath, ['esbuild.mjs', '--tests'], { cwd: rootDir, stdio: 'inherit' });
if (built.status !== 0) process.exit(built.status ?? 1);

/** Prints each failure and the totals. */
function printResults(file: string): void {
  const lines = existsSync(file) ? readFileSync(file, 'utf8').trim().split('\n') : [];
  const events: { kind: string; title?: string; message?: string }[] = lines.map((line) => JSON.parse(line));
  const ofKind = (kind: string) => events.filter((event) => event.kind === kind);
  for (const { title, message } of ofKind('fail')) announce(`✘ ${title}\n${message}`);
  announce(
    `${ofKind('pass').length} passed, ${ofKind('fail').length} failed, ${ofKind('pending').length} skipped`,
  );
}

const workDir = mkdtempSync(path.join(tmpdir(), 'proxbox-'));
const { workspace, dataDir, testsPath, env } = prepareRun(workDir);
const userDataDir = path.resolve(settingsFile(dataDir, 'User'), '..', '..');
try {
  await runTests({
    vscodeExecutablePath: executable,
    extensionDevelopmentPath: rootDir,
    extensionTestsPath: testsPath,
    extensionTestsEnv: env,
    launchArgs: [
      workspace,
      '--disable-extensions',
      '--use-inmemory-secretstorage',
      `--user-data-dir=${userDataDir}`,
    ],
  });
} finally {
  printResults(env.PROXBOX_TEST_REPORT);
  rmSync(workDir, { recursive: true, force: true, maxRetries: 5 });
}
