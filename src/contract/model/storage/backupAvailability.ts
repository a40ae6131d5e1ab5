import * as z from 'zod';
import { lenientText, openEnum } from '../../lenient.ts';

/**
 * Whether a guest has a backup that can be restored.
 *
 * - `usable`: a storage lists a backup that has not failed verification.
 * - `newestCorrupt`: the newest backup on a storage failed verification, but another one is usable.
 * - `corrupt`: every listed backup failed verification.
 * - `notFound`: a backup task succeeded, but no storage has a backup.
 * - `none`: no storage has a backup, and no task has created one.
 * - `notVisible`: the credential may not list the backups.
 * - `unknown`: a storage could not be listed.
 */
export const backupAvailabilitySchema = z.object({
  state: openEnum(['usable', 'newestCorrupt', 'corrupt', 'notFound', 'none', 'notVisible']).describe(
    '`usable` and `newestCorrupt` have a backup that can be restored. `notVisible` and `unknown` could not be checked.',
  ),
  reason: lenientText.describe('Which backup is corrupt, or why the backups were not checked.'),
});
export type BackupAvailability = z.infer<typeof backupAvailabilitySchema>;
