import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { thirdPartyNotices } from '../../../scripts/lib/thirdPartyNotices.mjs';

function noticesOf(license: string, files: Record<string, string>): string {
  const folder = mkdtempSync(path.join(tmpdir(), 'proxbox-notices-'));
  const root = path.join(folder, 'node_modules/outer/node_modules/@scope/inner');
  mkdirSync(path.join(root, 'vendor'), { recursive: true });
  writeFileSync(
    path.join(root, 'package.json'),
    JSON.stringify({ name: '@scope/inner', version: '1.2.3', license, author: { name: 'Ada' } }),
  );
  for (const [name, text] of Object.entries(files)) writeFileSync(path.join(root, name), text);
  try {
    return thirdPartyNotices([path.join(root, 'vendor/index.js')]);
  } finally {
    rmSync(folder, { recursive: true });
  }
}

describe('third-party notices', () => {
  it('include the licenses of a nested package and of the code that it vendors', () => {
    assert.match(
      noticesOf('ISC', { LICENSE: 'own terms', 'vendor/COPYING': 'other terms' }),
      /@scope\/inner 1\.2\.3.*own terms.*other terms/s,
    );
  });

  it('take the license from the README, or else use the standard text with the author', () => {
    assert.match(noticesOf('MIT', { 'README.md': '## License\nPermission in own words' }), /own words/);
    assert.match(noticesOf('MIT', { 'README.md': '## License\nMIT' }), /Ada\s+Permission is hereby.*LIABLE/s);
  });

  it('fail for an unreviewed license or a missing text', () => {
    assert.throws(() => noticesOf('AGPL-3.0', { LICENSE: 'terms' }), /AGPL/);
    assert.throws(() => noticesOf('ISC', {}), /@scope\/inner/);
  });
});
