import type { Clock } from '../../../base/clock.ts';
import type { Disposable } from '../../../base/lifecycle.ts';
import { HttpFailure } from '../../../http/httpFailure.ts';
import { orNull } from '../../../http/orNull.ts';
import { type PbsTask, pbsApi } from '../../../pbs/pbsApi.ts';
import { hasPbsPrivilege, missingPbsPrivileges, type PbsPermissions } from '../../../pbs/pbsPermissions.ts';
import { parsePbsUpid } from '../../../pbs/pbsUpid.ts';
import type { PveGet } from '../../../pve/api/reader.ts';
import { backupServerMessages as messages } from './backupServerMessages.ts';
import { expiringCredentials, readCredentials } from './readCredentials.ts';
import { readDatastores } from './readDatastores.ts';
import { readIdentity, type ServerIdentity } from './readIdentity.ts';
import { type JobReadContext, jobReaders } from './readJobs.ts';
import { readWatchedTasks } from './readWatchedTasks.ts';
import { withFailure } from './serverOutage.ts';
import {
  type BackupServerAccess,
  type DatastoreState,
  type Job,
  joinPath,
  type ServerState,
  splitGroupPath,
  unreadServer,
} from './serverState.ts';

const identityIntervalMs = 30 * 60_000;
/** Short, so that an outage is known before the clusters report their storages as unavailable. */
const firstRequestTimeoutMs = 6_000;
const maxFormerSyncs = 50;
const maxVerifications = 1_000;
/** How often all snapshots are listed while the verification tasks cannot be read. */
const relistIntervalMs = 6 * 3_600_000;

const jobPaths = {
  sync: '/admin/sync',
  verify: '/admin/verify',
  prune: '/admin/prune',
  gc: '/admin/gc',
} as const;

/** Reads one backup server, and keeps its last known state. */
export class ServerReader implements Disposable {
  readonly access: BackupServerAccess;
  state: ServerState;
  readonly #clock: Clock;
  #client: ReturnType<BackupServerAccess['connect']> | null = null;
  #identityReadAtMs = Number.NEGATIVE_INFINITY;
  #relistedAtMs = Number.NEGATIVE_INFINITY;
  #isDisposed = false;

  constructor(access: BackupServerAccess, clock: Clock, state = unreadServer) {
    this.access = access;
    this.state = state;
    this.#clock = clock;
  }

