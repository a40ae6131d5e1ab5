import { defineMessages } from '../../base/messageCatalog.ts';

/** The verdicts on a single backup that does not count. */
export const backupVerdictMessages = defineMessages('backupVerdict', {
  otherGuest: 'Other guest',
  otherGuestExplanation: 'The backup on {storage} belongs to another guest with the same VMID.',
  unfinished: 'Unfinished',
  unfinishedExplanation: 'The backup on {storage} is still running or was interrupted.',
  damaged: 'Damaged',
  damagedExplanation:
    'The backup on {storage} failed verification or a test restore, or its archive is damaged.',
  doubtful: 'Possibly damaged',
  doubtfulExplanation:
    'The backup on {storage} may be damaged, because it or a backup that shares its data failed a test restore or a verification. Test or verify it.',
  needsKey: 'Needs another key',
  needsKeyExplanation: 'The backup on {storage} needs an encryption key that this storage does not have.',
  noData: 'No disks',
  noDataExplanation:
    'The backup on {storage} contains only the configuration, because all disks were excluded.',
  unproven: 'Unproven',
  unprovenExplanation:
    'The backup on {storage} looks like this guest, but nothing proves that it is the same one, so it does not count.',
  unprovenNextStep: 'If it is, select Confirm Same Guest on its Backups tab, or run "proxbox confirm-guest".',
  unknown: 'Not checked',
  unknownExplanation:
    'The backup on {storage} has not been compared with the guest, because its configuration has not been read.',
});
