import * as z from 'zod';
import { lazyObject } from '../schemas/lazyObject.ts';
import { lenientFlag, lenientNumber, lenientRows, lenientText, openEnum } from '../schemas/lenient.ts';
import { withOutputSchema } from '../schemas/outputSchemas.ts';
import { wireName } from '../wireNames.ts';
import { suppressionsSchema } from './alarms/acknowledgement.ts';
import { fleetErrorSchema } from './fleetError.ts';
import { unexpectedStopSchema } from './guests/unexpectedStop.ts';
import { healthChecksSchema } from './healthChecks.ts';
import { missingPrivilegeSchema } from './missingPrivilege.ts';
import { type SectionName, sectionNames } from './sectionNames.ts';
import { backupStatusSchema } from './storage/backupStatus.ts';
import { cephSchema } from './storage/ceph.ts';
import { failedBackupSchema } from './storage/failedBackup.ts';
import { failedReplicationSchema } from './storage/failedReplication.ts';
import {
  delayedReplicationSchema,
  disabledReplicationSchema,
  replicationTargetSchema,
} from './storage/replication.ts';
import { clusterReplicationSchema } from './storage/replicationJob.ts';
import { thresholdsSchema } from './thresholds.ts';
import { unlistedObjectsSchema } from './unlistedObjects.ts';
import { defaultThresholds } from './usageLevel.ts';

/** The cluster record, with its quorum, HA status, endpoints and data freshness. */

const nullableError = fleetErrorSchema.nullable().catch(null).default(null);

/** The quorum state at one endpoint. Endpoints that disagree indicate a network partition. */
export const quorumViewSchema = lazyObject(() => ({
  endpoint: z.string().describe('The address of the endpoint.'),
  node: lenientText.describe('The node that responded at this endpoint.'),
  quorate: lenientFlag.describe('Whether it reported quorum.'),
  atMs: lenientNumber.describe('When it was read, in epoch milliseconds.'),
  error: nullableError,
}));
export type QuorumView = z.infer<typeof quorumViewSchema>;

/**
 * A cluster's quorum. `state` follows only the flag that Proxmox reports, and is never inferred from node counts. The
 * API does not report votes, so they are calculated from the configuration and membership (`approximate`), and are
 * `null` if an input is missing.
 */
export const quorumSchema = lazyObject(() => ({
  state: openEnum(['quorate', 'notQuorate', 'split', 'standalone']).describe(
    'The quorum that the nodes report. `split`: they disagree.',
  ),
  votes: lenientNumber.describe('Votes present now (nodes online and a connected quorum device).'),
  expectedVotes: lenientNumber.describe('Sum of all configured votes, quorum device included.'),
  neededVotes: lenientNumber.describe('floor(expected / 2) + 1.'),
  margin: lenientNumber.describe(
    'How many more nodes or devices can fail in the worst case. If quorum is lost, the number of missing votes, negated.',
  ),
  approximate: z
    .boolean()
    .catch(true)
    .default(true)
    .describe('True if the votes were calculated rather than reported.'),
  device: z
    .object({
      state: openEnum(['connected', 'notConnected', 'none']).describe('Whether the device is connected.'),
      votes: lenientNumber.describe('Its votes.'),
      algorithm: lenientText.describe('Its algorithm, such as `ffsplit`.'),
      host: lenientText.describe('The address of its server.'),
      rawState: lenientText.describe('The state as Proxmox reports it.'),
    })
    .catch({ state: 'unknown', votes: null, algorithm: null, host: null, rawState: null })
    .describe('The quorum device (QDevice).'),
  isCorosyncStopped: z
    .boolean()
    .optional()
    .catch(undefined)
    .describe(
      'Set if Corosync is not running on the responding node, which then has no information about the other members.',
    ),
  respondingNode: wireName('answeringNode', lenientText).describe('The node that reported this state.'),
  provenance: z
    .object({
      quorate: lenientText.describe('The source of the quorum flag.'),
      expectedVotes: lenientText.describe('The source of the expected votes.'),
      votes: lenientText.describe('The source of the current votes.'),
      device: lenientText.describe('The source of the device state.'),
    })
    .catch({ quorate: null, expectedVotes: null, votes: null, device: null })
    .describe('The Proxmox API path that each value comes from, or `null` if it was not reported.'),
  views: lenientRows(quorumViewSchema).describe('The quorum state that each endpoint reported.'),
}));
export type Quorum = z.infer<typeof quorumSchema>;

