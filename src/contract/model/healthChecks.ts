import * as z from 'zod';
import { lazyObject } from '../schemas/lazyObject.ts';
import { lenientRows, lenientText, openEnum } from '../schemas/lenient.ts';
import { startObstacleSchema } from './guests/startObstacle.ts';
import { lostMountSchema, servedStorageSchema } from './storage/storageNeedSchemas.ts';

/** The results of the aggregator's background checks of a cluster. Times are epoch milliseconds. */

export const checkNames = [
  'backups',
  'zfsPools',
  'zfsErrors',
  'thinPools',
  'smart',
  'systemDisk',
  'guestDisks',
  'locks',
  'clock',
  'services',
  'restarts',
  'credential',
  'storageConfig',
  'qemu',
  'tasks',
  'start',
] as const;
export type CheckName = (typeof checkNames)[number];

/** A check that has no current result for some nodes or guests. If it names neither, it applies to the cluster. */
const skippedCheckSchema = lazyObject(() => ({
  check: openEnum(checkNames).describe('The name of the check.'),
  cause: openEnum(['pending', 'failed', 'off']).describe(
    "`pending`: it has not run yet. `off`: a setting or the guest's configuration rules it out.",
  ),
  reason: z.string().describe('Why it has no result.'),
  isFailing: z
    .boolean()
    .optional()
    .describe('Set if the check should work, and keeps failing. A missing privilege does not count.'),
  nodes: z.array(z.string()).describe('The nodes that were not checked.'),
  vmids: z.array(z.number()).describe('The first 100 of `guestCount` guests.'),
  guestCount: z.number().describe('The number of guests that were not checked.'),
}));
export type SkippedCheck = z.infer<typeof skippedCheckSchema>;

/** A file system of a guest that has reached a threshold. */
export const fullFilesystemSchema = lazyObject(() => ({
  vmid: z.number(),
  mountPoint: z.string().describe('The path inside the guest.'),
  usedRatio: z.number().describe('Usage from 0 to 1.'),
  isCritical: z.boolean().describe('Whether it has reached the critical threshold.'),
  isAdditional: z
    .boolean()
    .optional()
    .describe(
      "Set if another file system of the guest was full first. Its alarm's ID then includes the mount point.",
    ),
}));
export type FullFilesystem = z.infer<typeof fullFilesystemSchema>;

/** A recent boot of a node that was not shut down first. `count` includes those shortly before it. */
export const uncleanRestartSchema = lazyObject(() => ({
  node: z.string(),
  bootMs: z.number().describe('When the node booted, in epoch milliseconds.'),
  detectedMs: z.number().describe('When the restart was detected, in epoch milliseconds.'),
  count: z.number().describe('The number of such restarts in a short time.'),
}));
export type UncleanRestart = z.infer<typeof uncleanRestartSchema>;

/** A guest that was moved with its shared disks. */
export const movedGuestSchema = lazyObject(() => ({
  vmid: z.number(),
  from: z.string().describe('Its former node.'),
}));
export type MovedGuest = z.infer<typeof movedGuestSchema>;

/** The recent crashes of a guest that HA has restarted. */
export const guestCrashSchema = z.object({
  vmid: z.number(),
  detectedMs: z.number().describe('When the last restart was detected, in epoch milliseconds.'),
  count: z.number().describe('The number of restarts with less than 30 minutes between them.'),
});
export type GuestCrash = z.infer<typeof guestCrashSchema>;

/** A storage that is disabled in Proxmox's configuration, and therefore missing from the resource list. */
export const disabledStorageSchema = lazyObject(() => ({
  name: z.string(),
  nodes: z.array(z.string()).optional().catch(undefined).describe('Set if it is restricted to these nodes.'),
  holdsDisks: z.boolean().describe('Whether its content types include guest disks.'),
  jobIds: z
    .array(z.string())
    .describe('The enabled backup jobs that write to it and have no hook script that could enable it.'),
}));
export type DisabledStorage = z.infer<typeof disabledStorageSchema>;

/** A type of task whose last attempt for a guest or node has failed. */
const failingTaskSchema = lazyObject(() => ({
  type: z.string().describe("Proxmox's task type, such as `qmigrate`."),
  node: z.string(),
  vmid: z.number().nullable(),
  error: z.string().describe('The last error, with its cause from the log.'),
  isRepeated: z.boolean().describe('Whether it has failed at least three times in a row.'),
  hasMoved: z
    .boolean()
    .optional()
    .describe('Set if a migration moved the guest, but left a disk or a process behind.'),
}));
export type FailingTask = z.infer<typeof failingTaskSchema>;

/** A guest that has vanished without being deleted, and is not back. Another guest may have its VMID. */
export const lostGuestSchema = lazyObject(() => ({
  vmid: z.number(),
  kind: lenientText.describe('`qemu` for a VM, `lxc` for a container.'),
  name: lenientText.describe('Its last name.'),
  hasKnownBackup: z.boolean().describe('Whether a backup of it was listed before the loss.'),
  canConfirm: z
    .boolean()
    .optional()
    .catch(undefined)
    .describe('Set if the guest that has its VMID may be this one, which a user can confirm.'),
}));
export type LostGuestSummary = z.infer<typeof lostGuestSchema>;

export const addressConflictSchema = lazyObject(() => ({
  key: z.string().describe('Identifies the address on its bridge and VLAN.'),
  address: z.string().describe('The IP address, without its prefix length.'),
  bridge: z.string().describe('The bridge or VNet.'),
  vmids: z.array(z.number()).describe('The guests that have it.'),
}));
export type AddressConflict = z.infer<typeof addressConflictSchema>;

