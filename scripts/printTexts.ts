// Prints every user-visible text for review. With --update, rewrites the wording snapshots instead.
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { parseArgs } from 'node:util';
import {
  catalogTexts,
  formatTexts,
  loadCatalogs,
  logTexts,
  manifestTexts,
  snapshotDir,
  wordingSnapshots,
} from './lib/userTexts.ts';

const { values } = parseArgs({ options: { update: { type: 'boolean' } } });
const catalogs = await loadCatalogs();

if (values.update) {
  rmSync(snapshotDir, { recursive: true, force: true });
  mkdirSync(snapshotDir);
  for (const [name, content] of wordingSnapshots(catalogs))
    writeFileSync(path.join(snapshotDir, name), content);
} else {
  process.stdout.write(formatTexts([...catalogs.flatMap(catalogTexts), ...manifestTexts(), ...logTexts()]));
}
