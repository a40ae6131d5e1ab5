import { existsSync } from 'node:fs';
import path from 'node:path';
import { type Kysely, type Logger as QueryObserver, sql } from 'kysely';
import { Emitter } from '../../base/event.ts';
import { KeyRepository } from './accounts/keyRepository.ts';
import { PersonRepository } from './accounts/personRepository.ts';
import { sessionRepository } from './accounts/sessionStore.ts';
import { AuditJournal } from './audit/auditJournal.ts';
import { scrubComment, scrubText } from './audit/scrub.ts';
import { PostgresChanges } from './changes/postgresChanges.ts';
import { SqliteChanges } from './changes/sqliteChanges.ts';
import { ChangeMonitor } from './changes/storeChanges.ts';
import type { StoreSchema } from './database/schema.ts';
import { deferDatabase } from './deferredDatabase.ts';
import { describePostgresUrl } from './describePostgresUrl.ts';
import { findDamage } from './findDamage.ts';
import { isStoreExpected, isStoreMissing, MissingStoreError, markStoreCreated } from './missingStore.ts';
import { acknowledgementRepository } from './repositories/acknowledgementRepository.ts';
import { alarmRepository } from './repositories/alarmRepository.ts';
import { approvalRequestRepository } from './repositories/approvalRequestRepository.ts';
import { backupInventoryRepository } from './repositories/backupInventoryRepository.ts';
import { clusterNameRepository } from './repositories/clusterNameRepository.ts';
import { dismissalRepository } from './repositories/dismissalRepository.ts';
import { historyRepository } from './repositories/historyRepository.ts';
import { kernelRepository } from './repositories/kernelRepository.ts';
import { leaseRepository } from './repositories/leaseRepository.ts';
import { outboxRepository } from './repositories/outboxRepository.ts';
import { placementRepository } from './repositories/placementRepository.ts';
import { planRepository } from './repositories/planRepository.ts';
import { pluginRepository } from './repositories/pluginRepository.ts';
import { recoveryRepository } from './repositories/recoveryRepository.ts';
import { restoreTestRepository } from './repositories/restoreTestRepository.ts';
import { rollingRepository } from './repositories/rollingRepository.ts';
import { runRepository } from './repositories/runRepository.ts';
import { settingsRepository } from './repositories/settingsRepository.ts';
import { silenceRepository } from './repositories/silenceRepository.ts';
import { taskActorRepository } from './repositories/taskActorRepository.ts';
import { readRestoreTime, resetIfRestored } from './restoredStore.ts';
import { migrate } from './schema/migrations.ts';
import { type RedactText, redactStoredTexts } from './schema/redactStoredTexts.ts';
import { hasWritableDisk, isUnused } from './sqliteFile.ts';
import type { ResolvedStore, Store, StoreOptions } from './store.ts';
import { StoreClock } from './storeClock.ts';
import { isStoreDamage, isStoreFailure, isStoreOutage } from './storeFailure.ts';
import { storeMessages } from './storeMessages.ts';
import { backUpBeforeUpgrade } from './upgradeBackup.ts';

