import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { gzipSync } from 'node:zlib';
import { cacheDir, rootDir } from './base.mjs';
import { findMicromamba } from './condaForge.mjs';
import { changelog, copyright, maintainer, manualPage } from './debDocuments.ts';
import { ensureRuntime, runtimePrefix, trimRuntime } from './debRuntime.ts';
import { noticesFileName } from './thirdPartyNotices.mjs';

/** Builds the Debian package from the programs in `dist/programs` and the files in `deploy`. */

const architecture = new Map([
  ['x64', 'amd64'],
  ['arm64', 'arm64'],
]).get(process.arch);

/** Returns what this machine lacks for building the package, or `null`. */
export function missingDebPrerequisite(): string | null {
  if (process.platform !== 'linux' || architecture === undefined) return 'Linux on x64 or arm64';
  if (spawnSync('dpkg-deb', ['--version']).status !== 0) return 'dpkg-deb';
  return findMicromamba() === undefined ? 'micromamba, which downloads its Node runtime' : null;
}

/** A checkout from Windows can have CRLF, which breaks shell scripts. */
const read = (...file: string[]): string =>
  readFileSync(path.resolve(rootDir, ...file), 'utf8').replaceAll('\r\n', '\n');

const commandSummaries = {
  proxbox: 'query and operate Proxmox VE clusters through an aggregator',
  'proxbox-aggregator': 'monitor and operate Proxmox VE clusters',
  'proxbox-simulator': 'simulate Proxmox VE clusters',
};

/** Builds the package in the project folder, and returns its path. */
export async function buildDeb(): Promise<string> {
  const { name, version, type, engines, bin } = JSON.parse(read('package.json'));
  const runtime = await ensureRuntime();
  const stage = path.join(cacheDir, 'package', 'deb');
  rmSync(stage, { recursive: true, force: true });
  const copy = (from: string, to: string): void =>
    cpSync(path.resolve(rootDir, from), path.join(stage, to), {
      recursive: true,
      verbatimSymlinks: true,
      filter: (file) => !file.endsWith(noticesFileName),
    });
  const write = (file: string, text: string | Buffer, mode = 0o644): void => {
    mkdirSync(path.dirname(path.join(stage, file)), { recursive: true });
    writeFileSync(path.join(stage, file), text, { mode });
  };

  copy(runtime, runtimePrefix);
  trimRuntime(path.join(stage, runtimePrefix));
  for (const folder of ['bin', 'dist/programs', 'schemas']) copy(folder, `usr/lib/proxbox/${folder}`);
  write('usr/lib/proxbox/package.json', JSON.stringify({ name, version, type, engines }));
  for (const command of ['proxbox', 'proxbox-simulator'])
    write(
      `usr/bin/${command}`,
      `#!/bin/sh\nexec ${runtimePrefix}/bin/node /usr/lib/proxbox/${bin[command]} "$@"\n`,
      0o755,
    );
  write('usr/bin/proxbox-aggregator', read('deploy/debian/proxbox-aggregator'), 0o755);
  // A lookup in PATH could find an earlier installation from npm.
  for (const unit of readdirSync(path.join(rootDir, 'deploy')).filter((file) =>
    /\.(service|timer)$/.test(file),
  ))
    write(`usr/lib/systemd/system/${unit}`, read('deploy', unit).replaceAll('/usr/bin/env ', '/usr/bin/'));

  const docs = 'usr/share/doc/proxbox';
  const builtAt = new Date();
  const signedBy = maintainer(process.env);
  const writeCompressed = (file: string, text: string): void =>
    write(`${file}.gz`, gzipSync(text, { level: 9 }));
  write(`${docs}/copyright`, copyright(noticesFileName, builtAt));
  writeCompressed(`${docs}/changelog`, changelog(version, signedBy, builtAt));
  for (const [command, summary] of Object.entries(commandSummaries))
    writeCompressed(
      `usr/share/man/man1/${command}.1`,
      manualPage(command, summary, read('docs/reference/cli.md'), builtAt),
    );
  for (const file of ['CHANGELOG.md', 'deploy/prometheus-rules.yml'])
    copy(file, `${docs}/${path.basename(file)}`);
  // The changelog links to `docs/`.
  symlinkSync('../../../lib/proxbox/dist/programs/manual', path.join(stage, docs, 'docs'));
  write(
    `${docs}/${noticesFileName}`,
    read('dist/programs', noticesFileName) + read(runtime, noticesFileName),
  );

  const sizeKiB = Number.parseInt(execFileSync('du', ['-sk', stage], { encoding: 'utf8' }), 10);
  write(
    'DEBIAN/control',
    `${read('deploy/debian/control')}Maintainer: ${signedBy}\nVersion: ${version}\nArchitecture: ${architecture}\nInstalled-Size: ${sizeKiB}\n`,
  );
  for (const script of ['postinst', 'prerm', 'postrm'])
    write(`DEBIAN/${script}`, read('deploy/debian', script), 0o755);

  execFileSync('chmod', ['-R', 'u=rwX,go=rX,a-s', stage]);
  const file = path.join(rootDir, `proxbox_${version}_${architecture}.deb`);
  execFileSync('dpkg-deb', ['--root-owner-group', '-Zgzip', '-z4', '--build', stage, file]);
  rmSync(stage, { recursive: true });
  return file;
}
