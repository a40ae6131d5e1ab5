import * as z from 'zod';
import { lazyObject } from '../../schemas/lazyObject.ts';
import { lenientNumber, lenientRows, lenientText, openEnum } from '../../schemas/lenient.ts';
import { certificateSchema } from '../fleetError.ts';

/** A Proxmox Backup Server with its datastores and jobs. Times are epoch milliseconds. */

export const backupServerJobSchema = lazyObject(() => ({
  id: z
    .string()
    .describe('The ID of the job, the datastore for a garbage collection, or the group for a host.'),
  type: openEnum(['sync', 'verify', 'prune', 'gc', 'tape', 'host']).describe(
    '`host`: the backups of a host, which are listed only while they have a problem.',
  ),
  datastore: z.string(),
  schedule: lenientText,
  state: openEnum([
    'failed',
    'behind',
    'overdue',
    'warnings',
    'waiting',
    'running',
    'notRun',
    'ok',
    'disabled',
  ]).describe(
    '`behind`: backups lack their copy, whatever the job reports. `waiting`: a datastore or server that it needs is off. `unknown`: the ends of a sync could not be compared.',
  ),
  result: lenientText.describe('The result of the last run, as the server reports it.'),
  lastRunMs: lenientNumber.describe('When the last run ended.'),
  lastSuccessMs: z.number().optional().catch(undefined).describe('When the last known successful run ended.'),
  nextRunMs: lenientNumber,
  hangingSinceMs: z
    .number()
    .optional()
    .catch(undefined)
    .describe('When the current run started, if it has lasted too long.'),
  route: lenientText.describe('For a sync, its source and target.'),
  behindGroups: z
    .array(z.string())
    .catch([])
    .describe('The groups, such as `site-a/vm/100`, whose backups a sync has not copied.'),
}));
export type BackupServerJob = z.infer<typeof backupServerJobSchema>;

export const datastoreSchema = lazyObject(() => ({
  name: z.string(),
  state: openEnum(['ok', 'readOnly', 'maintenance', 'unplugged', 'failed']),
  reason: lenientText.describe('Why it cannot be read.'),
  usedRatio: lenientNumber.describe('The usage of its file system from 0 to 1. `null` for S3.'),
  cacheUsedRatio: z
    .number()
    .optional()
    .catch(undefined)
    .describe('The usage of the local cache of an S3 datastore from 0 to 1.'),
  usageLevel: z
    .enum(['warning', 'critical'])
    .nullable()
    .catch(null)
    .describe('The threshold that it has reached.'),
  totalBytes: lenientNumber,
  fullAtMs: lenientNumber.describe('When it is expected to be full.'),
  listedAtMs: lenientNumber.describe('When its backups were last listed.'),
  snapshotCount: lenientNumber,
  damagedGroups: z.array(z.string()).catch([]).describe('The groups with a backup that failed verification.'),
}));
export type Datastore = z.infer<typeof datastoreSchema>;

export const backupServerSchema = lazyObject(() => ({
  name: z.string(),
  url: z.string(),
  version: lenientText,
  state: openEnum(['ok', 'pending', 'off', 'unreachable', 'tokenRejected']).describe(
    '`off`: it does not respond, which its configuration allows.',
  ),
  error: lenientText,
  certificate: certificateSchema
    .optional()
    .catch(undefined)
    .describe('Its certificate, if that was refused.'),
  readAtMs: lenientNumber.describe('When it last responded. The rest is the state at that time.'),
  notChecked: z.array(z.string()).catch([]).describe('What could not be read, as one sentence each.'),
  expiringCredentials: z
    .array(
      z.object({
        id: z.string().describe('The ID of the token or user.'),
        expiresMs: z.number().describe('When it expires, in epoch milliseconds.'),
      }),
    )
    .optional()
    .catch(undefined)
    .describe("The aggregator's token and its user, if they expire within 14 days."),
  isLimited: z
    .boolean()
    .optional()
    .catch(undefined)
    .describe('Whether the token has always been limited, but can list the backups of its clusters.'),
  clusters: z.array(z.string()).catch([]).describe('The clusters whose backups it keeps.'),
  datastores: lenientRows(datastoreSchema),
  jobs: lenientRows(backupServerJobSchema).describe('Empty for a caller that is limited to clusters.'),
}));
export type BackupServer = z.infer<typeof backupServerSchema>;

/** Body of `GET /fleet/backup-servers`. */
export const backupServersSchema = z.object({
  serverTimeMs: z.number(),
  servers: lenientRows(backupServerSchema),
});
export type BackupServers = z.infer<typeof backupServersSchema>;
