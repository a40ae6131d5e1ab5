import { CompiledQuery, type Kysely } from 'kysely';
import type { Clock } from '../../../base/clock.ts';
import type { StoreSchema } from '../database/schema.ts';
import { type ChangeSource, type ReportChanges, watchedTables } from './storeChanges.ts';

/** How long after another process's last write the file counts as shared. An aggregator then writes every few seconds. */
const sharedForMs = 20_000;

const selectDataVersion = CompiledQuery.raw('pragma data_version');
const selectTableVersions = CompiledQuery.raw('select name, version from table_versions');

/** The statements that cannot change a watched table, including the frequent writes of the probe and the channel leases. */
const harmlessStatementPattern =
  /^\s*(?:select|pragma|begin|commit|rollback|(?:update|insert into) "(?:write_probe|notification_channels)")/i;

/**
 * Finds changes in the counters that triggers keep for each table. It reads them only after a write of this process,
 * or after `data_version` has shown one of another process. The only connection is busy during a transaction, so a
 * check sees only what was committed.
 */
export class SqliteChanges implements ChangeSource {
  readonly #db: Kysely<StoreSchema>;
  readonly #clock: Clock;
  readonly #report: ReportChanges;
  /** `null` before the first check and after a failed one. */
  #dataVersion: number | null = null;
  #tableVersions = new Map<string, number>();
  #hasWritten = false;
  #sharedUntilMs = Number.NEGATIVE_INFINITY;
  #isShared = true;

  constructor(db: Kysely<StoreSchema>, clock: Clock, report: ReportChanges) {
    this.#db = db;
    this.#clock = clock;
    this.#report = report;
  }

  get isShared(): boolean {
    return this.#isShared;
  }

  /** Records a statement of this process, and returns whether it needs a check that is not requested yet. */
  recordStatement(sql: string): boolean {
    if (this.#hasWritten || harmlessStatementPattern.test(sql)) return false;
    this.#hasWritten = true;
    return true;
  }

  async check(): Promise<void> {
    try {
      await this.#compareVersions();
      this.#isShared = this.#clock.monotonicMs() < this.#sharedUntilMs;
    } catch {
      // The readers report the failure.
      this.#dataVersion = null;
      this.#tableVersions.clear();
      this.#isShared = true;
      this.#report(watchedTables);
    }
  }

  async close(): Promise<void> {}

  async #compareVersions(): Promise<void> {
    const [current] = (await this.#db.executeQuery<{ data_version: number }>(selectDataVersion)).rows;
    const previous = this.#dataVersion;
    this.#dataVersion = current?.data_version ?? null;
    if (previous === this.#dataVersion && !this.#hasWritten) return;
    if (previous !== null && previous !== this.#dataVersion)
      this.#sharedUntilMs = this.#clock.monotonicMs() + sharedForMs;
    this.#hasWritten = false;
    const { rows } = await this.#db.executeQuery<{ name: string; version: number }>(selectTableVersions);
    const changed = rows.filter(({ name, version }) => this.#tableVersions.get(name) !== version);
    this.#tableVersions = new Map(rows.map(({ name, version }) => [name, version]));
    this.#report(changed.map(({ name }) => name));
  }
}
