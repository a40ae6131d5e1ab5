import * as z from 'zod';
import { lazyObject } from '../../schemas/lazyObject.ts';
import { lenientNumber, lenientText, openEnum } from '../../schemas/lenient.ts';
import { backupVerdictSchema, unprovenSchema } from './backupAvailability.ts';

/** Where backups are kept, and in what condition. Times are epoch milliseconds. */

/** A disk whose data a backup contains. A backup server reports only its key. */
const backupDiskSchema = z.object({ key: z.string(), volume: lenientText, sizeBytes: lenientNumber });
export type BackupDisk = z.infer<typeof backupDiskSchema>;

/** The one record of a guest's backups in one place: on a storage of its cluster, or where a sync job copies them. */
export const backupCopySchema = lazyObject(() => ({
  storage: lenientText.describe('The storage of the cluster. `null` for a synced copy that none points to.'),
  node: lenientText.describe('The node, if the storage is local.'),
  server: lenientText.describe('The backup server, if it is monitored.'),
  datastore: lenientText.describe('The datastore on that server.'),
  namespace: lenientText.describe('The namespace in that datastore. The root is empty.'),
  verdict: backupVerdictSchema
    .nullable()
    .default(null)
    .describe(
      'The verdict on the newest finished backup, or else on the newest entry. `null` if there is none.',
    ),
  unproven: unprovenSchema,
  newestMs: lenientNumber.describe('The time of the newest finished backup.'),
  usableMs: lenientNumber.describe('The time of the newest usable backup.'),
  backup: lenientText.describe(
    'Its volume ID without the storage, such as `backup/vm/100/2027-01-06T01:00:02Z`. Without a usable backup, it is the newest one that may still be restorable.',
  ),
  sizeBytes: lenientNumber.describe('Its size. A backup server reports the size of the disks.'),
  disks: z
    .array(backupDiskSchema)
    .nullable()
    .catch(null)
    .default(null)
    .describe('The disks that it contains. `null` if they are not known.'),
  newerVolumes: z
    .array(z.string())
    .optional()
    .catch(undefined)
    .describe(
      "The guest's volumes that were created after it. It lacks them, even if `disks` has their names.",
    ),
  lastFailure: z
    .object({ atMs: z.number(), reason: z.string() })
    .nullable()
    .catch(null)
    .default(null)
    .describe('The last failed backup to this place, unless one has succeeded since.'),
  lastTest: z
    .object({ backup: z.string(), atMs: z.number(), result: openEnum(['intact', 'damaged', 'doubtful']) })
    .nullable()
    .catch(null)
    .default(null)
    .describe('What the last test restore showed about a backup that is still in this place.'),
  oldestUsableMs: lenientNumber.describe('The time of the oldest usable backup.'),
  usableCount: z.number().catch(0).describe('The number of usable backups.'),
  verification: openEnum(['ok', 'failed', 'inherited', 'notVerified'])
    .nullable()
    .default(null)
    .describe(
      'The verification of the newest finished backup. `inherited`: only its original was verified. `null` unless it is on a backup server.',
    ),
  verifiedAtMs: lenientNumber.describe('When that verification started.'),
  key: lenientText.describe(
    'The start of the fingerprint of the key that the newest usable backup needs, or `1` if that is unknown.',
  ),
  isJobOff: z
    .boolean()
    .catch(false)
    .default(false)
    .describe('Whether the job that wrote here was disabled or removed.'),
  behindSinceMs: lenientNumber.describe('The time of the oldest backup that a sync should have copied here.'),
  staleReason: lenientText.describe('Why this is the last known state, and not the current one.'),
}));
export type BackupCopy = z.infer<typeof backupCopySchema>;

/** The result of a guest's backups. */
export type BackupHealth = 'missing' | 'unknown' | 'atRisk' | 'awaitingFirst' | 'ok';

/** A storage of a cluster, with the hardware behind it. */
export const storageSiteSchema = lazyObject(() => ({
  name: z.string(),
  type: lenientText,
  isShared: z.boolean().catch(false).describe('Whether all nodes see the same content.'),
  holdsBackups: z.boolean().catch(false),
  holdsDisks: z.boolean().catch(true).default(true),
  nodes: z
    .array(z.string())
    .nullable()
    .catch(null)
    .default(null)
    .describe('The nodes that it is limited to.'),
  pool: lenientText.describe('Its local ZFS pool or volume group.'),
  path: lenientText.describe('Where the nodes mount it.'),
  exportPath: lenientText.describe('The exported directory of an NFS storage.'),
  share: lenientText.describe('The share of a CIFS storage.'),
  subdirectory: lenientText.describe('The directory within that share.'),
  base: lenientText.describe('The iSCSI storage below an LVM storage.'),
  hardware: openEnum(['node', 'cluster', 'remote']).describe(
    "Where its data is: on each node, on the cluster's own Ceph, or on the host in `address`.",
  ),
  address: lenientText.describe('The host that serves it.'),
  port: lenientNumber,
  datastore: lenientText,
  namespace: lenientText,
  fingerprint: lenientText.describe("The fingerprint of a backup server's certificate."),
  key: lenientText.describe('The start of the fingerprint of its encryption key, or `1` if that is unknown.'),
  server: lenientText.describe('The backup server, if it is monitored.'),
}));
export type StorageSite = z.infer<typeof storageSiteSchema>;
