import * as z from 'zod';
import {
  parsePveRows,
  pveFlag,
  pveFlagDefaultFalse,
  pveNumber,
  pvePositiveInteger,
  pveText,
} from './values.ts';

/*
 * Parsers for Proxmox storages, backups, tasks and jobs. Each takes the `data` of one API path and returns `null` if
 * that is not a list.
 */

const storageSchema = z
  .object({
    storage: z.string().min(1),
    type: pveText,
    content: pveText,
    nodes: pveText,
    path: pveText,
    server: pveText,
    export: pveText,
    share: pveText,
    pool: pveText,
    datastore: pveText,
    namespace: pveText,
    port: pveNumber,
    username: pveText,
    monhost: pveText,
    subdir: pveText,
    mountpoint: pveText,
    is_mountpoint: pveText,
    preallocation: pveText,
    format: pveText,
    'prune-backups': pveText,
    'max-protected-backups': pveNumber,
    shared: pveFlagDefaultFalse,
    disable: pveFlagDefaultFalse,
  })
  .transform(({ storage, ...rest }) => ({ name: storage, ...rest }));
/** A storage as configured (`/storage`). */
export type StorageRecord = z.infer<typeof storageSchema>;

/** A backup on a storage (`/nodes/{node}/storage/{storage}/content?content=backup`). */
const backupSchema = z.object({
  volid: z.string().min(1),
  vmid: pvePositiveInteger,
  /** Epoch seconds. */
  ctime: pveNumber,
  /** Bytes. */
  size: pveNumber,
  format: pveText,
  subtype: pveText,
  protected: pveFlag,
  notes: pveText,
  verification: z.object({ state: pveText }).nullable().catch(null).default(null),
});

/** A task of a cluster (`/cluster/tasks`). */
const taskSchema = z.object({
  upid: z.string().startsWith('UPID:'),
  node: z.string().min(1),
  type: z.string().min(1),
  id: pveText,
  user: pveText,
  /** Epoch seconds. */
  starttime: pvePositiveInteger,
  /** Epoch seconds; `null` while it runs. */
  endtime: pveNumber,
  status: pveText,
});

/** A replication job (`/cluster/replication`). */
const replicationSchema = z.object({
  id: z.string().min(1),
  guest: pvePositiveInteger,
  jobnum: pveNumber,
  target: z.string().min(1),
  source: pveText,
  schedule: pveText,
  rate: pveNumber,
  comment: pveText,
  disable: pveFlagDefaultFalse,
  /** Set while the job is being removed. */
  remove_job: pveText,
});

/** The status of a replication job (`/nodes/{node}/replication`). Times are epoch seconds. */
const replicationStateSchema = z.object({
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
  fail_count: pveNumber,
  error: pveText,
});
export type ReplicationState = z.infer<typeof replicationStateSchema>;

const backupJobSchema = z.object({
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
  pool: pveText,
  comment: pveText,
});
/** A backup job (`/cluster/backup`). */
export type BackupJobRecord = z.infer<typeof backupJobSchema>;

/** The location of a storage's thin pool (`/storage`, type `lvmthin`). */
const thinPoolLocationSchema = z.object({
  storage: z.string().min(1),
  vgname: z.string().min(1),
  thinpool: z.string().min(1),
});

/** An LVM thin pool (`/nodes/{node}/disks/lvmthin`). Sizes are bytes. */
const thinPoolSchema = z.object({
  vg: z.string(),
  lv: z.string(),
  lv_size: pveNumber,
  used: pveNumber,
  metadata_size: pveNumber,
  metadata_used: pveNumber,
});

/**
 * A storage's usage on a node (`/nodes/{node}/storage/{storage}/status`), or a point of its `rrddata`. Sizes are
 * bytes.
 */
const storageUsageSchema = z.object({ time: pveNumber, used: pveNumber, total: pveNumber });

const reader =
  <T>(schema: z.ZodType<T>) =>
  (data: unknown): readonly T[] | null =>
    Array.isArray(data) ? parsePveRows(schema, data).rows : null;

export const readStorages = reader(storageSchema);
export const readBackups = reader(backupSchema);
export const readTasks = reader(taskSchema);
export const readReplications = reader(replicationSchema);
export const readReplicationStates = reader(replicationStateSchema);
export const readThinPoolLocations = reader(thinPoolLocationSchema);
export const readThinPools = reader(thinPoolSchema);
export const readStorageUsage = reader(storageUsageSchema);
export const readBackupJobs = reader(backupJobSchema);

const nodeTimeSchema = z.object({
  /** Epoch seconds. */
  time: pveNumber,
  timezone: z.string().min(1),
});

/** Parses `/nodes/{node}/time`. Returns `null` if it names no time zone. */
export function readNodeTime(data: unknown): z.infer<typeof nodeTimeSchema> | null {
  return nodeTimeSchema.safeParse(data).data ?? null;
}
