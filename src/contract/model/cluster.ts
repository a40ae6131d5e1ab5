import * as z from 'zod';
import { lenientFlag, lenientNumber, lenientRows, lenientText, openEnum } from '../lenient.ts';
import { withOutputSchema } from '../outputSchemas.ts';
import { wireName } from '../wireNames.ts';
import { suppressionsSchema } from './acknowledgement.ts';
import { backupStatusSchema } from './backupStatus.ts';
import { cephSchema } from './ceph.ts';
import { failedBackupSchema } from './failedBackup.ts';
import { failedReplicationSchema } from './failedReplication.ts';
import { fleetErrorSchema } from './fleetError.ts';
import { healthChecksSchema } from './healthChecks.ts';
import { missingPrivilegeSchema } from './missingPrivilege.ts';
import {
  delayedReplicationSchema,
  disabledReplicationSchema,
  replicationTargetSchema,
} from './replication.ts';
import { type SectionName, sectionNames } from './sectionNames.ts';
import { thresholdsSchema } from './thresholds.ts';
import { unexpectedStopSchema } from './unexpectedStop.ts';
import { defaultThresholds } from './usageLevel.ts';

/** The cluster record, with its quorum, HA status, endpoints and data freshness. */

const nullableError = fleetErrorSchema.nullable().catch(null).default(null);

/** The quorum state at one endpoint. Endpoints that disagree indicate a network partition. */
export const quorumViewSchema = z.object({
  endpoint: z.string(),
  /** The node that responded at this endpoint. */
  node: lenientText,
  quorate: lenientFlag,
  atMs: lenientNumber,
  error: nullableError,
});
export type QuorumView = z.infer<typeof quorumViewSchema>;

/**
 * A cluster's quorum. `state` follows only the flag that Proxmox reports, and is never inferred from node counts. The
 * API does not report votes, so they are calculated from the configuration and membership (`approximate`), and are
 * `null` if an input is missing.
 */
export const quorumSchema = z.object({
  state: openEnum(['quorate', 'notQuorate', 'split', 'standalone']),
  /** Votes present now (nodes online and a connected quorum device). */
  votes: lenientNumber,
  /** Sum of all configured votes, quorum device included. */
  expectedVotes: lenientNumber,
  /** floor(expected / 2) + 1. */
  neededVotes: lenientNumber,
  /**
   * How many more nodes or devices can fail in the worst case. If quorum is lost, the number of missing votes,
   * negated.
   */
  margin: lenientNumber,
  /** True if the votes were calculated rather than reported. */
  approximate: z.boolean().catch(true).default(true),
  device: z
    .object({
      state: openEnum(['connected', 'notConnected', 'none']),
      votes: lenientNumber,
      algorithm: lenientText,
      host: lenientText,
      /** The state as Proxmox reports it. */
      rawState: lenientText,
    })
    .catch({ state: 'unknown', votes: null, algorithm: null, host: null, rawState: null }),
  /** The node that reported this state. */
  respondingNode: wireName('answeringNode', lenientText),
  /** The Proxmox API path that each value comes from, or `null` if it was not reported. */
  provenance: z
    .object({ quorate: lenientText, expectedVotes: lenientText, votes: lenientText, device: lenientText })
    .catch({ quorate: null, expectedVotes: null, votes: null, device: null }),
  /** The quorum state that each endpoint reported. */
  views: lenientRows(quorumViewSchema),
});
export type Quorum = z.infer<typeof quorumSchema>;

/** The CRM master row of `/cluster/ha/status/current`, parsed. */
export const haMasterSchema = z.object({
  node: lenientText,
  /**
   * `unresponsive`: the status is older than 30s. `clockDrift`: it is more than 2s in the future. `neverUsed`: there
   * is no master row yet.
   */
  state: openEnum(['active', 'idle', 'unresponsive', 'clockDrift', 'neverUsed'], {
    unresponsive: 'silent',
    neverUsed: 'never',
  }),
  /** The scheduler mode from the row's suffix, or `basic` if there is none. */
  scheduler: openEnum(['basic', 'static', 'dynamic']),
  timestampSeconds: wireName('timestampS', lenientNumber),
  rawStatus: lenientText,
});
export type HaMaster = z.infer<typeof haMasterSchema>;

