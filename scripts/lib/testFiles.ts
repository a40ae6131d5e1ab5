import { globSync } from 'node:fs';
import path from 'node:path';
import { rootDir } from './base.mjs';
import { isQuickFile } from './testDurations.ts';
import { type RunName, testRuns } from './testRuns.mjs';

/** Returns the test files that a run takes from a folder, relative to the project. A single file is always taken. */
export function selectFiles(folderOrFile: string, run: RunName): string[] {
  if (folderOrFile.endsWith('.test.ts')) return [folderOrFile];
  return globSync(`${folderOrFile}/**/*.test.ts`, { cwd: rootDir })
    .map((file) => file.replaceAll(path.sep, '/'))
    .filter((file) => !testRuns[run].omittedFiles.includes(file) && (run !== 'quick' || isQuickFile(file)))
    .sort();
}
