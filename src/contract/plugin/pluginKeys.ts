import * as z from 'zod';
import { lazyObject } from '../schemas/lazyObject.ts';

/**
 * The caller's key in the format that the NetBox plugin expects from `GET /auth/keys`. The plugin treats any other
 * format as no key.
 */
export const pluginKeyRowSchema = lazyObject(() => ({
  id: z.number().int().positive(),
  label: z.string(),
  is_active: z.boolean(),
  /** Seconds since the epoch. */
  created_at: z.number(),
}));
export type PluginKeyRow = z.infer<typeof pluginKeyRowSchema>;
