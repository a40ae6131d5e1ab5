import { type Kysely, sql } from 'kysely';
import { type Migration, Migrator } from 'kysely/migration';
import type { Dialect } from '../database/dialect.ts';
import type { StoreSchema } from '../database/schema.ts';
import { StoreError } from '../storeError.ts';
import { storeMessages } from '../storeMessages.ts';
import { firstTables } from './migrations/001FirstTables.ts';
import { timelineTables } from './migrations/002Timeline.ts';
import { keyRotation } from './migrations/003KeyRotation.ts';
import { runEntries } from './migrations/004RunEntries.ts';
import { stepSources } from './migrations/005StepSources.ts';
import { openEntries } from './migrations/006OpenEntries.ts';
import { outcomeColumns } from './migrations/007Outcomes.ts';
import { pluginEndpoints } from './migrations/008PluginEndpoints.ts';
import { requestActions } from './migrations/009RequestActions.ts';
import { verbOptions } from './migrations/010VerbOptions.ts';
import { acknowledgementTable } from './migrations/011Acknowledgements.ts';
import { runningBefore } from './migrations/012RunningBefore.ts';
import { earlierRotations } from './migrations/013EarlierRotations.ts';
import { sentCalls } from './migrations/014SentCalls.ts';
import { runContinuation } from './migrations/015RunContinuation.ts';
import { writeProbeTable } from './migrations/016WriteProbe.ts';
import { alarmTables } from './migrations/017Alarms.ts';
import { silenceTables } from './migrations/018Silences.ts';
import { notificationTables } from './migrations/019Notifications.ts';
import { keyClusters } from './migrations/020KeyClusters.ts';
import { placementInputTable } from './migrations/021PlacementInputs.ts';
import { rollingUpdateTable } from './migrations/022RollingUpdates.ts';
import { kernelObservationTable } from './migrations/023KernelObservations.ts';
import { leaseTable } from './migrations/024Leases.ts';
import { nodeOutageTable } from './migrations/025NodeOutages.ts';
import { channelCoverage } from './migrations/026ChannelCoverage.ts';
import { repeatingSilences } from './migrations/027RepeatingSilences.ts';
import { sessionTables } from './migrations/028Sessions.ts';
import { missedOutages } from './migrations/029MissedOutages.ts';
import { reportedOrphans } from './migrations/030ReportedOrphans.ts';
import { restoresAndRenames } from './migrations/031RestoresAndRenames.ts';
import { guestSettings } from './migrations/032GuestSettings.ts';
import { attentionDismissals } from './migrations/033AttentionDismissals.ts';
import { backupInventoryTable } from './migrations/034BackupInventories.ts';
import { restoreTests } from './migrations/035RestoreTests.ts';
import { testedBackups } from './migrations/036TestedBackups.ts';
import { testCopyRequests } from './migrations/037TestCopyRequests.ts';
import { stepDependencies } from './migrations/038StepDependencies.ts';
import { guestBackups } from './migrations/039GuestBackups.ts';
import { volumeRequests } from './migrations/040VolumeRequests.ts';
import { recoveryTable } from './migrations/041Recoveries.ts';
import { alarmEvidence } from './migrations/042AlarmEvidence.ts';
import { changeTriggers } from './migrations/043ChangeTriggers.ts';
import { twoPeople } from './migrations/044TwoPeople.ts';
import { scrubbedLogs } from './migrations/045ScrubbedLogs.ts';
import { preferredSender } from './migrations/046PreferredSender.ts';

