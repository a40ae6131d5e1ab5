import * as z from 'zod';
import { HttpFailure } from '../../../http/httpFailure.ts';
import { type NetBoxClient, NetBoxRejectionError } from '../netboxClient.ts';
import { queryChunks } from './queryChunks.ts';

/** Helpers for reading and validating lists from NetBox's REST API. */

type Query = Parameters<NetBoxClient['list']>[1];

/** A relation as its ID. NetBox sends it as a number or as a nested object, depending on the serializer. */
export const relationId = z
  .union([z.number(), z.object({ id: z.number() }).transform(({ id }) => id)])
  .nullable()
  .catch(null);

/** A string. Empty and missing values are both parsed as `null`. */
export const optionalText = z.string().min(1).nullable().catch(null);

/** A number; NetBox sends decimals as text in some serializers. */
export const optionalNumber = z
  .union([
    z.number(),
    z
      .string()
      .regex(/^\d+(\.\d+)?$/)
      .transform(Number),
  ])
  .nullable()
  .catch(null);

/**
 * Lists the rows that fit the schema, requesting only the schema's fields. NetBox ignores filters that it does not know, so callers
 * must check the rows themselves.
 */
export async function listRows<Shape extends z.ZodRawShape>(
  client: NetBoxClient,
  path: string,
  schema: z.ZodObject<Shape>,
  query: Query = [],
): Promise<z.infer<z.ZodObject<Shape>>[]> {
  const fields = new Set(['id', ...Object.keys(schema.shape)]);
  const rows = await client.list(path, [...query, ['fields', [...fields].join()]]);
  return rows.map((row) => schema.safeParse(row)).flatMap((parsed) => (parsed.success ? [parsed.data] : []));
}

/** Like {@link listRows}, filtered by a list of IDs of any length. An empty list sends no request. */
export async function listRowsByIds<Shape extends z.ZodRawShape>(
  client: NetBoxClient,
  path: string,
  schema: z.ZodObject<Shape>,
  filter: string,
  ids: readonly number[],
): Promise<z.infer<z.ZodObject<Shape>>[]> {
  const rows: z.infer<z.ZodObject<Shape>>[] = [];
  for (const query of queryChunks(filter, ids)) rows.push(...(await listRows(client, path, schema, query)));
  return rows;
}

/** Returns the HTTP status of a failed NetBox request, or `null` when NetBox did not answer. */
export function httpStatusOf(error: unknown): number | null {
  if (error instanceof NetBoxRejectionError) return error.status;
  return error instanceof HttpFailure ? error.httpStatus : null;
}

/** Resolves with `null` if the route does not exist (404) or the token cannot view it (403). */
export async function nullIfUnavailable<T>(request: Promise<T>): Promise<T | null> {
  try {
    return await request;
  } catch (error) {
    if (httpStatusOf(error) === 403 || httpStatusOf(error) === 404) return null;
    throw error;
  }
}

/** Whether an error is a failed NetBox request rather than a defect. */
export function isNetBoxFailure(error: unknown): error is NetBoxRejectionError | HttpFailure {
  return error instanceof NetBoxRejectionError || error instanceof HttpFailure;
}
