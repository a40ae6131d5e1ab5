import * as z from 'zod';
import { lazyObject } from '../schemas/lazyObject.ts';
import { lenientFlag, lenientNumber, lenientText, openEnum } from '../schemas/lenient.ts';
import { wireName } from '../wireNames.ts';
import { nodeStorageSchema } from './guests/guestLocalResources.ts';
import { nodeCapabilitiesSchema } from './nodeCapabilities.ts';
import { diskHealthSchema } from './storage/diskHealth.ts';
import { effectiveLevelsSchema } from './thresholds.ts';

/** Schemas of a cluster node and its HA local resource manager. */

/** The status of a node's local resource manager (LRM), parsed from its row in `/cluster/ha/status/current`. */
export const lrmSchema = lazyObject(() => ({
  state: openEnum(
    [
      'active',
      'idle',
      'waitingForLock',
      'lostLock',
      'maintenance',
      'restarting',
      'shuttingDown',
      'disarmed',
      'unresponsive',
      'clockDrift',
      'unreadable',
    ],
    { unresponsive: 'silent' },
  ).describe('The state of the local resource manager.'),
  watchdog: openEnum(['active', 'standby', 'released'])
    .nullable()
    .default(null)
    .describe('The state of its watchdog.'),
  timestampSeconds: wireName('timestampS', lenientNumber).describe(
    'Its last status update, in epoch seconds.',
  ),
  rawStatus: lenientText.describe('The unparsed status text.'),
}));
export type Lrm = z.infer<typeof lrmSchema>;

/** A node of a cluster. Metrics are `null` while the node is offline or does not report them. */
export const clusterNodeSchema = lazyObject(() => ({
  id: z.string().describe('`node:<cluster>/<name>`.'),
  cluster: z.string(),
  name: z.string(),
  nodeId: lenientNumber.describe('Its Corosync ID.'),
  ip: lenientText.describe('The address that the cluster reports for it.'),
  online: lenientFlag.describe('Membership as reported by `/cluster/status`; `null` when not reported.'),
  local: lenientFlag.describe('True for the node that responded.'),
  status: lenientText.describe('The raw status from `/cluster/resources` (`online`, `offline`, `unknown`).'),
  haState: lenientText.describe(
    'The raw HA node state (`online`, `maintenance`, `unknown`, `fence`, `gone`); `null` when not reported.',
  ),
  lrm: lrmSchema.nullable().catch(null).default(null).describe('Its local HA resource manager.'),
  cpuRatio: lenientNumber.describe('CPU usage from 0 to 1.'),
  maxCpu: lenientNumber.describe('The number of logical CPUs.'),
  memoryBytes: lenientNumber.describe('The memory in use.'),
  maxMemoryBytes: lenientNumber.describe('The total memory.'),
  zfsCacheBytes: lenientNumber.describe(
    'The size of the ZFS cache (ARC), which `memoryBytes` includes. `null` if not reported, as on Proxmox VE 8.',
  ),
  diskBytes: lenientNumber.describe('The used space of the root file system.'),
  maxDiskBytes: lenientNumber.describe('The size of the root file system.'),
  levels: effectiveLevelsSchema
    .optional()
    .catch(undefined)
    .describe("Absent while the cluster's thresholds apply unchanged."),
  uptimeSeconds: wireName('uptimeS', lenientNumber).describe('The time since it booted.'),
  bootedAtMs: z
    .number()
    .optional()
    .catch(undefined)
    .describe(
      'Its last known boot, in epoch milliseconds. It is accurate to about 30s, and does not drift between rounds.',
    ),
  returnedAtMs: z
    .number()
    .optional()
    .catch(undefined)
    .describe('When the aggregator last saw it rejoin after it was offline, in epoch milliseconds.'),
  ownReport: z
    .object({
      runningVmids: z.array(z.number()).describe('The guests whose process is running on it.'),
      stoppedVmids: z
        .array(z.number())
        .describe('Its stopped guests. The status of a guest in neither list is unknown.'),
    })
    .optional()
    .catch(undefined)
    .describe(
      'What the node itself reports. It is asked only while it is offline or sends no statistics, or while the cluster has no quorum. If this is set, the node is running.',
    ),
  statistics: z
    .object({
      state: openEnum(['stale', 'unconfirmed']).describe('The current condition.'),
      sinceMs: z.number().describe('When that condition began, in epoch milliseconds.'),
    })
    .optional()
    .catch(undefined)
    .describe(
      'Set for an online node whose usage and guest statuses may be old values that Proxmox repeats. ' +
        '`stale`: its uptime has stood still since `sinceMs`. `unconfirmed`: polling has just begun, and the ' +
        'uptime has not advanced yet.',
    ),
  votes: lenientNumber.describe('Corosync votes of this node; `null` when not reported.'),
  level: lenientText.describe('The raw subscription level.'),
  sslFingerprint: lenientText.describe('The SHA-256 fingerprint of its certificate.'),
  offlineSinceMs: wireName('lostSinceMs', lenientNumber).describe(
    'When the aggregator first saw the node offline, in epoch milliseconds. `null` while it is online.',
  ),
  lastOnlineMs: lenientNumber.describe(
    'When the aggregator last saw it online before that; `null` while online, and when it never saw it online.',
  ),
  isJoining: z
    .boolean()
    .optional()
    .catch(undefined)
    .describe('Set from when the node was added to the cluster until it is first online.'),
  shutdownSinceMs: lenientNumber.describe(
    'When the node started to shut down or reboot, in epoch milliseconds, according to its `stopall` task' +
      ' or a request of the aggregator. A bulk shutdown runs the same task, so this is conclusive only once' +
      ' the node is offline.',
  ),
  storages: z
    .array(nodeStorageSchema)
    .nullable()
    .catch(null)
    .default(null)
    .describe(
      "The node's storages, sorted by name. `null` if no storage of the cluster was reported (not loaded, " +
        'or no privilege). A storage that only other nodes report does not exist on this one.',
    ),
  diskHealth: diskHealthSchema
    .nullable()
    .catch(null)
    .default(null)
    .describe("The node's ZFS pools and physical disks, as last read. `null` if they are not being read."),
  capabilities: nodeCapabilitiesSchema
    .optional()
    .catch(undefined)
    .describe(
      'The bridges, CPU and resource mappings available to guests. Absent if the server does not report it.',
    ),
}));
export type ClusterNode = z.infer<typeof clusterNodeSchema>;
