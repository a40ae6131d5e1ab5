import { execFile } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { chownSync, cpSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { promisify } from 'node:util';
import pg from 'pg';
import { findPostgres, isOpenToAll } from '../../scripts/lib/postgres.mjs';
import { type OwnedProcess, startOwned, waitUntil } from '../../scripts/lib/processes.ts';

/** A real PostgreSQL server in a temporary folder, reachable through a socket in that folder. */
export interface PostgresServer {
  /** Creates an empty database and returns its connection string. */
  createDatabase(): Promise<string>;
  /** Stops the server and closes its connections: `fast` like a package update, `immediate` like a crash. */
  down(mode: 'fast' | 'immediate'): Promise<void>;
  /** Restarts the server and waits until it accepts connections. */
  up(): Promise<void>;
  stop(): Promise<void>;
}

/** PostgreSQL does not run as root, so the user `nobody` runs it instead. */
const nobody = { uid: 65_534, gid: 65_534 };

/**
 * Returns the folder of the binaries. They are copied if the user `nobody` cannot access them, as in root's home
 * directory.
 */
function reachableByNobody(bin: string, folder: string): string {
  if (isOpenToAll(bin)) return bin;
  const copy = path.join(folder, 'programs');
  cpSync(path.dirname(bin), copy, { recursive: true, verbatimSymlinks: true });
  return path.join(copy, path.basename(bin));
}

export async function startPostgres(): Promise<PostgresServer> {
  const installed = findPostgres();
  if (installed === undefined)
    throw new Error('PostgreSQL is not set up on this machine. Run: npm run setup postgres');
  const user = process.getuid?.() === 0 ? nobody : undefined;
  const folder = mkdtempSync(path.join(tmpdir(), 'proxbox-pg-'));
  const password = randomBytes(16).toString('hex');
  const passwordFile = path.join(folder, 'password');
  writeFileSync(passwordFile, password, { mode: 0o600 });
  if (user !== undefined) for (const name of [folder, passwordFile]) chownSync(name, user.uid, user.gid);
  const bin = user === undefined ? installed : reachableByNobody(installed, folder);
  const data = path.join(folder, 'data');
  await promisify(execFile)(
    path.join(bin, 'initdb'),
    [
      ...['-D', data, '-U', 'owner', '-A', 'scram-sha-256', '--pwfile', passwordFile],
      ...['-E', 'UTF8', '--locale=C', '--no-sync'],
    ],
    { cwd: folder, ...user },
  );
  const launch = (): OwnedProcess =>
    startOwned(
      path.join(bin, 'postgres'),
      ['-D', data, '-k', folder, '-c', 'listen_addresses=', '-c', 'fsync=off', '-c', 'max_connections=100'],
      { cwd: folder, ...(user === undefined ? {} : { user }) },
    );
  let server = launch();
  const urlOf = (database: string): string =>
    `postgres://owner:${password}@${encodeURIComponent(folder)}/${database}`;
  const run = async (statement: string): Promise<void> => {
    const client = new pg.Client({ connectionString: urlOf('postgres') });
    await client.connect();
    try {
      await client.query(statement);
    } finally {
      await client.end();
    }
  };
  const hasEnded = (): boolean => server.child.exitCode !== null || server.child.signalCode !== null;
  const stop = async (): Promise<void> => {
    // A fast shutdown, which closes connections that tests left open.
    if (!hasEnded()) server.child.kill('SIGINT');
    await server.stop();
    rmSync(folder, { recursive: true, force: true });
  };
  const waitUntilReady = async (): Promise<void> => {
    await waitUntil(
      'PostgreSQL to answer',
      async () => {
        if (!hasEnded()) await run('select 1');
        return true;
      },
      20_000,
    );
    if (hasEnded()) throw new Error(`PostgreSQL did not start.\n${server.output()}`);
  };
  try {
    await waitUntilReady();
  } catch (error) {
    await stop();
    throw error;
  }
  let count = 0;
  return {
    async createDatabase() {
      const name = `test${++count}`;
      await run(`create database ${name}`);
      return urlOf(name);
    },
    async down(mode) {
      server.child.kill(mode === 'fast' ? 'SIGINT' : 'SIGQUIT');
      await server.exited;
      await server.stop();
    },
    async up() {
      server = launch();
      await waitUntilReady();
    },
    stop,
  };
}