/**
 * The fencing row (HA manager 5.1.3 and newer). `unsupported`: an older version that does not report it, which is not
 * the same as disarmed.
 */
export const haFencingSchema = z.object({
  state: openEnum(['armed', 'standby', 'disarming', 'disarmed', 'unsupported'], {
    unsupported: 'notOffered',
  }),
  resourceMode: openEnum(['freeze', 'ignore']).nullable().default(null),
  rawStatus: lenientText,
  /** When the aggregator first saw disarming or disarmed, epoch milliseconds. */
  sinceMs: lenientNumber,
  /** When HA was last seen armed before that. If `null`, it may have been disarmed for any length of time. */
  lastArmedMs: lenientNumber,
});
export type HaFencing = z.infer<typeof haFencingSchema>;

/**
 * The load state of one section of a cluster's data: `read` (loaded), `unsupported` (not available in this Proxmox
 * version), `movedToRules` (groups were migrated to rules), `failed`, or `notLoaded` (no result yet).
 */
export const sectionSchema = z.object({
  state: openEnum(['read', 'unsupported', 'movedToRules', 'failed', 'notLoaded'], {
    unsupported: 'notOffered',
    notLoaded: 'never',
  }),
  /** When it was last read successfully, epoch milliseconds. */
  readAtMs: lenientNumber,
  error: nullableError,
  /** Number of rows in the last response that could not be parsed. */
  droppedRows: z.number().catch(0).default(0),
});
export type Section = z.infer<typeof sectionSchema>;
export type { SectionName } from './sectionNames.ts';

const neverLoaded: Section = { state: 'notLoaded', readAtMs: null, error: null, droppedRows: 0 };

