import { randomUUID } from 'node:crypto';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { type Kysely, sql, type Transaction } from 'kysely';
import type { Clock } from '../../base/clock.ts';
import type { AuditEntry, AuditQuery, AuditVerification, auditResults } from '../../contract/intent/audit.ts';
import type { Dialect } from '../database/dialect.ts';
import { pick, seconds } from '../database/rowOnWire.ts';
import type { AuditPhase, AuditRow, StoreSchema } from '../database/schema.ts';
import { AuditUnavailable } from './auditUnavailable.ts';
import { chainStart, hashOf } from './chain.ts';
import { RefusedChange } from './refusedChange.ts';
import { scrub, scrubText } from './scrub.ts';

export type AuditResult = Exclude<(typeof auditResults)[number], 'open'>;

/** Who is about to do what. */
export interface AuditAction {
  readonly actor: string;
  readonly keyId?: string | null;
  /** Verb in snake case, such as `intent_update_qemu`. */
  readonly action: string;
  /** What it is done to, such as `vm:prod/105`. */
  readonly target?: string | null;
  readonly cluster?: string | null;
  /** Particulars; plain data. Secrets in it are removed. */
  readonly details?: unknown;
  /** Names the entry, for who writes the name down before; a new UUID by default. */
  readonly entryId?: string;
}

export interface AuditCompletion {
  readonly result: AuditResult;
  /** One sentence for an operator. */
  readonly message?: string | null;
  /** What was learned, such as the UPID; plain data. Secrets in it are removed. */
  readonly outcome?: unknown;
}

export type AuditFilter = Omit<AuditQuery, 'before' | 'limit'>;

export interface AuditJournalOptions {
  /** A transaction, for rows that stand or fall with it. On PostgreSQL every other writer of the journal waits for its end. */
  readonly db: Kysely<StoreSchema>;
  readonly dialect: Dialect;
  readonly clock: Clock;
  /** Secrets of the configuration, removed by value. */
  readonly secrets: readonly string[];
}

/** Held on PostgreSQL from reading the head of the chain until the commit, so that two writers cannot fork it. */
const chainLock = 5_702_417_733_481;

const maxTextLength = 2_000;
const maxDetailsLength = 64 * 1024;
const pageRows = 2_000;

/** What the rows of one entry have in common. */
type Head = Pick<AuditRow, 'entry_id' | 'actor' | 'key_id' | 'action' | 'target' | 'cluster'>;

/** What a row says beside that, before secrets are removed. */
interface Said extends Partial<AuditCompletion> {
  readonly phase: AuditPhase;
}

/**
 * The append-only record of who did what. An action is announced before it begins and completed after it ended, as two
 * rows of one chain in which every row carries the hash of the row before.
 */
export class AuditJournal {
  readonly #options: AuditJournalOptions;

  constructor(options: AuditJournalOptions) {
    this.#options = options;
  }

  /**
   * Announces an action, and answers with the name of its entry. Only begin it when this resolved.
   *
   * @throws AuditUnavailable when the row cannot be written.
   */
  begin(action: AuditAction): Promise<string> {
    return this.#writeFirst(action, { phase: 'begin', outcome: action.details });
  }

