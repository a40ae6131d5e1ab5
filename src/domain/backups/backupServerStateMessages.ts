import { defineMessages } from '../../base/messageCatalog.ts';

/** The states of a backup server, its datastores and its jobs. */
export const backupServerStateMessages = defineMessages('backupServerState', {
  responding: 'Online',
  pending: 'Checking…',
  off: 'Off',
  offExplanation: 'The server is not responding, which its configuration allows.',
  unreachable: 'Unreachable',
  tokenRejected: 'Token rejected',
  notChecked: 'Not checked',
  problems: '{count} {count:problem|problems}',

  available: 'Available',
  readOnly: 'Read-only',
  maintenance: 'Maintenance',
  unplugged: 'Unplugged',
  unreadable: 'Unreadable',
  damaged: 'Damaged backups',
  damagedExplanation: 'Backups of {groups} failed verification.',
  full: '{percent} full',

  ok: 'OK',
  failed: 'Failed',
  behind: 'Behind',
  behindExplanation: 'The copy lacks newer backups of {groups}.',
  overdue: 'Overdue',
  hangingExplanation: 'It has been running since {time}.',
  notComparedExplanation:
    'The job reports OK, but its source and target could not be compared. One of them is not monitored, or could not be listed after the run.',
  warnings: 'Warnings',
  waiting: 'Waiting',
  waitingExplanation: 'A datastore or a server that the job needs was not available.',
  running: 'Running',
  notRun: 'Awaits first run',
  disabled: 'Disabled',

  sync: 'Sync {id}',
  verify: 'Verify {id}',
  prune: 'Prune {id}',
  tape: 'Tape {id}',
  host: 'Backup of {id}',
  gc: 'Garbage collection',
});
