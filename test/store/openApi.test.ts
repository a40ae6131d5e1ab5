import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { openApiDocument } from '../../src/aggregator/serve/openApi.ts';
import { alarmRoutes } from '../../src/contract/alarms/alarmRoutes.ts';
import { queryRoutes } from '../../src/contract/fleet/queryRoutes.ts';
import { routes } from '../../src/contract/fleet/routes.ts';
import { intentRoutes } from '../../src/contract/intent/intentRoutes.ts';
import { isJsonObject } from '../../src/pve/values.ts';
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

  it('gives every operation its own ID', async () => {
    const { paths } = (await server.request(miraKey, 'GET', '/openapi.json')).body;
    const operations = Object.values(paths as object).flatMap((methods) =>
      Object.values<{ operationId?: string }>(methods),
    );
    assert.equal(new Set(operations.flatMap(({ operationId }) => operationId ?? [])).size, operations.length);
  });

  it('describes every response field of the fleet, alarm, prediction and plan routes', () => {
    const undescribed = (value: unknown): string[] => {
      if (!isJsonObject(value) && !Array.isArray(value)) return [];
      const fields =
        isJsonObject(value) && isJsonObject(value.properties) ? Object.entries(value.properties) : [];
      return [
        ...fields.flatMap(([name, field]) => (isJsonObject(field) && field.description ? [] : name)),
        ...Object.values(value).flatMap(undescribed),
      ];
    };
    const replies = [
      routes.fleet,
      routes.whatIf,
      routes.maintenanceReadiness,
      routes.outageCheck,
      routes.explainPlacement,
      intentRoutes.plan,
      intentRoutes.apply,
      ...Object.values({ ...alarmRoutes, ...queryRoutes }),
    ];
    const { paths, components } = openApiDocument(replies);
    const records = Object.entries((components as { schemas: object }).schemas).filter(([name]) =>
      name.startsWith('Fleet'),
    );
    const operations = Object.values(paths).flatMap((methods) => Object.values(methods as object));
    assert.deepEqual(undescribed([records, operations.map(({ responses }) => responses)]), []);
  });
});
