import type { buildConnector } from 'undici';

/** Tracks when sockets were opened, to find out whether a failed request was sent on a reused connection. */
export class SocketOpenTimes {
  /** For each socket error, when the socket was opened (`performance.now()`). */
  readonly #openedMs = new WeakMap<Error, number>();

  /** Wraps a connector so that its sockets are tracked. */
  track(connect: buildConnector.connector): buildConnector.connector {
    return (options, callback) =>
      connect(options, (...[error, socket]) => {
        if (error !== null) {
          callback(error, null);
          return;
        }
        const openedMs = performance.now();
        socket.once('error', (failure: Error) => this.#openedMs.set(failure, openedMs));
        callback(null, socket);
      });
  }

  wasOpenAt(timeMs: number, error: unknown): boolean {
    const openedMs = error instanceof Error ? this.#openedMs.get(error) : undefined;
    return openedMs !== undefined && openedMs < timeMs;
  }
}
