import { PveError } from '../pveError.ts';
import { networkRows, nodeStatus } from './machineReplies.ts';
import type { SimBackupServer, SimDatastore, SimJob, SimSnapshot, SimTask } from './simBackupServer.ts';

/** The read-only API of a simulated backup server. Like the real one, it refuses unknown parameters. */

type Handler = (server: SimBackupServer, query: URLSearchParams, store: string) => unknown;

const auditPrivileges = { 'Datastore.Audit': true, 'Sys.Audit': true };

const routes: Readonly<Record<string, readonly [parameters: readonly string[], handle: Handler]>> = {
  '/version': [[], ({ version }) => ({ version, release: '3', repoid: 'bc863d45e' })],
  '/nodes/localhost/identity': [[], (server) => since(server, 4.2, { 'pbs-instance-id': server.instanceId })],
  '/nodes/localhost/status': [[], (server) => audited(server, nodeStatus(server))],
  '/nodes/localhost/network': [[], (server) => audited(server, networkRows(server))],
  '/config/datastore': [
    [],
    (server) =>
      visibleDatastores(server).map(([name, { path, bucket, mountStatus, maintenance }]) => ({
        name,
        path: path ?? `/mnt/datastore/${name}`,
        'maintenance-mode': maintenance,
        ...(bucket !== undefined && { backend: `bucket=${bucket},client=cloud,type=s3` }),
        ...(mountStatus !== 'nonremovable' && { 'backing-device': '7c1e52a4-90b3-4d6f-8a27-3f5b0c9d1e68' }),
      })),
  ],
  '/config/s3': [
    [],
    (server) => {
      const hasBucket = visibleDatastores(server).some(([, { bucket }]) => bucket !== undefined);
      const client = { id: 'cloud', endpoint: '{{bucket}}.s3.{{region}}.example.net', region: 'eu-1' };
      return since(server, 4, hasBucket ? [client] : []);
    },
  ],
  '/access/users': [
    ['include_tokens'],
    ({ tokenId, tokenExpiresAt }) => [
      { userid: 'proxbox@pbs', tokens: [{ tokenid: tokenId, expire: tokenExpiresAt }] },
    ],
  ],
  '/access/permissions': [
    [],
    ({ role }) => {
      const paths = role === 'none' ? [] : ['/', '/access', '/datastore', '/remote', '/system'];
      const privilegesOf = (path: string) =>
        path === '/remote' && role === 'monitor' ? { 'Remote.Audit': true } : auditPrivileges;
      return Object.fromEntries(paths.map((path) => [path, privilegesOf(path)]));
    },
  ],
  '/admin/datastore': [
    [],
    (server) =>
      visibleDatastores(server).map(([store, { maintenance, mountStatus, bucket }]) => ({
        store,
        comment: null,
        maintenance,
        ...(Number(server.version) >= 3.3 && { 'mount-status': mountStatus }),
        ...(Number(server.version) >= 4.2 && { 'backend-type': bucket === undefined ? 'filesystem' : 's3' }),
      })),
  ],
  '/status/datastore-usage': [
    [],
    (server) =>
      visibleDatastores(server).map(([store, datastore]) => {
        const { usedBytes: used, totalBytes: total } = datastore;
        if (datastore.mountStatus === 'notmounted') return { store };
        const error = unavailability(store, datastore);
        return error === null ? { store, total, used, avail: total - used } : { store, error };
      }),
  ],
  '/admin/datastore/{store}/namespace': [
    ['parent', 'max-depth'],
    (server, _query, store) => [...namespacesOf(open(server, store))].map((ns) => ({ ns })),
  ],
  '/admin/datastore/{store}/groups': [
    ['ns'],
    (server, query, store) =>
      groupsIn(server, store, query).map(({ type, id, owner, snapshots }) => {
        const finished = snapshots.filter(({ size }) => size !== undefined);
        const last = (finished.length > 0 ? finished : snapshots).reduce((a, b) => (a.time > b.time ? a : b));
        return {
          'backup-type': type,
          'backup-id': id,
          'backup-count': snapshots.length,
          'last-backup': last.time,
          owner,
          files: filesOf(last).map(({ filename }) => filename),
        };
      }),
  ],
  '/admin/datastore/{store}/snapshots': [
    ['ns', 'backup-type', 'backup-id'],
    (server, query, store) =>
      groupsIn(server, store, query)
        .filter(
          ({ type, id }) =>
            type === (query.get('backup-type') ?? type) && id === (query.get('backup-id') ?? id),
        )
        .flatMap(({ type, id, owner, snapshots }) =>
          snapshots.map((snapshot) => {
            const { time, size, fingerprint, verification } = snapshot;
            const files = filesOf(snapshot);
            return {
              'backup-type': type,
              'backup-id': id,
              'backup-time': time,
              size,
              fingerprint,
              verification,
              files,
              owner,
              protected: false,
            };
          }),
        ),
  ],
  '/admin/sync': [
    ['store', 'sync-direction'],
    (server, query) => {
      const direction = query.get('sync-direction');
      if (direction !== null && Number(server.version) < 3.3) throw unknownParameter('sync-direction');
      return jobRows(
        server,
        'sync',
        ({ sync }) => (direction === 'all' || !sync?.isPush) && (server.role === 'monitor' || !sync?.remote),
      );
    },
  ],
  '/admin/verify': [['store'], (server) => jobRows(server, 'verify')],
  '/admin/prune': [['store'], (server) => jobRows(server, 'prune')],
  '/admin/gc': [['store'], (server) => since(server, 3.2, garbageCollections(server))],
  '/nodes/localhost/tasks': [
    ['start', 'limit', 'running', 'since', 'until', 'store', 'typefilter', 'errors', 'statusfilter'],
    ({ tasks, role }, query) =>
      (role === 'none' ? [] : tasks)
        .filter(({ worker_type: type }) => type.includes(query.get('typefilter') ?? ''))
        .filter((task) => !query.has('store') || storeOf(task) === query.get('store'))
        .filter(({ endtime }) => endtime === undefined || !['1', 'true'].includes(query.get('running') ?? ''))
        .filter((task) => hasRequestedState(task, query))
        .filter(({ starttime }) => starttime >= Number(query.get('since') ?? 0))
        .slice(0, Number(query.get('limit') ?? 50) || undefined),
  ],
  '/config/remote': [
    [],
    ({ jobs, role }) =>
      [...new Set(role === 'monitor' ? jobs.flatMap(({ sync }) => sync?.remote ?? []) : [])].map(
        ({ name, host, fingerprint }) => ({ name, host, fingerprint, 'auth-id': 'sync@pbs' }),
      ),
  ],
};

