import assert from 'node:assert/strict';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { referencePages } from '../../../scripts/lib/referencePages.ts';

const root = new URL('../../../', import.meta.url);

describe('the manual', () => {
  it('has current reference pages', async () => {
    for (const [file, text] of await referencePages())
      assert.equal(readFileSync(file, 'utf8'), text, 'Run: npm run reference');
  });

  it('links only to files that exist', () => {
    const docs = readdirSync(new URL('docs/', root), { recursive: true, encoding: 'utf8' });
    const pages = [...readdirSync(root), ...docs.map((name) => `docs/${name}`)].filter((name) =>
      name.endsWith('.md'),
    );
    const broken = pages.flatMap((page) => {
      const url = new URL(page, root);
      return [...readFileSync(url, 'utf8').matchAll(/\]\((?!https?:|command:)([^)#]+)[^)]*\)/g)]
        .filter(([, target = '']) => !existsSync(new URL(target, url)))
        .map(([, target]) => `${page}: ${target}`);
    });
    assert.deepEqual(broken, []);
  });
});
