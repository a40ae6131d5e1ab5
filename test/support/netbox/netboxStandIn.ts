import http from 'node:http';
import type { AddressInfo } from 'node:net';
import { syncCluster } from './clusterAction.ts';
import {
  defaultPluginSettings,
  emptyRoutes,
  type FieldSchema,
  netboxFields,
  type PluginVersion,
  pluginPath,
  settingsPath,
} from './netboxFields.ts';
import { NetBoxApiError, type Row } from './netboxRow.ts';
import { NetBoxTables, objectTypes } from './netboxTables.ts';

/** A fake NetBox server for tests. */

export interface StandInOptions {
  /** The NetBox release whose response formats are emulated. */
  readonly release?: '4.5' | '4.6' | '4.7';
  /** Whether the plugin netbox-proxbox is installed. */
  readonly hasPlugin?: boolean;
  /** The plugin's version. Default: 0.0.29.post6. */
  readonly pluginVersion?: PluginVersion;
  /** Whether netbox-branching is installed. All branches share one set of objects here. */
  readonly hasBranches?: boolean;
  /** If `false`, emulates a proxy that strips the `API-Version` header. */
  readonly sendsVersionHeader?: boolean;
  readonly token?: string;
}

export interface LoggedRequest {
  readonly method: string;
  readonly path: string;
  readonly query: string;
  readonly body: unknown;
  /** The schema ID of the branch that the request targets. */
  readonly branch: string | null;
  /** The same object for requests that came over one connection. */
  readonly connection: object;
}

/** Returns a response to send instead of NetBox's, or `null` to let the request through. */
export type RequestInterceptor = (
  request: LoggedRequest,
) => { readonly status: number; readonly body: string; readonly headers?: Record<string, string> } | null;

export interface NetBoxStandIn {
  readonly url: string;
  readonly token: string;
  readonly tables: NetBoxTables;
  readonly requests: LoggedRequest[];
  /** Called before every request is handled. */
  intercept: RequestInterceptor;
  stop(): Promise<void>;
}

/**
 * Starts a server with the part of NetBox's REST API that a sync uses. Like NetBox, it applies bulk writes atomically,
 * validates required fields, lengths, choices, relations and cross-object constraints, and ignores unknown filters.
 */
