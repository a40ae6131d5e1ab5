// Runs every scenario file in a folder through the HA engine and compares the result with the file's expectations.
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import path from 'node:path';
import { compareRun } from '../test/support/haSimulation/conformance.ts';
import { readScenario } from '../test/support/haSimulation/scenario.ts';

const folder = process.argv[2] ?? '';
if (!existsSync(folder) || !statSync(folder).isDirectory()) {
  const reason = folder === '' ? 'A folder is required.\n' : `The folder ${folder} does not exist.\n`;
  process.stderr.write(`${reason}Usage: npm run -s conformance -- DIR\n`);
  process.exit(2);
}
let level1 = 0;
let level2 = 0;
const files = readdirSync(folder)
  .filter((name) => name.endsWith('.json'))
  .sort();
for (const file of files) {
  let line: string;
  try {
    const text = readFileSync(path.join(folder, file), 'utf8').replace(/^\uFEFF/, '');
    const outcome = compareRun(readScenario(JSON.parse(text)));
    if (outcome.isLevel1) level1 += 1;
    if (outcome.isLevel2) level2 += 1;
    const verdict = `level1 ${outcome.isLevel1 ? 'ok' : 'DIFFERS'} level2 ${outcome.isLevel2 ? 'ok' : 'DIFFERS'}`;
    line = outcome.difference === null ? verdict : `${verdict}  ${outcome.difference}`;
  } catch (error) {
    line = `not run: ${error instanceof Error ? error.message : 'unknown error'}`;
  }
  process.stdout.write(`${file}  ${line}\n`);
}
process.stdout.write(`level1 ${level1}/${files.length} level2 ${level2}/${files.length}\n`);
