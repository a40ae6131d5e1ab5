import type { Clock } from '../../base/clock.ts';
import { Emitter, type Event } from '../../base/event.ts';
import { type Disposable, toDisposable } from '../../base/lifecycle.ts';
import { Poller } from '../../base/poller.ts';
import { pollingMessages } from './pollingMessages.ts';

/** Base class for polling the same data from every server. */

/** A connection to a server that can be polled. */
export interface PolledServer {
  readonly id: string;
  readonly name: string;
  /** Whether the server is reachable. Unreachable servers are not polled. */
  readonly isLive: boolean;
  /** Why the server refuses the connection, for example because the session has ended. */
  readonly rejection?: string;
}

export interface ServerPollerOptions<Server extends PolledServer> {
  readonly connections: () => readonly Server[];
  readonly clock: Clock;
}

/** Polls the same data from every server. The last result is kept, with the reason why it is stale. */
export abstract class ServerPoller<
  Server extends PolledServer,
  Snapshot extends { readonly failure: string | null },
> implements Disposable
{
  protected readonly clock: Clock;
  /** The last snapshot of each server, by connection id. */
  protected readonly cached = new Map<string, Snapshot>();
  protected readonly poller: Poller;
  readonly #connections: ServerPollerOptions<Server>['connections'];
  /** The ids of the servers that were included in the last poll. */
  #polledIds: ReadonlySet<string> = new Set();
  #watchers = 0;
  readonly #changed = new Emitter<void>();
  readonly onDidChange: Event<void> = this.#changed.event;

  constructor({ connections, clock }: ServerPollerOptions<Server>) {
    this.clock = clock;
    this.#connections = connections;
    this.poller = new Poller(clock, async () => {
      await this.#readAll();
      return this.intervalMs(this.hasWatchers);
    });
  }

  get snapshots(): readonly Snapshot[] {
    return [...this.cached.values()];
  }

  snapshot(connectionId: string): Snapshot | undefined {
    return this.cached.get(connectionId);
  }

  /** Returns the connection with this id, if it is enabled. */
  connection(connectionId: string): Server | undefined {
    return this.#connections().find(({ id }) => id === connectionId);
  }

  /** Polls more often until the result is disposed. Used while the data is visible. */
  watch(): Disposable {
    this.#watchers += 1;
    if (this.#watchers === 1) this.poller.start(0);
    return toDisposable(() => {
      this.#watchers -= 1;
    });
  }

  /** Polls immediately, and keeps polling from then on. Never rejects; failures are recorded in the snapshots. */
  refresh(): Promise<void> {
    const poll = this.poller.pollNow();
    this.poller.start();
    return poll;
  }

  /** Polls immediately if a server has become reachable since the last poll. */
  connectionsChanged(): void {
    if (this.#connections().some(({ id, isLive }) => isLive && !this.#polledIds.has(id))) void this.refresh();
  }

  dispose(): void {
    this.poller.dispose();
    this.#changed.dispose();
  }

  /** Reads one server and stores the result in {@link cached}. Must not reject. */
  protected abstract read(server: Server): Promise<void>;

  /** Returns the delay until the next poll. */
  protected abstract intervalMs(isWatched: boolean): number;

  protected get hasWatchers(): boolean {
    return this.#watchers > 0;
  }

  /** Restarts the timer. Call this when the interval may have changed. */
  protected reschedule(): void {
    this.poller.start(this.intervalMs(this.hasWatchers));
  }

  protected emitChange(): void {
    if (!this.poller.isDisposed) this.#changed.fire();
  }

  async #readAll(): Promise<void> {
    const connections = this.#connections();
    for (const id of [...this.cached.keys()])
      if (!connections.some((connection) => connection.id === id)) this.cached.delete(id);
    // Keep the last data of an unreachable server, and mark it as stale.
    for (const { id, name, isLive, rejection } of connections) {
      const cached = this.cached.get(id);
      if (!isLive && cached !== undefined)
        this.cached.set(id, {
          ...cached,
          failure: rejection ?? pollingMessages.serverUnreachable({ connection: name }),
        });
    }
    const live = connections.filter(({ isLive }) => isLive);
    this.#polledIds = new Set(live.map(({ id }) => id));
    await Promise.all(live.map((connection) => this.read(connection)));
    this.emitChange();
  }
}
