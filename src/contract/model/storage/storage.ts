import * as z from 'zod';
import { lazyObject } from '../../schemas/lazyObject.ts';
import { lenientNumber, lenientText } from '../../schemas/lenient.ts';
import { wireName } from '../../wireNames.ts';
import { effectiveLevelsSchema } from '../thresholds.ts';

/**
 * A storage of a cluster (`storage` rows of `/cluster/resources`). A shared storage has one record, and a local
 * storage has one per node.
 */
export const clusterStorageSchema = lazyObject(() => ({
  id: z
    .string()
    .describe('`storage:<cluster>/<name>` if shared, otherwise `storage:<cluster>/<name>@<node>`.'),
  cluster: z.string(),
  name: z.string(),
  node: lenientText.describe('The node of a local storage. `null` if shared.'),
  nodes: z.array(z.string()).catch([]).describe('The names of the nodes that have it.'),
  unresponsiveNodes: wireName('silentNodes', z.array(z.string()).catch([])).describe(
    'The nodes that report no status for it, because it is disabled or unreachable there, or the node is not responding.',
  ),
  newOnNodes: z
    .array(z.string())
    .optional()
    .catch(undefined)
    .describe('The nodes that report no status yet, because it was just added or enabled there.'),
  type: lenientText.describe('The Proxmox storage type: `dir`, `lvmthin`, `zfspool`, `nfs`, `rbd`, `pbs`, …'),
  content: z
    .array(z.string())
    .catch([])
    .describe(
      'The allowed content types, such as `images`, `rootdir` and `backup`. `vm-vol` also lists `images`, and `ct-vol` also lists `rootdir`.',
    ),
  usedRatio: lenientNumber.describe('Usage from 0 to 1, rounded to whole percent. `null` if not reported.'),
  maxBytes: lenientNumber.describe('Rounded to three digits, so that it rarely changes.'),
  reservedBytes: z
    .number()
    .optional()
    .catch(undefined)
    .describe(
      "Unused space that Proxmox does not count as available, such as ext4's reserve. Absent if none is known.",
    ),
  isThick: z
    .boolean()
    .optional()
    .catch(undefined)
    .describe('Set for a ZFS storage without `sparse`, which reserves the full size of VM disks.'),
  poolHealth: lenientText.describe(
    "The state of the storage's ZFS pool, such as `DEGRADED`. `null` without one, and if it is unknown.",
  ),
  zfsPool: z
    .string()
    .optional()
    .catch(undefined)
    .describe('The ZFS pool that holds it, also for a directory.'),
  poolUsedRatio: z
    .number()
    .optional()
    .catch(undefined)
    .describe('The usage of that whole pool from 0 to 1, if it is higher than `usedRatio`.'),
  hasThinPoolFailed: z
    .boolean()
    .optional()
    .catch(undefined)
    .describe('Present if its LVM thin pool has failed.'),
  metadataRatio: lenientNumber.describe(
    'The metadata usage of an LVM thin pool from 0 to 1. `null` for other types, and if it is unknown.',
  ),
  levels: effectiveLevelsSchema
    .optional()
    .catch(undefined)
    .describe("Absent while the cluster's thresholds apply unchanged."),
}));
export type ClusterStorage = z.infer<typeof clusterStorageSchema>;
