import { formatCoarseDuration } from '../../../base/format.ts';
import { compareNatural } from '../../../base/text.ts';
import type {
  BackupServer,
  BackupServerJob,
  Datastore,
} from '../../../contract/model/storage/backupServer.ts';
import type { UsageLevels } from '../../../contract/model/thresholds.ts';
import { diskUsageRatio, usageLevel } from '../../../contract/model/usageLevel.ts';
import { backupServerMessages as messages } from './backupServerMessages.ts';
import { type BackupTopology, type Place, type Server, type SyncRoute, wasListed } from './backupTopology.ts';
import { isSyncWaiting, mayFindOff, type SyncComparison } from './missingCopies.ts';
import { expiringCredentials } from './readCredentials.ts';
import {
  type DatastoreState,
  isSuccess,
  type Job,
  joinPath,
  namesDatastore,
  type Snapshot,
} from './serverState.ts';
import { dueAtMs, hangingSinceMs, maxCopyLagMs } from './timeLimits.ts';
import { describeUnlistedJobs } from './unlistedJobs.ts';

/** Evaluates the state of a backup server, its datastores and its jobs. */

/** A job is overdue this long after its time. The server computes that time from the job's last run. */
const overdueAfterMs = 3_600_000;
/** After a server has returned, it starts the jobs that it has missed. */
const catchUpMs = 10 * 60_000;

/** Describes a server for a caller that may see everything. */
export function describeServer(
  topology: BackupTopology,
  server: Server,
  comparisons: ReadonlyMap<SyncRoute, SyncComparison>,
  levels: UsageLevels,
  nowMs: number,
): BackupServer {
  const { access, state } = server;
  const expiring = expiringCredentials(state, nowMs);
  const isLimited =
    state.isLimited && topology.uses.every(({ place }) => place.server !== server || wasListed(place));
  return {
    name: access.name,
    url: access.url,
    version: state.version,
    ...describeConnection(topology, server, nowMs),
    ...(state.certificate && { certificate: state.certificate }),
    ...(expiring.length > 0 && { expiringCredentials: expiring }),
    readAtMs: state.readAtMs,
    notChecked: isLimited ? [messages.limited()] : state.notChecked,
    ...(isLimited && { isLimited }),
    clusters: [...new Set(placesOn(topology, server).map(({ cluster }) => cluster))],
    datastores: state.datastores.map((datastore) => describeDatastore(topology, server, datastore, levels)),
    jobs: state.jobs
      .map((job) => {
        const route = topology.routes.find((candidate) => candidate.job === job);
        return describeJob(topology, server, job, route, route && comparisons.get(route));
      })
      .concat(state.datastores.flatMap((datastore) => describeUnlistedJobs(topology, server, datastore)))
      .sort((a, b) => compareNatural(`${a.datastore} ${a.type} ${a.id}`, `${b.datastore} ${b.type} ${b.id}`)),
  };
}

function describeConnection(
  topology: BackupTopology,
  server: Server,
  nowMs: number,
): Pick<BackupServer, 'state' | 'error'> {
  const { error, outage, readAtMs } = server.state;
  if (!topology.isUnreachable(server))
    return readAtMs === null ? { state: 'pending', error } : { state: 'ok', error: null };
  if (outage?.cause === 'tokenRejected') return { state: 'tokenRejected', error };
  if (server.access.mayBeOff !== true || !topology.isDown(server)) return { state: 'unreachable', error };
  const offForMs = nowMs - (outage?.sinceMs ?? nowMs);
  // The lag of its copies already limits how long the target of a known sync can be off.
  const isSyncTarget = topology.routes.some(({ target }) => target.server === server);
  if (isSyncTarget || offForMs <= maxCopyLagMs(server.access)) return { state: 'off', error };
  return { state: 'unreachable', error: messages.offTooLong({ duration: formatCoarseDuration(offForMs) }) };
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
  const routes = topology.routes.filter(({ target }) => target.server === server && target.store === name);
  // The source raises the alarm for its own failure. Any other name can be an earlier one of this server or datastore.
  const isFromSource = (snapshot: Snapshot): boolean =>
    !isOwn(snapshot) &&
    routes.some(
      ({ source }) =>
        source.server !== undefined && namesDatastore(snapshot, source.server.state.node, source.store),
    );
  return {
    name,
    state,
    reason,
    usedRatio,
    usageLevel: usageLevel(usedRatio, levels),
    ...describeCache(datastore, levels),
    totalBytes,
    fullAtMs,
    listedAtMs,
    snapshotCount: listedAtMs === null ? null : groups.reduce((sum, [, { count }]) => sum + count, 0),
    damagedGroups: groups
      .filter(([, { snapshots }]) =>
        snapshots.some((snapshot) => snapshot.verification?.state === 'failed' && !isFromSource(snapshot)),
      )
      .map(([path]) => path)
      .sort(compareNatural),
  };
}

