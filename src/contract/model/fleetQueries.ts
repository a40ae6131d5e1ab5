import * as z from 'zod';
import { lazyObject } from '../schemas/lazyObject.ts';
import { lenientNumber, lenientText, openEnum } from '../schemas/lenient.ts';
import { tones } from '../stateView.ts';
import { effectiveStates } from './guests/effectiveState.ts';
import { guestSchema } from './guests/guest.ts';
import { clusterNodeSchema } from './node.ts';
import { backupAvailabilitySchema } from './storage/backupAvailability.ts';
import { clusterStorageSchema } from './storage/storage.ts';

/** The results of queries about the effective state of the fleet. */

const displayedStateFields = {
  code: z.string().describe('A stable code for `label`.'),
  label: z.string().describe('The state as the pages show it.'),
  explanation: z.string().describe('Why it has this state.'),
  nextStep: lenientText.describe('What to do about it.'),
};

export const guestStateSchema = guestSchema
  .pick({
    cluster: true,
    vmid: true,
    kind: true,
    name: true,
    node: true,
    tags: true,
    isCopyInUse: true,
    pool: true,
    haManaged: true,
  })
  .extend({
    addresses: z
      .array(z.string())
      .nullish()
      .catch(null)
      .describe(
        'On request, the IP addresses without prefix length, IPv4 first. `null` if they have not been read.',
      ),
    usage: guestSchema
      .pick({ cpuRatio: true, memoryBytes: true, maxMemoryBytes: true })
      .optional()
      .catch(undefined)
      .describe('On request, what a running guest uses.'),
    storageServers: z
      .array(z.number())
      .optional()
      .catch(undefined)
      .describe('The guests that serve the storages of its disks. Omitted if none is known.'),
    state: z.enum(effectiveStates).catch('unknown').describe('What the guest is really doing.'),
    reportedStatus: lenientText.describe('The status that Proxmox reports, which can be minutes old.'),
    ...displayedStateFields,
    backup: backupAvailabilitySchema.describe('Whether the guest has a backup that can be restored.'),
  });
export type GuestState = z.infer<typeof guestStateSchema>;

export const dataStatusSchema = lazyObject(() => ({
  cluster: z.string().describe('The key of the cluster.'),
  ageMs: lenientNumber.describe('The age of its guest list; `null` if it was never read.'),
  error: lenientText.describe('Why its data is old or incomplete; `null` if it is current.'),
  onlyMyGuests: z
    .boolean()
    .optional()
    .catch(undefined)
    .describe('`true` if its nodes, storages and backups are not monitored.'),
}));
export type DataStatus = z.infer<typeof dataStatusSchema>;

export const guestQuerySchema = lazyObject(() => ({
  guests: z.array(guestStateSchema).describe('The matching guests, by cluster and VMID.'),
  total: z.number().describe('The number of matches, including those beyond the limit.'),
  undecided: z.number().describe('The number of other guests that may match, but whose data is missing.'),
  clusters: z.array(dataStatusSchema).describe('The clusters that were searched.'),
}));
export type GuestQueryResult = z.infer<typeof guestQuerySchema>;

const tone = z.enum(tones).catch('unknown').describe('`fail` and `warn` are problems.');
const searchedClusters = z.array(dataStatusSchema).describe('The clusters that were searched.');

export const nodeStatesSchema = lazyObject(() => ({
  nodes: z
    .array(
      clusterNodeSchema
        .pick({
          cluster: true,
          name: true,
          cpuRatio: true,
          maxCpu: true,
          memoryBytes: true,
          maxMemoryBytes: true,
        })
        .extend({
          tone,
          ...displayedStateFields,
          uptimeSeconds: lenientNumber.describe('The time since it booted.'),
          guestCount: z.number().describe('The number of its guests, without templates.'),
        }),
    )
    .describe('The nodes, worst state first.'),
  clusters: searchedClusters,
}));
export type NodeStates = z.infer<typeof nodeStatesSchema>;

export const storageStatesSchema = lazyObject(() => ({
  storages: z
    .array(
      clusterStorageSchema
        .pick({ cluster: true, name: true, node: true, type: true, usedRatio: true, maxBytes: true })
        .extend({ tone, ...displayedStateFields }),
    )
    .describe('The storages: problems first, and then the fullest.'),
  clusters: searchedClusters,
}));
export type StorageStates = z.infer<typeof storageStatesSchema>;

export const nodeStopCheckSchema = lazyObject(() => ({
  verdict: z
    .enum(['safe', 'unsafe', 'unknown'])
    .catch('unknown')
    .describe('Only `safe` allows the shutdown.'),
  reasons: z.array(z.string()).describe('Why it is not safe, or unknown.'),
}));
/** Whether a node can be powered off now. */
export type NodeStopCheck = z.infer<typeof nodeStopCheckSchema>;

const count = z.number();

const clusterHealthSchema = openEnum(['critical', 'warning', 'planned', 'loading', 'needsAttention', 'ok']);
export type ClusterHealth = z.infer<typeof clusterHealthSchema>;

const backupCountsSchema = lazyObject(() => ({
  total: count.describe('All guests except templates and the copies from test restores.'),
  ok: count.describe('Backed up.'),
  missing: count.describe('Without a usable backup.'),
  atRisk: count.describe('With a usable backup, but in need of attention.'),
  awaitingFirst: count.describe('New, and awaiting the first backup.'),
  unknown: count.describe('Not read yet, or not readable now.'),
}));
export type BackupCounts = z.infer<typeof backupCountsSchema>;

export const clusterSummarySchema = dataStatusSchema.extend({
  health: clusterHealthSchema
    .optional()
    .describe(
      'The overall state, from its alarms and the age of its data. `needsAttention` means that its only warnings are advisories, such as a missing backup or a filling storage. It is `loading` instead of `ok` until these have been read. Absent on older servers.',
    ),
  backups: backupCountsSchema
    .optional()
    .describe('The number of guests with each backup result. Absent on older servers.'),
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
  partlyChecked: z
    .string()
    .optional()
    .catch(undefined)
    .describe('Which checks have failed and why, if `health` is `unknown` for that reason.'),
  attention: z.string().optional().catch(undefined).describe('Why `health` is `needsAttention`.'),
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
