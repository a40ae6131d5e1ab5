import * as z from 'zod';
import { lenientNumber, lenientRows, lenientText, openEnum } from '../lenient.ts';

/** The health of a node's ZFS pools and physical disks. */

export const zfsPoolSchema = z.object({
  name: z.string(),
  /** The state that ZFS reports: `ONLINE`, `DEGRADED`, `FAULTED`, `SUSPENDED`, … */
  health: lenientText,
  /** The names of the storages in this pool. */
  storages: z.array(z.string()).catch([]),
  /** ZFS's report of permanent data errors, such as `7 data errors`. Omitted if none is known. */
  dataErrors: z.string().optional().catch(undefined),
  /** The devices with read, write or checksum errors. Omitted if none is known. */
  errorDevices: z.array(z.string()).optional().catch(undefined),
  /** Why the pool's errors could not be read. The previous ones are kept. */
  detailsError: z.string().optional().catch(undefined),
  /** The devices that are not working, with their state in ZFS. Omitted if none is known. */
  failedMembers: z
    .array(z.object({ name: z.string(), state: z.string() }))
    .optional()
    .catch(undefined),
});
export type ZfsPool = z.infer<typeof zfsPoolSchema>;

/** A disk that failed its SMART check or is worn out. */
export const flaggedDiskSchema = z.object({
  /** `/dev/sda`. */
  path: z.string(),
  model: lenientText,
  serial: lenientText,
  /** SMART's verdict if the disk failed the check, such as `FAILED!`. Otherwise `null`. */
  smartFailure: lenientText,
  /** The remaining write endurance of an SSD, from 0 to 100. */
  lifeLeftPercent: lenientNumber,
});
export type FlaggedDisk = z.infer<typeof flaggedDiskSchema>;

export const diskHealthSchema = z.object({
  /** `null` until the pools have been read. */
  zfsPools: z.array(zfsPoolSchema).nullable().catch(null).default(null),
  /** The physical disks. `null` until they have been read. */
  disks: z
    .object({
      count: z.number(),
      /** The number of disks without a SMART result, such as those behind a RAID controller. */
      unknownCount: z.number(),
      /** The lowest remaining write endurance of any SSD, from 0 to 100. */
      minLifeLeftPercent: lenientNumber,
      flagged: lenientRows(flaggedDiskSchema),
    })
    .nullable()
    .catch(null)
    .default(null),
  /** Present if SMART reads are turned off for the node. */
  isSmartOff: z.boolean().optional().catch(undefined),
  /** The parts whose last read failed, with the reason. Their previous values are kept. */
  readErrors: lenientRows(
    z.object({ part: openEnum(['zfsPools', 'disks', 'thinPools', 'zfsCache']), reason: z.string() }),
  ),
});
export type DiskHealth = z.infer<typeof diskHealthSchema>;

/** An SSD counts as worn out when this much of its write endurance is left, or less. */
export const wornOutPercent = 10;
