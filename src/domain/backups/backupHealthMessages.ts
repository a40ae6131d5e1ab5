import { defineMessages } from '../../base/messageCatalog.ts';

/** The overall result of a guest's backups, and the state of each copy. */
export const backupHealthMessages = defineMessages('backupHealth', {
  ok: 'Backed up',
  okExplanation: 'The guest has a usable backup, and its jobs and copies have no problem.',
  atRisk: 'At risk',
  missing: 'No usable backup',
  awaitingFirst: 'Awaits first backup',
  unknown: 'Not checked',
  onlyCopy: 'A usable copy is on {place}.',
  noJob: 'The guest is not in an enabled backup job that writes to a storage.',
  tooOld: 'The last backup is older than the configured limit.',
  sharedHardware:
    'Its backups are on the same pool or server as {storage}, so one failure would destroy both. Back it up to other hardware.',
  unsavedDisks: 'No backup contains {disks} yet.',
  lastFailure: 'The last backup to {place} failed with "{error}".',
  possiblySharedHardware:
    'Its backups may be on the same pool or server as {storage}. Declare where they are in the location settings.',
  copyStopped:
    'The copy on {place} is out of date, because its job was disabled or removed. Restore the job. Delete the copy only if other hardware has current backups.',
  copyDamaged: 'The newest copy on {place} failed verification or a restore, or may share damaged data.',
  copyBehind: 'The copy on {place} lacks backups that its sync job should have copied.',

  backedUpCount: '{count} of {total} backed up',
  missingCount: '{count} {count:has|have} no usable backup',
  unknownCount: '{count} {count:was|were} not checked',
  atRiskCount: '{count} at risk',
  awaitingFirstCount: '{count} {count:awaits its|await their} first backup',
  uninspected:
    'The newest backups of {count} {count:guest|guests} have not been inspected yet. Until then, their results rest on the task logs and the lists of the storages.',
  excludedCount: '{count} {count:has an excluded disk|have excluded disks}',

  verified: 'Verified',
  verifiedExplanation: 'The newest backup passed a verification in this place.',
  notVerified: 'Not verified',
  notVerifiedExplanation: 'The newest backup has not been verified.',
  inheritedExplanation:
    'Only the original was verified. The server shows that result for the copy too, and its verify job skips the copy until the result is outdated.',
  listed: 'Usable',
  listedExplanation: 'This type of storage does not verify backups.',
  failed: 'Last backup failed',
  tested: 'Tested',
  testedExplanation: 'A test restore has read the newest backup without an error.',
  behind: 'Behind',
  lastKnown: '{state} (last known)',
});
