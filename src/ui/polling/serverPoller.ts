import type { Clock } from '../../base/clock.ts';
import { Emitter, type Event } from '../../base/event.ts';
import type { Disposable } from '../../base/lifecycle.ts';
import { Poller } from './poller.ts';

/** A connection whose server may keep what a desk reads. */
export interface DeskServer {
  readonly id: string;
  readonly name: string;
  /** Whether the server answers now; one that does not is not asked. */
  readonly isLive: boolean;
}

export interface DeskOptions<Server extends DeskServer> {
  readonly connections: () => readonly Server[];
  readonly clock: Clock;
}

/** Polls the same data from every server. The last result is kept, with the reason why it is stale. */
export abstract class ServerPoller<
  Server extends DeskServer,
  Picture extends { readonly failure: string | null },
> implements Disposable
{
  protected readonly clock: Clock;
  /** By id of the connection. */
  protected readonly known = new Map<string, Picture>();
  protected readonly reading: Poller;
  readonly #connections: DeskOptions<Server>['connections'];
  /** Ids of the servers that the last reading asked. */
  #asked: ReadonlySet<string> = new Set();
  readonly #changed = new Emitter<void>();
  readonly onDidChange: Event<void> = this.#changed.event;

  constructor({ connections, clock }: DeskOptions<Server>) {
    this.clock = clock;
    this.#connections = connections;
    this.reading = new Poller({
      clock,
      read: () => this.#readAll(),
      pauseMs: (isWatched) => this.pauseMs(isWatched),
    });
  }

  get pictures(): readonly Picture[] {
    return [...this.known.values()];
  }

  picture(connectionId: string): Picture | undefined {
    return this.known.get(connectionId);
  }

  /** The connection of this id, as long as it is switched on. */
  connection(connectionId: string): Server | undefined {
    return this.#connections().find(({ id }) => id === connectionId);
  }

  /** Reads more often while something of it is on screen. */
  watch(): Disposable {
    return this.reading.watch();
  }

  /** Reads now. Never rejects; failures are in the pictures. */
  refresh(): Promise<void> {
    return this.reading.refresh();
  }

  /** Reads at once when a server answers that did not at the last reading, instead of after the pause. */
  connectionsChanged(): void {
    if (this.#connections().some(({ id, isLive }) => isLive && !this.#asked.has(id))) void this.refresh();
  }

  dispose(): void {
    this.reading.dispose();
    this.#changed.dispose();
  }

  /** Takes what one server reports into {@link known}. Never rejects. */
  protected abstract read(server: Server): Promise<void>;

  /** Pause until the next reading, milliseconds. */
  protected abstract pauseMs(isWatched: boolean): number;

  protected announce(): void {
    if (!this.reading.isDisposed) this.#changed.fire();
  }

  async #readAll(): Promise<void> {
    const connections = this.#connections();
    for (const id of [...this.known.keys()])
      if (!connections.some((connection) => connection.id === id)) this.known.delete(id);
    // What a server said before it fell silent stays, and says that it is old.
    for (const { id, name, isLive } of connections) {
      const known = this.known.get(id);
      if (!isLive && known !== undefined)
        this.known.set(id, {
          ...known,
          failure: `${name} cannot be read now; this is the last known state.`,
        });
    }
    const live = connections.filter(({ isLive }) => isLive);
    this.#asked = new Set(live.map(({ id }) => id));
    await Promise.all(live.map((connection) => this.read(connection)));
    this.announce();
  }
}
