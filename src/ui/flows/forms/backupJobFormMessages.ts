import { defineMessages } from '../../../base/messageCatalog.ts';

/** Texts of the form that creates a backup job. */
export const backupJobFormMessages = defineMessages('backupJobForm', {
  storage: 'Storage',
  schedule: 'Schedule',
  job: 'Job ID',
  guests: 'Guests',
  now: 'Also back up the guests now',
  notNow: 'The request only creates the job. Run the job afterward to back up the guests now.',
  heading: 'Backup job for {count} {count:guest|guests}',
  noGuests: 'A backup job needs a guest, but none is listed. Create a guest first.',
});
