import { randomUUID } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { resolveConfig } from '../../src/aggregator/config/config.ts';
import { parseConfig } from '../../src/aggregator/config/parseConfig.ts';
import { openAggregator } from '../../src/aggregator/openAggregator.ts';
import { systemClock } from '../../src/base/clock.ts';
import { nullLogger } from '../../src/base/logger.ts';
import { apiKeyHeader, type RouteScope } from '../../src/contract/http/routeDefinition.ts';
import { table } from './markdownTable.ts';

interface BodySchema {
  readonly properties?: object;
  readonly required?: readonly string[];
  readonly oneOf?: readonly BodySchema[];
}

interface Operation {
  readonly summary: string;
  readonly description?: string;
  readonly security: readonly unknown[];
  readonly parameters: readonly { readonly name: string; readonly in: string; readonly required: boolean }[];
  readonly requestBody?: {
    readonly content: { readonly 'application/json'?: { readonly schema: BodySchema } };
  };
  readonly 'x-permission'?: string;
  readonly 'x-cluster-scope': RouteScope;
}

type Paths = Readonly<Record<string, Readonly<Record<string, Operation>>>>;

/** Returns the blocks of the page that lists every route, grouped by the first segment of its path. */
export async function httpApiPage(): Promise<string[]> {
  const routes = Object.entries(await readPaths())
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .flatMap(([route, methods]) =>
      Object.entries(methods).map(([method, operation]) => ({
        ...operation,
        name: `\`${method.toUpperCase()} ${route}\``,
        prefix: `/${route.split('/')[1]}`,
      })),
    );
  const pluginRoutes = routes.filter((route) => route['x-permission'] === 'netbox_plugin');
  const others = routes.filter((route) => !pluginRoutes.includes(route));
  const sections = new Map<string, string[][]>();
  for (const route of others) {
    const title =
      others.filter(({ prefix }) => prefix === route.prefix).length > 1 ? route.prefix : 'General';
    const row = [route.name, route.summary, describeInputs(route), describeAccess(route)];
    sections.set(title, [...(sections.get(title) ?? []), row]);
  }
  return [
    '# HTTP API',
    'Send the key in `X-Proxbox-API-Key`. Required inputs are bold. `GET /openapi.json` has the schemas and status codes. See also the [limits](../admin/aggregator.md#limits) and [permissions](permissions.md).',
    ...[...sections].flatMap(([title, rows]) => [
      `## ${title}`,
      table(['Route', 'Purpose', 'Inputs', 'Access'], rows),
    ]),
    '## NetBox plugin',
    'The [plugin](../admin/netbox-plugin.md) calls these routes.',
    table(
      ['Route', 'Purpose', 'Access'],
      pluginRoutes.map((route) => [route.name, route.summary, describeAccess(route)]),
    ),
  ];
}

function describeInputs({ parameters, requestBody }: Operation): string {
  const field = (name: string, isRequired: boolean): string =>
    isRequired ? `**\`${name}\`**` : `\`${name}\``;
  const format = requestBody?.content['application/json'] === undefined ? 'raw bytes' : 'JSON';
  const schema = requestBody?.content['application/json']?.schema ?? {};
  const query = parameters
    .filter((item) => item.in === 'query')
    .map((item) => field(item.name, item.required));
  const body = (schema.oneOf ?? [schema]).map(({ properties = {}, required = [] }) =>
    Object.keys(properties)
      .map((name) => field(name, required.includes(name)))
      .join(', '),
  );
  return [
    ...(query.length === 0 ? [] : [`Query: ${query.join(', ')}.`]),
    ...(requestBody === undefined ? [] : [`Body: ${body.join('; or ') || format}.`]),
  ].join(' ');
}

function describeAccess({ security, description = 'Any key.', 'x-cluster-scope': scope }: Operation): string {
  if (security.length === 0) return 'Public.';
  return scope === 'fleet' ? `${description} Rejects callers with a cluster limit.` : description;
}

/** Reads the OpenAPI document of an aggregator with a store and NetBox, which add routes. It opens no socket. */
async function readPaths(): Promise<Paths> {
  const folder = mkdtempSync(path.join(tmpdir(), 'proxbox-reference-'));
  const key = randomUUID();
  const config = parseConfig({
    clusters: [],
    apiKeys: [{ key }],
    store: { sqlite: path.join(folder, 'store.db') },
    netbox: { url: 'https://netbox.invalid', token: key },
  });
  const aggregator = await openAggregator({
    config: resolveConfig(config, {}),
    clock: systemClock,
    logger: nullLogger,
    random: Math.random,
    allowedHosts: null,
  });
  try {
    const reply = await aggregator.app.inject({ url: '/openapi.json', headers: { [apiKeyHeader]: key } });
    return reply.json<{ paths: Paths }>().paths;
  } finally {
    await aggregator.dispose();
    rmSync(folder, { recursive: true });
  }
}
