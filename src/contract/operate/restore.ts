import * as z from 'zod';
import { noParams, noQuery, route, segment, vmid } from '../http/routeDefinition.ts';
import { vmidSchema } from '../intent/guestPayload.ts';
import { planFindingSchema } from '../intent/plan.ts';
import { backupVerdictSchema } from '../model/storage/backupAvailability.ts';
import { lazyObject, lazyStrictObject } from '../schemas/lazyObject.ts';
import { lenientNumber, lenientRows, lenientText } from '../schemas/lenient.ts';
import { rankedFindingsField } from './finding.ts';
import { restoreValidationMessages } from './optionValidationMessages.ts';

/** Schemas and routes for listing backups and restoring them. */

export const storageNameSchema = z
  .string()
  .max(100)
  .regex(/^[A-Za-z][A-Za-z0-9._-]*$/, restoreValidationMessages.invalidStorage());

/** The volume ID of a backup. Proxmox would also accept a path on the node, or `-` for a pipe. */
export const backupVolumeSchema = z
  .string()
  .max(255)
  .regex(/^[A-Za-z][A-Za-z0-9._-]*:backup\/[^\p{Cc}]+$/u, restoreValidationMessages.invalidBackup());

const bridgeName = z.string().regex(/^[\w.-]{1,63}$/);

/** The new bridge for each bridge in a backup. */
export const bridgeMapSchema = z.record(bridgeName, bridgeName);

export const restoreOptionsSchema = lazyStrictObject(() => ({
  backup: backupVolumeSchema,
  /** Storage for all disks. Default: the storages that the guest used when it was backed up. */
  storage: storageNameSchema.optional(),
  /** Keeps the MAC addresses and the SMBIOS UUID. Default: only if the guest gets its own VMID back or cannot get it, and no other guest has one of them. */
  keep_mac_addresses: z.boolean().optional(),
  /** Disconnects all network devices, so that the guest can run beside the original. */
  disconnect_network: z.boolean().optional(),
  /** Restores a container without its bind and device mount points, which only `root@pam` can restore. */
  skip_bind_mounts: z.boolean().optional(),
}));
export type RestoreOptions = z.output<typeof restoreOptionsSchema>;

/** A backup of a guest on a storage. */
export const listedBackupSchema = lazyObject(() => ({
  volume: z.string(),
  storage: z.string(),
  /** The node whose local storage holds it; `null` on a shared storage. */
  node: lenientText,
  /** The VMID of the guest that was backed up; `null` for a renamed file. */
  vmid: lenientNumber,
  kind: z.enum(['qemu', 'lxc']),
  /** Seconds since the epoch. */
  taken_at: lenientNumber,
  size_bytes: lenientNumber,
  notes: lenientText,
  /** `ok` or `failed`; `null` if it was never verified. Only Proxmox Backup Server verifies backups. */
  verification: lenientText,
  /** What the list shows about the backup, whichever guest it belongs to. Omitted by older servers. */
  verdict: backupVerdictSchema.optional(),
  owner: z
    .object({
      vmid: lenientNumber.describe("That guest's current VMID; `null` if the cluster does not list it."),
      name: lenientText.describe('Its name in the backup.'),
    })
    .optional()
    .describe('Set if the backup is known to belong to a guest that no longer has its VMID.'),
}));
export type ListedBackup = z.infer<typeof listedBackupSchema>;

export const backupListSchema = lazyObject(() => ({
  /** Newest first. */
  backups: lenientRows(listedBackupSchema),
  former_backups: lenientRows(listedBackupSchema)
    .optional()
    .describe('For a query with `vmid`, the backups that this guest has under its former VMIDs.'),
  /** The number of older backups that were left out. A query for one VMID returns them. */
  omitted: z.number().catch(0),
  /** Why the list may be incomplete. If there is a problem, an empty list does not mean that no backup exists. */
  problems: lenientRows(z.object({ code: z.string(), message: z.string() })),
}));
export type BackupList = z.infer<typeof backupListSchema>;

/** Returns the backups of a list together with those under former VMIDs, newest first. */
export function withFormerBackups({ backups, former_backups: former = [] }: BackupList): ListedBackup[] {
  return [...backups, ...former].sort((a, b) => (b.taken_at ?? 0) - (a.taken_at ?? 0));
}

/** Returns the current VMID of a backup's guest; `null` if that guest is known not to be listed. */
export function ownerVmidOf({ owner, vmid }: ListedBackup): number | null {
  return owner === undefined ? vmid : owner.vmid;
}

const backupQuerySchema = lazyStrictObject(() => ({
  vmid: vmid.optional(),
  storage: storageNameSchema.optional(),
  /** Limits local storages to this node. */
  node: segment.optional(),
}));
export type BackupQuery = z.output<typeof backupQuerySchema>;

const previewRequestSchema = restoreOptionsSchema.extend({
  cluster: z.string().min(1).max(63),
  /** Default: the backup's VMID if it is free, otherwise a free VMID that has no backups. */
  vmid: vmidSchema.optional(),
  /** Default: a suggested node. Required for a backup on a local storage that several nodes have. */
  node: z.string().min(1).max(63).optional(),
  /** Previews an approval request to overwrite the guest that has the backup's VMID. */
  overwrite: z.boolean().optional(),
});
export type RestorePreviewRequest = z.output<typeof previewRequestSchema>;

export const restorePreviewSchema = lazyObject(() => ({
  /** The guest's name in the backup. */
  name: lenientText,
  vmid: z.number(),
  node: z.string(),
  /** The storage for all disks; `null` if each disk returns to the storage that it was on. */
  storage: lenientText,
  /** The online nodes that can read the backup. */
  nodes: lenientRows(z.string()),
  /** The storages of `node` that can hold the disks. */
  storages: lenientRows(z.object({ name: z.string(), free_bytes: lenientNumber })),
  replaces_original: z
    .boolean()
    .optional()
    .catch(undefined)
    .describe(
      'Set if the datacenter forbids the former VMID of a deleted guest, and no guest has its MAC addresses.',
    ),
  ranked_findings: rankedFindingsField(),
  /** A finding with the verdict `blocked` prevents the restore. */
  findings: lenientRows(planFindingSchema),
}));
export type RestorePreview = z.infer<typeof restorePreviewSchema>;

/** Routes that prepare a restore. `POST /operate` runs it, and an approval request overwrites a guest. */
export const restoreRoutes = {
  backups: route({
    method: 'GET',
    path: '/operate/clusters/{cluster}/backups',
    isPublic: false,
    scope: 'cluster',
    summary: 'Lists the backups that can be restored, including those of deleted guests',
    params: z.strictObject({ cluster: segment }),
    query: backupQuerySchema,
    reply: backupListSchema,
  }),
  restorePreview: route({
    method: 'POST',
    path: '/operate/restore-preview',
    isPublic: false,
    scope: 'cluster',
    summary:
      'Suggests a VMID, node and storage for restoring a backup, and checks the restore without changing anything',
    params: noParams,
    query: noQuery,
    body: previewRequestSchema,
    oneOf: ['operate_guests', 'intent_delete_vm', 'intent_delete_lxc'],
    reply: restorePreviewSchema,
  }),
} as const;
