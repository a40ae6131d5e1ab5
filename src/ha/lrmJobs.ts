import type { HaEnvironment } from './haEnvironment.ts';
import {
  compareCodeUnits,
  type ExitCode,
  type JobResult,
  type LrmRecord,
  type ServiceConfig,
  type ServiceRecord,
  type ServiceState,
  type StoredManagerRecord,
} from './haRecords.ts';

/** The start, stop and migration jobs of the simulated local resource manager. */

interface Job {
  readonly sid: string;
  readonly state: ServiceState;
  /** `null` for a stop caused by the node's shutdown. */
  readonly uid: string | null;
  readonly target: string | null;
  readonly timeout: string | null;
}

const knownTypePattern = /^(?:vm|ct|fa):/;

/**
 * The job queue of an LRM. It holds one job per service, runs them in order, and retries starts up to the configured
 * limit.
 */
export class JobQueue {
  readonly #env: HaEnvironment;
  readonly #jobs = new Map<string, Job>();
  /** Jobs that have started but not finished. A service has one job at a time. */
  readonly #inProgress = new Map<string, Job>();
  readonly #retries = new Map<string, number>();
  readonly #results = new Map<string, JobResult>();
  /** Whether a service could not be stopped for the shutdown. */
  hasFailedStop = false;

  constructor(env: HaEnvironment) {
    this.#env = env;
  }

  /** A copy of the current results. */
  get results(): LrmRecord['results'] {
    return new Map(this.#results);
  }

  /** Whether any job is in progress. */
  get hasJobsInProgress(): boolean {
    return this.#inProgress.size > 0;
  }

  /** Queues the job for a record. A completed job is repeated only for stopped services. */
  queue(sid: string, { state, uid, target, timeout }: ServiceRecord): void {
    if (this.#inProgress.has(sid)) return;
    if (this.#results.has(uid) && state !== 'stopped') return;
    this.#jobs.set(sid, { sid, state, uid, target: target ?? null, timeout: timeout ?? null });
  }

  queueStop(sid: string): void {
    this.#jobs.set(sid, { sid, state: 'stopped', uid: null, target: null, timeout: null });
  }

  /** Removes the retry counts of services that no longer have a record. */
  pruneRetries(records: StoredManagerRecord['service_status']): void {
    for (const sid of this.#retries.keys()) if (records[sid] === undefined) this.#retries.delete(sid);
  }

  /**
   * Collects the results of finished jobs and runs all queued ones.
   *
   * @param records the latest service records. Results for other services are dropped.
   * @throws StoreError if the configuration cannot be read.
   */
  run(records: StoredManagerRecord['service_status']): void {
    // Read even if the queue is empty, because a read failure must abort the round.
    const services = this.#env.readServices();
    let hasFinished = false;
    const finish = (job: Job, code: ExitCode): void => {
      if (job.uid !== null) hasFinished = true;
      this.#finish(job, code, services[job.sid]);
    };
    for (const [sid, job] of this.#inProgress) {
      if (this.#env.isInProgress(sid)) continue;
      this.#inProgress.delete(sid);
      finish(job, this.#outcome(job, services[sid]));
    }
    for (const sid of [...this.#jobs.keys()].sort(compareCodeUnits)) {
      const job = this.#jobs.get(sid);
      if (job === undefined || this.#inProgress.has(sid)) continue;
      this.#jobs.delete(sid);
      const code = this.#execute(job, services[sid]);
      if (code === null) this.#inProgress.set(sid, job);
      else finish(job, code);
    }
    // If no job finished, old results are kept, even for removed services.
    if (!hasFinished) return;
    for (const [uid, { sid }] of this.#results) if (records[sid]?.uid !== uid) this.#results.delete(uid);
  }

  #finish({ sid, uid, state }: Job, code: ExitCode, config: ServiceConfig | undefined): void {
    if (uid === null) {
      if (code !== 0) this.hasFailedStop = true;
      return;
    }
    const finalCode = state === 'started' ? this.#restartPolicy(sid, code, config) : code;
    if (finalCode !== 2) this.#results.set(uid, { sid, state, exit_code: finalCode });
  }

  /** Retries a failed start on this node up to the limit. After that, the manager decides. */
  #restartPolicy(sid: string, code: ExitCode, config: ServiceConfig | undefined): ExitCode {
    if (code === 0) {
      this.#retries.delete(sid);
      return code;
    }
    if (code !== 1) return code;
    const count = this.#retries.get(sid) ?? 0;
    if (count >= (config?.maxRestart ?? 0)) {
      this.#env.logError();
      this.#retries.delete(sid);
      return code;
    }
    this.#retries.set(sid, count + 1);
    this.#env.logWarning();
    return 2;
  }

  /** Runs or starts a job. Returns `null` while it is in progress. */
  #execute(job: Job, config: ServiceConfig | undefined): ExitCode | null {
    const { sid, state } = job;
    const env = this.#env;
    if (!knownTypePattern.test(sid)) return this.#fail(4);
    if (config === undefined) return this.#fail(7);
    if (state === 'error') return this.#fail(0);
    if (config.node !== env.node) return this.#fail(3);
    switch (state) {
      case 'started':
        return this.#start(sid);
      case 'stopped':
      case 'request_stop':
        return this.#stop(job);
      case 'migrate':
      case 'relocate':
      case 'request_start_balance':
        return this.#move(job, config);
      default:
        return this.#fail(5);
    }
  }

  #fail(code: ExitCode): ExitCode {
    this.#env.logError();
    return code;
  }

  /** Returns the result of a long-running job that has finished. */
  #outcome({ sid, state, target }: Job, config: ServiceConfig | undefined): ExitCode {
    switch (state) {
      case 'started':
        return this.#startOutcome(sid);
      case 'stopped':
      case 'request_stop':
        return this.#stopOutcome(sid);
      default:
        return config !== undefined && config.node === target ? 0 : this.#fail(1);
    }
  }

  #start(sid: string): ExitCode | null {
    const env = this.#env;
    if (env.isRunning(sid, env.node)) return 0;
    env.emit('service-start', { sid });
    env.startService(sid);
    return env.isInProgress(sid) ? null : this.#startOutcome(sid);
  }

  #startOutcome(sid: string): ExitCode {
    const env = this.#env;
    if (!env.isRunning(sid, env.node)) {
      env.logWarning();
      return 1;
    }
    env.emit('service-status', { sid, status: 'started' });
    return 0;
  }

  #stop({ sid, timeout }: Job): ExitCode | null {
    const env = this.#env;
    if (!env.isRunning(sid, env.node)) return 0;
    env.emit('service-stop', { sid, ...(timeout === null ? {} : { why: `timeout=${timeout}` }) });
    env.stopService(sid);
    return env.isInProgress(sid) ? null : this.#stopOutcome(sid);
  }

  #stopOutcome(sid: string): ExitCode {
    const env = this.#env;
    if (env.isRunning(sid, env.node)) return 1;
    env.emit('service-status', { sid, status: 'stopped' });
    return 0;
  }

  #move({ sid, state, target }: Job, config: ServiceConfig): ExitCode | null {
    const env = this.#env;
    if (target === null || target === '') {
      env.logError();
      env.logError();
      return -1;
    }
    if (config.node === target) return 0;
    if (state === 'request_start_balance' && env.isRunning(sid, env.node)) return 8;
    const isMoved = env.transferService(sid, target, state === 'migrate' ? 'migrate' : 'relocate');
    if (!isMoved) return this.#fail(1);
    return env.isInProgress(sid) ? null : 0;
  }
}
