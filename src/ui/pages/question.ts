import type * as z from 'zod';

/** The question of a page whose text is JSON; `null` when it cannot be understood. */
export function parseQuestion<T>(about: string, schema: z.ZodType<T>): T | null {
  try {
    return schema.safeParse(JSON.parse(about)).data ?? null;
  } catch {
    return null;
  }
}
