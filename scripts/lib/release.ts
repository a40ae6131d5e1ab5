import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { productVersion } from '../../src/base/productVersion.ts';
import { rootDir } from './base.mjs';
import { missingDebPrerequisite } from './deb.ts';

/** Returns what prevents building a release from this checkout, as sentences. */
export function releaseProblems(): string[] {
  const heading = new RegExp(`^## ${productVersion} \\(\\d{4}-\\d\\d-\\d\\d\\)$`, 'm');
  const missing = missingDebPrerequisite();
  return [
    execFileSync('git', ['status', '--porcelain'], { cwd: rootDir, encoding: 'utf8' }) !== '' &&
      'Commit all changes.',
    !heading.test(readFileSync(path.join(rootDir, 'CHANGELOG.md'), 'utf8')) &&
      `Date the section of ${productVersion} in CHANGELOG.md.`,
    !existsSync(path.join(rootDir, 'test', 'released', productVersion)) &&
      'Record the release with npm run record-release.',
    missing !== null && `The Debian package requires ${missing}.`,
  ].filter((problem) => problem !== false);
}

/** Writes SHA256SUMS for packages in the project folder, in the format of `sha256sum`. */
export function writeChecksums(files: readonly string[]): void {
  const lines = files.map(
    (file) => `${createHash('sha256').update(readFileSync(file)).digest('hex')}  ${path.basename(file)}\n`,
  );
  writeFileSync(path.join(rootDir, 'SHA256SUMS'), lines.join(''));
}
