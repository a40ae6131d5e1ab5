import * as z from 'zod';
import { unprovenSchema } from './backupAvailability.ts';

/** A guest's backups that will be pruned, because a job backs up another guest with their VMID. */
export const exposedBackupsSchema = z.object({
  vmid: z.number(),
  kind: z.enum(['qemu', 'lxc']).describe('The type of both guests.'),
  name: z.string().nullable().describe('The name of the guest in the backups.'),
  job: z.string().describe('The ID of the job. Empty for that of another host.'),
  storage: z.string().describe('The storage that holds the backups.'),
  count: z.number().describe('How many of the backups are not protected.'),
  isLost: z.boolean().describe('Whether that guest is known to be lost. Otherwise, it may be.'),
  isJobPruning: z.boolean().describe('False if only the backup server may prune them.'),
  unproven: unprovenSchema,
  isOwn: z
    .boolean()
    .optional()
    .describe('Set if they are of the guest that has the VMID here, and another host can prune them.'),
  isUnlisted: z.boolean().optional().describe('Set if the API token may not list them. `count` is then 0.'),
  canEnforceUniqueVmids: z
    .boolean()
    .optional()
    .describe('Set if Proxmox could refuse used VMIDs, but does not.'),
  hasProtected: z.boolean().optional().describe('Set if the newest usable backup is protected.'),
  protectionError: z.string().optional().describe('Why Proxbox could not protect the newest usable backup.'),
});
export type ExposedBackups = z.infer<typeof exposedBackupsSchema>;

/** Backups that a retention has removed, because it counted them with those of another guest. */
export const prunedBackupsSchema = exposedBackupsSchema
  .pick({ vmid: true, kind: true, name: true, storage: true })
  .extend({
    count: z.number().describe('How many backups were removed.'),
    atMs: z.number().describe('When that was noticed.'),
  });
export type PrunedBackups = z.infer<typeof prunedBackupsSchema>;
