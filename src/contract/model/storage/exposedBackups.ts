import * as z from 'zod';
import { unprovenSchema } from './backupAvailability.ts';

/** Another guest's backups that will be pruned, because a job backs up the guest that has their VMID now. */
export const exposedBackupsSchema = z.object({
  vmid: z.number(),
  kind: z.enum(['qemu', 'lxc']).describe('The type of both guests.'),
  name: z.string().nullable().describe('The name of the guest in the backups.'),
  job: z.string().describe('The ID of the job.'),
  storage: z.string().describe('The storage that holds the backups.'),
  count: z.number().describe('How many of the backups are not protected.'),
  isLost: z.boolean().describe('Whether that guest is known to be lost. Otherwise, it may be.'),
  isJobPruning: z.boolean().describe('False if only the backup server may prune them.'),
  unproven: unprovenSchema,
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
