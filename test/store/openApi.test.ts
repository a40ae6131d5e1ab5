import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { FakeClock } from '../support/fakeClock.ts';
import { miraKey, startWriteServer, viewerKey, type WriteServer } from './support/writeServer.ts';

interface Operation {
  readonly responses: Record<string, { readonly content?: object }>;
  readonly 'x-permission-one-of'?: readonly string[];
}

describe('the OpenAPI document of an aggregator with a store', () => {
  let folder: string;
  let server: WriteServer;
  let paths: Record<string, Record<string, Operation>>;

  before(async () => {
    folder = mkdtempSync(path.join(tmpdir(), 'proxbox-openapi-'));
    server = await startWriteServer({ kind: 'sqlite', file: path.join(folder, 'store.db') }, new FakeClock());
    paths = (await server.request(viewerKey, 'GET', '/openapi.json')).body.paths as typeof paths;
  });
  after(async () => {
    await server.opened.dispose();
    rmSync(folder, { recursive: true });
  });

  const operation = (method: string, route: string): Operation =>
    paths[route]?.[method] ?? assert.fail(route);
  const successes = (method: string, route: string): number[] =>
    Object.keys(operation(method, route).responses)
      .map(Number)
      .filter((status) => status < 300);

  it('lists the status codes that the routes return', async () => {
    const created = await server.request(miraKey, 'POST', '/auth/keys', {
      actor: 'tom',
      permissions: ['view'],
    });
    assert.deepEqual(successes('post', '/auth/keys'), [created.status]);
    const revoked = await server.request(miraKey, 'DELETE', `/auth/keys/${created.body.id}`);
    assert.deepEqual(successes('delete', '/auth/keys/{id}'), [revoked.status]);
    for (const route of ['/operate', '/intent/apply']) assert.deepEqual(successes('post', route), [200, 202]);
  });

  it('describes streams as server-sent events', () => {
    const streams = [
      '/fleet/stream',
      '/intent/runs/{run_uuid}/events',
      '/proxmox/qemu/{vmid}/migrate/{upid}/stream',
    ];
    for (const route of streams)
      assert.deepEqual(
        Object.keys(operation('get', route).responses[200]?.content ?? {}),
        ['text/event-stream'],
        route,
      );
  });

  it('names the permissions for controlling runs and for rollbacks', () => {
    for (const [route, permission] of [
      ['/intent/runs/{run_uuid}/cancel', 'operate_guests'],
      ['/intent/runs/{run_uuid}/pause', 'admin'],
      ['/intent/runs/{run_uuid}/resume', 'intent_create_vm'],
      ['/intent/deletion-requests', 'intent_update_vm'],
      ['/intent/deletion-requests/{id}/reject', 'authorize_deletion_request'],
      ['/intent/deletion-requests/{id}/execute', 'intent_update_lxc'],
    ] as const)
      assert.ok(operation('post', route)['x-permission-one-of']?.includes(permission), route);
  });
});
