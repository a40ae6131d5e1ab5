import * as z from 'zod';
import { lenientFlag, lenientNumber, lenientText, openEnum } from '../lenient.ts';

/**
 * Schemas of a cluster's Ceph status. A list that cannot be parsed completely is `null`, because a missing row would
 * look like a daemon or pool that does not exist.
 */

function listOrNull<T>(row: z.ZodType<T>) {
  return z.array(row).nullable().catch(null).default(null);
}

/** A storage of type `rbd` or `cephfs`. */
export const cephStorageSchema = z.object({
  name: z.string(),
  type: openEnum(['rbd', 'cephfs']),
  /** Whether it belongs to another Ceph cluster, whose health Proxmox does not report. `null` if unknown. */
  isExternal: lenientFlag,
  /** Whether it may hold guest disks, rather than only ISO images, templates and backups. */
  holdsDisks: z.boolean().catch(true),
  /** The pools that it needs, including data and metadata pools. `null` if unknown. */
  pools: listOrNull(z.string()),
});
export type CephStorage = z.infer<typeof cephStorageSchema>;

/** A health check that Ceph has raised. */
export const cephCheckSchema = z.object({
  /** Such as `OSD_DOWN`. */
  code: z.string(),
  severity: openEnum(['warning', 'error']),
  /** Ceph's summary. */
  message: z.string(),
  isMuted: z.boolean().catch(false),
  /** For `OSDMAP_FLAGS` and `OSD_FLAGS`: the flags that are set, such as `noout`. */
  flags: z.array(z.string()).catch([]),
  /** The pools that its details name. */
  pools: z.array(z.string()).catch([]),
  /** The number of placement groups that its details name. Ceph lists at most 50. */
  listedPgs: z.number().catch(0),
});
export type CephCheck = z.infer<typeof cephCheckSchema>;

/** The response of `ceph status`. */
export const cephStatusSchema = z.object({
  health: openEnum(['ok', 'warning', 'error']),
  checks: z.array(cephCheckSchema),
  /** Cluster-wide OSD flags that an operator has set, such as `noout`. */
  flags: z.array(z.string()).catch([]),
  /** Placement groups by state, such as `active+clean`. `null` if no Ceph manager is active to update the counts. */
  pgs: listOrNull(z.object({ state: z.string(), count: z.number() })),
  osdCount: lenientNumber,
  osdsUp: lenientNumber,
  osdsIn: lenientNumber,
  /** Whether Ceph is in stretch mode, in which it lowers `min_size` automatically when a site fails. */
  isStretchMode: z.boolean().catch(false),
});
export type CephStatus = z.infer<typeof cephStatusSchema>;

export const cephMonitorSchema = z.object({
  name: z.string(),
  /** Its host, which need not be a node of the cluster. `null` if unknown. */
  node: lenientText,
  isInQuorum: lenientFlag,
});
export type CephMonitor = z.infer<typeof cephMonitorSchema>;

/** The OSDs of one device class in one CRUSH bucket. Only counts are stored, to keep the record small. */
export const cephOsdGroupSchema = z.object({
  /** Their host, which need not be a node of the cluster. `null` if unknown. */
  node: lenientText,
  deviceClass: lenientText,
  /** The buckets that contain them, from the root down. */
  buckets: z.array(z.object({ type: z.string(), name: z.string() })),
  /** The number of OSDs that are in and up. */
  up: z.number(),
  /** The number of OSDs that are in and down. Their copies are missing until Ceph marks them out. */
  down: z.number(),
  /** The IDs of the OSDs that are down. Omitted if there are none, and by older servers. */
  downIds: z.array(z.number()).optional().catch(undefined),
  /** The IDs of the OSDs that are down and out, which Ceph no longer reports as a problem. Omitted if there are none. */
  outIds: z.array(z.number()).optional().catch(undefined),
  /** The number of OSDs that are up, but out or without weight. They hold copies until backfill has finished. */
  draining: z.number(),
});
export type CephOsdGroup = z.infer<typeof cephOsdGroupSchema>;

