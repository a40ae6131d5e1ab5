import * as z from 'zod';
import { lenientNumber, lenientText } from '../lenient.ts';
import { effectiveStates } from './guests/effectiveState.ts';
import { guestSchema } from './guests/guest.ts';
import { backupAvailabilitySchema } from './storage/backupAvailability.ts';

/** The results of queries about the effective state of the fleet. */

export const guestStateSchema = guestSchema
  .pick({
    cluster: true,
    vmid: true,
    kind: true,
    name: true,
    node: true,
    tags: true,
    pool: true,
    haManaged: true,
  })
  .extend({
    state: z.enum(effectiveStates).catch('unknown').describe('What the guest is really doing.'),
    reportedStatus: lenientText.describe('The status that Proxmox reports, which can be minutes old.'),
    code: z.string().describe('A stable code for `label`.'),
    label: z.string().describe('The state as the pages show it.'),
    explanation: z.string().describe('Why the guest has this state.'),
    nextStep: lenientText.describe('What to do about it.'),
    backup: backupAvailabilitySchema.describe('Whether the guest has a backup that can be restored.'),
  });
export type GuestState = z.infer<typeof guestStateSchema>;

export const dataStatusSchema = z.object({
  cluster: z.string().describe('The key of the cluster.'),
  ageMs: lenientNumber.describe('The age of its guest list; `null` if it was never read.'),
  error: lenientText.describe('Why its data is old or incomplete; `null` if it is current.'),
});
export type DataStatus = z.infer<typeof dataStatusSchema>;

export const guestQuerySchema = z.object({
  guests: z.array(guestStateSchema).describe('The matching guests, by cluster and VMID.'),
  total: z.number().describe('The number of matches, including those beyond the limit.'),
  undecided: z.number().describe('The number of other guests that may match, but whose data is missing.'),
  clusters: z.array(dataStatusSchema).describe('The clusters that were searched.'),
});
export type GuestQueryResult = z.infer<typeof guestQuerySchema>;

const count = z.number();

export const clusterSummarySchema = dataStatusSchema.extend({
  guests: z
    .object({
      running: count.describe('Running normally.'),
      frozen: count.describe('Running, but without storage I/O.'),
      down: count.describe('Should be running, and are not.'),
      stopped: count.describe('Not running, and not expected to.'),
      paused: count.describe('Paused or suspended.'),
      unknown: count.describe('The data is missing, old or inconclusive.'),
      template: count.describe('Templates.'),
    })
    .describe('The number of guests in each effective state.'),
  nodes: z
    .object({
      total: count.describe('The number of nodes.'),
      offline: z.array(z.string()).describe('The names of the offline nodes.'),
    })
    .nullable()
    .describe('The nodes; `null` while the data is old.'),
  nodeNames: z.array(z.string()).catch([]).describe('The names of its nodes, as they were last reported.'),
  headline: lenientText.describe('The summary of the most urgent alarm that needs attention.'),
  failureTolerance: z
    .object({
      code: z.string().describe('A stable code for the result.'),
      label: z.string().describe('The result as the pages show it.'),
      explanation: z.string().describe('The reason for the result.'),
    })
    .nullable()
    .describe('What the failure of one node would do; `null` until computed, and for a single host.'),
});
export type ClusterSummary = z.infer<typeof clusterSummarySchema>;