export async function startNetBoxStandIn(options: StandInOptions = {}): Promise<NetBoxStandIn> {
  const release = options.release ?? '4.7';
  const token = options.token ?? 'nbt_standin.0123456789abcdef0123456789abcdef01234567';
  const tables = new NetBoxTables(release, options.pluginVersion);
  if (options.hasPlugin === true) tables.rows.get(settingsPath)?.set(1, { id: 1, ...defaultPluginSettings });
  const server = http.createServer((request, response) => {
    let text = '';
    request.setEncoding('utf8');
    request.on('data', (chunk: string) => {
      text += chunk;
    });
    request.on('end', () => {
      const url = new URL(request.url ?? '/', 'http://netbox');
      const logged: LoggedRequest = {
        method: request.method ?? 'GET',
        path: url.pathname.replace(/^\/api/, ''),
        query: url.search,
        body: text === '' ? null : JSON.parse(text),
        branch: request.headers['x-netbox-branch']?.toString() ?? null,
        connection: request.socket,
      };
      standIn.requests.push(logged);
      const intercepted = standIn.intercept(logged);
      const result =
        intercepted ??
        serializeResponse(
          request.headers.authorization === `Bearer ${token}`
            ? handleRequest(logged, url.searchParams, tables, release, options)
            : { status: 403, body: { detail: 'Invalid v2 token' } },
          options.sendsVersionHeader === false ? {} : { 'api-version': release },
        );
      response.writeHead(result.status, { 'content-type': 'application/json', ...result.headers });
      response.end(result.body);
    });
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const standIn: NetBoxStandIn = {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    token,
    tables,
    requests: [],
    intercept: () => null,
    stop: () =>
      new Promise((resolve) => {
        server.close(() => resolve());
        server.closeAllConnections();
      }),
  };
  return standIn;
}

interface ApiResponse {
  readonly status: number;
  readonly body: unknown;
}

function serializeResponse({ status, body }: ApiResponse, headers: Record<string, string>) {
  if (status === 404)
    return {
      status,
      body: '<!DOCTYPE html><title>Page Not Found</title>',
      headers: { 'content-type': 'text/html' },
    };
  return { status, body: body === null ? '' : JSON.stringify(body), headers };
}

/** Returns the response to an authorized request. */
export function handleRequest(
  request: LoggedRequest,
  query: URLSearchParams,
  tables: NetBoxTables,
  release: string,
  { hasPlugin = false, hasBranches = false }: StandInOptions,
): ApiResponse {
  if (request.path === '/status/') {
    const plugins = {
      ...(hasPlugin ? { netbox_proxbox: tables.pluginVersion } : {}),
      ...(hasBranches ? { netbox_branching: '1.2.2' } : {}),
    };
    return { status: 200, body: { 'netbox-version': `${release}.3`, plugins } };
  }
  const lists: Readonly<Record<string, readonly Row[]>> = {
    '/core/jobs/': tables.jobs,
    '/core/object-changes/': tables.changeLog,
    '/core/object-types/': objectTypeRows,
    ...(hasPlugin ? { [`${pluginPath}/apply-jobs/`]: tables.applyJobs } : {}),
  };
  const list = emptyRoutes.includes(request.path) ? [] : lists[request.path];
  if (list !== undefined) return { status: 200, body: page(list, query, {}) };
  if (hasBranches && request.path === branchPath) return branches(request, tables);
  const [, endpointId] = /\/endpoints\/proxmox\/(\d+)\/sync-cluster\/$/.exec(request.path) ?? [];
  if (endpointId !== undefined && tables.protectsClusterLinks)
    return respond(() => ({
      status: 201,
      body: syncCluster(tables, Number(endpointId), request.body as Row),
    }));
  const fields = netboxFields[request.path];
  const isMissing =
    (request.path.includes('machine-types') && release === '4.5') ||
    (request.path.startsWith(pluginPath) && !hasPlugin);
  if (fields === undefined || isMissing) return { status: 404, body: null };
  // If the request has a `fields` parameter, NetBox ignores all other fields in the body.
  const isRequestedField = (name: string): boolean => query.get('fields')?.split(',').includes(name) ?? true;
  const written = (): Row[] =>
    (request.body as Row[]).map((row) =>
      Object.fromEntries(Object.entries(row).filter(([name]) => isRequestedField(name))),
    );
  return respond(() => {
    switch (request.method) {
      case 'GET':
        return { status: 200, body: page(tables.list(request.path), query, fields) };
      case 'POST':
        if (!Array.isArray(request.body))
          return { status: 201, body: createOne(tables, request.path, request.body as Row) };
        return {
          status: 201,
          body: tables.create(request.path, written(), isRequestedField('custom_fields')),
        };
      case 'PATCH':
        return { status: 200, body: tables.update(request.path, written()) };
      case 'DELETE':
        tables.remove(request.path, request.body as Row[]);
        return { status: 204, body: null };
      default:
        return { status: 405, body: { detail: `Method "${request.method}" not allowed.` } };
    }
  });
}

function respond(handle: () => ApiResponse): ApiResponse {
  try {
    return handle();
  } catch (error) {
    if (error instanceof NetBoxApiError) return { status: error.status, body: error.body };
    throw error;
  }
}

const objectTypeRows = Object.values(objectTypes).map((name, index) => {
  const [app, model] = name.split('.');
  return { id: index + 1, app_label: app, model };
});

/** A request with one object gets that object, or its errors by field. */
function createOne(tables: NetBoxTables, path: string, body: Row): Row | undefined {
  try {
    return tables.create(path, [body])[0];
  } catch (error) {
    if (!(error instanceof NetBoxApiError) || error.status !== 400) throw error;
    throw new NetBoxApiError(
      400,
      Array.isArray(error.body) ? error.body[0] : (error.body as { errors: Row[] }).errors[0]?.errors,
    );
  }
}

const branchPath = '/plugins/branching/branches/';

/** A branch becomes ready on the second request for its status. */
function branches({ method, body }: LoggedRequest, tables: NetBoxTables): ApiResponse {
  if (method === 'POST') {
    if (Array.isArray(body))
      return { status: 400, body: { __all__: ['Invalid data. Expected a dictionary, but got list.'] } };
    tables.branches.push({
      id: tables.branches.length + 1,
      schema_id: 'abcd1234',
      ...(body as Row),
      looks: 0,
    });
    return { status: 201, body: tables.branches.at(-1) };
  }
  const results = tables.branches.map((branch) => {
    branch.looks = Number(branch.looks) + 1;
    return { ...branch, status: { value: branch.state ?? (branch.looks === 1 ? 'provisioning' : 'ready') } };
  });
  return { status: 200, body: { count: results.length, next: null, previous: null, results } };
}

const maxPageSize = 1_000;

function page(rows: readonly Row[], query: URLSearchParams, fields: Readonly<Record<string, FieldSchema>>) {
  const found = rows.filter((row) =>
    [...new Set(query.keys())].every((name) => matchesFilter(row, name, query.getAll(name), fields)),
  );
  const limit = Math.min(maxPageSize, Number(query.get('limit') ?? 50) || maxPageSize);
  const requestedFields = query.get('fields')?.split(',');
  const results = found
    .slice(0, limit)
    .map((row) =>
      requestedFields === undefined
        ? row
        : Object.fromEntries(requestedFields.filter((name) => name in row).map((name) => [name, row[name]])),
    );
  return {
    count: found.length,
    next: found.length > limit ? 'http://netbox/next' : null,
    previous: null,
    results,
  };
}

/** Whether a row matches a filter. An unknown filter matches every row. */
function matchesFilter(
  row: Row,
  name: string,
  values: readonly string[],
  fields: Readonly<Record<string, FieldSchema>>,
): boolean {
  const text = (value: unknown): string => String((value as Row | null)?.id ?? value);
  if (name === 'id') return values.includes(String(row.id));
  if (name === 'id__gt') return Number(row.id) > Number(values[0]);
  if (name === 'tag') return (row.tags as Row[]).some((tag) => values.includes(String(tag.slug)));
  if (name === 'address')
    return values.some((value) => String(row.address).split('/')[0] === value || row.address === value);
  if (name === 'name__ie')
    return values.some((value) => value.toLowerCase() === String(row.name).toLowerCase());
  if (name === 'name__isw')
    return values.some((value) => String(row.name).toLowerCase().startsWith(value.toLowerCase()));
  if (name === 'virtual_machine_id' && 'assigned_object' in row)
    return values.includes(text((row.assigned_object as Row | null)?.virtual_machine ?? null));
  if (name.startsWith('cf_')) return values.includes(String((row.custom_fields as Row)[name.slice(3)]));
  if (name === 'cluster_id' && 'virtual_machine' in fields)
    return values.includes(text((row.virtual_machine as Row).clusterId));
  if (name.endsWith('_id') && name.slice(0, -3) in fields)
    return values.includes(text(row[name.slice(0, -3)]));
  if (name === 'start_time') return values.map(Date.parse).includes(Date.parse(String(row.start_time)));
  if (['name', 'slug', 'upid', 'vid', 'mac_address'].includes(name))
    return values.includes(String(row[name]));
  return true;
}
