import assert from 'node:assert/strict';
import { createRequire } from 'node:module';
import { withGeneratedTools } from '../../../scripts/lib/manifestTools.ts';
import { maxResultLength, toBoundedJson } from '../../../src/domain/tools/boundedJson.ts';

describe('the query tools', () => {
  it('are current in package.json (node scripts/writeMenus.ts)', () => {
    const manifest = createRequire(import.meta.url)('../../../package.json');
    assert.deepEqual(manifest, withGeneratedTools(manifest));
  });

  it('shorten a long result, and count what they omit', () => {
    const text = toBoundedJson(Array.from({ length: 5_000 }, () => ({ notes: 'x'.repeat(100_000) })));
    const rows = JSON.parse(text);
    assert.ok(text.length <= maxResultLength && rows.length > 1);
    assert.equal(rows.length - 1 + rows.at(-1).omittedItems, 5_000);
  });
});
