import type * as z from 'zod';
import { parseJson } from '../../base/parseJson.ts';

/** Parses the JSON parameters that identify a page. Returns `null` if they are invalid. */
export function parsePageParams<T>(pageKey: string, schema: z.ZodType<T>): T | null {
  return schema.safeParse(parseJson(pageKey)).data ?? null;
}
