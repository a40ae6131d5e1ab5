import { randomUUID } from 'node:crypto';
import { setImmediate as yieldToEventLoop } from 'node:timers/promises';
import { type Kysely, sql, type Transaction } from 'kysely';
import type { Clock } from '../../../base/clock.ts';
import type { ClusterLimit } from '../../../contract/access/clusterLimit.ts';
import type {
  AuditEntry,
  AuditQuery,
  AuditVerification,
  auditResults,
} from '../../../contract/intent/audit.ts';
import type { Dialect } from '../database/dialect.ts';
import { pick, seconds } from '../database/rowMapping.ts';
import type { AuditPhase, AuditRow, StoreSchema } from '../database/schema.ts';
import { auditJournalMessages } from './auditJournalMessages.ts';
import { AuditUnavailableError } from './auditUnavailableError.ts';
import { genesisHash, hashRow } from './hashChain.ts';
import { scrub, scrubText, withoutStoredCommands } from './scrub.ts';
import { StoreChangeRejectedError } from './storeChangeRejectedError.ts';

/** The append-only, hash-chained audit log. */

export type AuditResult = Exclude<(typeof auditResults)[number], 'open'>;

/** An action that is about to be performed, and its actor. */
export interface AuditAction {
  readonly actor: string;
  readonly keyId?: string | null;
  /** The action's name in snake case, such as `intent_update_qemu`. */
  readonly action: string;
  /** The object of the action, such as `vm:prod/105`. */
  readonly target?: string | null;
  readonly cluster?: string | null;
  /** Additional plain data. Secrets are removed. */
  readonly details?: unknown;
  /** The entry's ID, for callers that store it in advance. Default: a new UUID. */
  readonly entryId?: string;
}

export interface AuditCompletion {
  readonly result: AuditResult;
  /** One sentence for an operator. */
  readonly message?: string | null;
  /** Result data, such as the UPID. Secrets are removed. */
  readonly outcome?: unknown;
}

/** Selects audit entries. A restriction to certain clusters also excludes the entries that belong to no cluster. */
export type AuditFilter = Omit<AuditQuery, 'before' | 'limit'> &
  Partial<ClusterLimit> & {
    /** Matches any of these targets. It must not be empty. */
    readonly targets?: readonly string[] | undefined;
    /** An action that matches regardless of `targets`. */
    readonly anyTargetAction?: string;
  };

export interface AuditJournalOptions {
  /** Pass a transaction to commit the rows with it. On PostgreSQL, all other journal writers wait until it ends. */
  readonly db: Kysely<StoreSchema>;
  readonly dialect: Dialect;
  readonly clock: Clock;
  /** Secrets from the configuration, which are redacted wherever they appear. */
  readonly secrets: readonly string[];
}

/**
 * A PostgreSQL advisory lock, held from reading the chain's head until the commit, so that two writers cannot fork
 * the chain.
 */
const chainLock = 5_702_417_733_481;

const maxTextLength = 2_000;
const maxDetailsLength = 64 * 1024;
const pageSize = 2_000;

/** The columns that all rows of an entry share. */
type EntryColumns = Pick<AuditRow, 'entry_id' | 'actor' | 'key_id' | 'action' | 'target' | 'cluster'>;

/** The other content of a row, before secrets are removed. */
interface RowContent extends Partial<AuditCompletion> {
  readonly phase: AuditPhase;
}

/**
 * The append-only audit log. Each action has one row written before it starts and one after it ends. Every row
 * includes the hash of the previous row.
 */
export class AuditJournal {
  readonly #options: AuditJournalOptions;

  constructor(options: AuditJournalOptions) {
    this.#options = options;
  }

  /**
   * Records that an action is about to start, and returns the entry's ID. Start the action only after this resolves.
   *
   * @throws AuditUnavailableError if the row cannot be written.
   */
  begin(action: AuditAction): Promise<string> {
    return this.#writeFirstRow(action, { phase: 'begin', outcome: action.details });
  }