  /** Replaces the state as a whole, so that jobs and snapshots match. Never rejects. Calls must not overlap. */
  async read(): Promise<void> {
    try {
      this.state = await this.#read();
    } catch (error) {
      this.#identityReadAtMs = Number.NEGATIVE_INFINITY;
      this.state = withFailure(this.state, error, this.access, this.#clock.now());
    }
  }

  dispose(): void {
    this.#isDisposed = true;
    this.#client?.dispose();
  }

  readonly #get: PveGet = async (path, timeoutMs) => {
    if (this.#isDisposed)
      throw new HttpFailure(
        'cancelled',
        this.access.host,
        messages.unreachable({ server: this.access.name }),
      );
    this.#client ??= this.access.connect();
    return this.#client.get(path, timeoutMs);
  };

  async #read(): Promise<ServerState> {
    const get = this.#get;
    const previous = this.state;
    const timeoutMs = previous.failureCount === 0 ? firstRequestTimeoutMs : undefined;
    const permissions = await pbsApi.permissions.read(get, {}, timeoutMs);
    const readAtMs = this.#clock.now();
    const isIdentityDue = this.#clock.monotonicMs() - this.#identityReadAtMs >= identityIntervalMs;
    if (isIdentityDue) this.#identityReadAtMs = this.#clock.monotonicMs();
    const now = (): number => this.#clock.now();
    const identity: ServerIdentity = isIdentityDue ? await readIdentity(get, previous, now) : previous;
    const credentials =
      isIdentityDue || expiringCredentials(previous, readAtMs).length > 0
        ? await readCredentials(get, this.access.tokenId, previous.credentials)
        : previous.credentials;
    const missing = missingPbsPrivileges(permissions);
    const notChecked = missing.map((part) => messages[part]());
    const attempt = <T>(path: string, read: Promise<T>): Promise<T | null> =>
      read.catch((error: unknown) => {
        if (!(error instanceof HttpFailure) || error.httpStatus === null) throw error;
        notChecked.push(messages.listFailed({ path, reason: error.message }));
        return null;
      });
    const offsetMs = this.#client?.clockOffsetMs ?? 0;
    const context: JobReadContext = {
      get,
      version: identity.version,
      toLocalMs: (seconds) => seconds * 1000 - offsetMs,
      nowMs: readAtMs,
      mayReadTasks: !missing.includes('tasks'),
      previous: previous.jobs,
      nodes: [],
    };
    const jobs: Job[] = [];
    for (const type of ['sync', 'verify', 'prune', 'gc'] as const) {
      const listed = await attempt(jobPaths[type], jobReaders[type](context));
      const unlisted = previous.jobs.filter(
        (job) => job.type === type && !listed?.some(({ id }) => id === job.id),
      );
      jobs.push(
        ...(listed ?? []),
        ...unlisted.filter((job) => listed === null || mayStillExist(job, permissions)),
      );
    }
    const remotes = missing.includes('remotes')
      ? null
      : await attempt('/config/remote', pbsApi.remotes.readAll(get));
    const tasks = missing.includes('tasks')
      ? null
      : await attempt('/nodes/localhost/tasks', this.#readVerifications());
    const watched =
      tasks && (await attempt('/nodes/localhost/tasks', readWatchedTasks(context, previous.watched)));
    // Only root may ask for the node's name, so it comes from a task ID.
    const [newestTask] = (await orNull(pbsApi.tasks.readAll(get, { limit: 1 }))) ?? [];
    const node = parsePbsUpid(newestTask?.upid)?.node ?? context.nodes[0] ?? previous.node;
    const wasVerified = this.#findVerified(tasks, jobs);
    const datastores = await readDatastores(
      { get, permissions, node, now, wasVerified, areBackendsDue: isIdentityDue },
      previous.datastores,
    );
    const recent = (tasks ?? []).map(({ upid, starttime, endtime }) => ({
      upid,
      start: starttime,
      isRunning: endtime === null,
    }));
    const recentUpids = new Set(recent.map(({ upid }) => upid));
    const neverGranted = missing.filter((part) => previous.neverGranted?.includes(part) ?? true);
    const isLimited =
      neverGranted.some((part) => part !== 'remotes') &&
      neverGranted.length === notChecked.length &&
      datastores.length > 0 &&
      datastores.every((datastore) => isStillVisible(datastore, permissions));
    return {
      ...identity,
      outage: null,
      credentials,
      neverGranted,
      isLimited,
      watched: watched ?? previous.watched,
      node,
      readAtMs,
      returnedAtMs: previous.failureCount > 0 ? readAtMs : previous.returnedAtMs,
      error: null,
      certificate: undefined,
      failureCount: 0,
      notChecked,
      datastores,
      formerSyncs: findFormerSyncs(previous, jobs),
      jobs: jobs.filter(({ type, store }) => type !== 'gc' || datastores.some(({ name }) => name === store)),
      remotes: [...(remotes ?? previous.remotes)],
      verifications: [
        ...recent,
        ...previous.verifications.filter(
          ({ upid, isRunning }) => !recentUpids.has(upid) && (!isRunning || tasks === null),
        ),
      ].slice(0, maxVerifications),
    };
  }

  /** Reads the verification tasks that are new, or were running at the last poll. */
  #readVerifications(): Promise<readonly PbsTask[]> {
    const known = this.state.verifications;
    const running = known.filter(({ isRunning }) => isRunning).map(({ start }) => start);
    const newest = Math.max(...known.map(({ start }) => start));
    const since = known.length === 0 ? undefined : Math.min(newest, ...running);
    return pbsApi.tasks.readAll(this.#get, { typefilter: 'verif', since, limit: maxVerifications });
  }

  /** A verification does not change the list of groups, so its tasks show which snapshots to list again. */
  #findVerified(
    tasks: readonly PbsTask[] | null,
    jobs: readonly Job[],
  ): (store: string, path: string) => boolean {
    const nowMs = this.#clock.monotonicMs();
    if (tasks === null && nowMs - this.#relistedAtMs >= relistIntervalMs) {
      this.#relistedAtMs = nowMs;
      return () => true;
    }
    const ended = new Set(this.state.verifications.flatMap(({ upid, isRunning }) => (isRunning ? [] : upid)));
    const fresh = (tasks ?? []).filter(({ upid, endtime }) => endtime !== null && !ended.has(upid));
    if (fresh.length >= maxVerifications) return () => true;
    const lastEndOf = (list: readonly Job[], id: string) =>
      list.find((job) => job.type === 'verify' && job.id === id)?.runs[0]?.endMs;
    const scopes = new Set([
      ...fresh.map(({ worker_id: id }) => {
        const [store = '', rest = ''] = (id ?? '').split(/:(.*)/);
        const group = /(?:^|\/)((?:vm|ct|host)\/[^/]+)(?:\/[\dA-F]{8})?$/.exec(rest)?.[1];
        return group === undefined ? store : `${store}:${group}`;
      }),
      ...jobs
        .filter(({ type, id }) => type === 'verify' && lastEndOf(jobs, id) !== lastEndOf(this.state.jobs, id))
        .map(({ store }) => store),
    ]);
    return (store, path) =>
      scopes.size > 0 && (scopes.has(store) || scopes.has(`${store}:${splitGroupPath(path).group}`));
  }
}

/** Whether the token may audit a part of a datastore, and every group that was ever listed there. */
function isStillVisible(
  { name, groups, visibleNamespaces }: DatastoreState,
  permissions: PbsPermissions,
): boolean {
  return (
    visibleNamespaces?.length !== 0 &&
    Object.keys(groups).every((path) =>
      hasPbsPrivilege(
        permissions,
        joinPath(`/datastore/${name}`, splitGroupPath(path).ns),
        'Datastore.Audit',
      ),
    )
  );
}

function findFormerSyncs(
  { formerSyncs, jobs, remotes }: ServerState,
  current: readonly Job[],
): ServerState['formerSyncs'] {
  const endsOf = ({ store, ns, sync }: Job): string =>
    [store, ns, sync?.remote, sync?.remoteStore, sync?.remoteNs, sync?.isPush].join();
  const active = new Set(current.map(endsOf));
  const last = jobs
    .filter(({ sync }) => sync !== null)
    .map((job) => ({ job, remotes: remotes.filter(({ name }) => name === job.sync?.remote) }));
  return [...formerSyncs, ...last].filter(({ job }) => !active.has(endsOf(job))).slice(-maxFormerSyncs);
}

/** Missing privileges hide jobs, and an unavailable datastore hides its garbage collection. */
function mayStillExist({ type, store, ns, sync }: Job, permissions: PbsPermissions): boolean {
  return (
    type === 'gc' ||
    !hasPbsPrivilege(permissions, joinPath(`/datastore/${store}`, ns), 'Datastore.Audit') ||
    (sync?.remote != null && !hasPbsPrivilege(permissions, `/remote/${sync.remote}`, 'Remote.Audit'))
  );
}
