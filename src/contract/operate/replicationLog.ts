import * as z from 'zod';

/** The log of a replication job's last run. */
export const replicationLogSchema = z.object({
  job: z.string().describe('The ID of the job.'),
  lines: z.array(z.string()).describe('Empty if the job has not run on the current node of the guest.'),
});
export type ReplicationLog = z.infer<typeof replicationLogSchema>;
