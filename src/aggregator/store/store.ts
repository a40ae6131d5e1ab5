import type { Kysely } from 'kysely';
import type { Clock } from '../../base/clock.ts';
import type { Logger } from '../../base/logger.ts';
import type { AuditJournal } from '../audit/auditJournal.ts';
import type { Dialect } from '../database/dialect.ts';
import type { StoreSchema } from '../database/schema.ts';
import type { HistoryStore } from '../history/historyStore.ts';
import type { KeyRepository } from '../identity/keyRepository.ts';
import type { AcknowledgementRepository } from './acknowledgementRepository.ts';
import type { IntentStore } from './intentStore.ts';
import type { PluginRepository } from './pluginRecord.ts';
import type { SettingsRepository } from './settingsRepository.ts';
import type { StoreClock } from './storeClock.ts';

/** Where the store is, secrets resolved. */
export type ResolvedStore = (
  | { readonly kind: 'sqlite'; readonly file: string }
  | { readonly kind: 'postgres'; readonly url: string }
) & {
  /** Whether a place without a store is refused instead of getting a new one. */
  readonly mustExist?: boolean;
};

/** What outlives the process: keys, settings, journal, timeline, plans, runs and deletion requests. */
export interface Store extends IntentStore {
  readonly dialect: Dialect;
  readonly db: Kysely<StoreSchema>;
  /** Names this process in leases; new with every start. */
  readonly processId: string;
  /** The time of whatever is written here, and of whoever reads it. */
  readonly clock: StoreClock;
  readonly keys: KeyRepository;
  readonly settings: SettingsRepository;
  readonly audit: AuditJournal;
  readonly history: HistoryStore;
  readonly plugin: PluginRepository;
  readonly acknowledgements: AcknowledgementRepository;
  close(): Promise<void>;
}

export interface StoreOptions {
  /** The machine's. */
  readonly clock: Clock;
  readonly logger: Logger;
  /** Secrets of the configuration; removed by value from whatever is written to the journal. */
  readonly secrets: readonly string[];
  /** Whether self-approval reads as off and cannot be turned on. Default: false. */
  readonly forbidsSelfApproval?: boolean;
}
