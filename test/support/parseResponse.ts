import type * as z from 'zod';
import { fromWire } from '../../src/contract/wireNames.ts';

/** Parses the JSON of an aggregator's response as a client does. Throws if it does not match the schema. */
export function parseResponse<Schema extends z.ZodType>(schema: Schema, body: unknown): z.output<Schema> {
  return schema.parse(fromWire(schema, body));
}
