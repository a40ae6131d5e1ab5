import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { productVersion } from '../../src/base/productVersion.ts';
import { runNode } from './runningStore.ts';

describe('npm run record-release', () => {
  it('refuses to overwrite a recorded release', async () => {
    const parent = mkdtempSync(path.join(tmpdir(), 'proxbox-recorded-'));
    try {
      const release = path.join(parent, productVersion);
      mkdirSync(release);
      writeFileSync(path.join(release, 'names.txt'), 'recorded');
      const { status, stderr } = await runNode(['test/released/write.ts', parent]);
      assert.equal(status, 1);
      assert.ok(stderr.includes(productVersion), stderr);
      assert.deepEqual(readdirSync(release), ['names.txt']);
      assert.equal(readFileSync(path.join(release, 'names.txt'), 'utf8'), 'recorded');
    } finally {
      rmSync(parent, { recursive: true, force: true });
    }
  });
});
