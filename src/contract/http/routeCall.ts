import type * as z from 'zod';
import { toWire } from '../wireNames.ts';
import { type Route, routePath } from './routeDefinition.ts';

/** Calls of a route, typed by its definition and independent of the transport. */

/** Any entry of the route table. */
export type AnyRoute = Route<z.ZodType, z.ZodType, z.ZodType, z.ZodType>;

export type DeepReadonly<T> = T extends object ? { readonly [Key in keyof T]: DeepReadonly<T[Key]> } : T;

export interface CallOptions<Called extends AnyRoute> {
  readonly params?: z.input<Called['params']>;
  /** Undefined and empty values are omitted. */
  readonly query?: z.input<Called['query']>;
  readonly body?: DeepReadonly<z.input<NonNullable<Called['body']>>>;
  /** The body of a route with `isFilePart`. */
  readonly bytes?: Uint8Array<ArrayBuffer>;
  readonly timeoutMs?: number;
}

/** Calls a route and parses its response. Rejects if the server does not respond with success. */
export type RouteCaller = <Called extends AnyRoute>(
  route: Called,
  options?: CallOptions<Called>,
) => Promise<z.output<Called['reply']>>;

/** Returns the method, path, query and serialized body of a call. */
export function toRouteRequest(route: AnyRoute, { params, query, body }: CallOptions<AnyRoute>) {
  return {
    method: route.method,
    path: routePath(route.path, toStrings(params)),
    query: toStrings(query),
    ...(body === undefined || route.body === undefined
      ? {}
      : { body: JSON.stringify(toWire(route.body, body)) }),
  };
}

function toStrings(values: unknown): Record<string, string> {
  return Object.fromEntries(
    Object.entries(values ?? {}).flatMap(([name, value]) =>
      value === undefined || value === '' ? [] : [[name, String(value)]],
    ),
  );
}
