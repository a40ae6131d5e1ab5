import * as z from 'zod';
import { flaggedDiskSchema } from '../../contract/model/storage/diskHealth.ts';
import { savedChecksSchema } from './clusterChecks.ts';
import { reachedLevelsSchema } from './levelTracker.ts';
import { savedPoolsSchema } from './storage/zfsPoolReader.ts';

/** The saved observations without which an alarm would end when the aggregator restarts. */
export const savedHealthSchema = z.object({
  checks: savedChecksSchema,
  levels: reachedLevelsSchema,
  flaggedDisks: z.record(z.string(), z.array(flaggedDiskSchema)),
  zfsPools: savedPoolsSchema.optional(),
  /** The quorum device, and the version of the Corosync configuration that has it. */
  quorumDevice: z
    .object({ algorithm: z.string().nullable(), host: z.string().nullable(), version: z.number().nullable() })
    .nullable(),
});
export type SavedHealth = z.infer<typeof savedHealthSchema>;
