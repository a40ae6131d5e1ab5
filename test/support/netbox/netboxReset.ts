import pg from 'pg';

/**
 * Returns SQL that runs a statement for each matching table of NetBox. `%1$I` is replaced with the table name, and
 * `%2$s` with its columns, except the generated ones.
 */
const forEachTable = (statement: string, condition = 'true'): string => `
  do $$ declare name text; begin
    for name in select tablename from pg_tables where schemaname = 'public' and ${condition} loop
      execute format('${statement}', name, (
        select string_agg(quote_ident(attname), ',') from pg_attribute
        where attrelid = format('public.%I', name)::regclass and attnum > 0 and not attisdropped and attgenerated = ''));
    end loop;
  end $$;`;

/** Most tables have never had a row. */
const isUsed = `pg_relation_size(to_regclass(format('public.%I', tablename)))
  + pg_relation_size(to_regclass(format('emptied.%I', tablename))) > 0`;

/**
 * Empties a NetBox through its database, which is much faster than its API. The first call runs `empty` and copies the
 * tables. Later calls restore those copies. ID sequences are not reset.
 *
 * @param database connection string of a superuser
 */
export async function resetNetBox(database: string, empty: () => Promise<void>): Promise<void> {
  const client = new pg.Client({ connectionString: database });
  await client.connect();
  try {
    const { rowCount } = await client.query("select from pg_namespace where nspname = 'emptied'");
    if (rowCount === 0) await empty();
    await client.query(
      rowCount === 0
        ? `create schema emptied; ${forEachTable('create table emptied.%1$I as table public.%1$I')}`
        : // No triggers, so that the order of the tables does not matter.
          `set session_replication_role = replica;
          ${forEachTable('delete from public.%1$I; insert into public.%1$I (%2$s) select %2$s from emptied.%1$I', isUsed)}`,
    );
  } finally {
    await client.end();
  }
}