/** The schema migrations, applied in name order. Never edit a released migration. Add a new one instead. */
function createMigrations(dialect: Dialect, hadStrictApprovals = false): Record<string, Migration> {
  return {
    '001FirstTables': { up: (db) => firstTables(db, dialect) },
    '002Timeline': { up: (db) => timelineTables(db, dialect) },
    '003KeyRotation': { up: keyRotation },
    '004RunEntries': { up: (db) => runEntries(db) },
    '005StepSources': { up: stepSources },
    '006OpenEntries': { up: (db) => openEntries(db) },
    '007Outcomes': { up: outcomeColumns },
    '008PluginEndpoints': { up: pluginEndpoints },
    '009RequestActions': { up: requestActions },
    '010VerbOptions': { up: verbOptions },
    '011Acknowledgements': { up: acknowledgementTable },
    '012RunningBefore': { up: runningBefore },
    '013EarlierRotations': { up: earlierRotations },
    '014SentCalls': { up: sentCalls },
    '015RunContinuation': { up: runContinuation },
    '016WriteProbe': { up: writeProbeTable },
    '017Alarms': { up: (db) => alarmTables(db, dialect) },
    '018Silences': { up: silenceTables },
    '019Notifications': { up: notificationTables },
    '020KeyClusters': { up: keyClusters },
    '021PlacementInputs': { up: placementInputTable },
    '022RollingUpdates': { up: rollingUpdateTable },
    '023KernelObservations': { up: kernelObservationTable },
    '024Leases': { up: leaseTable },
    '025NodeOutages': { up: nodeOutageTable },
    '026ChannelCoverage': { up: channelCoverage },
    '027RepeatingSilences': { up: repeatingSilences },
    '028Sessions': { up: sessionTables },
    '029MissedOutages': { up: missedOutages },
    '030ReportedOrphans': { up: reportedOrphans },
    '031RestoresAndRenames': { up: restoresAndRenames },
    '032GuestSettings': { up: guestSettings },
    '033AttentionDismissals': { up: attentionDismissals },
    '034BackupInventories': { up: backupInventoryTable },
    '035RestoreTests': { up: restoreTests },
    '036TestedBackups': { up: testedBackups },
    '037TestCopyRequests': { up: testCopyRequests },
    '038StepDependencies': { up: stepDependencies },
    '039GuestBackups': { up: guestBackups },
    '040VolumeRequests': { up: volumeRequests },
    '041Recoveries': { up: recoveryTable },
    '042AlarmEvidence': { up: alarmEvidence },
    '043ChangeTriggers': { up: (db) => changeTriggers(db, dialect) },
    '044TwoPeople': { up: (db) => twoPeople(db, hadStrictApprovals) },
    '045ScrubbedLogs': { up: scrubbedLogs },
    '046PreferredSender': { up: preferredSender },
  };
}

/**
 * Migrates the schema to the latest version, atomically. If several processes start at once, one migrates and the
 * others wait.
 *
 * @throws StoreError if a migration fails or a newer version has already migrated the store.
 */
export async function migrate(
  db: Kysely<StoreSchema>,
  dialect: Dialect,
  hadStrictApprovals = false,
): Promise<void> {
  const migrations = createMigrations(dialect, hadStrictApprovals);
  const run = async (connection: Kysely<StoreSchema>): Promise<void> => {
    const { error } = await new Migrator({
      db: connection,
      provider: { getMigrations: () => Promise.resolve(migrations) },
    }).migrateToLatest();
    if (error === undefined) return;
    throw (await schemaStateOf(connection, dialect).catch(() => null)) === 'newer'
      ? new StoreError(storeMessages.newerVersion())
      : new StoreError(
          storeMessages.migrationFailed({
            reason: error instanceof Error ? error.message : storeMessages.unknownError(),
          }),
          error,
        );
  };
  // On SQLite, an enclosing write transaction makes other processes wait. PostgreSQL uses the migrator's own lock,
  // which must outlive the transaction.
  if (dialect === 'sqlite') await db.transaction().execute(run);
  else await run(db);
}

/** How the schema of an existing store compares with that of this version. */
export type SchemaState = 'older' | 'current' | 'newer';

/** Compares the applied migrations with the known ones. @throws if the store has no migration table. */
export async function schemaStateOf(db: Kysely<StoreSchema>, dialect: Dialect): Promise<SchemaState> {
  const known = createMigrations(dialect);
  const { rows } = await sql<{ name: string }>`select name from kysely_migration`.execute(db);
  if (rows.some(({ name }) => !(name in known))) return 'newer';
  return rows.length < Object.keys(known).length ? 'older' : 'current';
}
