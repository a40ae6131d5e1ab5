import type { Kysely } from 'kysely';
import type { Clock } from '../../base/clock.ts';
import type { Event } from '../../base/event.ts';
import type { Logger } from '../../base/logger.ts';
import type { KeyRepository } from './accounts/keyRepository.ts';
import type { PersonRepository } from './accounts/personRepository.ts';
import type { SessionStore } from './accounts/sessionStore.ts';
import type { AuditJournal } from './audit/auditJournal.ts';
import type { StoreChanges } from './changes/storeChanges.ts';
import type { Dialect } from './database/dialect.ts';
import type { StoreSchema } from './database/schema.ts';
import type { IntegrityDepth } from './findDamage.ts';
import type { AlarmStore } from './records/alarmStore.ts';
import type { HistoryStore } from './records/historyStore.ts';
import type { OutboxStore } from './records/outboxStore.ts';
import type { KernelObservationStore } from './records/pinnedKernel.ts';
import type { PlacementRepository } from './records/placementRepository.ts';
import type { PluginRepository } from './records/pluginRecord.ts';
import type { AcknowledgementRepository } from './repositories/acknowledgementRepository.ts';
import type { BackupInventoryRepository } from './repositories/backupInventoryRepository.ts';
import type { ClusterNameRepository } from './repositories/clusterNameRepository.ts';
import type { DismissalRepository } from './repositories/dismissalRepository.ts';
import type { IntentStore } from './repositories/intentStore.ts';
import type { LeaseRepository } from './repositories/leaseRepository.ts';
import type { RecoveryStore } from './repositories/recoveryRepository.ts';
import type { RollingStore } from './repositories/rollingRepository.ts';
import type { SettingsRepository } from './repositories/settingsRepository.ts';
import type { SilenceRepository } from './repositories/silenceRepository.ts';
import type { TaskActorRepository } from './repositories/taskActorRepository.ts';
import type { RedactText } from './schema/redactStoredTexts.ts';
import type { StoreClock } from './storeClock.ts';

/** The interface of the aggregator's persistent store. */

/** The location of the store, with secrets resolved. */
export type ResolvedStore = (
  | { readonly kind: 'sqlite'; readonly file: string }
  | { readonly kind: 'postgres'; readonly url: string }
) & {
  /** Whether to fail instead of creating a new store. */
  readonly mustExist?: boolean;
  /** The files that are written once the store exists. If any of them does, a missing store is not created. */
  readonly markerFiles?: readonly string[];
  /** Where to back up the store before migrating it. */
  readonly upgradeBackupDir?: string;
};

/** The persistent data: API keys, settings, audit journal, timeline, plans, runs and approval requests. */
export interface Store extends IntentStore {
  readonly dialect: Dialect;
  readonly db: Kysely<StoreSchema>;
  /** Identifies this process in leases. It changes with every start. */
  readonly processId: string;
  /** The clock for all stored timestamps and for comparisons with them. */
  readonly clock: StoreClock;
  readonly changes: StoreChanges;
  readonly keys: KeyRepository;
  readonly people: PersonRepository;
  readonly sessions: SessionStore;
  readonly settings: SettingsRepository;
  readonly audit: AuditJournal;
  readonly history: HistoryStore;
  readonly alarms: AlarmStore;
  readonly placement: PlacementRepository;
  readonly backupInventories: BackupInventoryRepository;
  readonly recoveries: RecoveryStore;
  readonly kernels: KernelObservationStore;
  readonly dismissals: DismissalRepository;
  readonly leases: LeaseRepository;
  readonly rolling: RollingStore;
  readonly plugin: PluginRepository;
  readonly outbox: OutboxStore;
  readonly acknowledgements: AcknowledgementRepository;
  readonly silences: SilenceRepository;
  readonly taskActors: TaskActorRepository;
  readonly clusterNames: ClusterNameRepository;
  /** Returns when the store was last restored from a backup, or `null` if it never was. */
  readRestoreTime(): Promise<number | null>;
  /** Removes secrets, including those of the configuration, from a text that a user has entered. */
  readonly redact: RedactText;
  /** Fires when any query fails because the database is corrupt. */
  readonly onDidDetectDamage: Event<void>;
  /** Fires when any query fails because of the database. */
  readonly onDidFailQuery: Event<void>;
  /** Returns the first problem that an integrity check finds, or `null`. */
  findDamage(depth: IntegrityDepth): Promise<string | null>;
  /** Whether the store is on a local disk that is known to be writable and far from full. */
  hasWritableDisk(): boolean;
  close(): Promise<void>;
}

export interface StoreOptions {
  /** Whether to create a missing store although there was one before. */
  readonly startsAnew?: boolean;
  /** The system clock. */
  readonly clock: Clock;
  readonly logger: Logger;
  /** Secrets from the configuration, which are redacted from the journal. */
  readonly secrets: readonly string[];
  /** Whether the configuration still has `approvals.strict`. The upgrade then keeps self-approval off. */
  readonly hadStrictApprovals?: boolean;
  /** Whether to return a store that is down or full, and open it in the background. Until then, every query fails. */
  readonly toleratesOutage?: boolean;
}
