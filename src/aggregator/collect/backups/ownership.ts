import * as z from 'zod';
import { exposedBackupsSchema, prunedBackupsSchema } from '../../../contract/model/storage/exposedBackups.ts';
import { guestIdentitySchema } from '../../../pve/guestIdentity.ts';
import type { BackupInventoryRepository } from '../../store/repositories/backupInventoryRepository.ts';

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

const exposureSchema = exposedBackupsSchema.extend({
  /** What a later survey compares the storage with. */
  seen: z
    .object({
      node: z.string(),
      volids: z.array(z.string()),
      /** The unprotected backups of the guest that has the VMID. The other guest's host may prune them in turn. */
      ownVolids: z.array(z.string()),
      /** The start of the last task that deleted a volume of this VMID from the storage. */
      lastDeletionSeconds: z.number(),
    })
    .optional(),
});
/** Backups that a retention will remove. */
export type Exposure = z.infer<typeof exposureSchema>;

/** The schema of a {@link NewestBackup}. */
export const newestBackupSchema = exposedBackupsSchema
  .pick({ vmid: true, kind: true, name: true, storage: true })
  .extend({
    isOwn: z.boolean(),
    /** Tells the guests with this VMID apart. */
    guestKey: z.string(),
    node: z.string(),
    volume: z.string(),
    isProtected: z.boolean(),
  });
/** The newest usable backup of a guest whose backups another guest's job can prune. */
export type NewestBackup = z.infer<typeof newestBackupSchema>;

const ownershipSchema = z.object({
  restores: z.array(restoreSchema).catch([]),
  /** The guests that version 0.8.0 saw deleted on purpose. The ledger of the VMIDs starts with them. */
  deleted: z.array(instanceSchema.extend({ atSeconds: z.number() })).catch([]),
  /** Only the backups that their VMID does not explain. */
  series: z.array(seriesSchema).catch([]),
  exposed: z.array(exposureSchema).catch([]),
  newest: z.array(newestBackupSchema).catch([]),
  pruned: z.array(prunedBackupsSchema).catch([]),
});
export type Ownership = z.infer<typeof ownershipSchema>;

export const noOwnership: Ownership = {
  restores: [],
  deleted: [],
  series: [],
  exposed: [],
  newest: [],
  pruned: [],
};

/** Returns what the surveys of a cluster have stored. Rejects if the store fails. */
export async function loadOwnership(
  repository: BackupInventoryRepository,
  cluster: string,
): Promise<Ownership> {
  return ownershipSchema.safeParse((await repository.load(`owners:${cluster}`))?.value).data ?? noOwnership;
}
