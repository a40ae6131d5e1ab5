import * as z from 'zod';
import { pveFlag, pveFlagDefaultFalse, pveNumber, pvePositiveInteger, pveText } from './values.ts';

/** Schemas for the jobs and resource mappings of a cluster. */

/** A replication job (`/cluster/replication`). */
export const pveReplicationJob = z.object({
  id: z.string().min(1),
  guest: pvePositiveInteger,
  jobnum: pveNumber,
  target: z.string().min(1),
  source: pveText,
  schedule: pveText,
  rate: pveNumber,
  comment: pveText,
  /** Since Proxmox VE 9.3. */
  'skip-freeze-fs': pveFlagDefaultFalse,
  disable: pveFlagDefaultFalse,
  /** Set while the job is being removed. */
  remove_job: pveText,
});
export type PveReplicationJob = z.infer<typeof pveReplicationJob>;

/** The status of a replication job (`/nodes/{node}/replication`). Times are epoch seconds. */
export const pveReplicationState = z.object({
  id: z.string().min(1),
  guest: pvePositiveInteger,
  target: z.string().min(1),
  schedule: pveText,
  disable: pveFlagDefaultFalse,
  /** Zero before the first sync. */
  last_sync: pveNumber,
  last_try: pveNumber,
  next_sync: pveNumber,
  /** How long the last attempt took, in seconds. */
  duration: pveNumber,
  /** Set while a sync is running. */
  pid: pveNumber,
  remove_job: pveText,
  fail_count: pveNumber,
  error: pveText,
});
export type ReplicationState = z.infer<typeof pveReplicationState>;

/** Row of `/cluster/backup`. */
export const pveBackupJob = z.object({
  id: z.string().min(1),
  enabled: pveFlag,
  schedule: pveText,
  storage: pveText,
  node: pveText,
  /** Comma-separated VMIDs. `null` if the job selects all guests or a pool. */
  vmid: pveText,
  all: pveFlagDefaultFalse,
  /** VMIDs excluded from `all`. */
  exclude: pveText,
  /** A hook script. */
  script: pveText,
  pool: pveText,
  comment: pveText,
  /** A target directory instead of a storage. */
  dumpdir: pveText.optional(),
  mode: pveText.optional(),
  compress: pveText.optional(),
  'notes-template': pveText.optional(),
  /** The job's own retention as a property string. Proxmox sends an object, except for a job in `vzdump.cron`. */
  'prune-backups': z
    .record(z.string(), z.unknown())
    .transform((counts) =>
      Object.entries(counts)
        .map(([name, count]) => `${name}=${count}`)
        .sort()
        .join(','),
    )
    .or(pveText)
    .optional(),
  /** The retention of old jobs, which means `keep-last`. */
  maxfiles: pveNumber.optional(),
  /** False if the job never prunes. */
  remove: pveFlag.optional(),
  /** In epoch seconds. Absent for a schedule that has ended, and for a job in `vzdump.cron`. */
  'next-run': pveNumber.optional(),
});

/** Row of `/cluster/jobs/schedule-analyze`. The time is in epoch seconds. */
export const pveScheduledRun = z.object({ timestamp: z.number() });

/** A backup job (`/cluster/backup`). */
export type BackupJobRecord = z.infer<typeof pveBackupJob>;

const mappingChecks = z.array(z.object({ severity: pveText, message: z.string() })).catch([]);

/** Row of `/cluster/mapping/{type}`. */
export const pveMapping = z.object({
  id: z.string().min(1),
  map: z.array(z.string()).default([]),
  'live-migration-capable': pveFlag,
  /** The results for the node in `check-node`. USB mappings have them in `errors`. */
  checks: mappingChecks,
  errors: mappingChecks,
});

/** A node's `vzdump.conf`, merged with the retention of a storage. */
export const pveBackupDefaults = z.object({
  storage: pveText,
  compress: pveText,
  /** A hook script. Omitted without `Sys.Audit` on the node. */
  script: pveText,
  protected: pveFlag,
  'prune-backups': pveText,
  /** False if a job prunes on this node only when it sets `remove` itself. */
  remove: pveFlag,
});

/** What a retention would do with one backup: `keep`, `remove`, `protected` or `renamed`. */
export const pvePruneMark = z.object({
  volid: z.string(),
  ctime: pveNumber,
  vmid: pveNumber,
  type: pveText,
  mark: z.string(),
});

/** The options of the datacenter's firewall. A new installation has only the digest, and its firewall is off. */
export const pveFirewallOptions = z
  .object({ digest: z.string(), enable: pveNumber })
  .transform(({ enable }) => ({ isEnabled: (enable ?? 0) > 0 }));
