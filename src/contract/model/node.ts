import * as z from 'zod';
import { lenientFlag, lenientNumber, lenientText, openEnum } from '../lenient.ts';
import { wireName } from '../wireNames.ts';
import { diskHealthSchema } from './diskHealth.ts';
import { nodeStorageSchema } from './guestLocalResources.ts';
import { nodeCapabilitiesSchema } from './nodeCapabilities.ts';
import { effectiveLevelsSchema } from './thresholds.ts';

/** Schemas of a cluster node and its HA local resource manager. */

/** The status of a node's local resource manager (LRM), parsed from its row in `/cluster/ha/status/current`. */
export const lrmSchema = z.object({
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
  ),
  watchdog: openEnum(['active', 'standby', 'released']).nullable().default(null),
  timestampSeconds: wireName('timestampS', lenientNumber),
  /** The unparsed status text. */
  rawStatus: lenientText,
});
export type Lrm = z.infer<typeof lrmSchema>;

/** A node of a cluster. Metrics are `null` while the node is offline or does not report them. */
export const clusterNodeSchema = z.object({
  /** `node:<cluster>/<name>`. */
  id: z.string(),
  cluster: z.string(),
  name: z.string(),
  nodeId: lenientNumber,
  ip: lenientText,
  /** Membership as reported by `/cluster/status`; `null` when not reported. */
  online: lenientFlag,
  /** True for the node that responded. */
  local: lenientFlag,
  /** The raw status from `/cluster/resources` (`online`, `offline`, `unknown`). */
  status: lenientText,
  /** The raw HA node state (`online`, `maintenance`, `unknown`, `fence`, `gone`); `null` when not reported. */
  haState: lenientText,
  lrm: lrmSchema.nullable().catch(null).default(null),
  cpuRatio: lenientNumber,
  maxCpu: lenientNumber,
  memoryBytes: lenientNumber,
  maxMemoryBytes: lenientNumber,
  /** The size of the ZFS cache (ARC), which `memoryBytes` includes. `null` if not reported, as on Proxmox VE 8. */
  zfsCacheBytes: lenientNumber,
  diskBytes: lenientNumber,
  maxDiskBytes: lenientNumber,
  /** Absent while the cluster's thresholds apply unchanged. */
  levels: effectiveLevelsSchema.optional().catch(undefined),
  uptimeSeconds: wireName('uptimeS', lenientNumber),
  /**
   * Set for an online node whose usage and guest statuses may be old values that Proxmox repeats. `stale`: its uptime
   * has stood still since `sinceMs`. `unconfirmed`: polling has just begun, and the uptime has not advanced yet.
   */
  statistics: z
    .object({ state: openEnum(['stale', 'unconfirmed']), sinceMs: z.number() })
    .optional()
    .catch(undefined),
  /** Corosync votes of this node; `null` when not reported. */
  votes: lenientNumber,
  /** The raw subscription level. */
  level: lenientText,
  sslFingerprint: lenientText,
  /** When the aggregator first saw the node offline, in epoch milliseconds. `null` while it is online. */
  offlineSinceMs: wireName('lostSinceMs', lenientNumber),
  /** When the aggregator last saw it online before that; `null` while online, and when it never saw it online. */
  lastOnlineMs: lenientNumber,
  /**
   * When the node started to shut down or reboot, in epoch milliseconds, according to its `stopall` task or a request
   * of the aggregator. A bulk shutdown runs the same task, so this is conclusive only once the node is offline.
   */
  shutdownSinceMs: lenientNumber,
  /**
   * The node's storages, sorted by name. `null` if no storage of the cluster was reported (not loaded, or no
   * privilege). A storage that only other nodes report does not exist on this one.
   */
  storages: z.array(nodeStorageSchema).nullable().catch(null).default(null),
  /** The node's ZFS pools and physical disks, as last read. `null` if they are not being read. */
  diskHealth: diskHealthSchema.nullable().catch(null).default(null),
  /** The bridges, CPU and resource mappings available to guests. Absent if the server does not report it. */
  capabilities: nodeCapabilitiesSchema.optional().catch(undefined),
});
export type ClusterNode = z.infer<typeof clusterNodeSchema>;
