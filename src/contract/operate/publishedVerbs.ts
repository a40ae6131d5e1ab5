import * as z from 'zod';
import { lenientNumber, lenientText } from '../lenient.ts';
import { noQuery, route, vmid } from '../routes.ts';
import { guestPermission } from './guest/guestVerb.ts';
import { guestVerbNames } from './guest/guestVerbs.ts';

const permissions = [guestPermission] as const;

/** Answer to a verb as proxbox-api publishes it; `task_upid`, `sse_url` and what follows come with a migration only. */
export const dispatchedVerbSchema = z.object({
  verb: z.string(),
  vmid: z.number(),
  vm_type: z.string(),
  endpoint_id: lenientNumber,
  /** `ok`, `already_running`, `already_stopped`, `already_on_target_node`. */
  result: z.string(),
  proxmox_task_upid: lenientText,
  /** Where the run of this verb is read. */
  journal_entry_url: lenientText,
  dispatched_at: z.string(),
  task_upid: lenientText,
  sse_url: lenientText,
  target: lenientText,
});
export type DispatchedVerb = z.infer<typeof dispatchedVerbSchema>;

const routesOf = (kind: 'qemu' | 'lxc') => ({
  verb: route({
    method: 'POST',
    path: `/proxmox/${kind}/{vmid}/{verb}`,
    keyless: false,
    summary:
      'Does something to a guest; answers once Proxmox took it. An Idempotency-Key makes it once in 60 s',
    params: z.strictObject({ vmid, verb: z.enum(guestVerbNames) }),
    query: z.strictObject({
      endpoint_id: z.coerce.number().int().min(1).optional(),
      cluster: z.string().min(1).max(63).optional(),
    }),
    /** What the verb takes; `online` is accepted and ignored, because the guest tells whether it runs. */
    body: z.record(z.string(), z.unknown()).optional(),
    oneOf: permissions,
    statuses: [200, 202],
    reply: dispatchedVerbSchema,
  }),
  migrationStream: route({
    method: 'GET',
    path: `/proxmox/${kind}/{vmid}/migrate/{upid}/stream`,
    keyless: false,
    summary: 'Server-sent events of a migration',
    params: z.strictObject({ vmid, upid: z.string().min(1).max(255) }),
    query: noQuery,
    mediaTypes: ['text/event-stream'],
    reply: z.unknown(),
  }),
  cancelMigration: route({
    method: 'DELETE',
    path: `/proxmox/${kind}/{vmid}/migrate/{upid}`,
    keyless: false,
    summary: 'Tries to end a migration; the guest stays where it was',
    params: z.strictObject({ vmid, upid: z.string().min(1).max(255) }),
    query: noQuery,
    oneOf: ['operate_guests', 'admin'],
    permissionRule:
      'Needs admin, or every permission that the steps of its run need. The actor who started the run needs neither.',
    reply: z.object({ cancelled: z.boolean() }),
  }),
});

/** Verbs in the published form, one guest at a time. The console itself uses `POST /operate`. */
export const publishedVerbRoutes = { qemu: routesOf('qemu'), lxc: routesOf('lxc') } as const;
