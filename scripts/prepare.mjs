// Builds the programs in the npm package. npm runs this before packing and when it installs from Git.
import { spawnSync } from 'node:child_process';
import { lstatSync, mkdirSync, readFileSync, realpathSync, rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import path from 'node:path';
import { cleanNpmEnv, npmCommand, rootDir } from './lib/base.mjs';
import { writeShippedManifest } from './lib/shippedManifest.mjs';

function hasBundler() {
  try {
    createRequire(import.meta.url).resolve('esbuild');
    return true;
  } catch {
    return false;
  }
}

/**
 * Works around `npm install --global git+…` in npm 11, which also runs the build's own install globally. The build
 * copy then gets no dependencies, and the package's folder becomes a link to that copy, which npm later deletes.
 * Making that link also deletes everything that the outer npm has put into the folder. `bundleDependencies` in
 * `package.json` keeps npm from installing the libraries there.
 */
function unlinkGlobalCopy() {
  const { name } = JSON.parse(readFileSync(path.join(rootDir, 'package.json'), 'utf8'));
  const prefix = process.env.npm_config_global_prefix ?? process.env.npm_config_prefix ?? '';
  for (const folder of ['lib/node_modules', 'node_modules']) {
    const target = path.join(prefix, folder, name);
    if (
      lstatSync(target, { throwIfNoEntry: false })?.isSymbolicLink() &&
      realpathSync(target) === realpathSync(rootDir)
    ) {
      rmSync(target);
      mkdirSync(target);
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
  spawnSync(...npmCommand(['ci', ...options, '--loglevel=error', '--no-audit', '--no-fund']), {
    cwd: rootDir,
    env: cleanNpmEnv(),
    // Redirect to stderr, because `npm pack` prints the archive name on stdout.
    stdio: ['ignore', 2, 2],
  });
}

/** Whether this folder is the temporary clone in which npm builds a Git dependency, and not a user's checkout. */
function isNpmClone() {
  const { _PACOTE_NO_PREPARE_: gitSources, INIT_CWD: startDir } = process.env;
  return Boolean(gitSources) && startDir !== undefined && realpathSync(startDir) === realpathSync(rootDir);
}

const isGlobal = process.env.npm_config_global === 'true';
// A checkout can be installed without development dependencies, but a package must contain its programs.
const needsPrograms = isGlobal || /^(pack|publish)$/.test(process.env.npm_command ?? '');

if (needsPrograms && !hasBundler()) {
  if (isGlobal) unlinkGlobalCopy();
  installBuildTools();
}
if (hasBundler()) {
  const { buildPrograms } = await import('../esbuild.mjs');
  await buildPrograms(path.join(rootDir, 'dist', 'programs'));
  // Otherwise npm would pack a second copy of the libraries, and run their install scripts.
  if (isNpmClone()) writeShippedManifest(rootDir);
} else {
  process.stderr.write(
    'prepare: nothing was built, because the build tools are missing. Run npm ci first.\n',
  );
  process.exitCode = needsPrograms ? 1 : 0;
}
