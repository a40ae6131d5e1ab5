import type * as z from 'zod';
import { isRecord } from '../base/parseJson.ts';
import type { FleetError } from '../contract/model/fleetError.ts';
import { type ParsedRows, parseRows } from '../contract/schemas/lenient.ts';
import { type ClusterStatus, clusterResourceSchema, clusterStatusSchema } from '../contract/wire/cluster.ts';
import {
  haSectionErrorSchema,
  haStatusItemSchema,
  haWireGroupSchema,
  haWireResourceSchema,
  haWireRuleSchema,
} from '../contract/wire/ha.ts';
import { fleetError } from './clientError.ts';
import { clientMessages } from './clientMessages.ts';

/** Parses the response bodies of the proxbox-api routes. */

/** The result of a proxbox-api request: the value with its number of unparsable rows, or the reason why there is none. */
export type RouteResult<T> =
  | { readonly state: 'read'; readonly value: T; readonly dropped: number }
  | { readonly state: 'unsupported' }
  | { readonly state: 'failed'; readonly error: FleetError };

/** The lists of the HA summary. A list is `null` if the server does not provide it. */
export type SummaryLists = {
  readonly [List in keyof typeof summaryRowSchemas]: ParsedRows<
    z.infer<(typeof summaryRowSchemas)[List]>
  > | null;
};

/** Resource rows by cluster name. */
export type ResourceEntry = Readonly<Record<string, ParsedRows<z.infer<typeof clusterResourceSchema>>>>;

/** The results of the three proxbox-api routes. Each can fail independently. */
export interface ProxboxApiResponses {
  readonly summary: RouteResult<SummaryLists>;
  readonly status: RouteResult<readonly ClusterStatus[]>;
  readonly resources: RouteResult<readonly ResourceEntry[]>;
}

const summaryRowSchemas = {
  status: haStatusItemSchema,
  groups: haWireGroupSchema,
  resources: haWireResourceSchema,
  rules: haWireRuleSchema,
  errors: haSectionErrorSchema,
} as const;

/** Parses the body of the HA summary. */
export function parseHaSummary(body: unknown): RouteResult<SummaryLists> {
  if (!isRecord(body) || !Array.isArray(body.status))
    return invalidResponse(clientMessages.invalidHaSummary());
  const lists = Object.fromEntries(
    Object.entries(summaryRowSchemas).map(([list, schema]) => [
      list,
      body[list] === undefined || body[list] === null
        ? null
        : parseRows<unknown>(schema as z.ZodType<unknown>, body[list]),
    ]),
  );
  return { state: 'read', value: lists as SummaryLists, dropped: 0 };
}

/** Parses the body of the cluster status. */
export function parseClusterStatus(body: unknown): RouteResult<readonly ClusterStatus[]> {
  if (!Array.isArray(body)) return invalidResponse(clientMessages.invalidClusterStatus());
  const { rows, dropped } = parseRows(clusterStatusSchema, body);
  return { state: 'read', value: rows, dropped };
}

/** Parses the body of the cluster resources, which has one map per cluster. */
export function parseClusterResources(body: unknown): RouteResult<readonly ResourceEntry[]> {
  if (!Array.isArray(body)) return invalidResponse(clientMessages.invalidClusterResources());
  const entries = body.filter(isRecord);
  return {
    state: 'read',
    value: entries.map((entry) =>
      Object.fromEntries(
        Object.entries(entry).map(([name, rows]) => [name, parseRows(clusterResourceSchema, rows)]),
      ),
    ),
    dropped: body.length - entries.length,
  };
}

function invalidResponse(message: string): RouteResult<never> {
  return {
    state: 'failed',
    error: fleetError('unexpectedShape', message),
  };
}
