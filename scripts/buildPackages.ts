// Builds the VSIX, the npm archive and, where possible, the Debian package in the project folder, with their checksums.
// With --release, it first checks that the checkout is ready to be released.
import { copyFileSync, statSync } from 'node:fs';
import path from 'node:path';
import { announce, rootDir, withLock } from './lib/base.mjs';
import { buildDeb, missingDebPrerequisite } from './lib/deb.ts';
import { buildNpmArchive } from './lib/npmArchive.ts';
import { releaseProblems, writeChecksums } from './lib/release.ts';
import { buildVsix, sizeText, vsixLimitBytes } from './lib/vsix.ts';

const packages: string[] = [];

function addPackage(file: string): void {
  packages.push(file);
  process.stdout.write(`${sizeText(statSync(file).size)} ${path.basename(file)}\n`);
}

try {
  const problems = process.argv.includes('--release') ? releaseProblems() : [];
  if (problems.length > 0) throw new Error(`release: Nothing was built. ${problems.join(' ')}`);
  const built = await withLock('package', () => buildVsix({ strict: true }));
  const target = path.join(rootDir, path.basename(built.file));
  copyFileSync(built.file, target);
  for (const { name, bytes } of built.entries) {
    process.stdout.write(`${sizeText(bytes).padStart(10)}  ${name}\n`);
  }
  process.stdout.write(`${sizeText(built.activationBytes)} loaded at activation\n`);
  process.stdout.write(
    `${sizeText(built.bytes)} ${path.basename(target)} (limit ${sizeText(vsixLimitBytes)})\n`,
  );
  await withLock('package', async () => {
    // This also builds dist/programs, which the Debian package needs.
    addPackage(await buildNpmArchive(rootDir));
    const missing = missingDebPrerequisite();
    if (missing === null) addPackage(await buildDeb());
    else announce(`package: The Debian package was not built, because it requires ${missing}.`);
  });
  writeChecksums([target, ...packages]);
} catch (error) {
  announce(error instanceof Error ? error.message : String(error));
  process.exit(1);
}
process.exit(0);
