import * as z from 'zod';
import { lazyObject } from '../../schemas/lazyObject.ts';
import { lenientFlag, lenientNumber, lenientText, openEnum } from '../../schemas/lenient.ts';

/**
 * Schemas of a cluster's Ceph status. A list that cannot be parsed completely is `null`, because a missing row would
 * look like a daemon or pool that does not exist.
 */

function listOrNull<T>(row: z.ZodType<T>) {
  return z.array(row).nullable().catch(null).default(null);
}

/** A storage of type `rbd` or `cephfs`. */
export const cephStorageSchema = lazyObject(() => ({
  name: z.string(),
  type: openEnum(['rbd', 'cephfs']).describe('The storage type.'),
  isExternal: lenientFlag.describe(
    'Whether it belongs to another Ceph cluster, whose health Proxmox does not report. `null` if unknown.',
  ),
  holdsDisks: z
    .boolean()
    .catch(true)
    .describe('Whether it may hold guest disks, rather than only ISO images, templates and backups.'),
  pools: listOrNull(z.string()).describe(
    'The pools that it needs, including data and metadata pools. `null` if unknown.',
  ),
}));
export type CephStorage = z.infer<typeof cephStorageSchema>;

/** A health check that Ceph has raised. */
export const cephCheckSchema = lazyObject(() => ({
  code: z.string().describe('Such as `OSD_DOWN`.'),
  severity: openEnum(['warning', 'error']).describe('The severity that Ceph reports.'),
  message: z.string().describe("Ceph's summary."),
  isMuted: z.boolean().catch(false).describe('Whether the check is muted in Ceph.'),
  flags: z
    .array(z.string())
    .catch([])
    .describe('For `OSDMAP_FLAGS` and `OSD_FLAGS`: the flags that are set, such as `noout`.'),
  pools: z.array(z.string()).catch([]).describe('The pools that its details name.'),
  listedPgs: z
    .number()
    .catch(0)
    .describe('The number of placement groups that its details name. Ceph lists at most 50.'),
}));
export type CephCheck = z.infer<typeof cephCheckSchema>;

/** The response of `ceph status`. */
export const cephStatusSchema = lazyObject(() => ({
  health: openEnum(['ok', 'warning', 'error']).describe('The overall health that Ceph reports.'),
  checks: z.array(cephCheckSchema).describe('The failing health checks.'),
  flags: z
    .array(z.string())
    .catch([])
    .describe('Cluster-wide OSD flags that an operator has set, such as `noout`.'),
  pgs: listOrNull(
    z.object({
      state: z.string().describe('A state such as `active+clean`.'),
      count: z.number().describe('The number of placement groups in that state.'),
    }),
  ).describe(
    'Placement groups by state, such as `active+clean`. `null` if no Ceph manager is active to update the counts.',
  ),
  osdCount: lenientNumber.describe('The number of OSDs.'),
  osdsUp: lenientNumber.describe('The number of OSDs that are up.'),
  osdsIn: lenientNumber.describe('The number of OSDs that are in.'),
  isStretchMode: z
    .boolean()
    .catch(false)
    .describe(
      'Whether Ceph is in stretch mode, in which it lowers `min_size` automatically when a site fails.',
    ),
}));
export type CephStatus = z.infer<typeof cephStatusSchema>;

export const cephMonitorSchema = z.object({
  name: z.string(),
  node: lenientText.describe('Its host, which need not be a node of the cluster. `null` if unknown.'),
  isInQuorum: lenientFlag.describe('Whether it is part of the monitor quorum.'),
});

/** The OSDs of one device class in one CRUSH bucket. Only counts are stored, to keep the record small. */
export const cephOsdGroupSchema = lazyObject(() => ({
  node: lenientText.describe('Their host, which need not be a node of the cluster. `null` if unknown.'),
  deviceClass: lenientText.describe('A CRUSH device class, such as `ssd`.'),
  buckets: z
    .array(z.object({ type: z.string().describe('A bucket type, such as `host`.'), name: z.string() }))
    .describe('The buckets that contain them, from the root down.'),
  up: z.number().describe('The number of OSDs that are in and up.'),
  down: z
    .number()
    .describe('The number of OSDs that are in and down. Their copies are missing until Ceph marks them out.'),
  downIds: z
    .array(z.number())
    .optional()
    .catch(undefined)
    .describe('The IDs of the OSDs that are down. Omitted if there are none, and by older servers.'),
  outIds: z
    .array(z.number())
    .optional()
    .catch(undefined)
    .describe(
      'The IDs of the OSDs that are down and out, which Ceph no longer reports as a problem. Omitted if there are none.',
    ),
  draining: z
    .number()
    .describe(
      'The number of OSDs that are up, but out or without weight. They hold copies until backfill has finished.',
    ),
}));
export type CephOsdGroup = z.infer<typeof cephOsdGroupSchema>;

