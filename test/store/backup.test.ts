import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { rootDir } from '../../scripts/lib/base.mjs';
import { findPostgres } from '../../scripts/lib/postgres.mjs';
import { toLibpqConnection } from '../../src/aggregator/store/copyStore.ts';
import type { ResolvedStore } from '../../src/aggregator/store/store.ts';
import { storeMessages } from '../../src/aggregator/store/storeMessages.ts';
import { runCommand } from '../support/runCommand.ts';
import { describeOnEngines } from './support/engines.ts';
import { miraKey, startWriteServer } from './support/writeServer.ts';

describeOnEngines('the backup command', (stores) => {
  const manual = readFileSync(path.join(rootDir, 'docs', 'admin', 'aggregator.md'), 'utf8');
  const scripts = [...manual.matchAll(/```sh\n([^`]*)```/g)].map(([, script]) => script ?? '');
  let folder: string;
  let backups: string;
  let store: ResolvedStore;
  let environment: { readonly PATH: string };
  beforeEach(async () => {
    folder = mkdtempSync(path.join(tmpdir(), 'proxbox-backup-'));
    backups = path.join(folder, 'backups');
    mkdirSync(backups);
    store = await stores.next();
    environment = { PATH: `${findPostgres()}:${process.env.PATH}` };
    const location = store.kind === 'sqlite' ? { sqlite: store.file } : { postgres: store.url };
    writeFileSync(path.join(folder, 'config.json'), JSON.stringify({ clusters: [], store: location }));
  });
  afterEach(() => rmSync(folder, { recursive: true }));

  const backUp = (output: string, variables = environment) =>
    runCommand(['backup', '--config', path.join(folder, 'config.json'), '--output', output], variables);

  /** Runs the manual's restore script, and returns the restored store. */
  const restore = async (backup: string): Promise<ResolvedStore> => {
    const target = store.kind === 'sqlite' ? store : await stores.next();
    const script = scripts.find((text) =>
      text.includes(target.kind === 'sqlite' ? 'store.db-wal' : 'pg_restore'),
    );
    const here = (script ?? assert.fail('the manual has no restore script'))
      .replaceAll('/var/lib/proxbox/store.db', target.kind === 'sqlite' ? target.file : '')
      .replaceAll(/\/var\/lib\/proxbox\/backups\/\S+/g, backup);
    execFileSync('sh', ['-e', '-c', here], {
      env: { ...environment, STORE: target.kind === 'postgres' ? target.url : '' },
    });
    return target;
  };

  it('copies a store that is in use, and the manual restores the state of that moment', async () => {
    const server = await startWriteServer(store, stores.clock);
    const createKey = (actor: string) =>
      server.request(miraKey, 'POST', '/auth/keys', { actor, permissions: ['view'] });
    const key = String((await createKey('anna')).body.raw_key);
    const { code, stdout, stderr } = await backUp(backups);
    await createKey('late');
    await server.opened.dispose();
    assert.equal(code, 0, stderr);
    assert.deepEqual(readdirSync(backups), [path.basename(stdout.trim())]);
    assert.equal(statSync(stdout.trim()).mode & 0o777, 0o600);

    const restored = await startWriteServer(await restore(stdout.trim()), stores.clock);
    try {
      const { keys } = (await restored.request(miraKey, 'GET', '/auth/keys')).body as {
        keys: { actor: string }[];
      };
      assert.deepEqual(
        keys.map(({ actor }) => actor),
        ['anna'],
      );
      assert.equal(
        (await restored.request(miraKey, 'POST', '/auth/keys', { actor: 'b', permissions: ['view'] })).status,
        201,
      );
      assert.equal((await restored.request(key, 'GET', '/me')).status, 401);
      assert.equal((await restored.request(miraKey, 'GET', '/audit/verify')).body.intact, true);
    } finally {
      await restored.opened.dispose();
    }
  });

  it('never replaces a file', async () => {
    await stores.open(store);
    const file = path.join(backups, 'last-night');
    writeFileSync(file, 'precious');
    assert.equal((await backUp(file)).code, 2);
    assert.equal(readFileSync(file, 'utf8'), 'precious');
  });

  it('fails for a store that does not exist, and leaves no file', async () => {
    assert.equal((await backUp(backups)).code, 1);
    assert.deepEqual(readdirSync(backups), []);
    assert.equal(store.kind === 'sqlite' && existsSync(store.file), false);
  });

  if (stores.engine === 'PostgreSQL')
    it('explains that pg_dump is missing', async () => {
      await stores.open(store);
      const { code, stderr } = await backUp(backups, { PATH: folder });
      assert.equal(code, 1);
      assert.ok(stderr.includes(storeMessages.pgDumpMissing()));
      assert.deepEqual(readdirSync(backups), []);
    });
});

describe('the connection string for pg_dump', () => {
  it('never contains the password', () => {
    assert.deepEqual(toLibpqConnection('postgres://ops:p%40s:s@x@db:5433/main?sslmode=no-verify'), {
      libpqUrl: 'postgres://ops@db:5433/main?sslmode=require',
      password: 'p@s:s@x',
    });
    assert.deepEqual(toLibpqConnection('postgresql://ops@/main?host=/run/pg&password=hidden'), {
      libpqUrl: 'postgresql://ops@/main?host=%2Frun%2Fpg',
      password: 'hidden',
    });
  });
});
