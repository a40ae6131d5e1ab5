import type * as z from 'zod';

/** Parses the JSON parameters that identify a page. Returns `null` if they are invalid. */
export function parsePageParams<T>(pageKey: string, schema: z.ZodType<T>): T | null {
  try {
    return schema.safeParse(JSON.parse(pageKey)).data ?? null;
  } catch {
    return null;
  }
}
