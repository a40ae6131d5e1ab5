import { defineMessages } from '../../base/messageCatalog.ts';

/** Errors and log messages of the aggregator's store. */
export const storeMessages = defineMessages('store', {
  newerVersion:
    'The store was written by a newer version of the aggregator. Use that version or a later one.',
  migrationFailed:
    'Could not create or upgrade the database schema ({reason}). The store was not changed. Check that this user owns the database and that its disk has free space.',
  upgradeBackupFailed:
    'The store was not upgraded, because its backup {file} could not be written. Fix the cause, or make your own backup and set PROXBOX_UPGRADE_BACKUP_DIR to an empty value. Cause: {reason}',
  cannotCreateTables:
    'The PostgreSQL user may not create tables in {location}. Make it the owner: ALTER DATABASE name OWNER TO user.',
  poolerRefused:
    'The connection pooler at {location} refused the timeouts of the connection. In PgBouncer, set "ignore_startup_parameters = statement_timeout, lock_timeout, idle_in_transaction_session_timeout", and set these timeouts on the database role.',
  postgresUntrusted:
    'Could not verify the certificate of PostgreSQL at {location} ({reason}). Use a host name that the certificate lists, and add sslmode=verify-full&sslrootcert=FILE to the connection string.',
  missing:
    'No store was found at {location}. Check the location, mount its volume, or restore a backup. To start anew without its keys, saved guests and history, run "proxbox-aggregator create-store --config FILE".',
  marker:
    'The store of the Proxbox aggregator has been created. If it is missing, the aggregator reports that.',
  sqliteFailed:
    'Could not open the store {file} ({reason}). Check that the file is a Proxbox store and that this user can write to it. If it is damaged, restore a backup.',
  sqliteCanCorrupt:
    'Node {node} has SQLite {sqlite}, which can in rare cases corrupt the store while two processes write to it. Upgrade to Node 22.22.3, 24.15 or a later release, or update the editor if it runs this process.',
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
  approvalRestored: 'The approval was withdrawn because the store was restored from a backup.',
  runRestored: 'The store was restored from a backup. Check that the remaining steps are still wanted.',
  approverRevoked: 'The approval was withdrawn because the access of {actor} was revoked.',

  unreachable: "The aggregator's store is unreachable",
  unwritable: "The aggregator's store does not accept writes",
  damaged: "The aggregator's store is corrupt",
  absent: "The aggregator's store is missing",
  absentExplanation:
    'Lost guests, stored keys and silences are unknown. Monitoring and notifications continue, but changes are refused, and no heartbeat is sent.',
  absentNextStep:
    'Check the location of the store, mount its volume, or restore a backup. To start anew without its keys, saved guests and history, run "proxbox-aggregator create-store --config FILE". For a direct connection, reload the window and choose Start Anew.',
  damageExplanation:
    'Monitoring and notifications continue, but messages may be repeated. Requests that need the damaged data fail, and no heartbeat is sent.',
  damagedNextStep:
    "Check the store's disk, then stop the aggregator and restore a backup. The aggregator's log has the details.",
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
  logDamaged: 'the store is corrupt; check its disk, then stop the aggregator and restore a backup',
  logRestored:
    'the store was restored from a backup; its keys are suspended until you run "keys confirm", approvals have returned to pending, sessions have ended, and runs are paused',
  logRecovered: 'the store is reachable again',
});