/** A problem stays listed until its check has run again and found it resolved. */
export const healthChecksSchema = lazyObject(() => ({
  notChecked: lenientRows(skippedCheckSchema).describe('The checks without a current result.'),
  fullFilesystems: lenientRows(fullFilesystemSchema).describe(
    'The guest file systems that have reached a threshold.',
  ),
  staleLocks: z.array(z.number()).catch([]).describe('The guests with a lock that no running task owns.'),
  stalledSnapshots: z
    .array(z.number())
    .optional()
    .catch(undefined)
    .describe('The guests that a snapshot task has locked for too long.'),
  clockOffsets: lenientRows(
    z.object({
      node: z.string().nullable(),
      seconds: z.number().describe('The offset. It is negative for a clock that is behind.'),
    }),
  ).describe(
    'How far a node is ahead of the others. With `node: null`, how far all are ahead of the aggregator.',
  ),
  stoppedServices: lenientRows(
    z.object({ node: z.string(), service: z.string().describe('The name of the service.') }),
  ).describe('The Proxmox services that should be running.'),
  restarts: lenientRows(uncleanRestartSchema).describe('Recent boots without a preceding shutdown.'),
  restartsAfterOutage: z
    .array(uncleanRestartSchema)
    .optional()
    .catch(undefined)
    .describe('Recent boots without a shutdown that ended a reported outage. Omitted if there are none.'),
  nodesWithoutWake: z
    .array(z.string())
    .optional()
    .catch(undefined)
    .describe('The nodes that are known to have no Wake-on-LAN address. Omitted if there are none.'),
  crashes: z
    .array(guestCrashSchema)
    .optional()
    .catch(undefined)
    .describe('The guests that HA has recently restarted although no task had stopped them.'),
  failingTasks: z
    .array(failingTaskSchema)
    .optional()
    .catch(undefined)
    .describe('Up to 100 failed migrations and tasks that keep failing. Omitted if there are none.'),
  hungVms: z
    .array(z.number())
    .optional()
    .catch(undefined)
    .describe('The VMs whose QEMU process does not respond.'),
  returnedOriginals: z
    .array(z.number())
    .optional()
    .catch(undefined)
    .describe('The guests that run or will start, although they were recovered elsewhere.'),
  originalsWithUnknownCopy: z
    .array(z.number())
    .optional()
    .catch(undefined)
    .describe('Those of `returnedOriginals` whose copy cannot be checked.'),
  originalsStayingOff: z
    .array(z.number())
    .optional()
    .catch(undefined)
    .describe('The guests that were recovered elsewhere, and were last read without Start at boot.'),
  movedGuests: lenientRows(movedGuestSchema)
    .optional()
    .describe('The guests that a recovery has moved away from a node that has not booted since.'),
  guestsStayingOff: z
    .array(z.number())
    .optional()
    .catch(undefined)
    .describe(
      'The stopped guests on nodes that have just booted, which neither HA nor Start at boot will start.',
    ),
  lostGuests: z
    .array(lostGuestSchema)
    .optional()
    .catch(undefined)
    .describe('The guests that have vanished without being deleted. Omitted if there are none.'),
  dismissedGuests: z
    .array(z.number())
    .optional()
    .catch(undefined)
    .describe('The lost guests that were marked as not needed. Omitted if there are none.'),
  isLossCheckPending: z
    .boolean()
    .optional()
    .catch(undefined)
    .describe('Set after a start or an outage, until the cluster has been checked for lost guests.'),
  duplicateGuests: z
    .array(z.object({ vmid: z.number(), mac: z.string().describe('A MAC address that both guests use.') }))
    .optional()
    .catch(undefined)
    .describe('The guests that also run on another monitored cluster.'),
  addressConflicts: z
    .array(addressConflictSchema)
    .optional()
    .catch(undefined)
    .describe(
      'The static addresses that several running guests have on one network. Omitted if there are none.',
    ),
  disabledStorages: z
    .array(disabledStorageSchema)
    .optional()
    .catch(undefined)
    .describe('The storages that are disabled.'),
  servedStorages: z
    .array(servedStorageSchema)
    .optional()
    .catch(undefined)
    .describe('The storages that a guest of this cluster is proven to serve. Omitted if there are none.'),
  lostMounts: z
    .array(lostMountSchema)
    .optional()
    .catch(undefined)
    .describe('The directory storages that are no longer mounted. Omitted if there are none.'),
  startObstacles: z
    .array(startObstacleSchema)
    .optional()
    .catch(undefined)
    .describe(
      'What guests that run, start at boot or are in HA lack for their next start. Omitted if there is none.',
    ),
  credentials: lenientRows(
    z.object({
      id: z.string().describe('The ID of the token or user.'),
      expiresMs: z.number().describe('When it expires, in epoch milliseconds.'),
      maxExtensionSeconds: z
        .number()
        .optional()
        .describe(
          "The longest lifetime that the datacenter's policy allows from now on. 0 if it forbids an extension.",
        ),
    }),
  ).describe("The aggregator's tokens and users that have an expiration date."),
  idleHost: lenientText.describe(
    "The cluster's only node, if no guest was running on it when it was last seen. It survives a restart.",
  ),
}));
export type HealthChecks = z.infer<typeof healthChecksSchema>;