  /**
   * Records the result of an action. Call this before storing the result anywhere else, or a crash could leave it
   * unjournaled. It is safe to call during crash recovery: the first completion wins, and an entry that was never
   * begun is ignored.
   *
   * @throws AuditUnavailableError if the row cannot be written.
   */
  async complete(entryId: string, completion: AuditCompletion): Promise<void> {
    await this.#transact(async (db) => {
      const beginRow = await db
        .selectFrom('audit')
        .selectAll()
        .where('entry_id', '=', entryId)
        .where('phase', '=', 'begin')
        .executeTakeFirst();
      if (beginRow !== undefined) await this.#append(db, beginRow, { ...completion, phase: 'end' });
    });
  }

  /**
   * Runs an audited change to the store. The entry is completed in the same transaction, so no change can lack its
   * entry. Errors from `work` are rethrown, and a `ChangeRejectedError` is journaled as blocked.
   */
  async change<T>(action: AuditAction, work: (db: Transaction<StoreSchema>) => Promise<T>): Promise<T> {
    const entryId = await this.begin(action);
    try {
      return await this.#options.db.transaction().execute(async (db) => {
        const result = await work(db);
        await new AuditJournal({ ...this.#options, db }).complete(entryId, { result: 'succeeded' });
        return result;
      });
    } catch (error) {
      await this.complete(
        entryId,
        error instanceof StoreChangeRejectedError
          ? { result: 'blocked', message: error.message }
          : { result: 'failed', message: auditJournalMessages.storeRejected() },
      );
      throw error;
    }
  }

  /** Returns the entries that were begun before this time and never completed, oldest first. */
  listOpenBefore(beforeMs: number): Promise<AuditRow[]> {
    const open = this.#selectMatching({ result: 'open' }).selectAll('a');
    return open.where('a.at_ms', '<', beforeMs).orderBy('a.seq').execute();
  }

  /** Records a single-row event, such as a rejection. @throws AuditUnavailableError if it cannot be written. */
  async event(action: AuditAction & AuditCompletion): Promise<void> {
    const { details = null, outcome = null, ...event } = action;
    await this.#writeFirstRow(action, { ...event, phase: 'event', outcome: { details, outcome } });
  }

  /** Returns the entries that match the filter, newest first. The default limit is 100. */
  async list(
    query: AuditQuery & AuditFilter,
  ): Promise<{ readonly entries: AuditEntry[]; readonly nextBefore: number | null }> {
    const limit = query.limit ?? 100;
    let select = this.#selectMatching(query)
      .leftJoin('audit as e', (join) => join.onRef('e.entry_id', '=', 'a.entry_id').on('e.phase', '=', 'end'))
      .selectAll('a')
      .select([
        'e.result as end_result',
        'e.message as end_message',
        'e.details_json as end_json',
        'e.at_ms as end_at_ms',
      ])
      .where('a.phase', '!=', 'end');
    if (query.before !== undefined) select = select.where('a.seq', '<', query.before);
    const rows = await select
      .orderBy('a.seq', 'desc')
      .limit(limit + 1)
      .execute();
    const page = rows.slice(0, limit);
    return {
      entries: page.map((row): AuditEntry => {
        const stored: unknown = JSON.parse(row.details_json);
        const isEvent = row.phase === 'event';
        const { details, outcome } = isEvent
          ? (stored as Pick<AuditEntry, 'details' | 'outcome'>)
          : {
              details: stored,
              outcome: row.end_json === null ? null : (JSON.parse(row.end_json) as unknown),
            };
        return {
          ...pick(row, 'seq', 'entry_id', 'actor', 'key_id', 'action', 'target', 'cluster', 'hash'),
          details,
          outcome: withoutStoredCommands(outcome),
          result: (row.result ?? row.end_result ?? 'open') as AuditEntry['result'],
          message: withoutStoredCommands(row.message ?? row.end_message),
          at: row.at_ms / 1000,
          completed_at: seconds(isEvent ? row.at_ms : row.end_at_ms),
        };
      }),
      nextBefore: rows.length > limit ? (page.at(-1)?.seq ?? null) : null,
    };
  }

  /** Yields the stored rows in pages, oldest first. A filter keeps the begin and end rows of an entry together. */
  async *pages(filter: AuditFilter = {}): AsyncGenerator<readonly AuditRow[]> {
    for (let after = 0; ; ) {
      const rows = await this.#selectMatching(filter)
        .selectAll('a')
        .where('a.seq', '>', after)
        .orderBy('a.seq')
        .limit(pageSize)
        .execute();
      const last = rows.at(-1);
      if (last === undefined) return;
      yield rows;
      after = last.seq;
      // SQLite is synchronous, so a long journal would otherwise block all other requests.
      await yieldToEventLoop();
    }
  }

  /** Verifies the whole hash chain. */
  async verify(): Promise<AuditVerification> {
    let head: Pick<AuditRow, 'seq' | 'hash'> = { seq: 0, hash: genesisHash };
    const toVerification = (brokenAt: number | null, message: string | null): AuditVerification => ({
      intact: brokenAt === null,
      broken_at: brokenAt,
      message,
      rows: head.seq,
      head_seq: head.seq,
      head_hash: head.hash,
    });
    for await (const rows of this.pages()) {
      for (const row of rows) {
        const problem = findChainProblem(row, head);
        if (problem !== null)
          return toVerification(row.seq, `${problem} ${auditJournalMessages.intactUpTo({ row: head.seq })}`);
        head = row;
      }
    }
    return toVerification(null, null);
  }

  /** Selects the rows of the entries that match a filter, including their end rows. */
  #selectMatching({ result, from, to, clusters = null, targets, anyTargetAction, ...filters }: AuditFilter) {
    let select = this.#options.db.selectFrom('audit as a');
    for (const column of ['actor', 'action', 'target', 'cluster'] as const) {
      const expected = filters[column];
      if (expected !== undefined) select = select.where(`a.${column}`, '=', expected);
    }
    if (targets !== undefined)
      select = select.where((eb) => {
        const isTarget = eb('a.target', 'in', targets);
        return anyTargetAction === undefined
          ? isTarget
          : eb.or([isTarget, eb('a.action', '=', anyTargetAction)]);
      });
    if (clusters !== null) select = select.where('a.cluster', 'in', clusters);
    if (from !== undefined) select = select.where('a.at_ms', '>=', Math.floor(from * 1000));
    if (to !== undefined) select = select.where('a.at_ms', '<=', Math.floor(to * 1000));
    if (result === undefined) return select;
    return select.where(({ eb, exists, selectFrom }) => {
      if (result === 'open') return eb('a.entry_id', 'in', selectFrom('audit_open').select('entry_id'));
      const rows = selectFrom('audit as r').select('r.seq').where('r.result', '=', result);
      return exists(rows.whereRef('r.entry_id', '=', 'a.entry_id'));
    });
  }

  /** Writes the first row of an entry and returns the entry's ID. */
  async #writeFirstRow(
    { actor, keyId, action, target, cluster, entryId }: AuditAction,
    content: RowContent,
  ): Promise<string> {
    const columns = {
      entry_id: entryId ?? randomUUID(),
      actor: this.#toText(actor) ?? '',
      key_id: keyId ?? null,
      action,
      target: this.#toText(target),
      cluster: cluster ?? null,
    };
    await this.#transact((db) => this.#append(db, columns, content));
    return columns.entry_id;
  }

  async #transact(write: (db: Kysely<StoreSchema>) => Promise<void>): Promise<void> {
    const { db } = this.#options;
    try {
      await (db.isTransaction ? write(db) : db.transaction().execute(write));
    } catch (error) {
      throw new AuditUnavailableError('could not write to the audit journal', error);
    }
  }

  /** Appends a row unless the entry already has one of that phase, which makes retries safe. */
  async #append(db: Kysely<StoreSchema>, columns: EntryColumns, content: RowContent): Promise<void> {
    // SQLite transactions already hold the only write lock.
    if (this.#options.dialect === 'postgres')
      await sql`select pg_advisory_xact_lock(${sql.lit(chainLock)})`.execute(db);
    const last = await db
      .selectFrom('audit')
      .select(['seq', 'hash'])
      .orderBy('seq', 'desc')
      .limit(1)
      .executeTakeFirst();
    const row = {
      ...columns,
      phase: content.phase,
      result: content.result ?? null,
      message: this.#toText(content.message),
      details_json: this.#toJson(content.outcome),
      seq: (last?.seq ?? 0) + 1,
      at_ms: this.#options.clock.now(),
      prev_hash: last?.hash ?? genesisHash,
    };
    const { numInsertedOrUpdatedRows: added } = await db
      .insertInto('audit')
      .values({ ...row, hash: hashRow(row) })
      .onConflict((conflict) => conflict.columns(['entry_id', 'phase']).doNothing())
      .executeTakeFirst();
    const { entry_id, phase, at_ms } = row;
    if (phase === 'end') await db.deleteFrom('audit_open').where('entry_id', '=', entry_id).execute();
    else if (phase === 'begin' && added === 1n)
      await db.insertInto('audit_open').values({ entry_id, at_ms }).execute();
  }

  #toText(text: string | null | undefined): string | null {
    if (text === null || text === undefined) return null;
    const clean = scrubText(text, this.#options.secrets);
    return clean.length <= maxTextLength ? clean : `${clean.slice(0, maxTextLength - 1)}…`;
  }

  #toJson(value: unknown): string {
    const text = JSON.stringify(scrub(value ?? null, this.#options.secrets)) ?? 'null';
    return text.length <= maxDetailsLength
      ? text
      : JSON.stringify({ omitted: 'too large', length: text.length });
  }
}

function findChainProblem(
  row: AuditRow,
  head: { readonly seq: number; readonly hash: string },
): string | null {
  if (row.seq !== head.seq + 1)
    return auditJournalMessages.rowsMissing({ first: head.seq + 1, last: row.seq - 1, row: row.seq });
  if (row.prev_hash !== head.hash) return auditJournalMessages.brokenLink({ row: row.seq });
  const { hash, ...fields } = row;
  return hashRow(fields) === hash ? null : auditJournalMessages.rowModified({ row: row.seq });
}
