import * as z from 'zod';
import { lazyObject } from '../schemas/lazyObject.ts';
import { lenientNumber, lenientRows, lenientText, openEnum } from '../schemas/lenient.ts';

/** Schemas of what can be deleted from a storage. */

/** The maximum number of volumes in one approval request. */
export const maxRequestVolumes = 200;

const volumeFields = () => ({
  volume: z.string().describe('The volume ID.'),
  category: openEnum([
    'detached_disk',
    'leftover_disk',
    'replica',
    'image',
    'template',
    'backup',
    'test_copy',
    'old_backup',
    'unknown_backup',
  ]).describe(
    'What it is. `image` is an ISO image or a file to import, and `template` a container template. An `old_backup` belongs to an existing guest, and is listed only on demand. An `unknown_backup` has a `doubt`. Only requests list a `test_copy`.',
  ),
  vmid: lenientNumber.describe('The VMID in its name.'),
  size_bytes: lenientNumber.describe('Its nominal size.'),
  created_at: lenientNumber.describe('Its time in epoch seconds; `null` if the storage reports none.'),
});

const deletableFields = () => ({
  ...volumeFields(),
  freed_bytes: lenientNumber.describe('The space that deleting it frees; `null` if that is unknown.'),
  fingerprint: z.string().describe('Changes if the volume or its guest is replaced.'),
  doubt: z
    .string()
    .optional()
    .catch(undefined)
    .describe('For an `unknown_backup`: its guest, and why that may still need it, as sentences.'),
});

const deletableVolumeSchema = lazyObject(() => ({
  ...deletableFields(),
  missing_privilege: lenientText.describe('The Proxmox privilege that the token lacks to delete it.'),
  command: lenientText.describe('The command that deletes it as `root` on `node`.'),
  node: z.string().describe('The node that deletes it.'),
}));
export type DeletableVolume = z.infer<typeof deletableVolumeSchema>;

const keptVolumeSchema = lazyObject(() => ({
  ...volumeFields(),
  code: z.string().describe('Why it is not offered, such as `protected`.'),
  message: z.string().describe('The same in whole sentences.'),
}));
export type KeptVolume = z.infer<typeof keptVolumeSchema>;

/** A volume of an approval request, as it was at the time of the request. */
export const requestVolumeSchema = lazyObject(() => ({
  ...deletableFields(),
  state: openEnum(['requested', 'deleting', 'deleted', 'kept']).describe('What has happened to it.'),
  message: lenientText.describe('Why it was kept, or why the result is unknown.'),
  was_gone: z
    .boolean()
    .optional()
    .catch(undefined)
    .describe('Set if it is `deleted` because something else removed it first.'),
  kept_count: z
    .number()
    .optional()
    .catch(undefined)
    .describe(
      'For an `old_backup`, how many backups the request leaves to its guest. The execution never leaves fewer.',
    ),
}));
export type RequestVolume = z.infer<typeof requestVolumeSchema>;

const backupGroupSchema = lazyObject(() => ({
  vmid: z.number().describe("The guest's VMID. For a guest of this cluster, it is the current one."),
  kind: openEnum(['qemu', 'lxc']).describe('`qemu` for a VM, `lxc` for a container.'),
  name: lenientText.describe('`null` if it is unknown, or of a cluster that the caller may not view.'),
  verdict: openEnum([
    'deleted',
    'not_needed',
    'unknown_owner',
    'not_checked',
    'may_be_in_use',
    'lost',
    'in_use',
  ]).describe('What is known about the guest. Only the first three can have `deletable` backups.'),
  verdict_text: z.string().describe('The verdict in a few words.'),
  message: lenientText.describe('Why backups are not offered, unless they are in use.'),
  count: z.number().describe('The number of its backups.'),
  size_bytes: lenientNumber.describe('Their nominal size.'),
  newest_at: lenientNumber.describe('The time of the newest, in epoch seconds.'),
  deletable: lenientRows(z.string()).describe('The IDs of those in `volumes` or `optional_volumes`.'),
}));
/** The backups of one guest on a storage. */
export type BackupGroup = z.infer<typeof backupGroupSchema>;

export const reclaimableSpaceSchema = lazyObject(() => ({
  storage: z.string().describe('The name of the storage.'),
  node: z.string().describe('The node that listed it.'),
  volumes: lenientRows(deletableVolumeSchema).describe('The volumes that can be deleted, largest first.'),
  kept: lenientRows(keptVolumeSchema).describe('The volumes that look unused, but may be needed.'),
  snapshots: lenientRows(
    z.object({
      vmid: z.number().describe('The guest.'),
      name: z.string().describe('The name of the snapshot.'),
      created_at: z.number().describe('When it was taken, in epoch seconds.'),
    }),
  ).describe('The old snapshots with data on the storage. Proxmox does not report their size.'),
  backup_groups: z
    .array(backupGroupSchema)
    .optional()
    .catch(undefined)
    .describe('The backups by guest, sorted by verdict and then by size. Omitted with `thin` or `backup`.'),
  optional_volumes: z
    .array(deletableVolumeSchema)
    .optional()
    .catch(undefined)
    .describe(
      'The backups of those groups that a request accepts only with `old_backups` or `unknown_owner`.',
    ),
  has_guest_backups: z
    .boolean()
    .optional()
    .catch(undefined)
    .describe('Set if an existing guest has several backups here, which `thin` can offer.'),
  may_hide_volumes: z
    .boolean()
    .optional()
    .catch(undefined)
    .describe('Set if Proxmox may have omitted disks or backups, because the token lacks a privilege.'),
  thinned: z
    .array(
      z.object({
        vmid: z.number(),
        kind: openEnum(['qemu', 'lxc']),
        name: lenientText,
        is_other_guest: z.boolean().optional().describe('Set for a deleted guest that had this VMID.'),
        kept: z.number(),
        removed: z.number(),
        volumes: z.array(z.string()).describe('The offered backups, which can have a former VMID.'),
      }),
    )
    .optional()
    .catch(undefined)
    .describe('Only with `thin`: how many backups of each guest stay, and how many are offered.'),
  notes: lenientRows(z.string()).describe('What could not be listed, and why freed space is unknown.'),
}));
export type ReclaimableSpace = z.infer<typeof reclaimableSpaceSchema>;

/** Returns the backups of a group that a request can delete. */
export function deletableBackupsOf(list: ReclaimableSpace, { deletable }: BackupGroup): DeletableVolume[] {
  const ids = new Set(deletable);
  return [...list.volumes, ...(list.optional_volumes ?? [])].filter(({ volume }) => ids.has(volume));
}

/** Returns the options without which a request refuses these volumes. */
export function requestOptionsFor(volumes: readonly Pick<DeletableVolume, 'category'>[]) {
  const has = (wanted: string): boolean => volumes.some(({ category }) => category === wanted);
  return {
    ...(has('old_backup') && { old_backups: true }),
    ...(has('unknown_backup') && { unknown_owner: true }),
  };
}

/** Whether a volume is a backup on a backup server, whose space only a garbage collection frees. */
export function isOnBackupServer({ volume }: { readonly volume: string }): boolean {
  return /:backup\/(?:vm|ct)\//.test(volume);
}