/** Connects to the database, migrates it and creates the repositories. {@link openStore} loads this module lazily. */
export async function openDatabase(
  config: ResolvedStore,
  options: StoreOptions,
): Promise<Omit<Store, 'processId'>> {
  const {
    clock: systemClock,
    logger,
    secrets,
    hadStrictApprovals = false,
    toleratesOutage = false,
  } = options;
  const dialect = config.kind;
  const redact = (text: string): string => scrubComment(text, secrets);
  let connected: Kysely<StoreSchema>;
  const clock = new StoreClock(systemClock, dialect === 'postgres' ? () => databaseTime(connected) : null);
  const damageDetected = new Emitter<void>();
  const queryFailed = new Emitter<void>();
  const file = config.kind === 'sqlite' ? config.file : null;
  const startedAtMs = clock.now();
  const unusedAtMs = file !== null && (await isUnused(file)) ? startedAtMs : null;
  let onStatement: ((sql: string) => void) | undefined;
  const observe: QueryObserver = (event) => {
    onStatement?.(event.query.sql);
    if (event.level === 'error' && isStoreDamage(event.error)) damageDetected.fire();
    if (event.level === 'error' && isStoreFailure(event.error)) queryFailed.fire();
  };
  const open = async (): Promise<Kysely<StoreSchema>> => {
    const mustExist = options.startsAnew !== true && isStoreExpected(config);
    // Opening the file would create it.
    if (mustExist && file !== null && !existsSync(file)) throw new MissingStoreError(locationOf(config));
    const opened = await connect(config, { clock: systemClock, logger }, observe);
    try {
      await prepare(opened, { ...config, mustExist }, redact, { logger, secrets, hadStrictApprovals });
      markStoreCreated(config);
      connected = opened;
      await clock.sync();
      if (await resetIfRestored(opened, dialect, clock)) logger.warn(storeMessages.logRestored());
      return opened;
    } catch (error) {
      await opened.destroy();
      throw error;
    }
  };
  const db = await open().catch((error: unknown) => {
    if (!toleratesOutage || !(isStoreOutage(error) || isStoreMissing(error))) throw error;
    return deferDatabase({ dialect, open, error, clock: systemClock, logger });
  });
  connected = db;
  const changes: ChangeMonitor = new ChangeMonitor(clock, (report) => {
    if (config.kind === 'postgres')
      return new PostgresChanges({
        db,
        listen: async (...args) => (await import('./postgresStore.ts')).listen(config.url, ...args),
        report,
        clock,
        logger,
      });
    const source = new SqliteChanges(db, clock, report);
    onStatement = (statement) => source.recordStatement(statement) && changes.checkNow();
    return source;
  });
  const audit = new AuditJournal({ db, dialect, clock, secrets });
  return {
    dialect,
    db,
    clock,
    changes,
    audit,
    redact,
    keys: new KeyRepository({ db, dialect, clock, audit, redact }),
    people: new PersonRepository(db, clock, audit),
    sessions: sessionRepository(db),
    settings: settingsRepository(db, clock, audit),
    outbox: outboxRepository(db, clock, unusedAtMs),
    plans: planRepository(db),
    runs: runRepository(db, redact),
    recoveries: recoveryRepository(db),
    restoreTests: restoreTestRepository(db),
    approvalRequests: approvalRequestRepository(db, (text) => redact(scrubText(text, secrets))),
    history: historyRepository(db, clock),
    alarms: alarmRepository(db),
    backupInventories: backupInventoryRepository(db),
    placement: placementRepository(db),
    rolling: rollingRepository(db),
    kernels: kernelRepository(db),
    dismissals: dismissalRepository(db),
    leases: leaseRepository(db, clock),
    plugin: pluginRepository({ db, clock, audit }),
    acknowledgements: acknowledgementRepository(db),
    silences: silenceRepository(db),
    taskActors: taskActorRepository(db),
    clusterNames: clusterNameRepository(db),
    readRestoreTime: () => readRestoreTime(db),
    onDidDetectDamage: damageDetected.event,
    onDidFailQuery: queryFailed.event,
    findDamage: (depth) => findDamage(db, dialect, depth),
    hasWritableDisk: () => file !== null && hasWritableDisk(file),
    close: () => changes.close().then(() => db.destroy()),
  };
}

async function prepare(
  db: Kysely<StoreSchema>,
  config: ResolvedStore,
  redact: RedactText,
  { logger, secrets, hadStrictApprovals }: Pick<StoreOptions, 'logger' | 'secrets' | 'hadStrictApprovals'>,
): Promise<void> {
  const isNew = !(await hasTables(db));
  if (isNew && config.mustExist === true) throw new MissingStoreError(locationOf(config));
  if (!isNew) await backUpBeforeUpgrade(db, config, { logger, secrets });
  await migrate(db, config.kind, hadStrictApprovals);
  if (isNew) logger.warn(storeMessages.logCreated(), { location: locationOf(config) });
  // A store that is full or read-only must still open.
  await redactStoredTexts(db, redact).catch((error: unknown) =>
    logger.warn('could not redact the texts that an earlier release stored', { error }),
  );
}

/** Connects to the database without migrating it. A missing SQLite file is created. @throws StoreError */
export async function connect(
  config: ResolvedStore,
  { clock, logger }: Pick<StoreOptions, 'clock' | 'logger'>,
  observe?: QueryObserver,
): Promise<Kysely<StoreSchema>> {
  return config.kind === 'sqlite'
    ? (await import('./sqliteStore.ts')).openSqlite(config.file, observe)
    : (await import('./postgresStore.ts')).openPostgres(config.url, clock, logger, observe);
}

/** Describes the store's location, without user name and password. */
export function locationOf(config: ResolvedStore): string {
  return config.kind === 'sqlite' ? path.resolve(config.file) : describePostgresUrl(config.url);
}

/** Whether the database contains a store of any version. */
export async function hasTables(db: Kysely<StoreSchema>): Promise<boolean> {
  const tables = await db.introspection.getTables();
  return tables.some(({ name }) => name === 'audit');
}

/** Returns the current time of the PostgreSQL server, in epoch milliseconds. */
async function databaseTime(db: Kysely<StoreSchema>): Promise<number> {
  const { rows } = await sql<{ time: number }>`
    select (extract(epoch from clock_timestamp()) * 1000)::double precision as time`.execute(db);
  const [row] = rows;
  if (row === undefined) throw new Error('the database did not return its time');
  return row.time;
}
