import type * as z from 'zod';
import { chunks } from '../../base/chunks.ts';
import { HttpFailure } from '../../http/httpFailure.ts';
import { mapInSlices } from '../../http/mapInSlices.ts';
import { pveMessages } from '../pveMessages.ts';
import type { PveRows, RowReader } from '../values.ts';
import { parsePveRows } from '../values.ts';

/** Defines typed readers for the GET endpoints of Proxmox. */

/** Sends a GET request below `/api2/json` and returns its `data`. Rejects with `HttpFailure`. */
export type PveGet = (path: string, timeoutMs?: number) => Promise<unknown>;

/** A connection that a reader can send its request through. */
export type PveSource = PveGet | { readonly get: PveGet };

type Placeholders<Template> = Template extends `${string}{${infer Name}}${infer Rest}`
  ? Name | Placeholders<Rest>
  : never;

/** The values of a path's placeholders and of its query. Other properties are not sent. */
type Params<Template, Query extends string> = {
  readonly [Name in Placeholders<Template>]: string | number;
} & {
  readonly [Name in Query]?: string | number | undefined;
};

/** The parameters are optional if the path has no placeholders. */
type ReadArguments<P> = object extends P ? [params?: P, timeoutMs?: number] : [params: P, timeoutMs?: number];

/** Reads one endpoint. */
export interface Reader<P, T> {
  /** The path with its placeholders, such as `/nodes/{node}/tasks`. */
  readonly template: string;
  /** The parameters that it may send. */
  readonly query: readonly string[];
  path(params: P): string;
  /** Returns `null` if the response is malformed. */
  parse(data: unknown): T | null;
  /** Rejects with `HttpFailure`, also if the response is malformed. */
  read(source: PveSource, ...args: ReadArguments<P>): Promise<T>;
}

/** The valid rows of a list. */
export interface Listing<Row> extends PveRows<Row> {
  /** Whether the list has reached the requested `limit`, so that more rows may exist. */
  readonly isTruncated: boolean;
}

/** Reads an endpoint that returns a list. */
export interface ListReader<P, Row> extends Reader<P, Listing<Row>> {
  /** Like `read`, but also rejects if a row is malformed. Use it wherever the absence of a row decides something. */
  readAll(source: PveSource, ...args: ReadArguments<P>): Promise<readonly Row[]>;
}

/** Defines the reader of an endpoint. @param query the parameters that may be sent, in order. */
export function defineReader<Template extends string, T, const Query extends string = never>(
  template: Template,
  parser: z.ZodType<T> | ((data: unknown) => T | null),
  query: readonly Query[] = [],
): Reader<Params<Template, Query>, T> {
  const parse =
    typeof parser === 'function' ? parser : (data: unknown) => parser.safeParse(data).data ?? null;
  return {
    template,
    query,
    parse,
    path: (params) => buildPath(template, query, params),
    async read(source, ...[params = {}, timeoutMs]) {
      const path = buildPath(template, query, params);
      const value = parse(await request(source, path, timeoutMs));
      if (value === null) throw malformedResponse(path);
      return value;
    },
  };
}

/** Defines the reader of a list, which is parsed row by row. */
export function defineListReader<Template extends string, Row, const Query extends string = never>(
  template: Template,
  row: z.ZodType<Row> | RowReader<Row>,
  query: readonly Query[] = [],
): ListReader<Params<Template, Query>, Row> {
  const reader = defineReader(
    template,
    (data): Listing<Row> | null =>
      Array.isArray(data) ? { ...parsePveRows(row, data), isTruncated: false } : null,
    query,
  );
  const read = async (
    source: PveSource,
    params: ParamValues = {},
    timeoutMs?: number,
  ): Promise<Listing<Row>> => {
    const path = buildPath(template, query, params);
    const data = await request(source, path, timeoutMs);
    if (!Array.isArray(data)) throw malformedResponse(path);
    const slices = await mapInSlices(chunks(data, rowsPerSlice), (slice) => parsePveRows(row, slice), 1);
    const rows = slices.flatMap((slice) => slice.rows);
    const dropped = slices.reduce((sum, slice) => sum + slice.dropped, 0);
    const { limit } = params;
    return { rows, dropped, isTruncated: limit !== undefined && rows.length + dropped >= Number(limit) };
  };
  return {
    ...reader,
    read: (source, ...[params, timeoutMs]) => read(source, params, timeoutMs),
    async readAll(source, ...args) {
      const { rows, dropped } = await read(source, args[0], args[1]);
      if (dropped > 0) throw malformedResponse(buildPath(template, query, args[0] ?? {}));
      return rows;
    },
  };
}

/**
 * Defines the reader of an RRD series, whose points are in order. After an upgrade from Proxmox VE 8, the response has
 * the old archive first. That ends with an empty point, which is later than the first points of the new archive.
 */
export function defineSeriesReader<Template extends string, Point extends { readonly time: number | null }>(
  template: Template,
  point: z.ZodType<Point>,
): Reader<Params<Template, 'timeframe' | 'cf'>, PveRows<Point>> {
  const parse = (data: unknown): PveRows<Point> | null => {
    if (!Array.isArray(data)) return null;
    const list = parsePveRows(point, data);
    const rows: Point[] = [];
    for (const row of list.rows) {
      while (row.time !== null && (rows.at(-1)?.time ?? 0) >= row.time && rows.length > 0) rows.pop();
      rows.push(row);
    }
    return { ...list, rows };
  };
  return defineReader(template, parse, ['timeframe', 'cf']);
}

function request(source: PveSource, path: string, timeoutMs: number | undefined): Promise<unknown> {
  return typeof source === 'function' ? source(path, timeoutMs) : source.get(path, timeoutMs);
}

/** A storage can list tens of thousands of backups, and parsing them at once would block the process. */
const rowsPerSlice = 5_000;

type ParamValues = Readonly<Record<string, string | number | undefined>>;

function buildPath(template: string, query: readonly string[], params: ParamValues): string {
  const encode = (name: string): string => encodeURIComponent(params[name] ?? '');
  const path = template.replace(/\{(\w+)\}/g, (_placeholder, name: string) => encode(name));
  const pairs = query.filter((name) => params[name] !== undefined).map((name) => `${name}=${encode(name)}`);
  return pairs.length === 0 ? path : `${path}?${pairs.join('&')}`;
}

/** Returns the error for a response that cannot be used. */
export function malformedResponse(path: string): HttpFailure {
  return new HttpFailure(
    'unexpectedShape',
    'the cluster',
    pveMessages.malformedResponse({ path: path.replace(/\?.*/, '') }),
  );
}
