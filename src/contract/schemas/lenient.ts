import * as z from 'zod';
import { type WireValues, wireEnum } from '../wireNames.ts';
import { withOutputSchema } from './outputSchemas.ts';

/** Schema helpers that tolerate missing, invalid and unrecognized values from other versions. */

/**
 * An enum that tolerates other versions of the product. An unrecognized value becomes `unknown`, so that one new
 * value cannot invalidate a whole response.
 *
 * @param wireValues the values that have another name on the wire.
 */
export function openEnum<const Values extends readonly string[]>(
  values: Values,
  wireValues: WireValues<Values[number]> = {},
) {
  return wireEnum([...values, 'unknown'] as [...Values, 'unknown'], wireValues).catch('unknown');
}

/** Scalars that become `null` ("not reported") if they are missing or have the wrong type. */
export const lenientNumber = z.number().nullable().catch(null).default(null);
export const lenientText = z.string().nullable().catch(null).default(null);
export const lenientFlag = z.boolean().nullable().catch(null).default(null);

/** The valid rows, and the number of invalid ones. */
export interface ParsedRows<T> {
  readonly rows: T[];
  readonly dropped: number;
}

/** Parses a list row by row, dropping invalid rows. A value that is not a list yields no rows. */
export function parseRows<T>(schema: z.ZodType<T>, value: unknown): ParsedRows<T> {
  if (!Array.isArray(value)) return { rows: [], dropped: value === undefined || value === null ? 0 : 1 };
  const rows: T[] = [];
  let dropped = 0;
  for (const candidate of value) {
    const parsed = schema.safeParse(candidate);
    if (parsed.success) rows.push(parsed.data);
    else dropped += 1;
  }
  return { rows, dropped };
}

/** A list field that is parsed with {@link parseRows}. */
export function lenientRows<T>(schema: z.ZodType<T>) {
  const rows = z
    .unknown()
    .optional()
    .transform((value): T[] => parseRows(schema, value).rows);
  return withOutputSchema(rows, z.array(schema));
}
