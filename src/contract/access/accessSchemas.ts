import * as z from 'zod';
import { configSchemaMessages } from '../config/configSchemaMessages.ts';
import { permissionSchema } from '../intent/permissions.ts';
import { lazyObject } from '../schemas/lazyObject.ts';
import { lenientRows } from '../schemas/lenient.ts';

/** Schemas of cluster limits and grants. They are separate from the checks, which the extension loads at activation. */

/** The name of a cluster in the configuration, which is its key in IDs and routes. */
export const clusterNameSchema = z
  .string()
  .regex(/^[A-Za-z0-9][A-Za-z0-9._-]{0,62}$/, configSchemaMessages.invalidClusterName());

/** The clusters of a limited key. An empty list is rejected, because it could be read as "all" or as "none". */
export const clusterListSchema = z
  .array(clusterNameSchema)
  .min(1, configSchemaMessages.emptyClusterList())
  .max(1_000)
  .transform((names) => [...new Set(names)]);

export const grantSchema = lazyObject(() => ({
  permissions: lenientRows(permissionSchema),
  clusters: z
    .array(z.string())
    .nullable()
    .describe('The clusters that the permissions apply to, or null for all.'),
}));