/** The CRM master row of `/cluster/ha/status/current`, parsed. */
export const haMasterSchema = lazyObject(() => ({
  node: lenientText,
  state: openEnum(['active', 'idle', 'unresponsive', 'clockDrift', 'neverUsed'], {
    unresponsive: 'silent',
    neverUsed: 'never',
  }).describe(
    '`silent`: the status is older than 30s. `clockDrift`: it is more than 2s in the future. `never`: there is no master row yet.',
  ),
  scheduler: openEnum(['basic', 'static', 'dynamic']).describe(
    "The scheduler mode from the row's suffix, or `basic` if there is none.",
  ),
  timestampSeconds: wireName('timestampS', lenientNumber).describe(
    'Its last status update, in epoch seconds.',
  ),
  rawStatus: lenientText.describe('The status text from Proxmox.'),
}));
export type HaMaster = z.infer<typeof haMasterSchema>;

/**
 * The fencing row (HA manager 5.1.3 and newer). `unsupported`: an older version that does not report it, which is not
 * the same as disarmed.
 */
export const haFencingSchema = lazyObject(() => ({
  state: openEnum(['armed', 'standby', 'disarming', 'disarmed', 'unsupported'], {
    unsupported: 'notOffered',
  }).describe('Whether HA is armed. `notOffered`: this version does not report it.'),
  resourceMode: openEnum(['freeze', 'ignore'])
    .nullable()
    .default(null)
    .describe('How resources are treated while HA is disarmed.'),
  rawStatus: lenientText.describe('The status text from Proxmox.'),
  sinceMs: lenientNumber.describe('When the aggregator first saw disarming or disarmed, epoch milliseconds.'),
  lastArmedMs: lenientNumber.describe(
    'When HA was last seen armed before that. If `null`, it may have been disarmed for any length of time.',
  ),
}));
export type HaFencing = z.infer<typeof haFencingSchema>;

/**
 * The load state of one section of a cluster's data: `read` (loaded), `unsupported` (not available in this Proxmox
 * version), `movedToRules` (groups were migrated to rules), `failed`, or `notLoaded` (no result yet).
 */
export const sectionSchema = lazyObject(() => ({
  state: openEnum(['read', 'unsupported', 'movedToRules', 'failed', 'notLoaded'], {
    unsupported: 'notOffered',
    notLoaded: 'never',
  }).describe('The result of the last read. A failed section keeps its old data.'),
  readAtMs: lenientNumber.describe('When it was last read successfully, epoch milliseconds.'),
  error: nullableError,
  droppedRows: z
    .number()
    .catch(0)
    .default(0)
    .describe('Number of rows in the last response that could not be parsed.'),
}));
export type Section = z.infer<typeof sectionSchema>;
export type { SectionName } from './sectionNames.ts';

const neverLoaded: Section = { state: 'notLoaded', readAtMs: null, error: null, droppedRows: 0 };

