// `npm run record-release`: records this version's names and sample stores in a new folder named after the version. Run it once
// per release. It requires pg_dump. An optional argument sets the parent folder.

import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { productVersion } from '../../src/base/productVersion.ts';
import { startPostgres } from '../support/postgresServer.ts';
import { recordAccessStore } from './accessStore.ts';
import { recordBackupStore } from './backupStore.ts';
import { recordMonitoringStore } from './monitoringStore.ts';
import { recordStore } from './recordStore.ts';
import { recordRecoveryStore } from './recoveryStore.ts';
import { referenceNames } from './referenceNames.ts';
import { recordRemedyStore } from './remedyStore.ts';
import type { StoreLocation } from './runningStore.ts';
import { recordUpkeepStore } from './upkeepStore.ts';

const target = path.join(process.argv[2] ?? import.meta.dirname, productVersion);
const shownTarget = path.relative(process.cwd(), target);
if (existsSync(target)) {
  process.stderr.write(
    `Release ${productVersion} is already recorded in ${shownTarget}, and a recorded release is never overwritten. Set a new version with npm version.\n`,
  );
  process.exit(1);
}

const scratch = mkdtempSync(path.join(tmpdir(), 'proxbox-release-'));
// The folder is copied into place when it is complete, so that a failed run records nothing.
const draft = path.join(scratch, productVersion);

/** The sample stores by subfolder. Each function fills a store, and returns what must be readable from it. */
const samples = {
  upkeep: recordUpkeepStore,
  remedies: recordRemedyStore,
  recovery: recordRecoveryStore,
  backups: recordBackupStore,
  access: recordAccessStore,
  monitoring: recordMonitoringStore,
  '.': recordStore,
};

async function recordSample(
  folder: string,
  record: (location: StoreLocation) => Promise<unknown>,
): Promise<void> {
  const save = (name: string, text: string): void => writeFileSync(path.join(folder, name), text);
  const saveJson = (name: string, value: unknown): void => save(name, `${JSON.stringify(value, null, 1)}\n`);
  mkdirSync(folder, { recursive: true });

  const sqlite = path.join(scratch, `${path.basename(folder)}.db`);
  saveJson('sqlite.json', await record({ sqlite }));
  const database = new DatabaseSync(sqlite);
  database.prepare('vacuum into ?').run(path.join(folder, 'store.sqlite'));
  database.close();

  const server = await startPostgres();
  try {
    const postgres = await server.createDatabase();
    saveJson('postgres.json', await record({ postgres }));
    const dump = execFileSync('pg_dump', ['--inserts', '--no-owner', '--no-privileges', postgres], {
      encoding: 'utf8',
      maxBuffer: 64 * 1024 * 1024,
    });
    // psql commands and version-specific settings would prevent other clients from loading the dump.
    save('store.postgres.sql', dump.replaceAll(/^(?:\\|SET |--).*\n/gm, '').replaceAll(/\n{2,}/g, '\n'));
  } finally {
    await server.stop();
  }
}

try {
  for (const [folder, record] of Object.entries(samples))
    await recordSample(path.join(draft, folder), record);
  writeFileSync(path.join(draft, 'names.txt'), `${referenceNames().join('\n')}\n`);
  cpSync(draft, target, { recursive: true });
} finally {
  rmSync(scratch, { recursive: true, force: true });
}
process.stdout.write(
  `Recorded release ${productVersion} in ${shownTarget}. Add its example documents to examples/ there.\n`,
);
process.exit(0);
