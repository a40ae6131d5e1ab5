import { createHash, randomUUID } from 'node:crypto';
import type { Clock } from '../../base/clock.ts';

/** A simulated Proxmox Backup Server. Its misleading results are those of a real one. Times are epoch seconds. */

export interface SimSnapshot {
  readonly time: number;
  /** Absent until the backup is finished. */
  size?: number | undefined;
  fingerprint?: string | undefined;
  verification?: { readonly state: 'ok' | 'failed'; readonly upid: string } | undefined;
  /** The configuration file and the data archives. Default: those of a VM with one disk. */
  archives?: readonly string[];
  /** Whether a chunk is damaged. Only a verification shows that. */
  isCorrupt?: boolean;
}

export interface SimGroup {
  owner: string;
  snapshots: SimSnapshot[];
}

export interface SimDatastore {
  /** By path, such as `site-a/vm/100`. */
  readonly groups: Map<string, SimGroup>;
  usedBytes: number;
  totalBytes: number;
  maintenance?: string | undefined;
  mountStatus: 'nonremovable' | 'mounted' | 'notmounted';
  /** Default: below `/mnt/datastore`. */
  path?: string;
  /** The S3 bucket that has its data. The path and the sizes are then those of the local cache. */
  bucket?: string;
  /** The task of the last garbage collection that succeeded. */
  gcUpid?: string;
}

export interface SimTask {
  readonly upid: string;
  readonly worker_type: string;
  readonly worker_id: string;
  readonly starttime: number;
  readonly endtime?: number | undefined;
  readonly status?: string | undefined;
}

export interface SimJob {
  readonly type: 'sync' | 'verify' | 'prune' | 'gc';
  readonly id: string;
  readonly store: string;
  readonly createdAt: number;
  lastTask?: SimTask;
  /** Whether it has no schedule. */
  isManual?: boolean;
  isDisabled?: boolean;
  /** The rules and the scope of a prune job. Default: the last seven backups in all namespaces. */
  prune?: Readonly<Record<string, string | number>>;
  /** For a sync. Without `remote`, the other datastore is on the same server. */
  readonly sync?: {
    readonly remote?: SimBackupServer;
    readonly remoteStore: string;
    readonly ns?: string;
    readonly isPush?: boolean;
    readonly groupFilter?: readonly string[];
    /** The groups that the job's credential cannot see. The job still reports OK. */
    hiddenGroups?: readonly string[];
  };
}

/** The physical or virtual machine of a server, as its operating system sees it. */
export interface SimMachine {
  readonly cpuModel: string;
  readonly cores: number;
  readonly memoryBytes: number;
  readonly bootedAt: number;
  readonly addresses: readonly string[];
  readonly rootBytes: number;
  readonly usedRootBytes: number;
}

/** The roles of the token. `monitor` has Audit and RemoteAudit. */
export type SimRole = 'monitor' | 'auditOnly' | 'none';

const workerTypes = {
  sync: 'syncjob',
  verify: 'verificationjob',
  prune: 'prunejob',
  gc: 'garbage_collection',
};
const secondsPerDay = 86_400;

/** The state of one server. */
export class SimBackupServer {
  readonly name: string;
  /** In epoch seconds, or 0 if the token does not expire. */
  tokenExpiresAt = 0;
  readonly tokenId = 'proxbox@pbs!monitor';
  readonly token = `${this.tokenId}:${randomUUID()}`;
  readonly instanceId = randomUUID().replaceAll('-', '');
  readonly datastores = new Map<string, SimDatastore>();
  readonly jobs: SimJob[] = [];
  /** Newest first. */
  readonly tasks: SimTask[] = [];
  readonly clock: Clock;
  /** The name in its task IDs. */
  node: string;
  version = '4.2';
  fingerprint: string;
  host = '127.200.0.61';
  /** What differs from a separate physical machine whose only address is `host`. */
  machine: Partial<SimMachine> = {};
  role: SimRole = 'monitor';
  /** `down` drops connections, and `hanging` never responds. */
  fault: 'none' | 'down' | 'hanging' = 'none';
  /** Called before each request, to follow the clusters and the schedules. */
  beforeRequest: () => void = () => undefined;

  constructor(name: string, clock: Clock) {
    this.name = name;
    this.node = name;
    this.clock = clock;
    this.fingerprint =
      createHash('sha256').update(this.instanceId).digest('hex').match(/../g)?.join(':') ?? '';
  }

  get now(): number {
    return Math.floor(this.clock.now() / 1000);
  }

  /** Returns a datastore, and creates it on first use. */
  datastore(name: string): SimDatastore {
    const totalBytes = 21_000 * 1024 ** 3;
    const datastore = this.datastores.get(name) ?? {
      groups: new Map(),
      usedBytes: Math.floor(totalBytes * 0.4),
      totalBytes,
      mountStatus: 'nonremovable',
    };
    this.datastores.set(name, datastore);
    return datastore;
  }

  /** Returns a group, and creates it on first use. */
  group(store: string, path: string, owner = 'backup@pbs'): SimGroup {
    const { groups } = this.datastore(store);
    const group = groups.get(path) ?? { owner, snapshots: [] };
    groups.set(path, group);
    return group;
  }

