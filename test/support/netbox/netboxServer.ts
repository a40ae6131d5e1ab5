import { execFile } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { promisify } from 'node:util';
import { rootDir } from '../../../scripts/lib/base.mjs';
import {
  findNetBox,
  findRedis,
  netboxDir,
  netboxVersion,
  pluginVersion,
} from '../../../scripts/lib/netbox.mjs';
import { findPostgres } from '../../../scripts/lib/postgres.mjs';
import { type OwnedProcess, startOwned, waitUntil } from '../../../scripts/lib/processes.ts';
import { startPostgres } from '../postgresServer.ts';

/** Starts a real NetBox with its own PostgreSQL and Redis for tests. */

/** A dump of an empty NetBox database. It is cached, because the migrations take at least ten minutes. */
const localDump = path.join(netboxDir, 'tables.dump');
/** The same dump in a folder next to the project. */
const sharedDump = path.join(
  rootDir,
  '..',
  'shared',
  'netbox',
  'dumps',
  `netbox-${netboxVersion}-proxbox-${pluginVersion}.dump`,
);

/** Returns a dump of an empty NetBox's database, if there is one. */
export function findTablesDump(): string | undefined {
  return [process.env.PROXBOX_NETBOX_DUMP, localDump, sharedDump].find((file) => file && existsSync(file));
}

export interface RealNetBox {
  readonly url: string;
  readonly token: string;
  /** Connection string of its database. */
  readonly database: string;
  /** Starts the worker that carries out the jobs of NetBox and its plugins. */
  startWorker(): void;
  stop(): Promise<void>;
}

/**
 * Starts a real NetBox with the plugin netbox-proxbox on this machine. With `skipsUnusedFilters`, it gives the same
 * responses faster, so its timings are not representative.
 */
export async function startNetBox(
  log: (text: string) => void,
  { skipsUnusedFilters = false } = {},
): Promise<RealNetBox> {
  const programs = findNetBox();
  const redis = findRedis();
  if (programs === undefined || redis === undefined)
    throw new Error('NetBox is not set up. Run: npm run setup -- postgres netbox');
  const run = promisify(execFile);
  const home = mkdtempSync(path.join(tmpdir(), 'proxbox-netbox-'));
  const services: { stop(): Promise<void> }[] = [];
  const stop = async (): Promise<void> => {
    for (const part of services.reverse()) await part.stop();
    rmSync(home, { recursive: true, force: true });
  };
  try {
    const postgres = await startPostgres();
    services.push(postgres);
    const database = new URL(await postgres.createDatabase());
    const [redisPort, port] = await freePorts(2);
    const serve = (command: string, args: readonly string[], env = {}): OwnedProcess => {
      const server = startOwned(command, args, { cwd: home, env });
      services.push(server);
      return server;
    };
    serve(redis, ['--port', String(redisPort), '--bind', '127.0.0.1', '--save', '']);
    mkdirSync(path.join(home, 'conf'));
    writeFileSync(path.join(home, 'conf', 'configuration.py'), configuration(database, Number(redisPort)));
    writeFileSync(
      path.join(home, 'test_app.py'),
      applicationModule + (skipsUnusedFilters ? skipUnusedFiltersPatch : ''),
    );
    const env = { ...process.env, NETBOX_ROOT: home };
    const netbox = (...args: readonly string[]) =>
      run(path.join(programs, 'netbox'), [...args], { cwd: home, env, maxBuffer: 2 ** 26 });
    await createTables(database, netbox, log);
    const server = serve(
      path.join(programs, 'gunicorn'),
      [
        '--bind',
        `127.0.0.1:${port}`,
        '--workers',
        '2',
        '--threads',
        '4',
        '--timeout',
        '300',
        '--preload',
        'test_app',
      ],
      { NETBOX_ROOT: home },
    );
    const url = `http://127.0.0.1:${port}`;
    const token = await waitUntil(
      'NetBox to answer',
      async () => {
        const token = /^token (\S+)$/m.exec(server.output())?.[1];
        if (token === undefined) throw new Error(server.output());
        const { ok } = await fetch(`${url}/api/status/`, { headers: { authorization: `Bearer ${token}` } });
        return ok ? token : undefined;
      },
      180_000,
    );
    const startWorker = (): void => {
      serve(path.join(programs, 'netbox'), ['rqworker', 'high', 'default', 'low'], { NETBOX_ROOT: home });
    };
    return { url, token, database: database.href, startWorker, stop };
  } catch (error) {
    await stop();
    throw error;
  }
}