/** A cache is meant to be well used, so it gets only a warning, at the higher threshold. */
function describeCache(
  { backend, fileSystem }: DatastoreState,
  { warning, critical }: UsageLevels,
): Partial<Pick<Datastore, 'cacheUsedRatio' | 'usageLevel'>> {
  if (backend?.type !== 's3' || fileSystem === null) return {};
  const { usedBytes, availableBytes } = fileSystem;
  const cacheUsedRatio = diskUsageRatio(usedBytes, usedBytes + availableBytes) ?? 0;
  return {
    cacheUsedRatio,
    usageLevel: usageLevel(cacheUsedRatio, { warning: critical ?? warning, critical: null }),
  };
}

function describeJob(
  topology: BackupTopology,
  server: Server,
  job: Job,
  route: SyncRoute | undefined,
  comparison: SyncComparison | undefined,
): BackupServerJob {
  const { id, type, store, schedule, nextRunMs } = job;
  const [run] = job.runs;
  const { readAtMs, returnedAtMs, datastores } = server.state;
  const datastore = datastores.find(({ name }) => name === store);
  const isWaiting =
    route === undefined
      ? datastore?.state !== 'ok' && datastore?.state !== 'unknown'
      : isSyncWaiting(topology, route) && !topology.isUnreachable(server);
  const hangsSinceMs = hangingSinceMs(job, readAtMs ?? 0);
  const dueMs = dueAtMs(job);
  const isLate =
    dueMs !== null &&
    (readAtMs ?? 0) - dueMs > overdueAfterMs &&
    (readAtMs ?? 0) - (returnedAtMs ?? 0) > catchUpMs &&
    datastore?.isRemovable !== true;
  const hasWarnings = run?.result.startsWith('WARNINGS:') === true;
  const hasFailed = run !== undefined && !isSuccess(run);
  const isUnconfirmed = comparison?.isCompared === false && run?.result === 'OK';
  const candidates: readonly (readonly [BackupServerJob['state'], boolean])[] = [
    ['disabled', job.isDisabled],
    ['failed', hasFailed && !isWaiting && !(route !== undefined && mayFindOff(route))],
    ['behind', comparison?.isBehind === true],
    ['overdue', hangsSinceMs !== null],
    ['unknown', isWaiting && isUnconfirmed],
    ['waiting', isWaiting || hasFailed],
    ['warnings', hasWarnings],
    ['running', job.runningSinceMs !== null],
    ['overdue', isLate],
    ['notRun', run === undefined],
    ['unknown', isUnconfirmed],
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
    ...(hangsSinceMs !== null && { hangingSinceMs: hangsSinceMs }),
    ...(job.lastSuccess !== null && { lastSuccessMs: job.lastSuccess.endMs }),
    route:
      route === undefined
        ? null
        : messages.route({ source: label(route.source), target: label(route.target) }),
    behindGroups: (comparison?.missing ?? []).map(({ path }) => path).sort(compareNatural),
  };
}
