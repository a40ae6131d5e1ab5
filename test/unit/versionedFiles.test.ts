import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import manifest from '../../package.json' with { type: 'json' };
import { rootDir } from '../../scripts/lib/base.mjs';
import { versionedFiles, withVersion } from '../../scripts/lib/versionedFiles.ts';

describe('the version in package.json', () => {
  for (const name of versionedFiles)
    it(`is the one in ${name}, where npm version can replace it`, () => {
      const text = readFileSync(path.join(rootDir, name), 'utf8');
      assert.equal(withVersion(text, manifest.version), text);
      assert.notEqual(withVersion(text, '99.0.0'), text);
    });
});
