import * as z from 'zod';
import { lazyObject } from '../../schemas/lazyObject.ts';
import { lenientFlag, lenientNumber, lenientRows, lenientText, openEnum } from '../../schemas/lenient.ts';
import { wireName } from '../../wireNames.ts';
import { fleetErrorSchema } from '../fleetError.ts';
import { backupVerdictSchema, unprovenSchema } from '../storage/backupAvailability.ts';
import { guestCoverageSchema } from '../storage/backupCoverage.ts';
import { delayedReplicationSchema, replicaSchema } from '../storage/replication.ts';

/** A guest's addresses, guest agent state, replication jobs and backups. */

const nullableError = fleetErrorSchema.nullable().catch(null).default(null);

/** A network interface of a guest. */
export const guestNicSchema = lazyObject(() => ({
  /** `net0` for a VM's network device, and otherwise the interface name inside the guest. */
  name: z.string(),
  mac: lenientText,
  /** Addresses with prefix length, from the guest or its static configuration. `null` if none are reported. */
  addresses: z.array(z.string()).nullable().catch(null),
}));
export type GuestNic = z.infer<typeof guestNicSchema>;

/** A backup on a storage. */
export const guestBackupSchema = lazyObject(() => ({
  volume: z.string().optional().catch(undefined).describe('The volume ID. Omitted by older servers.'),
  storage: z.string(),
  /** Epoch seconds. */
  takenAtSeconds: wireName('takenS', lenientNumber),
  sizeBytes: lenientNumber,
  /** The backup server's verification result (`ok`, `failed`), or `null` if the backup was not verified. */
  verification: lenientText,
  /** Omitted by older servers. */
  verdict: backupVerdictSchema.optional(),
  unproven: unprovenSchema,
  hasFormerVmid: z
    .boolean()
    .optional()
    .catch(undefined)
    .describe(
      'Set if it was made under an earlier VMID of the guest, so that it cannot overwrite the guest.',
    ),
}));

/** A guest's replication job and its status. Times are epoch seconds. */
export const guestReplicationSchema = lazyObject(() => ({
  /** `105-0`. */
  id: z.string(),
  target: z.string(),
  schedule: lenientText,
  /** Whether the job is disabled. */
  isDisabled: wireName('isOff', z.boolean().catch(false)),
  lastSyncSeconds: wireName('lastSyncS', lenientNumber),
  nextSyncSeconds: wireName('nextSyncS', lenientNumber),
  /** The number of consecutive failures. */
  failures: lenientNumber,
  /** The error of the latest failure. */
  error: lenientText,
  cause: replicaSchema.shape.cause,
  missingVolumes: replicaSchema.shape.missingVolumes,
  /** Why the copy is not current although the job has not failed. Omitted by older servers. */
  problem: delayedReplicationSchema.shape.problem.nullable().optional(),
}));
export type GuestReplication = z.infer<typeof guestReplicationSchema>;

/**
 * Body of `GET /fleet/clusters/{cluster}/guests/{vmid}/facts`: the guest details that are slow to load. Each part has
 * its own error.
 */
export const guestFactsSchema = lazyObject(() => ({
  serverTimeMs: z.number(),
  cluster: z.string(),
  vmid: z.number(),
  nics: lenientRows(guestNicSchema),
  /**
   * The state of a VM's guest agent. `off`: not enabled in the configuration. `stopped`: the guest is not running.
   * `null` for a container, and while the configuration is unknown.
   */
  agent: openEnum(['responding', 'unresponsive', 'forbidden', 'off', 'stopped'], {
    responding: 'answering',
    unresponsive: 'silent',
  })
    .nullable()
    .catch(null),
  /** The host name and operating system that the guest reports. */
  hostName: lenientText,
  osName: lenientText,
  /** Why the data reported by the guest (`nics`, `agent`, `hostName`, `osName`) could not be loaded. */
  guestInfoError: wireName('insideError', nullableError),
  replications: lenientRows(guestReplicationSchema).nullable().catch(null),
  lastKnownReplications: z
    .array(guestReplicationSchema)
    .optional()
    .catch(undefined)
    .describe("The guest's jobs as they were last read, if `replications` cannot be read now."),
  replicationError: nullableError,
}));
export type GuestFacts = z.infer<typeof guestFactsSchema>;

/**
 * Body of `GET /fleet/clusters/{cluster}/guests/{vmid}/backups`. It is a separate route because a large backup server
 * takes many seconds.
 */
export const guestBackupsSchema = lazyObject(() => ({
  serverTimeMs: z.number(),
  /** The latest backups, newest first. `null` if no backup storage could be read. */
  backups: lenientRows(guestBackupSchema).nullable().catch(null),
  /** The number of backups that were found, including those that are not listed. Omitted by older servers. */
  count: lenientNumber.optional(),
  /** False if some may be missing, because a storage did not respond or the credential cannot see all backups. */
  hasAllBackups: lenientFlag,
  /** True if the credential lacks the privileges to see all backups, so an empty list is inconclusive. */
  isHidden: z.boolean().catch(false).optional(),
  /** The guest's backup jobs and excluded disks. Omitted by older servers. */
  coverage: guestCoverageSchema.nullable().catch(null).optional(),
}));
export type GuestBackups = z.infer<typeof guestBackupsSchema>;