  /**
   * Writes how an announced action ended, before that is written anywhere else: an end that is known and not journaled would
   * stay so. Whoever takes up the work of a dead process cannot know how far that came: the first completion holds, and what
   * was never announced has none.
   *
   * @throws AuditUnavailable when the row cannot be written.
   */
  async complete(entryId: string, completion: AuditCompletion): Promise<void> {
    await this.#writing(async (db) => {
      const begun = await db
        .selectFrom('audit')
        .selectAll()
        .where('entry_id', '=', entryId)
        .where('phase', '=', 'begin')
        .executeTakeFirst();
      if (begun !== undefined) await this.#append(db, begun, { ...completion, phase: 'end' });
    });
  }

  /**
   * Changes what the store holds: announced before, and completed in the transaction that makes the change, so that none is without
   * its entry. What `work` rejects with is passed on, and a {@link RefusedChange} stands in the journal as one.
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
        error instanceof RefusedChange
          ? { result: 'blocked', message: error.message }
          : { result: 'failed', message: 'The store refused the change.' },
      );
      throw error;
    }
  }

  /** Announcements from before a time that nobody completed, oldest first. */
  forgotten(beforeMs: number): Promise<AuditRow[]> {
    const open = this.#matching({ result: 'open' }).selectAll('a');
    return open.where('a.at_ms', '<', beforeMs).orderBy('a.seq').execute();
  }

  /** Records what needs no announcement, such as a refusal. @throws AuditUnavailable when it cannot be written. */
  async event(action: AuditAction & AuditCompletion): Promise<void> {
    const { details = null, outcome = null, ...event } = action;
    await this.#writeFirst(action, { ...event, phase: 'event', outcome: { details, outcome } });
  }

  /** Actions that pass the filter, newest first, at most `limit` (default 100) of them. */
  async list(
    query: AuditQuery,
  ): Promise<{ readonly entries: AuditEntry[]; readonly nextBefore: number | null }> {
    const limit = query.limit ?? 100;
    let select = this.#matching(query)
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
        const own: unknown = JSON.parse(row.details_json);
        const isEvent = row.phase === 'event';
        const { details, outcome } = isEvent
          ? (own as Pick<AuditEntry, 'details' | 'outcome'>)
          : { details: own, outcome: row.end_json === null ? null : (JSON.parse(row.end_json) as unknown) };
        return {
          ...pick(row, 'seq', 'entry_id', 'actor', 'key_id', 'action', 'target', 'cluster', 'hash'),
          ...{ details, outcome },
          result: (row.result ?? row.end_result ?? 'open') as AuditEntry['result'],
          message: row.message ?? row.end_message,
          at: row.at_ms / 1000,
          completed_at: seconds(isEvent ? row.at_ms : row.end_at_ms),
        };
      }),
      nextBefore: rows.length > limit ? (page.at(-1)?.seq ?? null) : null,
    };
  }

  /**
   * Rows of the chain as they are stored, oldest first, page by page. A filter keeps announcements and completions of an
   * action together.
   */
  async *pages(filter: AuditFilter = {}): AsyncGenerator<readonly AuditRow[]> {
    for (let after = 0; ; ) {
      const rows = await this.#matching(filter)
        .selectAll('a')
        .where('a.seq', '>', after)
        .orderBy('a.seq')
        .limit(pageRows)
        .execute();
      const last = rows.at(-1);
      if (last === undefined) return;
      yield rows;
      after = last.seq;
      // SQLite answers at once: without this a long journal would keep every other request waiting.
      await nextTurn();
    }
  }

  /** Recomputes the whole chain. */
  async verify(): Promise<AuditVerification> {
    let head: Pick<AuditRow, 'seq' | 'hash'> = { seq: 0, hash: chainStart };
    const verified = (brokenAt: number | null, message: string | null): AuditVerification => ({
      ...{ intact: brokenAt === null, broken_at: brokenAt, message },
      ...{ rows: head.seq, head_seq: head.seq, head_hash: head.hash },
    });
    for await (const rows of this.pages()) {
      for (const row of rows) {
        const problem = problemOf(row, head);
        if (problem !== null)
          return verified(
            row.seq,
            `Row ${row.seq}: ${problem}. Rows up to ${head.seq} are whole. Compare with an export or a backup.`,
          );
        head = row;
      }
    }
    return verified(null, null);
  }

  /** Rows of the actions that pass a filter, those of their ends among them. */
  #matching({ result, from, to, ...named }: AuditFilter) {
    let select = this.#options.db.selectFrom('audit as a');
    for (const column of ['actor', 'action', 'target', 'cluster'] as const) {
      const wanted = named[column];
      if (wanted !== undefined) select = select.where(`a.${column}`, '=', wanted);
    }
    if (from !== undefined) select = select.where('a.at_ms', '>=', Math.floor(from * 1000));
    if (to !== undefined) select = select.where('a.at_ms', '<=', Math.floor(to * 1000));
    if (result === undefined) return select;
    return select.where(({ eb, exists, selectFrom }) => {
      if (result === 'open') return eb('a.entry_id', 'in', selectFrom('audit_open').select('entry_id'));
      const rows = selectFrom('audit as r').select('r.seq').where('r.result', '=', result);
      return exists(rows.whereRef('r.entry_id', '=', 'a.entry_id'));
    });
  }

  /** Writes the first row of an entry and answers with its name. */
  async #writeFirst(
    { actor, keyId, action, target, cluster, entryId }: AuditAction,
    said: Said,
  ): Promise<string> {
    const head = {
      entry_id: entryId ?? randomUUID(),
      actor: this.#toText(actor) ?? '',
      key_id: keyId ?? null,
      action,
      target: this.#toText(target),
      cluster: cluster ?? null,
    };
    await this.#writing((db) => this.#append(db, head, said));
    return head.entry_id;
  }

  async #writing(write: (db: Kysely<StoreSchema>) => Promise<void>): Promise<void> {
    const { db } = this.#options;
    try {
      await (db.isTransaction ? write(db) : db.transaction().execute(write));
    } catch (error) {
      throw new AuditUnavailable('the audit journal cannot be written', error);
    }
  }

  /** Adds a row to the chain, unless the entry has one of its kind: whoever lost the answer writes it again. */
  async #append(db: Kysely<StoreSchema>, head: Head, said: Said): Promise<void> {
    // Transactions on SQLite hold the only write lock already.
    if (this.#options.dialect === 'postgres')
      await sql`select pg_advisory_xact_lock(${sql.lit(chainLock)})`.execute(db);
    const last = await db
      .selectFrom('audit')
      .select(['seq', 'hash'])
      .orderBy('seq', 'desc')
      .limit(1)
      .executeTakeFirst();
    const row = {
      ...head,
      phase: said.phase,
      result: said.result ?? null,
      message: this.#toText(said.message),
      details_json: this.#toJson(said.outcome),
      seq: (last?.seq ?? 0) + 1,
      at_ms: this.#options.clock.now(),
      prev_hash: last?.hash ?? chainStart,
    };
    const { numInsertedOrUpdatedRows: added } = await db
      .insertInto('audit')
      .values({ ...row, hash: hashOf(row) })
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

function problemOf(row: AuditRow, head: { readonly seq: number; readonly hash: string }): string | null {
  if (row.seq !== head.seq + 1) return `rows ${head.seq + 1} to ${row.seq - 1} are missing`;
  if (row.prev_hash !== head.hash) return 'it does not continue the row before';
  const { hash, ...fields } = row;
  return hashOf(fields) === hash ? null : 'its content was changed';
}
