import * as z from 'zod';
import { lazyObject } from '../../schemas/lazyObject.ts';
import { lenientNumber, lenientRows, lenientText, openEnum } from '../../schemas/lenient.ts';
import { intendedField } from '../guests/guest.ts';
import { guestProfileSchema, guestSetupSchema } from '../guests/guestProfile.ts';
import {
  backupAvailabilitySchema,
  backupHealthSchema,
  backupVerdictSchema,
  unprovenSchema,
} from './backupAvailability.ts';
import { backupCopySchema, storageSiteSchema } from './backupCopy.ts';
import { backupJobSchema, backupJobStateSchema } from './backupStatus.ts';
import { restoreTestSchema } from './restoreTest.ts';

/** The backups and snapshots of each guest. Times are epoch milliseconds. */

/** A backup job from the point of view of one guest. */
export const guestBackupJobSchema = lazyObject(() => ({
  id: z.string(),
  schedule: lenientText,
  storage: lenientText,
  state: backupJobStateSchema,
  /** The error if the state is `failed`, or why it is `unknown`. */
  reason: lenientText,
  /** When the job last started for this guest. */
  lastRunMs: lenientNumber,
  /** When the last run that backed up this guest started. `null` if the task history has none. */
  lastSuccessMs: lenientNumber,
}));
export type GuestBackupJob = z.infer<typeof guestBackupJobSchema>;

/** A guest's backups on one storage. */
export const guestBackupStorageSchema = lazyObject(() => ({
  storage: z.string(),
  /** The time of the last successful backup, from the task history or the storage's content. */
  lastSuccessMs: lenientNumber,
  /** Whether the storage's content is known. `notVisible`: the credential lacks the privileges to list backups. */
  content: openEnum(['listed', 'notVisible']),
  /** Why the content is not listed. */
  reason: lenientText,
  /** The number of finished backups of this guest. `null` unless the content is listed. */
  count: lenientNumber,
  /** How many backups are usable, on the nodes that could be listed. Omitted by older servers. */
  usableCount: z.number().optional().catch(undefined),
  /** The verdict on the guest's newest finished backup, or else on the newest entry. Omitted by older servers. */
  verdict: backupVerdictSchema.optional(),
  unproven: unprovenSchema,
  /** Proxmox Backup Server's verification of the newest backup. `null` unless such a backup is listed. */
  verification: openEnum(['ok', 'failed', 'notVerified']).nullable().default(null),
}));
export type GuestBackupStorage = z.infer<typeof guestBackupStorageSchema>;

export const guestCoverageSchema = lazyObject(() => ({
  cluster: z.string(),
  vmid: z.number(),
  name: lenientText,
  node: lenientText,
  kind: openEnum(['qemu', 'lxc']).optional(),
  isReplaced: z
    .boolean()
    .optional()
    .catch(undefined)
    .describe('Set if a recovered copy has replaced it. It then needs no job.'),
  intended: intendedField(),
  isTemplate: z.boolean().optional().catch(undefined),
  lastTest: restoreTestSchema
    .optional()
    .catch(undefined)
    .describe('The last test restore. Omitted if there was none.'),
  /** The overall result. Omitted by older servers, like the next five fields. */
  health: backupHealthSchema.optional(),
  /** What keeps `health` from being `ok`, as one sentence each. */
  problems: z.array(z.string()).optional().catch(undefined),
  /** The time of the newest usable backup in any place. */
  usableMs: z.number().nullable().optional().catch(undefined),
  days: z
    .string()
    .optional()
    .catch(undefined)
    .describe(
      'The best backup of each of the last 30 days, oldest first: `v` verified, `u` usable, `x` unusable, `?` unknown, `-` none.',
    ),
  /** Every place that has, or should have, backups of the guest. */
  copies: z.array(backupCopySchema).optional().catch(undefined),
  /** Omitted until the configuration has been read, and by older servers. */
  profile: guestProfileSchema.optional().catch(undefined),
  setup: guestSetupSchema.optional().catch(undefined),
  formerVmids: z
    .array(z.number())
    .optional()
    .catch(undefined)
    .describe('The earlier VMIDs under which it has backups. `copies` includes those backups.'),
  /** The storages of the guest's disks. `null` until the configuration has been read. */
  diskStorages: z.array(z.string()).nullable().optional().catch(undefined),
  /** Whether the guest has a usable backup, as in its record. Omitted by older servers. */
  backup: backupAvailabilitySchema.optional().catch(undefined),
  /**
   * The worst state of the guest's enabled jobs, or `noJob`. If the jobs work, it is `corrupt` after a failed
   * verification, `unusable` if their backups cannot bring the guest back, and `tooOld` if `backupAgeHours` is exceeded.
   */
  state: openEnum([
    'failed',
    'stalled',
    'missed',
    'missing',
    'corrupt',
    'unusable',
    'tooOld',
    'notRun',
    'running',
    'ok',
    'noJob',
  ]),
  /** The error if the state is `failed`, or why it is `unknown`. */
  reason: lenientText,
  /** The time of the last successful backup on any storage. `null` if none is known. */
  lastSuccessMs: lenientNumber,
  /** The jobs that select the guest, including disabled ones. */
  jobs: lenientRows(guestBackupJobSchema),
  /** The target storages of the guest's jobs, and any other storages that have or may have a backup of it. */
  storages: lenientRows(guestBackupStorageSchema),
  /** The disks and mount points that backups omit. `null` until the configuration has been read. */
  excludedDisks: z
    .array(z.object({ key: z.string(), volume: z.string() }))
    .nullable()
    .catch(null)
    .default(null),
  /** The snapshots, oldest first. `null` until they have been read. */
  snapshots: z
    .array(
      z.object({
        name: z.string(),
        takenAtMs: lenientNumber,
        ageSeconds: lenientNumber,
        /** The UTC date after which it should be removed, such as `2027-01-06`. Omitted if its description has none. */
        removeAfter: z.string().optional().catch(undefined),
      }),
    )
    .nullable()
    .catch(null)
    .default(null),
  /** Why `excludedDisks` or `snapshots` is `null`. */
  detailsReason: lenientText,
}));
export type GuestCoverage = z.infer<typeof guestCoverageSchema>;

/** Body of `GET /fleet/backups`. */
export const fleetBackupsSchema = lazyObject(() => ({
  serverTimeMs: z.number(),
  clusters: lenientRows(
    z.object({
      cluster: z.string(),
      /** `null` if the jobs could not be read. */
      jobs: z.array(backupJobSchema).nullable().catch(null).default(null),
      /** What could not be read, as one sentence each. */
      unknown: z.array(z.string()).catch([]).default([]),
      onlyMyGuests: z
        .boolean()
        .optional()
        .catch(undefined)
        .describe('`true` if its nodes, storages and backups are not monitored.'),
      uninspectedCount: z
        .number()
        .optional()
        .catch(undefined)
        .describe(
          'How many guests have listed backups whose content has not been inspected yet. Omitted by older servers.',
        ),
      /** Set if the cluster cannot be read: when its guests were last seen. */
      lastKnownAtMs: z.number().optional().catch(undefined),
      /** Omitted by older servers, and until the storages have been read. */
      storages: z.array(storageSiteSchema).optional().catch(undefined),
    }),
  ),
  guests: lenientRows(guestCoverageSchema),
  total: z.number().optional().describe('The number of guests, including those beyond the limit.'),
}));
export type FleetBackups = z.infer<typeof fleetBackupsSchema>;
