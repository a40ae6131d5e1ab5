import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { cleanNpmEnv } from '../../scripts/lib/base.mjs';
import { productVersion } from '../../src/base/productVersion.ts';
import { copyAsRepository } from '../support/copyAsRepository.ts';

describe('the npm package, installed globally from a Git repository', () => {
  let folder: string;

  before(() => {
    folder = mkdtempSync(path.join(tmpdir(), 'proxbox-global-'));
  });
  after(() => rmSync(folder, { recursive: true, force: true }));

  it('has working commands and installs no libraries', () => {
    const prefix = path.join(folder, 'prefix');
    const url = copyAsRepository(path.join(folder, 'repository'));
    // Setup has put the build tools into npm's cache. npm 12 refuses a Git URL unless it is allowed.
    execFileSync('npm', ['install', '--global', '--prefix', prefix, '--prefer-offline', url], {
      cwd: folder,
      env: cleanNpmEnv({ npm_config_allow_git: 'root' }),
      stdio: 'pipe',
    });
    for (const name of ['proxbox', 'proxbox-aggregator', 'proxbox-simulator']) {
      const output = execFileSync(path.join(prefix, 'bin', name), ['--version'], { encoding: 'utf8' });
      assert.equal(output, `${productVersion}\n`);
    }
    assert.ok(!existsSync(path.join(prefix, 'lib/node_modules/proxbox-operator-console/node_modules')));
  }).timeout(600_000);
});
