import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { rootDir } from '../../scripts/lib/base.mjs';
import { versions } from './recordedRelease.ts';
import { existingNames } from './referenceNames.ts';

describe('the names in the reference of the last release', () => {
  it('still exist, or are in the upgrade steps', () => {
    const released = readFileSync(path.join(import.meta.dirname, versions.at(-1) ?? '', 'names.txt'), 'utf8');
    const current = existingNames();
    const changelog = readFileSync(path.join(rootDir, 'CHANGELOG.md'), 'utf8');
    const [, steps = ''] = /^### Upgrading\n(.*?)^##/ms.exec(changelog) ?? [];
    assert.deepEqual(
      released
        .trim()
        .split('\n')
        .filter((name) => !current.has(name) && !steps.includes(`\`${name.replace(/^field /, '')}\``)),
      [],
      'Restore these names, or give their upgrade steps in CHANGELOG.md.',
    );
  });
});