/** An endpoint of a cluster and the result of the last request to it. It never contains credentials. */
export const clusterEndpointSchema = z.object({
  /** The endpoint's stable ID, as used in selectors. */
  endpointId: z.number(),
  /** `https://host:port`. Other schemes are rejected, because the editor opens this URL. */
  url: z
    .string()
    .regex(/^https?:\/\/[^\s/?#@\\]+$/i)
    .refine((url) => url.length <= 300),
  /** The node at this endpoint, once known. */
  node: lenientText,
  state: openEnum(['responding', 'standby', 'failing', 'pending'], {
    responding: 'answering',
    pending: 'never',
  }),
  tls: openEnum(['verified', 'pinned', 'customCa', 'notVerified', 'plain']),
  error: nullableError,
});
export type ClusterEndpoint = z.infer<typeof clusterEndpointSchema>;

/** A Proxmox cluster (or standalone node) as the aggregator sees it. */
export const clusterSchema = z.object({
  /** `cluster:<key>`. */
  id: z.string(),
  /** The cluster's unique name in the aggregator's configuration. */
  key: z.string(),
  /** The name reported by Proxmox (the node name if standalone), or the key until it has been loaded. */
  name: z.string(),
  mode: openEnum(['cluster', 'standalone', 'undefined']),
  pveVersion: lenientText,
  pveMajor: lenientNumber,
  /** Corosync configuration version. */
  configVersion: lenientNumber,
  freshness: z
    .object({
      lastSuccessMs: lenientNumber,
      lastAttemptMs: lenientNumber,
      consecutiveFailures: z.number().catch(0).default(0),
      /** The current poll interval for this cluster, in milliseconds. */
      intervalMs: lenientNumber,
      error: nullableError,
    })
    .catch({
      lastSuccessMs: null,
      lastAttemptMs: null,
      consecutiveFailures: 0,
      intervalMs: null,
      error: null,
    }),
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
  ),
  quorum: quorumSchema,
  master: haMasterSchema,
  fencing: haFencingSchema,
  /**
   * Whether placement uses groups (Proxmox VE 8 and earlier), rules (Proxmox VE 9), both (during an upgrade) or
   * neither.
   */
  placementModel: openEnum(['groups', 'rules', 'both', 'none']),
  endpoints: lenientRows(clusterEndpointSchema),
  /** Another configured cluster that looks like the same Proxmox cluster. */
  duplicateOf: lenientText,
  /** SHA-256 fingerprint of the cluster CA, which identifies the cluster. */
  caFingerprint: wireName('authority', lenientText),
  /** The read privileges that the credential lacks, and the data that each one hides. `null` if unknown. */
  missingReadPrivileges: wireName(
    'missingRights',
    z.array(missingPrivilegeSchema).nullable().catch(null).default(null),
  ),
  /** The privileges that operations need and that the credential lacks on every path. Empty if unknown. */
  missingPrivileges: z.array(z.string()).catch([]).default([]),
  /** Backups that failed or had warnings. `null` until the task list has been loaded. */
  failedBackups: z.array(failedBackupSchema).nullable().catch(null).default(null),
  /** The backup jobs and the guests that they do not protect. `null` until they have been loaded. */
  backups: backupStatusSchema.nullable().catch(null).default(null),
  /** Unexpected stops: guests that stopped without a task that requested it. */
  unexpectedStops: wireName('unaskedStops', lenientRows(unexpectedStopSchema)),
  /** The stopped guests whose last start failed, with Proxmox's error. Omitted if there are none. */
  failedStarts: z
    .array(z.object({ vmid: z.number(), error: z.string() }))
    .optional()
    .catch(undefined),
  /** VMIDs of guests that have stopped, where the task list does not yet show whether the stop was requested. */
  unexplainedStops: z.array(z.number()).catch([]).default([]),
  /** Why the task list cannot be read; `null` if it can. */
  taskListError: nullableError,
  /** VMIDs of guests that should have started at boot and are off, although they were not stopped since. */
  missedStarts: z.array(z.number()).catch([]).default([]),
  /** Failing replication jobs. `null` until their status has been loaded. */
  failedReplications: z.array(failedReplicationSchema).nullable().catch(null).default(null),
  /** Stale, stalled and never completed replication jobs. `null` until their status has been loaded. */
  delayedReplications: z.array(delayedReplicationSchema).nullable().catch(null).default(null),
  /** Absent if no replication job is disabled. */
  disabledReplications: z.array(disabledReplicationSchema).optional().catch(undefined),
  /** The age of the copies on each target node. */
  replicationTargets: lenientRows(replicationTargetSchema),
  /** Why the replication jobs or their status could not be loaded. */
  replicationError: lenientText,
  /** The earliest expiry time of a node certificate, in epoch milliseconds. `null` if not reported. */
  certificateExpiryMs: wireName('certificateEndMs', lenientNumber),
  /** The node with that certificate. Servers without this field report the responding node's certificate. */
  certificateNode: lenientText,
  /** How many configurations of HA guests have been read. Present only while some are waiting for their first read. */
  configProgress: z.object({ loaded: z.number(), total: z.number() }).optional().catch(undefined),
  /** `null` if the cluster does not use Ceph. */
  ceph: cephSchema.nullable().catch(null).default(null),
  /** The unfinished rolling update. `position` is the number of its current node, from 1 to `total`. */
  rollingUpdate: z
    .object({ mode: z.string(), position: z.number(), total: z.number() })
    .optional()
    .catch(undefined),
  /** The node that a rolling update has taken out of service. */
  updatingNode: z.string().optional().catch(undefined),
  /** Present while a rolling update is paused, or has been waiting for a long time. */
  blockedRollingUpdate: z
    .object({
      runUuid: z.string(),
      node: z.string(),
      isPaused: z.boolean(),
      reason: z.string(),
      sinceMs: z.number(),
    })
    .optional()
    .catch(undefined),
  /** Absent if the server runs no background checks. */
  checks: healthChecksSchema.optional().catch(undefined),
  /** The alarm thresholds from the server's configuration. */
  thresholds: thresholdsSchema.catch(defaultThresholds).default(defaultThresholds),
  ...suppressionsSchema.shape,
});
export type Cluster = z.infer<typeof clusterSchema>;
