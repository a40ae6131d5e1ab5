import { globSync } from 'node:fs';
import path from 'node:path';
import { rootDir } from './base.mjs';
import { isQuickFile, splitByDuration } from './testDurations.ts';
import { type RunName, testRuns } from './testRuns.mjs';

/** Returns a file's path relative to the project, with forward slashes. */
export function toProjectPath(file: string): string {
  return path.relative(rootDir, path.resolve(rootDir, file)).replaceAll(path.sep, '/');
}

/**
 * Returns the test files that a run takes from a folder, relative to the project. A single file is always taken. The
 * files that take turns are split into groups of about the same duration, and `rotation` selects one.
 */
export function selectFiles(folderOrFile: string, run: RunName, rotation = 0): string[] {
  if (folderOrFile.endsWith('.test.ts')) return [folderOrFile];
  const { omittedFiles, slowFiles, turns } = testRuns[run];
  const files = globSync(`${folderOrFile}/**/*.test.ts`, { cwd: rootDir })
    .map(toProjectPath)
    .filter((file) => !omittedFiles.includes(file))
    .sort();
  const others = files.filter(
    (file) => !isQuickFile(file) && !slowFiles.some((glob) => path.matchesGlob(file, glob)),
  );
  const turn = turns === null ? [] : (splitByDuration(others, turns)[rotation % turns] ?? []);
  return files.filter((file) => !others.includes(file) || turn.includes(file));
}
