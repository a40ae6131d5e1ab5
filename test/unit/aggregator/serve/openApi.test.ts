import assert from 'node:assert/strict';
import { openApiMessages } from '../../../../src/aggregator/serve/openApiMessages.ts';
import { productVersion } from '../../../../src/base/productVersion.ts';
import { routes } from '../../../../src/contract/fleet/routes.ts';
import { startTestServer } from './harness.ts';

interface Operation {
  readonly parameters: { name: string; in: string; required: boolean; schema: Record<string, unknown> }[];
  readonly responses: Record<string, { content: Record<string, { schema: Record<string, unknown> }> }>;
  readonly security: unknown[];
}
interface Document {
  readonly openapi: string;
  readonly info: { version: string };
  readonly paths: Record<string, Record<string, Operation>>;
  readonly components: { schemas: Record<string, { properties: Record<string, unknown> }> };
}

describe('GET /openapi.json', () => {
  let document: Document;
  before(async () => {
    document = (await startTestServer().request('/openapi.json')).body as Document;
  });

  it('reports the product version', () => {
    assert.equal(document.openapi, '3.1.0');
    assert.equal(document.info.version, productVersion);
  });

  it('describes every row of the route table', () => {
    for (const row of Object.values(routes)) {
      const operation = document.paths[row.path]?.[row.method.toLowerCase()];
      assert.ok(operation !== undefined, row.path);
      assert.deepEqual(operation.security, row.isPublic ? [] : [{ apiKey: [] }]);
    }
  });

  it('documents the permission that a route requires', () => {
    const of = (path: string, method: string) =>
      document.paths[path]?.[method] as Record<string, unknown> | undefined;
    assert.equal(
      of('/fleet', 'get')?.description,
      openApiMessages.requiresPermission({ permission: 'view' }),
    );
    assert.equal(of('/fleet', 'get')?.['x-permission'], 'view');
    assert.equal(of('/health', 'get')?.description, undefined);
  });

  it('describes lists as lists of named rows with nullable fields', () => {
    const reply = document.paths['/proxmox/cluster/ha/status']?.get?.responses['200'];
    assert.deepEqual(reply?.content['application/json']?.schema, {
      type: 'array',
      items: { $ref: '#/components/schemas/HaStatusItemSchema' },
    });
    const properties = document.components.schemas.HaStatusItemSchema?.properties;
    assert.ok(properties !== undefined && 'crm_state' in properties && 'armed_state' in properties);
    assert.match(JSON.stringify(properties.quorate), /"boolean".*"null"/);
  });

  it('describes the rows of every list in a reply', () => {
    const undescribed: string[] = [];
    JSON.stringify(document, (key, value) => {
      if (value?.type === 'array' && value.items === undefined) undescribed.push(key);
      return value;
    });
    assert.deepEqual(undescribed, []);
    const reply = (path: string, method: string) => JSON.stringify(document.paths[path]?.[method]?.responses);
    assert.match(reply('/fleet/what-if', 'post'), /"fate":/);
    assert.match(
      reply('/fleet', 'get'),
      /"storages":{[^{]*"type":"array","items":{"\$ref":"[^"]+FleetStorage"/,
    );
  });

  it('describes the location of parameters and whether they are required', () => {
    const operation = document.paths['/proxmox/cluster/ha/resources/by-vm/{vmid}']?.get;
    const parameters = operation?.parameters ?? [];
    assert.deepEqual(
      parameters.map(({ name, in: place, required }) => [name, place, required]),
      [
        ['vmid', 'path', true],
        ['source', 'query', false],
        ['proxmox_endpoint_ids', 'query', false],
        ['endpoint_ids', 'query', false],
        ['name', 'query', false],
        ['domain', 'query', false],
        ['ip_address', 'query', false],
        ['port', 'query', false],
      ],
    );
    assert.equal(parameters[0]?.schema.type, 'integer');
  });

  it('refers only to components that exist', () => {
    const wanted = [...JSON.stringify(document).matchAll(/#\/components\/schemas\/(\w+)/g)].map(
      (match) => match[1],
    );
    assert.ok(wanted.length > 10);
    for (const name of wanted) assert.ok(document.components.schemas[name ?? ''] !== undefined, name);
  });
});
