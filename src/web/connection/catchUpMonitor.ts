import { Emitter } from '../../base/event.ts';
import type { FleetConnection } from '../../client/connection.ts';

/** A longer pause between two checks means that the tab was suspended. Heartbeats arrive every 10s. */
const maxPauseMs = 15_000;

/**
 * Tracks whether the tab's data is current. A tab that wakes up would take the events in its network buffer for new
 * ones, so it drops its stream and loads everything again.
 */
export class CatchUpMonitor {
  /** When the data was last current. `null` while it is current, and before the first load. */
  staleSinceMs: number | null = null;
  readonly #changed = new Emitter<void>();
  readonly onDidChange = this.#changed.event;
  readonly #connection: FleetConnection;
  #checkedMs = Date.now();
  #isLive = false;

  /** @param refresh reloads the data that the stream does not carry. It must not reject. */
  constructor(connection: FleetConnection, refresh: () => Promise<unknown>) {
    this.#connection = connection;
    connection.onDidChangeState((state) => {
      if (this.#isLive && state.kind !== 'live') this.#set(this.staleSinceMs ?? this.#checkedMs);
      this.#isLive = state.kind === 'live';
      if (this.#isLive && this.staleSinceMs !== null)
        void refresh().then(() => {
          if (connection.state === state) this.#set(null);
        });
    });
    const resume = (): void => {
      if (!this.#isLive && !document.hidden) connection.reconnect({ needsSnapshot: true });
      this.check();
    };
    document.addEventListener('visibilitychange', resume);
    window.addEventListener('online', resume);
    setInterval(() => this.check(), 1_000);
  }

  /** Reconnects if the tab was suspended since the last call. */
  check(): void {
    if (Math.abs(Date.now() - this.#checkedMs) > maxPauseMs)
      this.#connection.reconnect({ needsSnapshot: true });
    this.#checkedMs = Date.now();
  }

  #set(staleSinceMs: number | null): void {
    this.staleSinceMs = staleSinceMs;
    this.#changed.fire();
  }
}
