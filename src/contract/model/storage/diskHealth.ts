import * as z from 'zod';
import { lazyObject } from '../../schemas/lazyObject.ts';
import { lenientNumber, lenientRows, lenientText, openEnum } from '../../schemas/lenient.ts';

/** The health of a node's ZFS pools and physical disks. */

export const zfsPoolSchema = lazyObject(() => ({
  name: z.string(),
  health: lenientText.describe('The state that ZFS reports: `ONLINE`, `DEGRADED`, `FAULTED`, `SUSPENDED`, …'),
  storages: z.array(z.string()).catch([]).describe('The names of the storages in this pool.'),
  usedRatio: z
    .number()
    .optional()
    .catch(undefined)
    .describe('The allocated space from 0 to 1, including datasets that are not storages.'),
  freeBytes: z
    .number()
    .optional()
    .catch(undefined)
    .describe('The unallocated space including parity, rounded to three digits.'),
  isSystemPool: z
    .boolean()
    .optional()
    .catch(undefined)
    .describe("Present if it holds the node's root file system."),
  redundancy: z
    .number()
    .optional()
    .catch(undefined)
    .describe('How many more devices can fail, whichever they are, without a loss of data.'),
  isRedundancyReduced: z
    .boolean()
    .optional()
    .catch(undefined)
    .describe('Present if a device with data has failed, and no other has taken over.'),
  resilverPercent: z.number().optional().catch(undefined).describe('The progress of a running resilver.'),
  isScrubbing: z.boolean().optional().catch(undefined).describe('Present while a scrub is running.'),
  isRecovering: z
    .boolean()
    .optional()
    .catch(undefined)
    .describe('Present during a resilver that follows a failure.'),
  missingSinceMs: z
    .number()
    .optional()
    .catch(undefined)
    .describe('When the node stopped listing a pool that had a problem. Its `health` is then `UNAVAIL`.'),
  dataErrors: z
    .string()
    .optional()
    .catch(undefined)
    .describe("ZFS's report of permanent data errors, such as `7 data errors`. Omitted if none is known."),
  errorDevices: z
    .array(z.string())
    .optional()
    .catch(undefined)
    .describe('The devices with read, write or checksum errors. Omitted if none is known.'),
  isRedundancyExceeded: z
    .boolean()
    .optional()
    .catch(undefined)
    .describe('Present if more devices are failing than the pool can lose.'),
  detailsError: z
    .string()
    .optional()
    .catch(undefined)
    .describe("Why the pool's errors could not be read. The previous ones are kept."),
  failedMembers: z
    .array(z.object({ name: z.string(), state: z.string().describe('The state that ZFS reports.') }))
    .optional()
    .catch(undefined)
    .describe(
      'The devices that are not working, and the spares that an online pool uses, with their state in ZFS. Omitted if none is known.',
    ),
}));
export type ZfsPool = z.infer<typeof zfsPoolSchema>;

/** A disk that failed its SMART check or is worn out. */
export const flaggedDiskSchema = lazyObject(() => ({
  path: z.string().describe('`/dev/sda`.'),
  alarmKey: z
    .string()
    .optional()
    .catch(undefined)
    .describe('Identifies its alarms instead of `path`, after the disks were renamed.'),
  model: lenientText.describe('The disk model.'),
  serial: lenientText.describe('Its serial number.'),
  smartFailure: lenientText.describe(
    "SMART's verdict if the disk failed the check, such as `FAILED!`, or its number of bad sectors or media errors. Otherwise `null`.",
  ),
  lifeLeftPercent: lenientNumber.describe('The remaining write endurance of an SSD, from 0 to 100.'),
  diskCount: z
    .number()
    .optional()
    .catch(undefined)
    .describe('How many disks the node listed when this one first failed.'),
  missingSinceMs: z
    .number()
    .optional()
    .catch(undefined)
    .describe('Since when the node has not listed this failed disk.'),
}));
export type FlaggedDisk = z.infer<typeof flaggedDiskSchema>;

export const diskHealthSchema = lazyObject(() => ({
  zfsPools: z
    .array(zfsPoolSchema)
    .nullable()
    .catch(null)
    .default(null)
    .describe('`null` until the pools have been read.'),
  disks: z
    .object({
      count: z.number().describe('The number of disks.'),
      unknownCount: z
        .number()
        .describe('The number of disks without a SMART result, such as those behind a RAID controller.'),
      minLifeLeftPercent: lenientNumber.describe(
        'The lowest remaining write endurance of any SSD, from 0 to 100.',
      ),
      correctedLife: z
        .record(z.string(), z.number().nullable())
        .optional()
        .catch(undefined)
        .describe(
          "The remaining endurance by path, where the disk's attributes do not confirm the figure from Proxmox.",
        ),
      flagged: lenientRows(flaggedDiskSchema).describe('The disks that need attention.'),
    })
    .nullable()
    .catch(null)
    .default(null)
    .describe('The physical disks. `null` until they have been read.'),
  isSmartOff: z
    .boolean()
    .optional()
    .catch(undefined)
    .describe('Present if SMART reads are turned off for the node.'),
  readErrors: lenientRows(
    z.object({
      part: openEnum(['zfsPools', 'disks', 'thinPools', 'zfsCache']).describe(
        'The data that could not be read.',
      ),
      reason: z.string().describe('Why it could not be read.'),
      isFailing: z.boolean().optional().describe('Set if the read should work, and keeps failing.'),
    }),
  ).describe('The parts whose last read failed, with the reason. Their previous values are kept.'),
}));
export type DiskHealth = z.infer<typeof diskHealthSchema>;

/** An SSD counts as worn out when this much of its write endurance is left, or less. */
export const wornOutPercent = 10;
