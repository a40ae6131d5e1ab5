import { defineMessages } from '../../base/messageCatalog.ts';

/** Errors and log messages of the aggregator's store. */
export const storeMessages = defineMessages('store', {
  newerVersion:
    'The store was written by a newer version of the aggregator. Use that version or a later one.',
  migrationFailed: 'Could not upgrade the database schema. The store was not changed.',
  missing:
    'No store was found at {location}. Check that the location is correct and the volume is mounted. The store is created on first start unless store.mustExist is set.',
  sqliteFailed:
    'Could not open the store {file} ({reason}). Check that the file is a Proxbox store and that this user can write to it.',
  sqliteUnsupported:
    'A SQLite store requires Node 22.16 or later (found {version}). Upgrade Node or use a PostgreSQL store.',
  postgresFailed:
    'Could not connect to PostgreSQL at {location} ({reason}). Check the connection string, the server and the password.',
  nothingToBackUp: 'No store was found at {location}, so no backup was written. Check the location.',
  backupFailed:
    'Could not back up the store ({reason}). Check that the destination has enough free space and the store is not corrupted.',
  pgDumpMissing:
    'Backing up a PostgreSQL store requires pg_dump, which is not in PATH. Install a PostgreSQL client that is at least as new as the server.',
  pgDumpFailed: 'Could not back up the store. pg_dump reported: {reason}',
  notPostgresUrl: 'Backing up a PostgreSQL store requires a connection string that starts with postgres://.',
  defaultHost: 'the default host',
  unparsedUrl: 'the configured address',
  timedOut: 'timed out',
  unknownError: 'unknown error',
  unreadableGuestRecord: 'Could not read the guest state that was saved with this request.',
  confirmationMissing:
    'The confirmation phrase is missing or incorrect. Type {phrase} to allow changes in Proxmox.',
  selfApprovalForbidden:
    "Self-approval cannot be enabled because approvals.strict is set in the aggregator's configuration file. Ask a second person to approve.",

  unreachable: "The aggregator's store is unreachable",
  unwritable: "The aggregator's store does not accept writes",
  failureExplanation:
    'Monitoring and notifications continue, but messages may be repeated. Changes are refused, runs wait, and no heartbeat is sent.',
  unreachableNextStep:
    "Check the database server and the connection to it. The aggregator's log has the cause.",
  unwritableNextStep:
    "Check that the store's disk has free space and that the database is not read-only. The aggregator's log has the cause.",

  logDeferred: 'could not open the store; monitoring continues without it until it is available',
  logCreated:
    'created a new, empty store; if you expected an existing one, stop the aggregator and check that the path is correct and its volume is mounted',
  logUnreachable: 'the store is unreachable; requests that need it return 503 until it recovers',
  logRecovered: 'the store is reachable again',
});
