import * as z from 'zod';
import { parsePveRows, pveFlag, pveKeyNumber, pveNumber, pveSwitch, pveText } from './values.ts';

/*
 * What Proxmox keeps beside guests and nodes: storages, backups, tasks and jobs. Each reader takes the `data` of one
 * path; `null` when that is no list.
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
    shared: pveSwitch,
    disable: pveSwitch,
  })
  .transform(({ storage, ...rest }) => ({ name: storage, ...rest }));
/** A storage as configured (`/storage`). */
export type StorageRecord = z.infer<typeof storageSchema>;

/** A backup on a storage (`/nodes/{node}/storage/{storage}/content?content=backup`). */
const backupSchema = z.object({
  volid: z.string().min(1),
  vmid: pveKeyNumber,
  /** Epoch seconds. */
  ctime: pveNumber,
  /** Bytes. */
  size: pveNumber,
  format: pveText,
  subtype: pveText,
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
  starttime: pveKeyNumber,
  /** Epoch seconds; `null` while it runs. */
  endtime: pveNumber,
  status: pveText,
});

/** A replication job (`/cluster/replication`). */
const replicationSchema = z.object({
  id: z.string().min(1),
  guest: pveKeyNumber,
  jobnum: pveNumber,
  target: z.string().min(1),
  source: pveText,
  schedule: pveText,
  rate: pveNumber,
  comment: pveText,
  disable: pveSwitch,
  /** Set while the job is being removed. */
  remove_job: pveText,
});

/** A replication job with how it went, as its node reports (`/nodes/{node}/replication`); times are epoch seconds. */
const replicationStateSchema = z.object({
  id: z.string().min(1),
  guest: pveKeyNumber,
  target: z.string().min(1),
  schedule: pveText,
  disable: pveSwitch,
  /** Zero before the first one. */
  last_sync: pveNumber,
  next_sync: pveNumber,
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
  /** VMIDs parted by commas; `null` for all guests or a pool. */
  vmid: pveText,
  all: pveSwitch,
  /** VMIDs that are left out of all. */
  exclude: pveText,
  pool: pveText,
  comment: pveText,
});
/** A backup job (`/cluster/backup`). */
export type BackupJobRecord = z.infer<typeof backupJobSchema>;

/** Where the thin pool of a storage lies (`/storage`, type `lvmthin`). */
const thinPlaceSchema = z.object({
  storage: z.string().min(1),
  vgname: z.string().min(1),
  thinpool: z.string().min(1),
});

/** A thin pool of LVM (`/nodes/{node}/disks/lvmthin`); bytes. */
const thinPoolSchema = z.object({
  vg: z.string(),
  lv: z.string(),
  lv_size: pveNumber,
  used: pveNumber,
  metadata_size: pveNumber,
  metadata_used: pveNumber,
});

/** State of a storage as a node sees it (`/nodes/{node}/storage/{storage}/status`), and point of its `rrddata`; bytes. */
const storageFillSchema = z.object({ time: pveNumber, used: pveNumber, total: pveNumber });

const reader =
  <T>(schema: z.ZodType<T>) =>
  (data: unknown): readonly T[] | null =>
    Array.isArray(data) ? parsePveRows(schema, data).rows : null;

export const readStorages = reader(storageSchema);
export const readBackups = reader(backupSchema);
export const readTasks = reader(taskSchema);
export const readReplications = reader(replicationSchema);
export const readReplicationStates = reader(replicationStateSchema);
export const readThinPlaces = reader(thinPlaceSchema);
export const readThinPools = reader(thinPoolSchema);
export const readStorageFills = reader(storageFillSchema);
export const readBackupJobs = reader(backupJobSchema);
