import * as z from 'zod';
import { lenientNumber, lenientText } from '../lenient.ts';
import { wireName } from '../wireNames.ts';
import { effectiveLevelsSchema } from './thresholds.ts';

/**
 * A storage of a cluster (`storage` rows of `/cluster/resources`). A shared storage has one record, and a local
 * storage has one per node.
 */
export const clusterStorageSchema = z.object({
  /** `storage:<cluster>/<name>` if shared, otherwise `storage:<cluster>/<name>@<node>`. */
  id: z.string(),
  cluster: z.string(),
  name: z.string(),
  /** The node of a local storage. `null` if shared. */
  node: lenientText,
  /** The names of the nodes that have it. */
  nodes: z.array(z.string()).catch([]),
  /**
   * The nodes that report no status for it, because it is disabled or unreachable there, or the node is not
   * responding.
   */
  unresponsiveNodes: wireName('silentNodes', z.array(z.string()).catch([])),
  /** The Proxmox storage type: `dir`, `lvmthin`, `zfspool`, `nfs`, `rbd`, `pbs`, … */
  type: lenientText,
  /** The allowed content types: `images`, `rootdir`, `backup`, `iso`, … */
  content: z.array(z.string()).catch([]),
  /** Usage from 0 to 1, rounded to whole percent. `null` if not reported. */
  usedRatio: lenientNumber,
  /** Rounded to three digits, so that it rarely changes. */
  maxBytes: lenientNumber,
  /** Unused space that Proxmox does not count as available, such as ext4's reserve. Absent if none is known. */
  reservedBytes: z.number().optional().catch(undefined),
  /** The state of the storage's ZFS pool, such as `DEGRADED`. `null` for other types, and if it is unknown. */
  poolHealth: lenientText,
  /** The metadata usage of an LVM thin pool from 0 to 1. `null` for other types, and if it is unknown. */
  metadataRatio: lenientNumber,
  /** Absent while the cluster's thresholds apply unchanged. */
  levels: effectiveLevelsSchema.optional().catch(undefined),
});
export type ClusterStorage = z.infer<typeof clusterStorageSchema>;
