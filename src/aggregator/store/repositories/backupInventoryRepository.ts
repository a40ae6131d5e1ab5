import type { Kysely } from 'kysely';
import { chunks } from '../../../base/chunks.ts';
import { parseJson } from '../../../base/parseJson.ts';
import type { StoreSchema } from '../database/schema.ts';

/** The parts of a guest's row, which are written independently. */
export type GuestPart = 'record' | 'inspection';

const rowsPerStatement = 200;

/** Keeps the last known backups of each cluster and backup server, because they matter most when it is down. */
export interface BackupInventoryRepository {
  /** @param subject `cluster:<key>`, `vanished:<key>`, `owners:<key>`, `vmids:<key>`, `server:<name>` or `protections`. */
  load(subject: string): Promise<{ readonly readAtMs: number; readonly value: unknown } | null>;
  save(subject: string, readAtMs: number, json: string): Promise<void>;
  /** Records that the saved value was still current at this time. */
  confirm(subject: string, readAtMs: number): Promise<void>;
  /** Returns the JSON of one part for each guest that has it, by VMID. */
  loadGuests(cluster: string, part: GuestPart): Promise<Map<number, string>>;
  /** Writes one part of these guests as JSON. `null` removes it. */
  saveGuests(cluster: string, part: GuestPart, values: ReadonlyMap<number, object | null>): Promise<void>;
}

/** Creates the repository for a database. */
export function backupInventoryRepository(db: Kysely<StoreSchema>): BackupInventoryRepository {
  return {
    async loadGuests(cluster, part) {
      const rows = await db
        .selectFrom('guest_backups')
        .select(['vmid', `${part}_json as json`])
        .where('cluster', '=', cluster)
        .orderBy('vmid')
        .execute();
      return new Map(rows.flatMap(({ vmid, json }) => (json === null ? [] : [[vmid, json]])));
    },
    async saveGuests(cluster, part, values) {
      const column = `${part}_json` as const;
      for (const chunk of chunks([...values], rowsPerStatement))
        await db
          .insertInto('guest_backups')
          .values(chunk.map(([vmid, value]) => ({ cluster, vmid, [column]: value && JSON.stringify(value) })))
          .onConflict((conflict) =>
            conflict
              .columns(['cluster', 'vmid'])
              .doUpdateSet(({ ref }) => ({ [column]: ref(`excluded.${column}`) })),
          )
          .execute();
      if (![...values.values()].includes(null)) return;
      await db
        .deleteFrom('guest_backups')
        .where('cluster', '=', cluster)
        .where('record_json', 'is', null)
        .where('inspection_json', 'is', null)
        .execute();
    },
    async load(subject) {
      const row = await db
        .selectFrom('backup_inventories')
        .selectAll()
        .where('subject', '=', subject)
        .executeTakeFirst();
      return row === undefined ? null : { readAtMs: row.read_at_ms, value: parseJson(row.value_json) };
    },
    async save(subject, readAtMs, json) {
      const values = { read_at_ms: Math.round(readAtMs), value_json: json };
      await db
        .insertInto('backup_inventories')
        .values({ subject, ...values })
        .onConflict((conflict) => conflict.column('subject').doUpdateSet(values))
        .execute();
    },
    async confirm(subject, readAtMs) {
      await db
        .updateTable('backup_inventories')
        .set({ read_at_ms: Math.round(readAtMs) })
        .where('subject', '=', subject)
        .execute();
    },
  };
}

/** Creates a repository in memory, for an aggregator without a store. */
export function createMemoryBackupInventories(): BackupInventoryRepository {
  const rows = new Map<string, { readAtMs: number; readonly json: string }>();
  const guests = new Map<string, Map<number, string>>();
  return {
    async loadGuests(cluster, part) {
      return new Map(guests.get(`${part}:${cluster}`));
    },
    async saveGuests(cluster, part, values) {
      const saved = guests.get(`${part}:${cluster}`) ?? new Map<number, string>();
      guests.set(`${part}:${cluster}`, saved);
      for (const [vmid, value] of values)
        if (value === null) saved.delete(vmid);
        else saved.set(vmid, JSON.stringify(value));
    },
    async load(subject) {
      const row = rows.get(subject);
      return row === undefined ? null : { readAtMs: row.readAtMs, value: parseJson(row.json) };
    },
    async save(subject, readAtMs, json) {
      rows.set(subject, { readAtMs, json });
    },
    async confirm(subject, readAtMs) {
      const row = rows.get(subject);
      if (row !== undefined) row.readAtMs = readAtMs;
    },
  };
}
