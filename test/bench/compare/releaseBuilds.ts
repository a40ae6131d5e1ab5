import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, renameSync, rmSync } from 'node:fs';
import path from 'node:path';
import { cleanNpmEnv, npmCommand, rootDir } from '../../../scripts/lib/base.mjs';

/** The commits of the releases that can be compared, oldest first. */
const commits = new Map([
  ['0.4.0', '02f46f51'],
  ['0.5.0', 'fd66efc9'],
  ['0.6.0', '131a1f74'],
  ['0.7.0', '89b470d5'],
  ['0.8.0', '55881a61'],
  ['0.9.0', 'dd3eaa80'],
]);

/** Builds the releases or commits in `BENCH_RELEASES`, or else the last one, and returns the commands of their aggregators. */
export function buildReleases(): { version: string; command: string }[] {
  const { BENCH_BASELINE: command } = process.env;
  if (command !== undefined) return [{ version: 'the baseline', command }];
  const versions = process.env.BENCH_RELEASES?.split(',').filter(Boolean) ?? [...commits.keys()].slice(-1);
  return versions.map((version) => ({ version, command: path.join(build(version), 'bin/aggregator.cjs') }));
}

function build(version: string): string {
  const commit = commits.get(version) ?? /^[\da-f]{7,40}$/.exec(version)?.[0];
  if (commit === undefined)
    throw new Error(`Cannot build ${version}. Give a commit, or one of ${[...commits.keys()].join(', ')}.`);
  const folder = path.join(rootDir, '.cache', 'releases', version);
  if (existsSync(folder)) return folder;
  const cwd = `${folder}.part`;
  rmSync(cwd, { recursive: true, force: true });
  mkdirSync(cwd, { recursive: true });
  const input = execFileSync('git', ['archive', commit, ':!test', ':!biome.json'], {
    cwd: rootDir,
    maxBuffer: 2 ** 30,
  });
  execFileSync('tar', ['-x'], { cwd, input });
  execFileSync(...npmCommand(['ci', '--ignore-scripts', '--no-audit', '--loglevel=error']), {
    cwd,
    env: cleanNpmEnv(),
  });
  execFileSync(process.execPath, ['scripts/prepare.mjs'], { cwd });
  renameSync(cwd, folder);
  return folder;
}
