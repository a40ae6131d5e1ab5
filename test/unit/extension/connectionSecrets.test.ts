import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type * as vscode from 'vscode';
import type { KnownSecrets } from '../../../src/extension/logging/knownSecrets.ts';
import { ConnectionSecrets } from '../../../src/extension/storage/connectionSecrets.ts';
import { LostSecrets } from '../../../src/extension/storage/lostSecrets.ts';
import { SecretWriteGuard } from '../../../src/extension/storage/secretWriteGuard.ts';
import { hostMessages } from '../../../src/ui/host/hostMessages.ts';

describe('connection secrets in several browser tabs', () => {
  const folder = mkdtempSync(path.join(tmpdir(), 'proxbox-secrets-'));
  after(() => rmSync(folder, { recursive: true, force: true }));

  /** The browser's storage. Each tab reads it once and writes back its own full copy. */
  let persisted: Readonly<Record<string, string>> = {};
  const openTab = (): ConnectionSecrets => {
    const own: Record<string, string> = { ...persisted };
    const storage = {
      get: async (key: string) => own[key],
      store: async (key: string, value: string) => {
        own[key] = value;
        persisted = { ...own };
      },
      delete: async (key: string) => {
        delete own[key];
        persisted = { ...own };
      },
    };
    return new ConnectionSecrets(
      storage as unknown as vscode.SecretStorage,
      { add: () => undefined } as unknown as KnownSecrets,
      new SecretWriteGuard(folder),
    );
  };
  const key = (apiKey: string) => ({ kind: 'aggregator', apiKey }) as const;

  it('are not overwritten by a tab that was opened before they were stored', async () => {
    const first = openTab();
    const second = openTab();
    await second.store('office', key('one'));
    await second.store('lab', key('two'));
    const expectedError = { message: hostMessages.secretsChangedElsewhere() };
    await assert.rejects(first.store('edge', key('three')), expectedError);
    await assert.rejects(first.delete('office'), expectedError);
    const reloaded = openTab();
    await reloaded.store('edge', key('three'));
    for (const id of ['office', 'lab', 'edge']) assert.equal((await openTab().read(id)).state, 'found', id);
  });
});

describe('backup servers and channels that exist only as secrets', () => {
  it('are reported once if the editor loses them, but not if the user deletes them', async () => {
    const stored = new Map();
    const state = new Map();
    const reported: unknown[] = [];
    const secrets = new ConnectionSecrets(
      Object.assign(stored, { store: stored.set }) as unknown as vscode.SecretStorage,
      { add: () => undefined } as unknown as KnownSecrets,
      null,
      new LostSecrets(
        { get: (key: string) => state.get(key), update: async (key, value) => void state.set(key, value) },
        async ({ names }) => {
          reported.push(names);
          return false;
        },
      ),
    );
    for (const name of ['lost', 'deleted'])
      await secrets.store(name, {
        kind: 'backupServers',
        servers: [{ name, url: 'https://pbs.invalid', token: 'planted' }],
      });
    await secrets.delete('deleted');
    stored.clear();
    for (const id of ['lost', 'lost', 'deleted', 'neverStored']) await secrets.read(id);
    assert.deepEqual(reported, [['lost']]);
    assert.doesNotMatch(JSON.stringify([...state]), /planted/);
  });
});
