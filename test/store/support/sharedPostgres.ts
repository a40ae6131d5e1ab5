import { type PostgresServer, startPostgres } from '../../support/postgresServer.ts';

/** One PostgreSQL server for all store tests of a process, because creating a server takes seconds. */

let server: Promise<PostgresServer> | undefined;

after(async () => {
  await (await server)?.stop();
});

/** Creates an empty database and returns its connection string. */
export async function createPostgresDatabase(): Promise<string> {
  server ??= startPostgres();
  return (await server).createDatabase();
}