/** An endpoint of a cluster and the result of the last request to it. It never contains credentials. */
export const clusterEndpointSchema = lazyObject(() => ({
  endpointId: z.number().describe("The endpoint's stable ID, as used in selectors."),
  url: z
    .string()
    .regex(/^https?:\/\/[^\s/?#@\\]+$/i)
    .refine((url) => url.length <= 300)
    .describe('`https://host:port`. Other schemes are rejected, because the editor opens this URL.'),
  node: lenientText.describe('The node at this endpoint, once known.'),
  state: openEnum(['responding', 'standby', 'failing', 'pending'], {
    responding: 'answering',
    pending: 'never',
  }).describe('The result of the last request.'),
  tls: openEnum(['verified', 'pinned', 'customCa', 'notVerified', 'plain']).describe(
    'How its certificate is verified.',
  ),
  error: nullableError,
}));
export type ClusterEndpoint = z.infer<typeof clusterEndpointSchema>;

/** A Proxmox cluster (or standalone node) as the aggregator sees it. */
export const clusterSchema = lazyObject(() => ({
  id: z.string().describe('`cluster:<key>`.'),
  key: z.string().describe("The cluster's unique name in the aggregator's configuration."),
  name: z
    .string()
    .describe(
      'The name reported by Proxmox (the node name if standalone), or the key until it has been loaded.',
    ),
  mode: openEnum(['cluster', 'standalone', 'undefined']).describe(
    'Whether it is a cluster or a single host.',
  ),
  pveVersion: lenientText.describe('The Proxmox VE version.'),
  pveMajor: lenientNumber.describe('Its major version.'),
  configVersion: lenientNumber.describe('Corosync configuration version.'),
  freshness: z
    .object({
      lastSuccessMs: lenientNumber.describe('The last successful poll, in epoch milliseconds.'),
      lastAttemptMs: lenientNumber.describe('The last attempted poll, in epoch milliseconds.'),
      consecutiveFailures: z
        .number()
        .catch(0)
        .default(0)
        .describe('The number of failed polls since the last success.'),
      intervalMs: lenientNumber.describe('The current poll interval for this cluster, in milliseconds.'),
      error: nullableError,
    })
    .catch({
      lastSuccessMs: null,
      lastAttemptMs: null,
      consecutiveFailures: 0,
      intervalMs: null,
      error: null,
    })
    .describe('How current the data is.'),
  sections: withOutputSchema(
    z
      .partialRecord(z.enum(sectionNames), sectionSchema)
      .catch({})
      .transform(
        (sections) =>
          Object.fromEntries(sectionNames.map((name) => [name, sections[name] ?? neverLoaded])) as Record<
            SectionName,
            Section
          >,
      ),
    z.record(z.enum(sectionNames), sectionSchema),
  ).describe('The load state of each list.'),
  quorum: quorumSchema.describe('The quorum state and votes.'),
  master: haMasterSchema.describe('The HA manager (CRM).'),
  fencing: haFencingSchema.describe('The arming state of HA.'),
  placementModel: openEnum(['groups', 'rules', 'both', 'none']).describe(
    'Whether placement uses groups (Proxmox VE 8 and earlier), rules (Proxmox VE 9), both (during an upgrade) or neither.',
  ),
  endpoints: lenientRows(clusterEndpointSchema).describe('The addresses through which the cluster is read.'),
  duplicateOf: lenientText.describe('Another configured cluster that looks like the same Proxmox cluster.'),
  caFingerprint: wireName('authority', lenientText).describe(
    'SHA-256 fingerprint of the cluster CA, which identifies the cluster.',
  ),
  installationId: z
    .string()
    .optional()
    .catch(undefined)
    .describe("Proxmox's own ID of the cluster or single host, since version 9.3."),
  missingReadPrivileges: wireName(
    'missingRights',
    z.array(missingPrivilegeSchema).nullable().catch(null).default(null),
  ).describe(
    'The read privileges that the credential lacks, and the data that each one hides. `null` if unknown.',
  ),
  onlyMyGuests: z
    .boolean()
    .optional()
    .catch(undefined)
    .describe(
      'Whether only the guests of a limited token are monitored. The cluster then has no other records, and its quorum is unknown.',
    ),
  unreadGuestCount: z
    .number()
    .optional()
    .catch(undefined)
    .describe(
      'How many guests were seen earlier and have no record now, as after a restart during an outage. Templates are not counted. Absent if there are none.',
    ),
  unlisted: unlistedObjectsSchema
    .optional()
    .catch(undefined)
    .describe(
      'The guests and storages that were listed before and are not known to be deleted. Absent if there are none.',
    ),
  missingPrivileges: z
    .array(z.string())
    .catch([])
    .default([])
    .describe(
      'The privileges that operations need and that the credential lacks on every path. Empty if unknown.',
    ),
  missingOptionalPrivileges: z
    .array(z.string())
    .optional()
    .catch(undefined)
    .describe('Like `missingPrivileges`, for those that only full access has. Absent if there are none.'),
  failedBackups: z
    .array(failedBackupSchema)
    .nullable()
    .catch(null)
    .default(null)
    .describe('Backups that failed or had warnings. `null` until the task list has been loaded.'),
  backups: backupStatusSchema
    .nullable()
    .catch(null)
    .default(null)
    .describe('The backup jobs and the guests that they do not protect. `null` until they have been loaded.'),
  unexpectedStops: wireName('unaskedStops', lenientRows(unexpectedStopSchema)).describe(
    'Unexpected stops: guests that stopped without a task that requested it.',
  ),
  failedStarts: z
    .array(
      z.object({
        vmid: z.number(),
        error: z.string(),
        isDown: z
          .boolean()
          .optional()
          .describe('Set if the guest should be running, because that start is the last request for it.'),
      }),
    )
    .optional()
    .catch(undefined)
    .describe("The stopped guests whose last start failed, with Proxmox's error. Omitted if there are none."),
  unexplainedStops: z
    .array(z.number())
    .catch([])
    .default([])
    .describe(
      'VMIDs of guests that have stopped, where the task list does not yet show whether the stop was requested.',
    ),
  taskListError: nullableError.describe('Why the task list cannot be read; `null` if it can.'),
  missedStarts: z
    .array(z.number())
    .catch([])
    .default([])
    .describe(
      'VMIDs of guests that should have started at boot and are off, although they were not stopped since.',
    ),
  replication: clusterReplicationSchema
    .optional()
    .catch(undefined)
    .describe(
      'All replication jobs, from which the next four lists are derived. Absent until they have been loaded.',
    ),
  failedReplications: z
    .array(failedReplicationSchema)
    .nullable()
    .catch(null)
    .default(null)
    .describe('Failing replication jobs. `null` until their status has been loaded.'),
  delayedReplications: z
    .array(delayedReplicationSchema)
    .nullable()
    .catch(null)
    .default(null)
    .describe(
      'Stale, stalled and never completed replication jobs. `null` until their status has been loaded.',
    ),
  disabledReplications: z
    .array(disabledReplicationSchema)
    .optional()
    .catch(undefined)
    .describe('Absent if no replication job is disabled.'),
  replicationTargets: lenientRows(replicationTargetSchema).describe(
    'The age of the copies on each target node.',
  ),
  replicationError: lenientText.describe('Why the replication jobs or their status could not be loaded.'),
  certificateExpiryMs: wireName('certificateEndMs', lenientNumber).describe(
    'The earliest expiry time of a node certificate, in epoch milliseconds. One that is overdue for renewal comes first. `null` if not reported.',
  ),
  certificateLifetimeMs: z
    .number()
    .optional()
    .catch(undefined)
    .describe('The whole time for which that certificate is valid.'),
  certificateNode: lenientText.describe(
    "The node with that certificate. Servers without this field report the responding node's certificate.",
  ),
  isCertificateCustom: z
    .boolean()
    .optional()
    .catch(undefined)
    .describe('Present if that certificate was uploaded, or ordered through ACME.'),
  unreadCertificates: z
    .array(z.string())
    .optional()
    .catch(undefined)
    .describe('The nodes whose certificate could not be read, if any.'),
  configProgress: z
    .object({
      loaded: z.number().describe('The number read so far.'),
      total: z.number().describe('The number to read.'),
    })
    .optional()
    .catch(undefined)
    .describe(
      'How many configurations of HA guests have been read. Present only while some are waiting for their first read.',
    ),
  ceph: cephSchema.nullable().catch(null).default(null).describe('`null` if the cluster does not use Ceph.'),
  fillingStorages: z
    .array(z.string())
    .optional()
    .catch(undefined)
    .describe('The IDs of the items of `/fleet/attention` for storages that will be full within 30 days.'),
  isForecastPending: z
    .boolean()
    .optional()
    .catch(undefined)
    .describe('`true` until the first read of the storage forecasts has succeeded or failed.'),
  rollingUpdate: z
    .object({
      mode: z.string().describe('`update` or `reboot`.'),
      position: z.number().describe('The number of the current node.'),
      total: z.number().describe('The number of nodes in the run.'),
    })
    .optional()
    .catch(undefined)
    .describe(
      'The unfinished rolling update. `position` is the number of its current node, from 1 to `total`.',
    ),
  updatingNode: z
    .string()
    .optional()
    .catch(undefined)
    .describe('The node that a rolling update has taken out of service.'),
  blockedRollingUpdate: z
    .object({
      runUuid: z.string().describe('The ID of the run.'),
      node: z.string(),
      isPaused: z.boolean().describe('`false` if the run is only waiting.'),
      reason: z.string().describe('Why it does not continue.'),
      sinceMs: z.number().describe('When it stopped, in epoch milliseconds.'),
    })
    .optional()
    .catch(undefined)
    .describe('Present while a rolling update is paused, or has been waiting for a long time.'),
  checks: healthChecksSchema
    .optional()
    .catch(undefined)
    .describe('Absent if the server runs no background checks.'),
  thresholds: thresholdsSchema
    .catch(defaultThresholds)
    .default(defaultThresholds)
    .describe("The alarm thresholds from the server's configuration."),
  ...suppressionsSchema.shape,
}));
export type Cluster = z.infer<typeof clusterSchema>;