/** Returns the `data` for a path below `/api2/json`. @throws PveError */
export function answerBackupServer(server: SimBackupServer, path: string, query: URLSearchParams): unknown {
  const [, store = '', rest] = /^\/admin\/datastore\/([^/]+)(\/.*)$/.exec(path) ?? [];
  const template = rest === undefined ? path : `/admin/datastore/{store}${rest}`;
  const route = Object.hasOwn(routes, template) ? routes[template] : undefined;
  if (route === undefined) throw notFound();
  const unknown = [...query.keys()].find((name) => !route[0].includes(name));
  if (unknown !== undefined) throw unknownParameter(unknown);
  return route[1](server, query, decodeURIComponent(store));
}

/** A running task counts as an error, but matches no `statusfilter`. */
function hasRequestedState({ status }: SimTask, query: URLSearchParams): boolean {
  if (status === 'OK' && ['1', 'true'].includes(query.get('errors') ?? '')) return false;
  if (!query.has('statusfilter')) return true;
  if (status === undefined) return false;
  const state = /^(?:OK$|unknown$|WARNING(?=S: ))/.exec(status)?.[0].toLowerCase() ?? 'error';
  return query.getAll('statusfilter').includes(state);
}

function storeOf({ worker_type: type, worker_id: id }: SimTask): string | undefined {
  return id.split(':')[type === 'syncjob' ? 2 : 0];
}

function notFound(): PveError {
  return new PveError(404, 'Path not found.');
}

function unknownParameter(name: string): PveError {
  return new PveError(
    400,
    `parameter verification failed - '${name}': schema does not allow additional properties.`,
  );
}

function since<T>({ version }: SimBackupServer, firstVersion: number, data: T): T {
  if (Number(version) < firstVersion) throw notFound();
  return data;
}

