import * as z from 'zod';
import { exposedBackupsSchema } from '../../../contract/model/storage/exposedBackups.ts';
import { guestIdentitySchema } from '../../../pve/guestIdentity.ts';

/** What is stored about the owners of a cluster's backups, because the task logs that prove it do not last. */

const kind = z.enum(['qemu', 'lxc']);
const instanceSchema = z.object({ vmid: z.number(), identity: guestIdentitySchema });
/** A guest under one VMID. */
export type GuestInstance = z.infer<typeof instanceSchema>;

const restoreSchema = z.object({ kind, from: instanceSchema, to: instanceSchema, atSeconds: z.number() });
/** A restore, with the guest in its backup and the guest that it created. */
export type RestoreRecord = z.infer<typeof restoreSchema>;

const seriesSchema = instanceSchema.extend({
  kind,
  storage: z.string(),
  fromSeconds: z.number(),
  untilSeconds: z.number(),
  /** The same guest as this cluster lists it now, if its VMID or its IDs have changed. */
  owner: instanceSchema.nullable(),
  /** Whether another host made these backups of a guest with the same VMID and IDs, while this cluster had its own. */
  isOfTwin: z.boolean().optional(),
  /** Whether that host has since deleted its guest on purpose. */
  isTwinDeleted: z.boolean().optional(),
});
/** Consecutive backups of one guest under one VMID. */
export type StraySeries = z.infer<typeof seriesSchema>;

export const ownershipSchema = z.object({
  restores: z.array(restoreSchema).catch([]),
  /** The guests that were deleted on purpose, and left backups. */
  deleted: z.array(instanceSchema.extend({ atSeconds: z.number() })).catch([]),
  /** Only the backups that their VMID does not explain. */
  series: z.array(seriesSchema).catch([]),
  exposed: z.array(exposedBackupsSchema).catch([]),
});
export type Ownership = z.infer<typeof ownershipSchema>;

export const noOwnership: Ownership = { restores: [], deleted: [], series: [], exposed: [] };