/** The steps of a CRUSH rule from one `take` to its `emit`. */
export const crushSelectionSchema = lazyObject(() => ({
  root: z.string().describe('The bucket at which the selection starts.'),
  deviceClass: lenientText.describe('The required device class, if any.'),
  steps: z
    .array(
      z.object({
        type: z.string().describe('A bucket type, such as `host`.'),
        count: z.number().describe('The number of buckets to choose.'),
      }),
    )
    .describe(
      'The buckets to choose at each level. The last level is the failure domain. A count of 0 or less is ' +
        "relative to the pool's size.",
    ),
}));
export type CrushSelection = z.infer<typeof crushSelectionSchema>;

export const cephPoolSchema = lazyObject(() => ({
  name: z.string(),
  type: openEnum(['replicated', 'erasure']).describe('How the pool stores its data.'),
  size: lenientNumber.describe('The number of copies, or k + m for erasure coding.'),
  minSize: lenientNumber.describe('I/O blocks with fewer copies than this.'),
  pgCount: lenientNumber.describe('The number of placement groups.'),
  applications: z.array(z.string()).catch([]).describe('Such as `rbd`, `cephfs` or `mgr`.'),
  ruleName: lenientText.describe('The name of its CRUSH rule.'),
  rule: listOrNull(crushSelectionSchema).describe(
    '`null` if the rule was not loaded or could not be interpreted.',
  ),
}));
export type CephPool = z.infer<typeof cephPoolSchema>;

/** A running CephFS metadata server. */
export const cephMetadataServerSchema = z.object({
  node: lenientText,
  isStandby: z.boolean().describe('Whether it is a standby.'),
});

export const cephSchema = lazyObject(() => ({
  state: openEnum(['read', 'notLoaded', 'pending', 'notInstalled', 'forbidden', 'failed'], {
    notLoaded: 'never',
  }).describe(
    'The result of the last request for the status:\n' +
      '- `read`: `status` is current\n' +
      '- `never`: the first request has just been sent\n' +
      '- `pending`: the response is late, and `status` is missing or old\n' +
      '- `notInstalled`: Ceph is not set up on any online node\n' +
      '- `forbidden`: the credential lacks the privilege\n' +
      '- `failed`: it timed out or failed, and `status` is the last known one',
  ),
  error: lenientText.describe("Proxmox's message for a failed request."),
  isUnresponsive: z
    .boolean()
    .optional()
    .catch(undefined)
    .describe(
      'Set once the status has kept timing out for 25s, which usually means that the monitors have no quorum.',
    ),
  degradedSinceMs: z
    .number()
    .optional()
    .catch(undefined)
    .describe('When an OSD or a copy was first seen missing, in epoch milliseconds. Omitted while none is.'),
  storages: z.array(cephStorageSchema).describe('The Proxmox storages that use Ceph.'),
  status: cephStatusSchema
    .nullable()
    .catch(null)
    .default(null)
    .describe('Health, OSD counts and placement groups.'),
  monitors: listOrNull(cephMonitorSchema).describe('The monitors.'),
  osds: listOrNull(cephOsdGroupSchema).describe('The OSDs, grouped by bucket and device class.'),
  pools: listOrNull(cephPoolSchema).describe('The pools.'),
  metadataServers: listOrNull(cephMetadataServerSchema).describe(
    'Empty if no storage uses CephFS or Proxmox does not list them.',
  ),
  readErrors: z
    .array(
      z.object({
        part: openEnum([
          'storages',
          'osds',
          'pools',
          'monitors',
          'crush',
          'filesystems',
          'metadataServers',
        ]).describe('The data that could not be read.'),
        error: z.string(),
      }),
    )
    .catch([])
    .describe("The Ceph requests other than the status request that have failed, with Proxmox's messages."),
}));
export type Ceph = z.infer<typeof cephSchema>;

/** The predicted I/O on the Ceph storages that running guests use. */
export const cephPredictionSchema = lazyObject(() => ({
  io: openEnum(['continues', 'blocks', 'unsafe']).describe(
    'The worst result among the storages. `unsafe`: I/O may block, because recovery has not finished or ' +
      'because that depends on where the placement groups are stored.',
  ),
  storages: z
    .array(
      z.object({
        name: z.string(),
        io: openEnum(['continues', 'blocks', 'unsafe']).describe('Whether its I/O will continue.'),
        reason: lenientText.describe(
          'The reason for a result other than `continues`, or a caveat, as sentences.',
        ),
        blockChance: z
          .number()
          .optional()
          .catch(undefined)
          .describe(
            'For `unsafe` results that depend on the placement: the estimated chance that I/O blocks, from 0 to 1.',
          ),
      }),
    )
    .describe('The result for each storage.'),
}));
export type CephPrediction = z.infer<typeof cephPredictionSchema>;

/** A guest that keeps running on a remaining node, but hangs because its storage blocks. */
export const frozenGuestSchema = lazyObject(() => ({
  sid: z.string().describe('`vm:101` or `ct:201`.'),
  name: lenientText,
  node: lenientText,
  storage: z.string().describe('The storage that blocks.'),
  servedBy: z
    .string()
    .optional()
    .catch(undefined)
    .describe('The guest that serves it, such as `VM 100 (nas)`. Absent for Ceph.'),
}));
export type FrozenGuest = z.infer<typeof frozenGuestSchema>;
