import * as z from 'zod';
import { noQuery, route, vmid } from '../http/routeDefinition.ts';
import { lazyObject } from '../schemas/lazyObject.ts';
import { lenientNumber, lenientText } from '../schemas/lenient.ts';
import { guestPermission } from './guest/guestOperationDeclaration.ts';
import { guestOperationNames } from './guest/guestOperations.ts';

/** Route definitions for the proxbox-api-compatible guest operations. */

const permissions = [guestPermission] as const;

/** Reply to an operation in proxbox-api's format. `task_upid`, `sse_url` and `target` are set only for a migration. */
export const dispatchedOperationSchema = lazyObject(() => ({
  /** The name of the operation. */
  verb: z.string(),
  vmid: z.number(),
  vm_type: z.string(),
  endpoint_id: lenientNumber,
  /** `ok`, `already_running`, `already_stopped`, `already_on_target_node`. */
  result: z.string(),
  proxmox_task_upid: lenientText,
  /** URL of the run that performs the operation. */
  journal_entry_url: lenientText,
  dispatched_at: z.string(),
  task_upid: lenientText,
  sse_url: lenientText,
  target: lenientText,
}));
export type DispatchedOperation = z.infer<typeof dispatchedOperationSchema>;

const routesFor = (kind: 'qemu' | 'lxc') => ({
  operation: route({
    method: 'POST',
    path: `/proxmox/${kind}/{vmid}/{verb}`,
    isPublic: false,
    scope: 'filtered',
    summary:
      'Runs an operation on a guest and returns once Proxmox has accepted it. Requests with the same Idempotency-Key are deduplicated for 60s',
    params: z.strictObject({ vmid, verb: z.enum(guestOperationNames) }),
    query: z.strictObject({
      endpoint_id: z.coerce.number().int().min(1).optional(),
      cluster: z.string().min(1).max(63).optional(),
    }),
    /** The operation's options. `online` is accepted but ignored, because it is derived from the guest's state. */
    body: z.record(z.string(), z.unknown()).optional(),
    oneOf: permissions,
    statuses: [200, 202],
    reply: dispatchedOperationSchema,
  }),
  migrationStream: route({
    method: 'GET',
    path: `/proxmox/${kind}/{vmid}/migrate/{upid}/stream`,
    isPublic: false,
    scope: 'filtered',
    summary: 'Streams the progress of a migration as server-sent events',
    params: z.strictObject({ vmid, upid: z.string().min(1).max(255) }),
    query: noQuery,
    mediaTypes: ['text/event-stream'],
    reply: z.unknown(),
  }),
  cancelMigration: route({
    method: 'DELETE',
    path: `/proxmox/${kind}/{vmid}/migrate/{upid}`,
    isPublic: false,
    scope: 'filtered',
    summary: 'Tries to cancel a migration, leaving the guest on its source node',
    params: z.strictObject({ vmid, upid: z.string().min(1).max(255) }),
    query: noQuery,
    oneOf: ['operate_guests', 'admin'],
    permissionRule:
      'Requires admin, or every permission that the steps of the run require. The actor who started the run needs neither.',
    reply: z.object({ cancelled: z.boolean() }),
  }),
});

/** proxbox-api's operation routes, for one guest at a time. The extension uses `POST /operate` instead. */
export const compatOperationRoutes = { qemu: routesFor('qemu'), lxc: routesFor('lxc') } as const;
