import { type Kysely, sql } from 'kysely';
import * as z from 'zod';
import { parseJson } from '../../../../base/parseJson.ts';

const inventorySchema = z.looseObject({ guests: z.array(z.unknown()) });
const guestSchema = z.object({ vmid: z.int() });

/** Gives each guest one row for its last known backups and their inspection, which were two lists per cluster. */
export async function guestBackups(db: Kysely<unknown>): Promise<void> {
  await db.schema
    .createTable('guest_backups')
    .addColumn('cluster', 'text', (column) => column.notNull())
    .addColumn('vmid', 'bigint', (column) => column.notNull())
    .addColumn('record_json', 'text')
    .addColumn('inspection_json', 'text')
    .addPrimaryKeyConstraint('guest_backups_pk', ['cluster', 'vmid'])
    .execute();
  const subjects = await sql<{ subject: string }>`select subject from backup_inventories`.execute(db);
  for (const { subject } of subjects.rows) {
    const [, kind, cluster] = /^(cluster|inspections):(.*)$/s.exec(subject) ?? [];
    if (cluster === undefined) continue;
    const query = sql<{
      value_json: string;
    }>`select value_json from backup_inventories where subject = ${subject}`;
    const value = parseJson((await query.execute(db)).rows[0]?.value_json ?? '');
    if (kind === 'inspections') {
      await copyGuests(db, cluster, 'inspection_json', Array.isArray(value) ? value : []);
      await sql`delete from backup_inventories where subject = ${subject}`.execute(db);
      continue;
    }
    const { guests, ...site } = inventorySchema.safeParse(value).data ?? { guests: [] };
    await copyGuests(db, cluster, 'record_json', guests);
    const json = JSON.stringify({ ...site, guestCount: guests.length });
    await sql`update backup_inventories set value_json = ${json} where subject = ${subject}`.execute(db);
  }
}

async function copyGuests(
  db: Kysely<unknown>,
  cluster: string,
  name: string,
  guests: readonly unknown[],
): Promise<void> {
  const column = sql.ref(name);
  for (const guest of guests) {
    const vmid = guestSchema.safeParse(guest).data?.vmid;
    if (vmid === undefined) continue;
    await sql`insert into guest_backups (cluster, vmid, ${column}) values (${cluster}, ${vmid}, ${JSON.stringify(guest)})
      on conflict (cluster, vmid) do update set ${column} = excluded.${column}`.execute(db);
  }
}
