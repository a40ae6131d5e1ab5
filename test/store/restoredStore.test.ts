import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { findPostgres } from '../../scripts/lib/postgres.mjs';
import { rollingMessages } from '../../src/aggregator/changes/workflows/rolling/rollingMessages.ts';
import { apiKeyMessages } from '../../src/aggregator/store/accounts/apiKeyMessages.ts';
import type { ResolvedStore } from '../../src/aggregator/store/store.ts';
import { serviceKey } from '../service/harness.ts';
import {
  startWaitingRollingUpdate,
  waitForRollingState,
} from '../service/maintenance/waitingRollingUpdate.ts';
import { startTwoClusters, type TwoClusterService } from '../service/recovery/twoClusterHarness.ts';
import { runCommand } from '../support/runCommand.ts';
import { CookieClient } from '../support/signIn/cookieClient.ts';
import { describeOnEngines } from './support/engines.ts';
import { tomKey } from './support/writeServer.ts';

const toConfig = (store: ResolvedStore) =>
  store.kind === 'sqlite' ? { sqlite: store.file } : { postgres: store.url };

describeOnEngines('a restored backup', (stores) => {
  let folder: string;
  let service: TwoClusterService;
  beforeEach(async () => {
    folder = mkdtempSync(path.join(tmpdir(), 'proxbox-restore-'));
    service = await startTwoClusters({
      store: toConfig(await stores.next()),
      apiKeys: [{ key: tomKey, actor: 'tom', roles: ['approver'] }],
    });
  });
  afterEach(async () => {
    await service.stop();
    rmSync(folder, { recursive: true });
  });

  /** Runs `backup`, and returns the configuration of a store that was restored from the copy. */
  async function copyStore() {
    const config = path.join(folder, 'config.json');
    const output = path.join(folder, 'copy');
    const env = { PATH: `${findPostgres()}:${process.env.PATH}` };
    writeFileSync(config, JSON.stringify({ clusters: [], store: service.config.store }));
    const { code, stderr } = await runCommand(['backup', '--config', config, '--output', output], env);
    assert.equal(code, 0, stderr);
    const target = await stores.next();
    if (target.kind === 'sqlite') return { sqlite: output };
    execFileSync('pg_restore', ['--no-owner', '--single-transaction', `--dbname=${target.url}`, output], {
      env,
    });
    return toConfig(target);
  }
  const asRoot = (method: string, route: string, body?: object) =>
    service.request(serviceKey, method, route, body);
  const isWarning = () => service.opened.alarms.all().some(({ kind }) => kind === 'storeRestored');

  it('withdraws approvals, ends sessions, pauses runs and warns, but only once', async () => {
    const { vmid, node } = service.unmanagedVms('zebra')[0] ?? assert.fail();
    const target = { vmid, node, kind: 'qemu' };
    const { id } = (
      await asRoot('POST', '/intent/deletion-requests', { cluster: 'zebra', ...target })
    ).json();
    const request = `/intent/deletion-requests/${id}`;
    const approve = async () => (await service.request(tomKey, 'POST', `${request}/approve`, target)).json();
    assert.equal((await approve()).state, 'approved');
    await startWaitingRollingUpdate(service, 'one');
    const browser = new CookieClient(service.url);
    const signIn = () => browser.request('POST', '/auth/session', { key: tomKey });
    await signIn();
    const store = await copyStore();

    await service.restart({});
    assert.deepEqual([isWarning(), (await asRoot('GET', request)).json().state], [false, 'approved']);
    await asRoot('POST', `${request}/reject`, { reason: 'still needed' });

    await service.restart({ store });
    assert.partialDeepStrictEqual((await asRoot('GET', request)).json(), {
      state: 'pending',
      authorizer: null,
    });
    assert.equal((await asRoot('POST', `${request}/execute`, target)).status, 409);
    assert.equal((await approve()).reason, 'guest_changed', 'the rejection has removed the tag');
    assert.equal((await browser.request('GET', '/me')).status, 401);
    assert.ok(
      (await waitForRollingState(service, 'one', 'paused')).text.includes(rollingMessages.storeRestored()),
    );
    assert.equal(isWarning(), true);
    assert.equal((await asRoot('GET', '/audit/verify')).json().intact, true);

    await signIn();
    await service.restart({ store });
    assert.deepEqual([isWarning(), (await browser.request('GET', '/me')).status], [true, 200]);
  });

  it('accepts a stored key only after it was confirmed or rotated on the server', async () => {
    const create = async (actor: string): Promise<{ id: string; raw_key: string }> =>
      (await asRoot('POST', '/auth/keys', { actor, roles: ['administrator'] })).json();
    const left = await create('left');
    const leaked = await create('leaked');
    const kept = await create('kept');
    const other = await create('other');
    const statuses = () =>
      Promise.all(
        [left, leaked, kept, other].map(
          async (key) => (await service.request(key.raw_key, 'GET', '/me')).status,
        ),
      );
    const store = await copyStore();
    await asRoot('DELETE', `/auth/keys/${left.id}`);
    await asRoot('POST', `/auth/keys/${leaked.id}/rotate`);
    await service.restart({});
    assert.deepEqual(await statuses(), [401, 401, 200, 200]);

    await service.restart({ store });
    assert.deepEqual(await statuses(), [401, 401, 401, 401]);
    assert.equal(
      (await service.request(kept.raw_key, 'GET', '/me')).json().detail,
      apiKeyMessages.suspended(),
    );
    const config = path.join(folder, 'restored.json');
    writeFileSync(config, JSON.stringify({ clusters: [], store }));
    const onServer = async (...args: string[]): Promise<string> => {
      const { code, stdout, stderr } = await runCommand(['keys', ...args, '--config', config]);
      assert.equal(code, 0, stderr);
      await service.opened.writeServices?.keyRing.refresh();
      return stdout.trim();
    };
    await onServer('revoke', '--id', left.id);
    const rotated = await onServer('rotate', '--id', leaked.id);
    assert.equal((await service.request(rotated, 'GET', '/me')).status, 200);
    await onServer('confirm', '--id', kept.id);
    assert.deepEqual(await statuses(), [401, 401, 200, 401]);
    await onServer('confirm', '--all');
    assert.deepEqual(await statuses(), [401, 401, 200, 200]);
  });

  it('does not continue a bulk run or an execution that was in progress', async () => {
    const { db } = service.opened.writeServices?.store ?? assert.fail();
    const { vmid, node } = service.unmanagedVms('zebra')[0] ?? assert.fail();
    await asRoot('POST', '/intent/deletion-requests', { cluster: 'zebra', vmid, node, kind: 'qemu' });
    const nowMs = Date.now();
    const lease = { lease_owner: 'another process', lease_expires_at_ms: nowMs + 600_000 };
    await db
      .updateTable('deletion_requests')
      .set({ state: 'executing', authorizer: 'tom', executed_by: 'root', executed_at_ms: nowMs, ...lease })
      .execute();
    const run = { run_uuid: 'bulk', cluster: 'zebra', actor: 'root', request_hash: '', key_id: 'key-1' };
    await db
      .insertInto('intent_runs')
      .values({ ...run, state: 'running', created_at_ms: nowMs, ...lease })
      .execute();

    await service.restart({ store: await copyStore() });
    const { approvalRequests, runs } = service.opened.writeServices?.store ?? assert.fail();
    assert.partialDeepStrictEqual(await approvalRequests.listOpen(), [
      { state: 'pending', executed_by: null },
    ]);
    assert.equal((await runs.find('bulk'))?.run.is_paused, 1);
  });
});
