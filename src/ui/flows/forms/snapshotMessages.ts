import { defineMessages } from '../../../base/messageCatalog.ts';

/** Texts of the form that takes snapshots. */
export const snapshotMessages = defineMessages('snapshotForm', {
  name: 'Name',
  description: 'Description',
  removeAfter: 'Remind to remove after',
  days: 'days',
  never: 'Never',
  includeRam: 'Include RAM',
  includeRamHint: 'A rollback then resumes a running VM. The snapshot takes longer and needs more space.',
  heading: 'Snapshot {name}',
  guests: '{count:Guest|Guests}',
  content: 'Content',
  disksOnly: 'Disks and configuration',
  withRam: 'Disks, configuration, and the RAM of running VMs',
  removalNote:
    'The snapshot is not deleted automatically. After this date, the Overview lists it under "Alarms".',
  selectionLost: 'The selection is no longer available. Select the guests, and run Take Snapshot again.',
  guestsMissing: '{count} selected {count:guest is|guests are} not listed and will be skipped.',
});
