import type { Kysely } from 'kysely';
import * as z from 'zod';
import { parseJson } from '../../../base/parseJson.ts';
import type { IntentionallyOffMark, Silence } from '../../../contract/model/alarms/acknowledgement.ts';
import { silenceScheduleSchema } from '../../../contract/model/alarms/silenceSchedule.ts';
import type { StoreSchema } from '../database/schema.ts';

/** Stores alarm silences and "intentionally off" marks. */

/** A mark that a user has set. */
export type StoredIntentionallyOffMark = IntentionallyOffMark & {
  readonly by: string;
  readonly atMs: number;
};

/** Stores silences, and the marks of nodes and storages as intentionally off. */
export interface SilenceRepository {
  /** Returns the silences by cluster key, oldest first. Those of backup servers have the key `null`. */
  listSilences(): Promise<ReadonlyMap<string | null, readonly Silence[]>>;
  addSilence(cluster: string | null, silence: Silence): Promise<void>;
  /** Returns whether the silence existed. */
  deleteSilence(cluster: string | null, id: string): Promise<boolean>;
  /** Returns the marks by cluster key, oldest first. */
  listMarks(): Promise<ReadonlyMap<string, readonly StoredIntentionallyOffMark[]>>;
  /** Replaces an existing mark of the same object. */
  saveMark(cluster: string, mark: StoredIntentionallyOffMark): Promise<void>;
  /** Returns whether the mark existed. */
  deleteMark(cluster: string, mark: Pick<IntentionallyOffMark, 'type' | 'name'>): Promise<boolean>;
  /** Deletes the silences and marks that expired before a time. */
  deleteExpired(beforeMs: number): Promise<void>;
}

const storedScheduleSchema = silenceScheduleSchema.extend({ startsAtMs: z.number() });
/** The `cluster` value for a silence of a backup server, whose name is then in `node`. No cluster has an empty key. */
const noCluster = '';
const farFutureMs = Date.UTC(9999, 0);

/** Creates the repository for a database. */
export function silenceRepository(db: Kysely<StoreSchema>): SilenceRepository {
  return {
    async listSilences() {
      const rows = await db.selectFrom('silences').selectAll().orderBy('at_ms').orderBy('id').execute();
      const owned = rows.map((row) => ({ ...row, cluster: row.cluster === noCluster ? null : row.cluster }));
      return byCluster(
        owned,
        ({ id, node, vmid, storage, kind, comment, ...row }): Silence => ({
          id,
          ...(row.cluster === null ? { node: null, backupServer: node ?? '' } : { node }),
          vmid,
          storage,
          kind,
          by: row.actor,
          atMs: row.at_ms,
          comment,
          startsAtMs: row.starts_at_ms,
          expiresAtMs: row.expires_at_ms,
          ...toSeries(row),
        }),
      );
    },
    async addSilence(cluster, { by, atMs, startsAtMs, expiresAtMs, repeat, backupServer, ...columns }) {
      const times = { at_ms: atMs, starts_at_ms: startsAtMs, expires_at_ms: expiresAtMs };
      const series = repeat && {
        starts_at_ms: farFutureMs,
        repeat_json: JSON.stringify({ ...repeat, untilMs: undefined, startsAtMs }),
      };
      await db
        .insertInto('silences')
        .values({
          cluster: cluster ?? noCluster,
          actor: by,
          ...times,
          ...series,
          ...columns,
          node: backupServer ?? columns.node,
        })
        .execute();
    },
    async deleteSilence(cluster, id) {
      const { numDeletedRows } = await db
        .deleteFrom('silences')
        .where('cluster', '=', cluster ?? noCluster)
        .where('id', '=', id)
        .executeTakeFirst();
      return numDeletedRows > 0n;
    },
    async listMarks() {
      const rows = await db.selectFrom('off_marks').selectAll().orderBy('at_ms').orderBy('name').execute();
      return byCluster(rows, ({ type, name, actor, comment, ...row }) => ({
        type,
        name,
        by: actor,
        atMs: row.at_ms,
        comment,
        expiresAtMs: row.expires_at_ms,
      }));
    },
    async saveMark(cluster, { type, name, by, atMs, comment, expiresAtMs }) {
      const columns = { actor: by, at_ms: atMs, comment, expires_at_ms: expiresAtMs };
      await db
        .insertInto('off_marks')
        .values({ cluster, type, name, ...columns })
        .onConflict((conflict) => conflict.columns(['cluster', 'type', 'name']).doUpdateSet(columns))
        .execute();
    },
    async deleteMark(cluster, { type, name }) {
      const { numDeletedRows } = await db
        .deleteFrom('off_marks')
        .where('cluster', '=', cluster)
        .where('type', '=', type)
        .where('name', '=', name)
        .executeTakeFirst();
      return numDeletedRows > 0n;
    },
    async deleteExpired(beforeMs) {
      for (const table of ['silences', 'off_marks'] as const)
        await db.deleteFrom(table).where('expires_at_ms', '<', beforeMs).execute();
    },
  };
}

/** A silence with an unreadable schedule keeps its start in the far future, and never applies. */
function toSeries(
  row: Pick<StoreSchema['silences'], 'repeat_json' | 'expires_at_ms'>,
): Pick<Silence, 'startsAtMs' | 'repeat'> | null {
  const { data } = storedScheduleSchema.safeParse(parseJson(row.repeat_json));
  if (data === undefined) return null;
  const { startsAtMs, ...schedule } = data;
  return { startsAtMs, repeat: { ...schedule, untilMs: row.expires_at_ms } };
}

function byCluster<Row extends { cluster: string | null }, Item>(
  rows: readonly Row[],
  toItem: (row: Row) => Item,
): Map<Row['cluster'], Item[]> {
  const lists = new Map<Row['cluster'], Item[]>();
  for (const row of rows) {
    const list = lists.get(row.cluster) ?? [];
    list.push(toItem(row));
    lists.set(row.cluster, list);
  }
  return lists;
}
