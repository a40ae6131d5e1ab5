import * as z from 'zod';
import { lazyObject, lazyStrictObject } from '../schemas/lazyObject.ts';
import { lenientFlag, lenientNumber, lenientRows, lenientText, openEnum } from '../schemas/lenient.ts';
import { fleetErrorSchema } from './fleetError.ts';

/** The versions, pending updates and reboot state of nodes, which are read on demand. */

const optionalError = fleetErrorSchema.nullable().catch(null).default(null);

const pendingUpdateSchema = lazyObject(() => ({
  name: z.string(),
  /** `null` for a package that the update will add. */
  installedVersion: lenientText,
  candidateVersion: lenientText,
}));
export type PendingUpdate = z.infer<typeof pendingUpdateSchema>;

const nodeUpdatesSchema = lazyObject(() => ({
  node: z.string(),
  /** `null` if the node has not been read yet. */
  readAtMs: lenientNumber,
  /** The first error while reading the node. An error in listing all pending updates goes in `pendingError`. */
  error: optionalError,
  /** The version of the running pve-manager, such as `9.1.1`. */
  managerVersion: lenientText,
  runningKernel: lenientText,
  /** The newest installed kernel. */
  newestKernel: lenientText,
  bootedAtMs: lenientNumber,
  /** The available space on the root file system. */
  systemDiskFreeBytes: lenientNumber,
  /**
   * `needed`: a newer kernel is installed. `pinned`: the node has booted since a newer kernel was installed, and still
   * runs the old one. Proxmox does not report pins, so a pinned node counts as `needed` until such a boot is observed.
   */
  reboot: openEnum(['needed', 'notNeeded', 'pinned']),
  /**
   * Which packages `pending` covers. `main` covers those that `pveversion -v` lists, which excludes most Debian
   * packages. Only `all` can prove that a node is up to date.
   */
  pendingScope: openEnum(['all', 'main']),
  /** The pending updates, as of the node's last refresh of its package lists. */
  pending: lenientRows(pendingUpdateSchema),
  /** Why the scope is not `all`. The code is `forbidden` if the token lacks the privilege, which is Sys.Modify before pve-manager 9.2.31. */
  pendingError: optionalError,
  /** The main packages whose installation is in progress or was interrupted. */
  incompletePackages: lenientRows(z.string()),
  /** When Proxmox last tried to refresh the package lists. It does not record `apt update` in a shell. */
  refreshedAtMs: lenientNumber,
  hasRefreshFailed: lenientFlag,
}));
export type NodeUpdates = z.infer<typeof nodeUpdatesSchema>;

const clusterUpdatesSchema = lazyObject(() => ({
  cluster: z.string(),
  /** Why the nodes of the cluster are not known. */
  error: optionalError,
  /** Whether some nodes are still being read. Repeat the request to get their status. */
  isLoading: z.boolean().catch(false).default(false),
  /** What differs between the nodes that were read. Each component lists its versions, newest first. */
  differences: lenientRows(
    z.object({ component: openEnum(['manager', 'kernel']), versions: lenientRows(z.string()) }),
  ),
  nodes: lenientRows(nodeUpdatesSchema),
}));
export type ClusterUpdates = z.infer<typeof clusterUpdatesSchema>;

/** Query of `GET /fleet/updates`. */
export const fleetUpdatesQuerySchema = lazyStrictObject(() => ({
  cluster: z.string().min(1).max(63).optional(),
  maxAgeSeconds: z.coerce
    .number()
    .int()
    .min(0)
    .max(3_600)
    .optional()
    .describe('Nodes that were last read longer ago are read again. Default: 300.'),
}));

/** Body of `GET /fleet/updates`. */
export const fleetUpdatesSchema = z.object({
  serverTimeMs: z.number(),
  clusters: lenientRows(clusterUpdatesSchema),
});
export type FleetUpdates = z.infer<typeof fleetUpdatesSchema>;
