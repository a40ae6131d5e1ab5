import { strict as assert } from 'node:assert';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { rootDir } from '../../../scripts/lib/base.mjs';
import {
  findMarkedProcesses,
  markerName,
  nestedMarker,
  signalAll,
} from '../../../scripts/lib/processMarker.mjs';
import { waitUntil } from '../../support/processes.ts';

describe('a script that npm runs', () => {
  const marker = nestedMarker();
  let folder: string;

  before(() => {
    folder = mkdtempSync(path.join(tmpdir(), 'proxbox-hand-over-'));
  });
  after(() => {
    signalAll(findMarkedProcesses(marker), 'SIGKILL');
    rmSync(folder, { recursive: true, force: true });
  });

  it('exits with all its children when npm is killed but its shell is not', async () => {
    const program = path.join(folder, 'program.mjs');
    writeFileSync(program, "process.stdout.write('runs'); setInterval(() => {}, 1000);\n");
    const script = path.join(folder, 'script.mjs');
    const module = path.join(rootDir, 'scripts', 'lib', 'runTypeScript.mjs');
    const relativePath = JSON.stringify(path.relative(rootDir, program));
    writeFileSync(
      script,
      `import { runTypeScript } from ${JSON.stringify(module)};\nrunTypeScript(${relativePath}, []);\n`,
    );
    const npm = path.join(folder, 'npm.mjs');
    const command = JSON.stringify(`"${process.execPath}" "${script}"; true`);
    writeFileSync(
      npm,
      `import { spawn } from 'node:child_process';\nspawn('sh', ['-c', ${command}], { stdio: 'inherit' });\n`,
    );
    const outer = spawn(process.execPath, [npm], {
      env: { ...process.env, [markerName]: marker, npm_lifecycle_event: 'start' },
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    const [output] = await once(outer.stdout, 'data');
    assert.equal(String(output), 'runs');
    outer.kill('SIGKILL');
    await waitUntil('everything to end', () => findMarkedProcesses(marker).length === 0, 8_000);
  });
});