/** The steps of a CRUSH rule from one `take` to its `emit`. */
export const crushSelectionSchema = z.object({
  root: z.string(),
  deviceClass: lenientText,
  /**
   * The buckets to choose at each level. The last level is the failure domain. A count of 0 or less is relative to
   * the pool's size.
   */
  steps: z.array(z.object({ type: z.string(), count: z.number() })),
});
export type CrushSelection = z.infer<typeof crushSelectionSchema>;

export const cephPoolSchema = z.object({
  name: z.string(),
  type: openEnum(['replicated', 'erasure']),
  /** The number of copies, or k + m for erasure coding. */
  size: lenientNumber,
  /** I/O blocks with fewer copies than this. */
  minSize: lenientNumber,
  pgCount: lenientNumber,
  /** Such as `rbd`, `cephfs` or `mgr`. */
  applications: z.array(z.string()).catch([]),
  ruleName: lenientText,
  /** `null` if the rule was not loaded or could not be interpreted. */
  rule: listOrNull(crushSelectionSchema),
});
export type CephPool = z.infer<typeof cephPoolSchema>;

/** A running CephFS metadata server. */
export const cephMetadataServerSchema = z.object({ node: lenientText, isStandby: z.boolean() });

export const cephSchema = z.object({
  /**
   * The result of the last request for the status:
   * - `read`: `status` is current
   * - `notLoaded`: the first request has just been sent
   * - `pending`: the response is late, and `status` is missing or old
   * - `notInstalled`: Ceph is not set up on any online node
   * - `forbidden`: the credential lacks the privilege
   * - `failed`: it timed out or failed, and `status` is the last known one
   */
  state: openEnum(['read', 'notLoaded', 'pending', 'notInstalled', 'forbidden', 'failed'], {
    notLoaded: 'never',
  }),
  /** Proxmox's message for a failed request. */
  error: lenientText,
  /** Set once the status has kept timing out for 25s, which usually means that the monitors have no quorum. */
  isUnresponsive: z.boolean().optional().catch(undefined),
  /** When an OSD or a copy was first seen missing, in epoch milliseconds. Omitted while none is. */
  degradedSinceMs: z.number().optional().catch(undefined),
  storages: z.array(cephStorageSchema),
  status: cephStatusSchema.nullable().catch(null).default(null),
  monitors: listOrNull(cephMonitorSchema),
  osds: listOrNull(cephOsdGroupSchema),
  pools: listOrNull(cephPoolSchema),
  /** Empty if no storage uses CephFS or Proxmox does not list them. */
  metadataServers: listOrNull(cephMetadataServerSchema),
  /** The Ceph requests other than the status request that have failed, with Proxmox's messages. */
  readErrors: z
    .array(
      z.object({
        part: openEnum(['storages', 'osds', 'pools', 'monitors', 'crush', 'filesystems', 'metadataServers']),
        error: z.string(),
      }),
    )
    .catch([]),
});
export type Ceph = z.infer<typeof cephSchema>;

/** The predicted I/O on the Ceph storages that running guests use. */
export const cephPredictionSchema = z.object({
  /**
   * The worst result among the storages. `unsafe`: I/O may block, because recovery has not finished or because that
   * depends on where the placement groups are stored.
   */
  io: openEnum(['continues', 'blocks', 'unsafe']),
  storages: z.array(
    z.object({
      name: z.string(),
      io: openEnum(['continues', 'blocks', 'unsafe']),
      /** The reason for a result other than `continues`, or a caveat, as sentences. */
      reason: lenientText,
      /** For `unsafe` results that depend on the placement: the estimated chance that I/O blocks, from 0 to 1. */
      blockChance: z.number().optional().catch(undefined),
    }),
  ),
});
export type CephPrediction = z.infer<typeof cephPredictionSchema>;

/** A guest that keeps running on a remaining node, but hangs because its storage blocks. */
export const frozenGuestSchema = z.object({
  /** `vm:101` or `ct:201`. */
  sid: z.string(),
  name: lenientText,
  node: lenientText,
  /** The storage that blocks. */
  storage: z.string(),
});
export type FrozenGuest = z.infer<typeof frozenGuestSchema>;
