// Builds the two programs that the npm package carries. npm runs this before it packs and when it installs from Git.
import { spawnSync } from 'node:child_process';
import { lstatSync, mkdirSync, readFileSync, realpathSync, rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import path from 'node:path';
import { cleanNpmEnv, rootDir } from './lib/base.mjs';

function hasBundler() {
  try {
    createRequire(import.meta.url).resolve('esbuild');
    return true;
  } catch {
    return false;
  }
}

/**
 * For `npm install --global git+…`, npm 11 also installs globally what the package is built with: the copy it builds in
 * gets no dependencies, and where the package belongs there is a link to that copy, which is removed in the end.
 */
function unlinkGlobalCopy() {
  const { name } = JSON.parse(readFileSync(path.join(rootDir, 'package.json'), 'utf8'));
  const prefix = process.env.npm_config_global_prefix ?? process.env.npm_config_prefix ?? '';
  for (const folder of ['lib/node_modules', 'node_modules']) {
    const place = path.join(prefix, folder, name);
    if (
      lstatSync(place, { throwIfNoEntry: false })?.isSymbolicLink() &&
      realpathSync(place) === realpathSync(rootDir)
    ) {
      rmSync(place);
      mkdirSync(place);
    }
  }
}

/** Only errors are logged: the engine warnings concern packages that are bundled for every supported Node. */
function installBuildTools() {
  process.stderr.write('prepare: installing the build tools with npm ci\n');
  const options = [
    '--global=false',
    `--prefix=${rootDir}`,
    '--ignore-scripts',
    '--include=dev',
    '--dry-run=false',
  ];
  spawnSync('npm', ['ci', ...options, '--loglevel=error', '--no-audit', '--no-fund'], {
    cwd: rootDir,
    env: cleanNpmEnv(),
    // Standard output of `npm pack` is the name of the archive.
    stdio: ['ignore', 2, 2],
  });
}

const isGlobal = process.env.npm_config_global === 'true';
// A checkout may be installed without its development dependencies, but a package must have its programs.
const needsPrograms = isGlobal || /^(pack|publish)$/.test(process.env.npm_command ?? '');

if (needsPrograms && !hasBundler()) {
  if (isGlobal) unlinkGlobalCopy();
  installBuildTools();
}
if (hasBundler()) {
  const { buildPrograms } = await import('../esbuild.mjs');
  await buildPrograms(path.join(rootDir, 'dist', 'programs'));
} else {
  process.stderr.write(
    'prepare: nothing was built, because the build tools are missing. Run npm ci first.\n',
  );
  process.exitCode = needsPrograms ? 1 : 0;
}
