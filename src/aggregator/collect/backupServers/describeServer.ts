import { compareNatural } from '../../../base/text.ts';
import type {
  BackupServer,
  BackupServerJob,
  Datastore,
} from '../../../contract/model/storage/backupServer.ts';
import type { UsageLevels } from '../../../contract/model/thresholds.ts';
import { usageLevel } from '../../../contract/model/usageLevel.ts';
import { backupServerMessages as messages } from './backupServerMessages.ts';
import type { BackupTopology, Place, Server, SyncRoute } from './backupTopology.ts';
import { isSyncWaiting, type MissingCopy, mayFindOff } from './missingCopies.ts';
import { type DatastoreState, type Job, joinPath } from './serverState.ts';

/** Evaluates the state of a backup server, its datastores and its jobs. */

/** A job is overdue this long after its time. The server computes that time from the job's last run. */
const overdueAfterMs = 3_600_000;
/** After a server has returned, it starts the jobs that it has missed. */
const catchUpMs = 10 * 60_000;

/** Describes a server for a caller that may see everything. */
export function describeServer(
  topology: BackupTopology,
  server: Server,
  missingCopies: ReadonlyMap<SyncRoute, readonly MissingCopy[]>,
  levels: UsageLevels,
): BackupServer {
  const { access, state } = server;
  const offState = access.mayBeOff === true ? 'off' : 'unreachable';
  const isUnreachable = topology.isUnreachable(server);
  return {
    name: access.name,
    url: access.url,
    version: state.version,
    state: isUnreachable ? offState : state.readAtMs === null ? 'pending' : 'ok',
    error: isUnreachable || state.readAtMs === null ? state.error : null,
    ...(state.certificate && { certificate: state.certificate }),
    readAtMs: state.readAtMs,
    notChecked: state.notChecked,
    clusters: [...new Set(placesOn(topology, server).map(({ cluster }) => cluster))],
    datastores: state.datastores.map((datastore) => describeDatastore(topology, server, datastore, levels)),
    jobs: state.jobs
      .map((job) => {
        const route = topology.routes.find((candidate) => candidate.job === job);
        return describeJob(topology, server, job, route, (route && missingCopies.get(route)) ?? []);
      })
      .sort((a, b) => compareNatural(`${a.datastore} ${a.type} ${a.id}`, `${b.datastore} ${b.type} ${b.id}`)),
  };
}

/** Returns the places on a server that keep the backups of a cluster, or copies of them. */
export function placesOn(topology: BackupTopology, server: Server): { cluster: string; place: Place }[] {
  return topology.uses.flatMap(({ cluster, place: origin }) =>
    [origin, ...topology.copiesOf(origin).map(({ place }) => place)]
      .filter((place) => place.server === server)
      .map((place) => ({ cluster, place })),
  );
}

function describeDatastore(
  topology: BackupTopology,
  server: Server,
  datastore: DatastoreState,
  levels: UsageLevels,
): Datastore {
  const { name, state, reason, usedRatio, totalBytes, fullAtMs, listedAtMs } = datastore;
  const groups = Object.entries(datastore.groups);
  const isOwn = topology.ownVerificationTest(server, name);
  return {
    name,
    state,
    reason,
    usedRatio,
    usageLevel: usageLevel(usedRatio, levels),
    totalBytes,
    fullAtMs,
    listedAtMs,
    snapshotCount: listedAtMs === null ? null : groups.reduce((sum, [, { count }]) => sum + count, 0),
    damagedGroups: groups
      .filter(([, { snapshots }]) =>
        snapshots.some((snapshot) => snapshot.verification?.state === 'failed' && isOwn(snapshot)),
      )
      .map(([path]) => path)
      .sort(compareNatural),
  };
}

function describeJob(
  topology: BackupTopology,
  server: Server,
  job: Job,
  route: SyncRoute | undefined,
  missing: readonly MissingCopy[],
): BackupServerJob {
  const { id, type, store, schedule, nextRunMs } = job;
  const [run] = job.runs;
  const { readAtMs, returnedAtMs, datastores } = server.state;
  const datastore = datastores.find(({ name }) => name === store);
  const isWaiting =
    route === undefined
      ? datastore?.state !== 'ok' && datastore?.state !== 'unknown'
      : isSyncWaiting(topology, route) && !topology.isUnreachable(server);
  const isLate =
    nextRunMs !== null &&
    (readAtMs ?? 0) - nextRunMs > overdueAfterMs &&
    (readAtMs ?? 0) - (returnedAtMs ?? 0) > catchUpMs &&
    datastore?.isRemovable !== true;
  const hasWarnings = run?.result.startsWith('WARNINGS:') === true;
  const hasFailed = run !== undefined && run.result !== 'OK' && !hasWarnings;
  const candidates: readonly (readonly [BackupServerJob['state'], boolean])[] = [
    ['disabled', job.isDisabled],
    ['failed', hasFailed && !isWaiting && !(route !== undefined && mayFindOff(route))],
    ['behind', missing.length > 0],
    ['waiting', isWaiting || hasFailed],
    ['warnings', hasWarnings],
    ['running', job.isRunning],
    ['overdue', isLate],
    ['notRun', run === undefined],
  ];
  const label = ({ server: end, address, store: name, ns }: Place): string =>
    `${end?.access.name ?? address.host ?? job.sync?.remote}:${joinPath(name, ns)}`;
  return {
    id,
    type,
    datastore: store,
    schedule,
    state: candidates.find(([, applies]) => applies)?.[0] ?? 'ok',
    result: run?.result ?? null,
    lastRunMs: run?.endMs ?? null,
    nextRunMs,
    route:
      route === undefined
        ? null
        : messages.route({ source: label(route.source), target: label(route.target) }),
    behindGroups: missing.map(({ path }) => path).sort(compareNatural),
  };
}