  /** Adds a daily job. */
  addJob(job: Omit<SimJob, 'createdAt'>): SimJob {
    const added = { ...job, createdAt: this.now };
    this.datastore(job.store);
    this.jobs.push(added);
    return added;
  }

  /** Returns when a job is due, which the server computes from its last run. */
  nextRun({ lastTask, createdAt }: SimJob): number {
    return (lastTask?.endtime ?? lastTask?.starttime ?? createdAt) + secondsPerDay;
  }

  /** Runs a job. @param error makes it fail without any effect. */
  run(job: SimJob, { at = this.now, error }: { readonly at?: number; readonly error?: string } = {}): void {
    const workerId = workerIdOf(job);
    const upid = this.#upid(workerTypes[job.type], workerId, at);
    if (error === undefined && job.type === 'sync') this.#sync(job);
    if (error === undefined && job.type === 'gc') this.datastore(job.store).gcUpid = upid;
    const status = error ?? (job.type === 'verify' ? this.#verify(job.store, upid, true) : 'OK');
    job.lastTask = {
      upid,
      worker_type: workerTypes[job.type],
      worker_id: workerId,
      starttime: at,
      endtime: at,
      status,
    };
    this.tasks.unshift(job.lastTask);
  }

  /** Starts a run that never ends. It holds the job's lock, so no other run starts. */
  hang(job: SimJob, at = this.now): void {
    job.lastTask = this.addTask({
      worker_type: workerTypes[job.type],
      worker_id: workerIdOf(job),
      starttime: at,
    });
  }

  /** Whether the scheduler starts a job now. */
  isDue(job: SimJob): boolean {
    const isRunning = job.lastTask !== undefined && job.lastTask.endtime === undefined;
    return !job.isManual && !isRunning && this.nextRun(job) <= this.now;
  }

  /** Lists a task, such as a client's backup. */
  addTask(fields: Omit<SimTask, 'upid'>): SimTask {
    const task = { ...fields, upid: this.#upid(fields.worker_type, fields.worker_id, fields.starttime) };
    this.tasks.unshift(task);
    return task;
  }

  /** Verifies a whole datastore by hand, including the snapshots that have a result. */
  verifyAll(store: string, at = this.now): void {
    const upid = this.#upid('verify', store, at);
    const status = this.#verify(store, upid, false);
    this.tasks.unshift({ upid, worker_type: 'verify', worker_id: store, starttime: at, endtime: at, status });
  }

  #upid(type: string, workerId: string, at: number): string {
    const hex = (value: number): string => value.toString(16).toUpperCase().padStart(8, '0');
    const id = workerId.replace(/[^\w.]/g, (character) => `\\x${character.charCodeAt(0).toString(16)}`);
    return `UPID:${this.node}:000006D4:000A4E50:${hex(this.tasks.length)}:${hex(at)}:${type}:${id}:root@pam:`;
  }

  /** A job skips every snapshot that has a result, even a failed or an inherited one. */
  #verify(store: string, upid: string, skipsVerified: boolean): string {
    let hasFailed = false;
    for (const snapshot of [...this.datastore(store).groups.values()].flatMap(({ snapshots }) => snapshots)) {
      if (skipsVerified && snapshot.verification !== undefined) continue;
      if (snapshot.size !== undefined)
        snapshot.verification = { state: snapshot.isCorrupt ? 'failed' : 'ok', upid };
      hasFailed ||= snapshot.isCorrupt === true || snapshot.size === undefined;
    }
    return hasFailed ? 'verification failed - please check the log for details' : 'OK';
  }

  /** A copy inherits the verification of its original. A pull also replaces that of each group's newest copy. */
  #sync({ store, sync }: SimJob): void {
    if (sync === undefined) return;
    const { remote = this, remoteStore, ns = '', isPush = false, groupFilter, hiddenGroups = [] } = sync;
    const source = isPush ? this.datastore(store) : remote.datastore(remoteStore);
    for (const [path, { snapshots }] of source.groups) {
      const name = path.split('/').slice(-2).join('/');
      if (hiddenGroups.includes(path) || groupFilter?.includes(`exclude:group:${name}`)) continue;
      const copy = isPush
        ? remote.group(remoteStore, path, 'root@pam')
        : this.group(store, ns === '' ? path : `${ns}/${path}`, 'root@pam');
      const newest = copy.snapshots.toSorted((a, b) => b.time - a.time)[0];
      for (const snapshot of snapshots.filter(({ size, isCorrupt }) => size !== undefined && !isCorrupt)) {
        if (snapshot.time === newest?.time && !isPush) newest.verification = snapshot.verification;
        if (snapshot.time > (newest?.time ?? 0)) copy.snapshots.push({ ...snapshot });
      }
    }
  }
}

function workerIdOf({ type, id, store, sync }: SimJob): string {
  if (sync !== undefined)
    return [sync.remote?.name ?? '-', sync.remoteStore, store, sync.ns ?? '', id].join(':');
  return type === 'verify' ? `${store}:${id}` : store;
}
