import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type { ResolvedStore } from '../../src/aggregator/store/store.ts';
import { commandLineActor } from '../../src/cli/withStore.ts';
import { runCommand } from '../support/runCommand.ts';
import { describeOnEngines } from './support/engines.ts';

describeOnEngines('the writes and keys commands', (stores) => {
  let folder: string;
  let location: ResolvedStore;
  beforeEach(async () => {
    folder = mkdtempSync(path.join(tmpdir(), 'proxbox-writes-'));
    location = await stores.next();
    const endpoints = [{ url: 'https://127.0.0.1:1', tokenEnv: 'NOT_NEEDED_FOR_THE_STORE' }];
    const store = location.kind === 'sqlite' ? { sqlite: location.file } : { postgres: location.url };
    const clusters = ['east', 'west'].map((name) => ({ name, endpoints }));
    writeFileSync(path.join(folder, 'config.json'), JSON.stringify({ clusters, store }));
  });
  afterEach(() => rmSync(folder, { recursive: true }));

  const run = async (line: string): Promise<number | null> =>
    (await runCommand([...line.split(' '), '--config', path.join(folder, 'config.json')])).code;

  it('enables exactly the named clusters, and journals each change', async () => {
    const { settings, audit } = await stores.open(location);
    const writableAfter = async (line: string): Promise<string[]> => {
      assert.equal(await run(line), 0);
      const { netbox_to_proxmox_enabled: isEnabled, endpoints } = await settings.read();
      return endpoints.filter((row) => isEnabled && row.allow_writes === 1).map(({ cluster }) => cluster);
    };
    assert.deepEqual(await writableAfter('writes enable --all'), ['east', 'west']);
    assert.deepEqual(await writableAfter('writes disable --cluster east'), ['west']);
    assert.deepEqual(await writableAfter('writes disable'), []);
    assert.deepEqual(await writableAfter('writes enable --cluster east'), ['east']);
    assert.deepEqual(await writableAfter('writes show'), ['east']);
    const { entries } = await audit.list({ action: 'settings_change', result: 'succeeded' });
    assert.deepEqual(
      entries.map(({ actor }) => actor),
      Array(4).fill(commandLineActor().actor),
    );
  });

  it('rejects unknown clusters and an ambiguous request', async () => {
    const { settings, keys } = await stores.open(location);
    for (const line of [
      'writes enable',
      'writes enable --cluster north',
      'writes enable --all --cluster east',
      'keys create --actor eva --permissions view --clusters east,north',
      'keys create --actor eva --permissions view --clusters=',
      'keys bootstrap --actor eva --clusters east',
    ])
      assert.equal(await run(line), 2, line);
    assert.equal((await settings.read()).netbox_to_proxmox_enabled, false);
    assert.deepEqual(await keys.list(), []);
  });

  it('warns about a cluster only if the NetBox plugin has not registered it', async () => {
    const { plugin } = await stores.open(location);
    await plugin.save(
      { kind: 'proxmox', id: 1, cluster: 'north', isAdded: true, fields: {}, sealed: null },
      commandLineActor(),
    );
    const file = path.join(folder, 'config.json');
    const netboxPlugin = { encryptionKeyEnv: 'NOT_NEEDED_FOR_THE_STORE' };
    writeFileSync(file, JSON.stringify({ ...JSON.parse(readFileSync(file, 'utf8')), netboxPlugin }));
    const warningFor = async (name: string) =>
      (await runCommand(['writes', 'enable', '--cluster', name, '--config', file])).stderr;
    assert.equal(await warningFor('north'), '');
    assert.match(await warningFor('south'), /south/);
  });

  it('does not report success for disabling writes in a store that does not exist', async () => {
    assert.equal(await run('writes disable'), 2);
  });

  it('stores the clusters of a key, and does not count a limited key as the remaining admin', async () => {
    const { keys } = await stores.open(location);
    assert.equal(await run('keys bootstrap --actor ada'), 0);
    assert.equal(await run('keys create --actor eva --permissions view,admin --clusters west'), 0);
    const stored = new Map((await keys.list()).map((key) => [key.actor, key]));
    assert.deepEqual([stored.get('ada')?.clusters, stored.get('eva')?.clusters], [null, ['west']]);
    assert.equal(await run(`keys revoke --id ${stored.get('ada')?.id}`), 2);
  });
});
