import * as z from 'zod';
import { sharedAcknowledgementSchema } from './model/acknowledgement.ts';
import { noQuery, route, segment, vmid } from './routes.ts';

const alarm = z.string().min(1).max(600);

/** Routes for acknowledging alarms. They change nothing in Proxmox, so the `view` permission is enough. */
export const acknowledgementRoutes = {
  acknowledge: route({
    method: 'POST',
    path: '/fleet/clusters/{cluster}/acknowledgements',
    keyless: false,
    scope: 'cluster',
    summary: "Acknowledges an alarm for all clients, on behalf of the key's actor",
    params: z.strictObject({ cluster: segment }),
    query: noQuery,
    body: z.strictObject({ alarm, guests: z.array(vmid).max(10_000) }),
    reply: sharedAcknowledgementSchema,
  }),
  endAcknowledgement: route({
    method: 'POST',
    path: '/fleet/clusters/{cluster}/acknowledgements/end',
    keyless: false,
    scope: 'cluster',
    summary: 'Removes the acknowledgment of a cleared alarm, if it was made at the given time',
    params: z.strictObject({ cluster: segment }),
    query: noQuery,
    body: z.strictObject({ alarm, atMs: z.number().int().min(0) }),
    reply: z.object({ ended: z.boolean() }),
  }),
} as const;
