import * as z from 'zod';
import { noParams, route } from '../http/routeDefinition.ts';
import { lazyObject } from '../schemas/lazyObject.ts';
import { stageQuerySchema } from './stageRoutes.ts';

/** Route definitions for the NetBox plugin's _Sync Now_ buttons. */

const objectKinds = [
  'cluster',
  'node',
  'vm',
  'storage',
  'backup',
  'snapshot',
  'task-history',
  'backup-routines',
] as const;
export type ObjectKind = (typeof objectKinds)[number];

const text = z.string().max(255).optional();

/** Identifies the Proxmox object. Other parameters from the plugin are ignored. */
const query = lazyObject(() => ({
  ...stageQuerySchema.shape,
  node_name: text,
  storage_name: text,
  vmid: z.coerce.number().int().min(1).optional(),
}));

function objectSyncRoute(kind: ObjectKind) {
  return route({
    method: 'GET',
    path: `/sync/individual/${kind}`,
    isPublic: false,
    permission: 'netbox_plugin',
    summary: `Syncs one object to NetBox (${kind})`,
    params: noParams,
    query,
    reply: z.object({
      object_type: z.string(),
      action: z.enum(['created', 'updated', 'unchanged']),
      proxmox_resource: z.record(z.string(), z.unknown()),
      netbox_object: z.unknown(),
      dry_run: z.boolean(),
      dependencies_synced: z.array(z.unknown()),
      error: z.string().nullable(),
    }),
  });
}

/** The routes behind the plugin's _Sync Now_ buttons, by object kind. */
export const objectSyncRoutes = Object.fromEntries(
  objectKinds.map((kind) => [kind, objectSyncRoute(kind)]),
) as Record<ObjectKind, ReturnType<typeof objectSyncRoute>>;
