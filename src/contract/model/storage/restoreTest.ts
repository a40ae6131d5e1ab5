import * as z from 'zod';
import { lazyObject } from '../../schemas/lazyObject.ts';
import { lenientNumber, lenientText, openEnum } from '../../schemas/lenient.ts';

/** How far a test restore got, from worst to best. `failed`: the backup could not be restored. */
export const restoreTestStages = ['failed', 'restored', 'started', 'agentAnswered'] as const;

/** The result of a test restore. */
export const restoreTestSchema = lazyObject(() => ({
  vmid: z.number().describe('The guest that was backed up.'),
  name: lenientText.describe('Its name in the backup.'),
  backup: z.string().describe('The volume ID of the backup.'),
  stage: openEnum(restoreTestStages).describe('How far the test got. `failed`: the backup was not restored.'),
  hasFailed: z
    .boolean()
    .catch(true)
    .describe('Whether the restore or the start failed, or the copy did not keep running.'),
  problem: lenientText.describe('Why the test did not get further.'),
  durationMs: lenientNumber.describe('How long it took to reach the stage; `null` after an interruption.'),
  endedAtMs: z.number().describe('When it ended, in epoch milliseconds.'),
  copyVmid: z.number().describe('The VMID that the copy got.'),
  actor: lenientText.describe('The user who started it.'),
}));
export type RestoreTest = z.infer<typeof restoreTestSchema>;
