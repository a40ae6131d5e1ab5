import * as z from 'zod';
import type { Permission } from '../intent/permissions.ts';

/** The type of a route definition, and the parts that all route tables share. */

/** Header that carries the key on every route except the public ones. */
export const apiKeyHeader = 'x-proxbox-api-key';

/**
 * How a route treats a key that is limited to clusters. On every route, the server rejects a `cluster` field in the
 * path, query or body that is outside the limit, as if that cluster did not exist.
 * - `none`: the route involves no cluster.
 * - `cluster`: the route concerns only the cluster in its `cluster` field.
 * - `filtered`: the handler applies the limit to everything else that it reads or changes.
 * - `fleet`: the route affects all clusters, so limited keys are rejected.
 */
export type RouteScope = 'none' | 'cluster' | 'filtered' | 'fleet';

/** A route definition. The server, the client, the OpenAPI document and the tests all use the same one. */
export interface Route<
  Params extends z.ZodType,
  Query extends z.ZodType,
  Reply extends z.ZodType,
  Body extends z.ZodType = z.ZodType,
> {
  readonly method: 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE';
  /** Path with `{name}` for parameters. */
  readonly path: string;
  readonly isPublic: boolean;
  /**
   * Set for a route that only reads although it is not a GET. Its caller is verified from memory, so it works while
   * the store is down.
   */
  readonly isReadOnly?: boolean;
  /** Whether the key may also be sent as `Authorization: Bearer KEY`. */
  readonly acceptsBearerToken?: boolean;
  /** Defaults to `fleet`, so that a new route is closed to limited keys. */
  readonly scope?: RouteScope;
  /** The required permission. Defaults to `view`. `null` allows any valid key. */
  readonly permission?: Permission | null;
  /** Additional permissions, one of which is required depending on the request. */
  readonly oneOf?: readonly Permission[];
  /** A sentence that says which permission applies when, where `oneOf` alone would mislead. */
  readonly permissionRule?: string;
  readonly summary: string;
  /** Strict: unknown keys are rejected with their path. */
  readonly params: Params;
  readonly query: Query;
  /** A strict JSON schema. A route without one ignores the body. */
  readonly body?: Body;
  /** Set if the body is a part of a file, as raw bytes. A file has thousands, so they do not count toward the rate limit. */
  readonly isFilePart?: boolean;
  /** Maximum body size, in bytes. The default is enough for a form but not for a document. */
  readonly maxBodyBytes?: number;
  /**
   * Marks a route that changes nothing, and whose work grows with the fleet or the request. A caller's requests take
   * turns, and their work stops when the caller disconnects.
   */
  readonly isCostly?: boolean;
  /** The status codes that come with `reply`. Defaults to 200. */
  readonly statuses?: readonly (101 | 200 | 201 | 202 | 204 | 303 | 405 | 503)[];
  /** Media types of the response. Defaults to JSON. */
  readonly mediaTypes?: readonly (
    | 'application/json'
    | 'text/csv'
    | 'text/html'
    | 'text/plain'
    | 'text/event-stream'
  )[];
  /** Lenient: clients map unrecognized values to `unknown`. */
  readonly reply: Reply;
}

/** Checks a definition against {@link Route} while preserving its exact types. */
export function route<
  Params extends z.ZodType,
  Query extends z.ZodType,
  Reply extends z.ZodType,
  Body extends z.ZodType = z.ZodNever,
>(definition: Route<Params, Query, Reply, Body>): Route<Params, Query, Reply, Body> {
  return definition;
}

/** For routes without path or query parameters. */
export const noParams = z.strictObject({});
export const noQuery = z.strictObject({});

/** A VMID as a path parameter. */
export const vmid = z.coerce.number().int().min(1).max(999_999_999);
/** A name as a path parameter. */
export const segment = z.string().min(1).max(255);

/** Fills `{name}` parameters of a route's path, percent-encoded. */
export function routePath(path: string, params: Readonly<Record<string, string | number>> = {}): string {
  return path.replace(/\{(\w+)\}/g, (_match, name: string) => encodeURIComponent(String(params[name] ?? '')));
}
