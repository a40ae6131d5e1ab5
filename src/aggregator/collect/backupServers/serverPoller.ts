import type { Clock } from '../../../base/clock.ts';
import type { Disposable } from '../../../base/lifecycle.ts';
import type { Logger } from '../../../base/logger.ts';
import { Poller } from '../../../base/poller.ts';
import { waitWithTimeout } from '../../../base/waitWithTimeout.ts';
import type { BackupInventoryRepository } from '../../store/repositories/backupInventoryRepository.ts';
import { ServerReader } from './serverReader.ts';
import {
  type BackupServerAccess,
  type ServerState,
  serverStateSchema,
  toSavedState,
  unreadServer,
} from './serverState.ts';

export interface ServerPollerOptions {
  readonly repository: BackupInventoryRepository;
  readonly clock: Clock;
  readonly logger: Logger;
  /** The poll interval of the clusters. */
  readonly pollIntervalMs: number;
  readonly polled: () => void;
}

/** A backup server is polled once in this many polls of a cluster: every minute by default. */
const intervalFactor = 12;
/** How often an unchanged state is saved, for the times in it. */
const saveIntervalMs = 30 * 60_000;
const loadTimeoutMs = 2_000;

/** Polls one backup server in its own loop, and saves its state. */
export class ServerPoller implements Disposable {
  readonly poller: Poller;
  /** Resolves when the saved state has been loaded, or the store has failed. */
  readonly restored: Promise<void>;
  /** Increases whenever a snapshot has changed. */
  revision = 0;
  /** When the last poll ended, on the monotonic clock. */
  polledAtMs = Number.NEGATIVE_INFINITY;
  readonly #reader: ServerReader;
  readonly #options: ServerPollerOptions;
  #saved = { signature: '', atMs: Number.NEGATIVE_INFINITY };

  /** @param state the state under the server's previous settings. Default: the saved one. */
  constructor(access: BackupServerAccess, options: ServerPollerOptions, state?: ServerState) {
    this.#options = options;
    this.#reader = new ServerReader(access, options.clock, state);
    this.restored =
      state === undefined
        ? waitWithTimeout(this.#restore(), options.clock, loadTimeoutMs)
        : Promise.resolve();
    this.poller = new Poller(options.clock, () => this.#poll());
  }

  get access(): BackupServerAccess {
    return this.#reader.access;
  }

  get state(): ServerState {
    return this.#reader.state;
  }

  dispose(): void {
    this.poller.dispose();
    this.#reader.dispose();
  }

  get #subject(): string {
    return `server:${this.access.name}`;
  }

  async #restore(): Promise<void> {
    const row = await this.#options.repository.load(this.#subject).catch(() => null);
    const saved = serverStateSchema.safeParse(row?.value).data;
    if (saved !== undefined && this.state === unreadServer) this.#reader.state = saved;
  }

  async #poll(): Promise<number> {
    const { clock, pollIntervalMs, polled } = this.#options;
    await this.restored;
    const before = this.state;
    await this.#reader.read();
    const { datastores, failureCount } = this.state;
    if (this.poller.isDisposed) return pollIntervalMs;
    if (datastores.some(({ groups }, index) => groups !== before.datastores[index]?.groups))
      this.revision += 1;
    this.polledAtMs = clock.monotonicMs();
    polled();
    void this.#save();
    const isFirstFailure =
      failureCount === 1 ||
      datastores.some(
        ({ state }, index) => state === 'unknown' && before.datastores[index]?.state !== 'unknown',
      );
    return pollIntervalMs * (isFirstFailure ? 1 : intervalFactor);
  }

  async #save(): Promise<void> {
    const { repository, clock, logger } = this.#options;
    const { jobs, failureCount, notChecked, datastores, node, addresses, machine, outage, watched } =
      this.state;
    const signature = JSON.stringify([
      this.revision,
      Math.min(failureCount, 2),
      notChecked,
      [node, addresses, machine],
      outage,
      watched?.tasks,
      this.state.credentials,
      jobs.map(({ runs, schedule, runningSinceMs }) => [runs, schedule, runningSinceMs]),
      datastores.map(({ state, usedRatio, backend }) => [state, usedRatio, backend]),
    ]);
    if (signature === this.#saved.signature && clock.monotonicMs() - this.#saved.atMs < saveIntervalMs)
      return;
    try {
      await repository.save(this.#subject, clock.now(), JSON.stringify(toSavedState(this.state)));
      this.#saved = { signature, atMs: clock.monotonicMs() };
    } catch (error) {
      logger.debug('could not save the state of a backup server', { server: this.access.name, error });
    }
  }
}