async function createTables(
  database: URL,
  netbox: (...args: readonly string[]) => Promise<unknown>,
  log: (text: string) => void,
): Promise<void> {
  const run = promisify(execFile);
  const program = (name: string): string => path.join(findPostgres() ?? '', name);
  const dump = findTablesDump();
  if (dump !== undefined) {
    await run(program('pg_restore'), ['--no-owner', '-d', database.href, dump]).catch((error: unknown) => {
      // It reports the statements that need a superuser, and continues.
      if (!/errors ignored on restore/.test(String(error))) throw error;
    });
    return;
  }
  log("creating NetBox's tables, which takes at least ten minutes the first time");
  await netbox('migrate', '--no-input', '--skip-checks');
  await run(program('pg_dump'), ['-Fc', '-f', `${localDump}.partial`, database.href]);
  renameSync(`${localDump}.partial`, localDump);
}

function configuration({ hostname, username, password, pathname }: URL, redisPort: number): string {
  const text = (value: string): string => JSON.stringify(decodeURIComponent(value));
  return `ALLOWED_HOSTS = ['*']
DATABASES = {'default': {'ENGINE': 'django.db.backends.postgresql', 'NAME': ${text(pathname.slice(1))}, 'USER': ${text(username)},
  'PASSWORD': ${text(password)}, 'HOST': ${text(hostname)}, 'CONN_MAX_AGE': 300}}
REDIS = {name: {'HOST': '127.0.0.1', 'PORT': ${redisPort}, 'DATABASE': number, 'SSL': False}
  for number, name in enumerate(('tasks', 'caching'))}
SECRET_KEY = '${randomBytes(32).toString('hex')}'
API_TOKEN_PEPPERS = {1: '${randomBytes(32).toString('hex')}'}
TIME_ZONE = 'Europe/Berlin'
PLUGINS = ['netbox_proxbox']
# Less frequent garbage collection makes requests faster.
import gc
gc.set_threshold(200_000, 50, 100)
`;
}

/** Loads NetBox and prints a new API token. A separate process for the token would have to load NetBox too. */
const applicationModule = `
from netbox.wsgi import application
from django.contrib.auth import get_user_model
from django.db import connections
from django.urls import get_resolver
from users.models import Token

user, _ = get_user_model().objects.get_or_create(username='tests', defaults=dict(is_superuser=True, email='tests@example.net'))
token = Token(user=user, description='tests')
token.save()
print('token nbt_' + token.key + '.' + token.token, flush=True)
# Import the views before the workers are forked, and let each worker open its own connections.
get_resolver().url_patterns
connections.close_all()
`;

/** For each request, NetBox builds hundreds of filters that the request does not use. This takes half of its CPU time. */
const skipUnusedFiltersPatch = `
from functools import cache
from django_filters.filterset import BaseFilterSet
from netbox.filtersets import BaseFilterSet as NetBoxFilterSet

def used(filters, query):
    return {name: value for name, value in filters.items() if any(key.startswith(name) for key in query or ())}

def init(self, data=None, *args, original=BaseFilterSet.__init__, **kwargs):
    self.base_filters = used(self.base_filters, data)
    original(self, data, *args, **kwargs)

def get_form_class(self, original=BaseFilterSet.get_form_class):
    self.filters = used(self.filters, self.data)
    return original(self)

BaseFilterSet.__init__ = init
BaseFilterSet.get_form_class = get_form_class
NetBoxFilterSet.get_filters = classmethod(cache(NetBoxFilterSet.get_filters.__func__))
`;

async function freePorts(count: number): Promise<number[]> {
  const servers = await Promise.all(
    Array.from(
      { length: count },
      () =>
        new Promise<ReturnType<typeof createServer>>((resolve) => {
          const server = createServer();
          server.listen(0, '127.0.0.1', () => resolve(server));
        }),
    ),
  );
  return Promise.all(
    servers.map(
      (server) =>
        new Promise<number>((resolve) => {
          const address = server.address();
          server.close(() => resolve(typeof address === 'object' && address !== null ? address.port : 0));
        }),
    ),
  );
}
