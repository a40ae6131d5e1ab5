import * as z from 'zod';
import { lazyObject } from '../lazyObject.ts';
import { lenientNumber, lenientRows, lenientText, openEnum } from '../lenient.ts';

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
  ]).describe(
    'What it is. `image` is an ISO image or a file to import, and `template` a container template. An `old_backup` belongs to an existing guest, and is listed only on demand. Only requests list a `test_copy`.',
  ),
  vmid: lenientNumber.describe('The VMID in its name.'),
  size_bytes: lenientNumber.describe('Its nominal size.'),
  created_at: lenientNumber.describe('Its time in epoch seconds; `null` if the storage reports none.'),
});

const deletableFields = () => ({
  ...volumeFields(),
  freed_bytes: lenientNumber.describe('The space that deleting it frees; `null` if that is unknown.'),
  fingerprint: z.string().describe('Changes if the volume or its guest is replaced.'),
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

/** Whether a volume is a backup on a backup server, whose space only a garbage collection frees. */
export function isOnBackupServer({ volume }: { readonly volume: string }): boolean {
  return /:backup\/(?:vm|ct)\//.test(volume);
}
