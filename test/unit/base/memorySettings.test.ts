import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { rootDir } from '../../../scripts/lib/base.mjs';
import { memorySettings } from '../../../src/base/memorySettings.ts';

describe('the memory settings of the built-in aggregator', () => {
  const { nodeOptions, environment } = memorySettings;
  for (const file of ['proxbox-aggregator.service', 'Containerfile'])
    it(`equal those in ${file}`, () => {
      const text = readFileSync(path.join(rootDir, 'deploy', file), 'utf8');
      const found = [...text.matchAll(/(NODE_OPTIONS|MALLOC_\w+)=(\S+)/g)].map(([, name, value]) => [
        name,
        value,
      ]);
      assert.deepEqual(Object.fromEntries(found), { NODE_OPTIONS: nodeOptions.join(' '), ...environment });
    });
});
