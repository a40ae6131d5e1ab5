import { strict as assert } from 'node:assert';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { commitStagingDir, createStagingDir } from '../../../scripts/lib/stagingDir.mjs';

describe('a staging folder', () => {
  let folder: string;

  beforeEach(() => {
    folder = mkdtempSync(path.join(tmpdir(), 'proxbox-place-'));
  });
  afterEach(() => rmSync(folder, { recursive: true, force: true }));

  for (const name of ['plain', 'with blank (1)']) {
    it(`has a path that makefiles can handle and replaces its destination: ${name}`, () => {
      const parent = path.join(folder, name);
      const dir = path.join(parent, 'host');
      mkdirSync(dir, { recursive: true });
      writeFileSync(path.join(dir, 'old'), '');
      const killed = createStagingDir(dir);
      writeFileSync(path.join(killed, 'half'), '');
      const stagingDir = createStagingDir(dir);
      assert.match(stagingDir, /^[\w./-]+$/);
      assert.equal(existsSync(path.join(killed, 'half')), false);
      writeFileSync(path.join(stagingDir, 'new'), 'whole');
      assert.deepEqual(readdirSync(dir), ['old']);
      commitStagingDir(stagingDir, dir);
      assert.equal(readFileSync(path.join(dir, 'new'), 'utf8'), 'whole');
      assert.deepEqual(readdirSync(dir), ['new', 'package.json']);
      assert.deepEqual(readdirSync(parent), ['host']);
      assert.equal(existsSync(stagingDir), false);
    });
  }
});
