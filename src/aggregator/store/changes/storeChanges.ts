import type { Clock } from '../../../base/clock.ts';
import { Emitter, type Event } from '../../../base/event.ts';
import type { Disposable } from '../../../base/lifecycle.ts';
import { Poller } from '../../../base/poller.ts';
import { untilTick } from '../../../base/sharedTick.ts';
import type { StoreSchema } from '../database/schema.ts';

/** Notifies services when their tables change, so that they need not poll them. */

/** The tables whose changes the database announces. A new entry needs a migration that creates its triggers. */
export const watchedTables = [
  'acknowledgements',
  'attention_dismissals',
  'audit',
  'cluster_addresses',
  'deletion_requests',
  'guest_settings',
  'intent_run_items',
  'intent_runs',
  'keys',
  'live_marker',
  'node_outages',
  'notification_gaps',
  'notification_missed_outages',
  'off_marks',
  'plugin_endpoints',
  'recoveries',
  'restore_tests',
  'rolling_updates',
  'sessions',
  'settings',
  'silences',
  'tested_backups',
] as const satisfies readonly (keyof StoreSchema)[];

export type WatchedTable = (typeof watchedTables)[number];

/** The committed changes of all processes. While changes could be missed, every table counts as changed every two seconds. */
export interface StoreChanges {
  /** Calls a listener after any of the tables may have changed. */
  watch(tables: readonly WatchedTable[], listener: () => void): Disposable;
  /** Returns a number that differs from every earlier one after any of the tables may have changed. */
  versionOf(tables: readonly WatchedTable[]): number;
  /** False only for a SQLite file to which no other process has written recently. */
  readonly isShared: boolean;
  readonly onDidBecomeShared: Event<void>;
}

/** Finds the changes in one kind of database. */
export interface ChangeSource {
  readonly isShared: boolean;
  /** Called on every tick. Never rejects. */
  check(): Promise<void>;
  close(): Promise<void>;
}

/** Receives the names of the tables that have changed, or may have. */
export type ReportChanges = (tables: readonly string[]) => void;

/** How often every table counts as changed anyway, which limits the harm of a missed change. */
export const fallbackIntervalMs = 5 * 60_000;

/** Distributes the changes that a source finds. It starts with its first use, so a short command costs nothing. */
export class ChangeMonitor implements StoreChanges {
  readonly #clock: Clock;
  readonly #source: ChangeSource;
  readonly #poller: Poller;
  readonly #changed = new Emitter<readonly string[]>();
  readonly #becameShared = new Emitter<void>();
  readonly #versions = new Map<string, number>();
  #fallbackAtMs: number;

  readonly onDidBecomeShared = this.#becameShared.event;

  constructor(clock: Clock, createSource: (report: ReportChanges) => ChangeSource) {
    this.#clock = clock;
    this.#fallbackAtMs = clock.monotonicMs() + fallbackIntervalMs;
    this.#source = createSource((tables) => this.#report(tables));
    this.#poller = new Poller(clock, () => this.#check().then(() => untilTick(clock)));
  }

  get isShared(): boolean {
    return this.#source.isShared;
  }

  watch(tables: readonly WatchedTable[], listener: () => void): Disposable {
    this.#start();
    return this.#changed.event((changed) => {
      if (tables.some((table) => changed.includes(table))) listener();
    });
  }

  versionOf(tables: readonly WatchedTable[]): number {
    this.#start();
    return tables.reduce((sum, table) => sum + (this.#versions.get(table) ?? 0), 0);
  }

  /** Looks for changes without waiting for the next tick. */
  checkNow(): void {
    if (this.#poller.isStarted) void this.#poller.pollNow();
  }

  async close(): Promise<void> {
    this.#poller.dispose();
    this.#changed.dispose();
    this.#becameShared.dispose();
    await this.#source.close();
  }

  #start(): void {
    if (!this.#poller.isStarted) this.#poller.start();
  }

  async #check(): Promise<void> {
    const wasShared = this.isShared;
    await this.#source.check();
    if (this.isShared && !wasShared) this.#becameShared.fire();
    const nowMs = this.#clock.monotonicMs();
    if (nowMs < this.#fallbackAtMs) return;
    this.#fallbackAtMs = nowMs + fallbackIntervalMs;
    this.#report(watchedTables);
  }

  #report(tables: readonly string[]): void {
    for (const table of tables) this.#versions.set(table, (this.#versions.get(table) ?? 0) + 1);
    if (tables.length > 0) this.#changed.fire(tables);
  }
}