function audited<T>({ role }: SimBackupServer, data: T): T {
  if (role === 'none') throw new PveError(403, 'permission check failed');
  return data;
}

function visibleDatastores({ datastores, role }: SimBackupServer): [string, SimDatastore][] {
  return role === 'none' ? [] : [...datastores];
}

function unavailability(store: string, { maintenance, mountStatus }: SimDatastore): string | null {
  if (mountStatus === 'notmounted') return `datastore '${store}' is not mounted`;
  return maintenance === undefined || maintenance.startsWith('read-only')
    ? null
    : `datastore '${store}' is unavailable: offline maintenance mode`;
}

function open(server: SimBackupServer, store: string): SimDatastore {
  const datastore = audited(server, server.datastores.get(store));
  const error = datastore === undefined ? `no such datastore '${store}'` : unavailability(store, datastore);
  if (datastore === undefined || error !== null) throw new PveError(400, error ?? '');
  return datastore;
}

function namespacesOf({ groups }: SimDatastore): Set<string> {
  const parentsOf = (path: string): string[] => {
    const parts = path.split('/').slice(0, -2);
    return parts.map((_part, index) => parts.slice(0, index + 1).join('/'));
  };
  return new Set(['', ...[...groups.keys()].flatMap(parentsOf)]);
}

function groupsIn(server: SimBackupServer, store: string, query: URLSearchParams) {
  const datastore = open(server, store);
  const ns = query.get('ns') ?? '';
  if (!namespacesOf(datastore).has(ns)) throw new PveError(400, 'ENOENT: No such file or directory');
  return [...datastore.groups].flatMap(([path, group]) => {
    const parts = path.split('/');
    const [type, id] = parts.slice(-2);
    return parts.slice(0, -2).join('/') === ns && group.snapshots.length > 0 ? { ...group, type, id } : [];
  });
}

function filesOf({
  size,
  fingerprint,
  archives = ['qemu-server.conf.blob', 'drive-scsi0.img.fidx'],
}: SimSnapshot): { filename: string; size?: number; 'crypt-mode'?: string }[] {
  if (size === undefined) return archives.slice(0, 1).map((filename) => ({ filename }));
  const mode = fingerprint === undefined ? 'none' : 'encrypt';
  return [
    ...archives.map((filename, index) => ({
      filename,
      size: index === 0 ? 400 : Math.floor(size / (archives.length - 1)),
      'crypt-mode': mode,
    })),
    {
      filename: 'index.json.blob',
      size: 500,
      'crypt-mode': fingerprint === undefined ? 'none' : 'sign-only',
    },
  ];
}

function jobRows(
  server: SimBackupServer,
  type: SimJob['type'],
  isListed: (job: SimJob) => boolean = () => true,
) {
  return server.jobs
    .filter((job) => job.type === type && server.role !== 'none' && isListed(job))
    .map((job) => ({
      id: job.id,
      store: job.store,
      ...(!job.isManual && { schedule: 'daily', 'next-run': server.nextRun(job) }),
      'last-run-upid': job.lastTask?.upid,
      'last-run-state': job.lastTask?.status,
      'last-run-endtime': job.lastTask?.endtime,
      ns: job.sync?.ns,
      remote: job.sync?.remote?.name,
      'remote-store': job.sync?.remoteStore,
      'sync-direction': job.sync?.isPush ? 'push' : undefined,
      'group-filter': job.sync?.groupFilter,
      ...(type === 'prune' && (job.prune ?? { 'keep-last': 7 })),
      ...(job.isDisabled && { disable: true, 'next-run': undefined }),
    }));
}

/** An unavailable datastore is omitted, and so is the result of a garbage collection that has never succeeded. */
function garbageCollections(server: SimBackupServer) {
  return visibleDatastores(server)
    .filter(([store, datastore]) => unavailability(store, datastore) === null)
    .map(([store, { gcUpid }]) => {
      const job = server.jobs.find((candidate) => candidate.type === 'gc' && candidate.store === store);
      const task = gcUpid === undefined ? undefined : job?.lastTask;
      return {
        store,
        upid: gcUpid ?? null,
        'last-run-state': task?.status,
        'last-run-endtime': task?.endtime,
        ...(job !== undefined && { schedule: 'daily', 'next-run': (task?.endtime ?? server.now) + 86_400 }),
      };
    });
}
