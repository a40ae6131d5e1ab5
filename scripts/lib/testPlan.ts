// Turns the arguments of `npm test` into the files and the sample of a run.
import { createHash } from 'node:crypto';
import { existsSync, globSync, readFileSync, statSync } from 'node:fs';
import path from 'node:path';
import { rootDir, SetupError } from './base.mjs';
import type { TestPlan } from './lastRun.mjs';
import { suites } from './suiteTable.ts';
import { recordedTotalMs } from './testDurations.ts';
import { selectFiles, toProjectPath } from './testFiles.ts';
import { selectTests, testRuns } from './testRuns.mjs';

/** Returns a number that changes with every edit of a folder's files, whether it is committed or not. */
export function hashSources(folder: string): number {
  const hash = createHash('sha1');
  const files = globSync('**', { cwd: folder })
    .filter((file) => statSync(path.join(folder, file)).isFile())
    .map((file) => file.replaceAll(path.sep, '/'));
  for (const file of files.sort()) hash.update(`${file}\0`).update(readFileSync(path.join(folder, file)));
  return hash.digest().readUInt16BE();
}

function chooseRotation(): number {
  const { PROXBOX_TEST_ROTATION: given } = process.env;
  if (given === undefined) return hashSources(path.join(rootDir, 'src'));
  if (!/^\d{1,9}$/.test(given))
    throw new SetupError(`PROXBOX_TEST_ROTATION is "${given}". Set it to the number that a run has printed.`);
  return Number(given);
}

/** Returns the tests that the arguments select. `lastRun` is used only by `failed`. */
export function planTests(args: readonly string[], lastRun?: TestPlan): TestPlan {
  const { run, suites: names, mochaArgs } = selectTests(args, lastRun);
  const repeated = args[0] === 'failed' ? lastRun : undefined;
  const namedFiles = mochaArgs.filter((arg) => arg.endsWith('.ts')).map(toProjectPath);
  const options = mochaArgs.filter((arg) => !arg.endsWith('.ts'));
  const rotation = repeated?.rotation ?? (testRuns[run].takesSamples ? chooseRotation() : null);
  const filesOf = (name: string): readonly string[] => {
    if (namedFiles.length > 0) return namedFiles;
    const remaining = repeated?.files[name];
    if (remaining !== undefined) return remaining.filter((file) => existsSync(path.join(rootDir, file)));
    const folder = suites[name]?.files;
    return folder === undefined ? [] : selectFiles(folder, run, rotation ?? 0);
  };
  return {
    run,
    rotation,
    mochaOptions: options.length > 0 ? options : (repeated?.mochaOptions ?? []),
    files: Object.fromEntries(names.map((name) => [name, filesOf(name)])),
  };
}

const longRunMs = 5 * 60_000;

/** Returns whether a run would keep the machine busy for so long that a second one should wait for it. */
export function isLongRun({ run, mochaOptions, files }: TestPlan): boolean {
  if (run === 'quick' || mochaOptions.some((option) => /^(?:-[fg]|--f?grep)\b/.test(option))) return false;
  return files.netbox !== undefined || recordedTotalMs(Object.values(files).flat()) > longRunMs;
}
