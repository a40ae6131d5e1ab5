import { defineMessages } from '../../../base/messageCatalog.ts';

/** Texts of the alarm about lost guests, and of its dismissal. */
export const lostGuestMessages = defineMessages('lostGuests', {
  condition: '{count} {count:guest|guests} lost',
  explanation:
    '{count} {count:guest has|guests have} vanished without being deleted, as after a reinstallation.',
  mayBeBack: '{guests} may be back under the same VMID, but nothing proves that.',
  withBackup: 'Backups of {guests} were known before.',
  withoutBackup: 'No backup of {guests} is known. Either none was made, or the token could not list it.',
  nextStep:
    'Attach the backup storage, and select Recover Guests or run "{command}". For guests that are not needed, run "proxbox dismiss-lost --cluster {cluster}".',
  emptyHost: 'There are no guests, but there are backups of {count} {count:guest|guests}.',
  backupsNotListed: 'The backups could not be searched for guests to recover.',
  dismissButton: 'Mark as Not Needed…',
  dismiss: 'Mark as Not Needed',
  dismissEffect:
    'The alarm will end for {guests}. Nothing is deleted. To recover such a guest later, pass its VMID to "proxbox recover".',
  dismissed: '{count} {count:guest is|guests are} no longer reported as lost.',
  noneLost: 'No guests of {cluster} are reported as lost.',
  notLost: 'Nothing was changed, because VMID {vmid} is not reported as lost. Check the VMIDs in the alarm.',
});
