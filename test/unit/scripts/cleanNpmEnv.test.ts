import { strict as assert } from 'node:assert';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { cacheDir, cleanNpmEnv } from '../../../scripts/lib/base.mjs';

describe('environment of a nested npm', () => {
  const outer = { ...process.env };
  let folder: string;

  beforeEach(() => {
    folder = mkdtempSync(path.join(tmpdir(), 'proxbox-npm-'));
  });
  afterEach(() => {
    process.env = { ...outer };
    rmSync(folder, { recursive: true, force: true });
  });

  it('does not inherit the silent log level of the outer npm', () => {
    process.env.npm_config_loglevel = 'silent';
    assert.equal(cleanNpmEnv().npm_config_loglevel, undefined);
  });

  it('uses a cache in this checkout only if the default cache is not writable', () => {
    process.env.npm_config_cache = folder;
    assert.equal(cleanNpmEnv().npm_config_cache, folder);
    const file = path.join(folder, 'file');
    writeFileSync(file, '');
    process.env.npm_config_cache = file;
    assert.equal(cleanNpmEnv().npm_config_cache, path.join(cacheDir, 'npm'));
  });
});
