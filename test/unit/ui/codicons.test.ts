import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { describe, it } from 'mocha';
import { toneIcons } from '../../../src/ui/text/rowFormatting.ts';

const sources = new URL('../../../src/', import.meta.url);
const mapping = createRequire(import.meta.url)('@vscode/codicons/src/template/mapping.json') as Record<
  string,
  string[]
>;

/** Finds the icon ids in a source file: the argument after a state's tone, and `icon` properties. */
function iconsIn(source: string): string[] {
  // A list that is iterated, such as `(['fail', 'warn'] as const).map`, holds only tones.
  const states = source.matchAll(
    /'(?:fail|unknown|warn|held|busy|ok|neutral|off)',\s*'([a-z~-]+)'(?!\] as const\)\.)/g,
  );
  const properties = source.matchAll(/\bicon: '([a-z~-]+)'/g);
  return [...states, ...properties].flatMap((match) => match[1] ?? []);
}

describe('icons', () => {
  it('are all codicons', () => {
    const known = new Set(Object.values(mapping).flat());
    const used = new Set(
      readdirSync(sources, { recursive: true, encoding: 'utf8' })
        .filter((name) => /^(?:domain|ui)\b.*\.ts$/.test(name))
        .flatMap((name) => iconsIn(readFileSync(new URL(name, sources), 'utf8'))),
    );
    for (const icon of Object.values(toneIcons)) used.add(icon);
    assert.ok(used.size > 30, `only ${used.size} icons were found in the sources`);
    assert.deepEqual(
      [...used].map((icon) => icon.replace(/~spin$/, '')).filter((icon) => !known.has(icon)),
      [],
    );
  });
});
