import * as z from 'zod';
import { lazyObject } from '../../schemas/lazyObject.ts';
import { lenientText, openEnum } from '../../schemas/lenient.ts';

/** The overall result of a guest's backups. */
export const backupHealthSchema = openEnum(['missing', 'atRisk', 'awaitingFirst', 'ok']).describe(
  '`missing`: no usable backup. `atRisk`: there is one, but a job or a copy has a problem, it lacks a disk, or it is on the same pool as the guest. `awaitingFirst`: its job has not run yet, or it is less than a day old.',
);

/**
 * Whether a guest has a backup that can be restored.
 *
 * - `usable`: a storage lists a backup whose verdict is `usable`.
 * - `newestCorrupt`: the newest backup on a storage failed verification, but another one is usable.
 * - `corrupt`: the newest backup is damaged, and no other one is usable.
 * - `unusable`: the backups need another encryption key, or contain no disk.
 * - `notFound`: a backup task succeeded, but no storage has a backup.
 * - `none`: no storage has a finished backup of this guest, and no task has created one.
 * - `notVisible`: the credential may not list the backups.
 * - `unknown`: a storage could not be listed.
 */
export const backupAvailabilitySchema = lazyObject(() => ({
  state: openEnum([
    'usable',
    'newestCorrupt',
    'corrupt',
    'unusable',
    'notFound',
    'none',
    'notVisible',
  ]).describe(
    '`usable` and `newestCorrupt` have a backup that can be restored. `notVisible` and `unknown` could not be checked.',
  ),
  reason: lenientText.describe('Why a listed backup does not count, or why the backups were not checked.'),
  health: backupHealthSchema.optional(),
  isNew: z
    .boolean()
    .optional()
    .catch(undefined)
    .describe('Set for a guest that is in no job, and less than a day old.'),
  sharedStorage: z
    .string()
    .optional()
    .catch(undefined)
    .describe('A storage of the guest that is on the same pool or server as all of its recent backups.'),
  possiblySharedStorage: z
    .string()
    .optional()
    .catch(undefined)
    .describe('Set instead if the evidence only suggests that.'),
  hasStoppedCopy: z
    .boolean()
    .optional()
    .catch(undefined)
    .describe('Whether a copy is behind because its job was disabled or removed.'),
  stoppedJob: z.string().optional().catch(undefined).describe('The disabled backup job of such a copy.'),
  diskBytes: z
    .number()
    .optional()
    .catch(undefined)
    .describe(
      'The size of the disks that a backup would include. Set only for a guest that has several, and no job.',
    ),
  unsavedDisks: z
    .array(z.string())
    .optional()
    .catch(undefined)
    .describe('The disks that backups should include, but that none contains yet.'),
}));
export type BackupAvailability = z.infer<typeof backupAvailabilitySchema>;

/** Whether one backup can bring its guest back. */
export const backupVerdictSchema = openEnum([
  'usable',
  'otherGuest',
  'unfinished',
  'damaged',
  'doubtful',
  'needsKey',
  'noData',
]).describe(
  '`usable` includes backups that were never verified. `doubtful`: it may share damaged data with another backup. `noData`: it contains none of the disks.',
);
export type BackupVerdict = z.infer<typeof backupVerdictSchema>;

/** Marks backups that look like a guest's, although nothing proves that it is the same guest. */
export const unprovenSchema = z
  .object({ canConfirm: z.boolean().describe('Whether a user can confirm the guest.') })
  .optional()
  .catch(undefined)
  .describe('Set if nothing proves or rules out that the guest in the backup is the one that has its VMID.');
export type Unproven = z.infer<typeof unprovenSchema>;
