import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { rootDir } from '../../scripts/lib/base.mjs';
import { FakeClock } from '../support/fakeClock.ts';
import { miraKey, startWriteServer } from './support/writeServer.ts';

describe('a SQLite store that is backed up and restored as the manual describes', () => {
  const manual = readFileSync(path.join(rootDir, 'docs', 'aggregator.md'), 'utf8');
  const [backUp, restore] = [...manual.matchAll(/```sh\n([^`]*\/var\/lib\/proxbox\/store\.db[^`]*)```/g)].map(
    ([, script]) => script ?? '',
  );
  let folder: string;
  beforeEach(() => {
    folder = mkdtempSync(path.join(tmpdir(), 'proxbox-backup-'));
  });
  afterEach(() => rmSync(folder, { recursive: true }));

  const run = (script: string | undefined): void => {
    assert.ok(script);
    const here = script.replaceAll('/var/lib/proxbox', folder).replaceAll('/var/backups', folder);
    execFileSync('sh', ['-e', '-c', here], {
      env: { ...process.env, PATH: `${path.dirname(process.execPath)}:${process.env.PATH}` },
    });
  };

  it('contains the state at the time of the backup', async () => {
    const place = { kind: 'sqlite', file: path.join(folder, 'store.db') } as const;
    const clock = new FakeClock();
    const server = await startWriteServer(place, clock);
    const make = (actor: string) =>
      server.ask(miraKey, 'POST', '/auth/keys', { actor, permissions: ['view'] });
    await make('anna');
    run(backUp);
    assert.ok(existsSync(path.join(folder, 'proxbox.db')));
    await make('late');
    await server.opened.dispose();
    run(restore);
    const restored = await startWriteServer(place, clock);
    const { keys } = (await restored.ask(miraKey, 'GET', '/auth/keys')).body as { keys: { actor: string }[] };
    assert.deepEqual(
      keys.map(({ actor }) => actor),
      ['anna'],
    );
    assert.equal((await restored.ask(miraKey, 'GET', '/audit/verify')).body.intact, true);
    await restored.opened.dispose();
  });
});
