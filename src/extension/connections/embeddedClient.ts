import type { Disposable } from '../../base/lifecycle.ts';
import type {
  ByteSocket,
  HttpClient,
  HttpReply,
  HttpRequest,
  SocketHandlers,
  StreamHandlers,
} from '../../client/httpClient.ts';
import { isSocketRemoved } from '../../client/sharing/localSocket.ts';
import { hostMessages } from '../../ui/host/hostMessages.ts';
import type { EmbeddedAggregator } from '../aggregatorHost.ts';

/** Runs an embedded aggregator on demand and forwards HTTP requests to it. */

interface RunningAggregator {
  readonly server: EmbeddedAggregator;
  readonly client: HttpClient;
}

/**
 * An {@link HttpClient} for an embedded aggregator. It starts the process on the first request, and again on the next
 * request after an exit. To the caller, an exit looks like a broken stream, which it retries with its usual backoff.
 */
export class EmbeddedClient implements HttpClient {
  readonly #start: () => Promise<EmbeddedAggregator>;
  readonly #connect: (server: EmbeddedAggregator) => HttpClient;
  #running: Promise<RunningAggregator> | null = null;
  #disposed = false;

  constructor(start: () => Promise<EmbeddedAggregator>, connect: (server: EmbeddedAggregator) => HttpClient) {
    this.#start = start;
    this.#connect = connect;
  }

  /** Returns the running aggregator, or `null` before the first request and after it exits. */
  async server(): Promise<EmbeddedAggregator | null> {
    return (await this.#running?.catch(() => null))?.server ?? null;
  }

  async request(request: HttpRequest): Promise<HttpReply> {
    return (await this.#ensureReachable()).client.request(request);
  }

  stream(path: string, headers: Readonly<Record<string, string>>, handlers: StreamHandlers): Disposable {
    let inner: Disposable | null = null;
    let ended = false;
    this.#ensureReachable().then(
      ({ server, client }) => {
        const onEnd = (error: unknown): void => {
          if (error !== null) void server.endIfHung?.();
          handlers.onEnd(error);
        };
        if (!ended) inner = client.stream(path, headers, { ...handlers, onEnd });
      },
      (error: unknown) => {
        if (!ended) handlers.onEnd(error);
      },
    );
    return {
      dispose() {
        ended = true;
        inner?.dispose();
      },
    };
  }

  async openSocket(path: string, protocol: string, handlers: SocketHandlers): Promise<ByteSocket> {
    return (await this.#ensureReachable()).client.openSocket(path, protocol, handlers);
  }

  /**
   * Starts again with the current settings, if it was running. The old aggregator is released only afterward, so that a
   * shared process that can apply the settings keeps running.
   */
  restart(): void {
    const running = this.#running;
    this.#running = null;
    if (running !== null) void release(running, this.#ensureRunning());
  }

  dispose(): void {
    this.#disposed = true;
    if (this.#running !== null) void release(this.#running);
    this.#running = null;
  }

  async #ensureReachable(): Promise<RunningAggregator> {
    const running = this.#ensureRunning();
    const { socketPath } = (await running).server;
    if (socketPath === undefined || !isSocketRemoved(socketPath)) return running;
    if (this.#running === running) this.restart();
    return this.#ensureRunning();
  }

  #ensureRunning(): Promise<RunningAggregator> {
    if (this.#disposed) return Promise.reject(new Error(hostMessages.connectionClosed()));
    if (this.#running !== null) return this.#running;
    const running = this.#startAndConnect();
    const clearRunning = (): void => {
      if (this.#running === running) this.#running = null;
    };
    running.then(({ server }) => server.exited.then(clearRunning), clearRunning);
    this.#running = running;
    return running;
  }

  async #startAndConnect(): Promise<RunningAggregator> {
    const server = await this.#start();
    try {
      const client = this.#connect(server);
      void server.exited.then(() => {
        client.dispose();
        server.dispose();
      });
      return { server, client };
    } catch (error) {
      server.dispose();
      throw error;
    }
  }
}

async function release(running: Promise<RunningAggregator>, successor?: Promise<unknown>): Promise<void> {
  const old = await running.catch(() => null);
  old?.client.dispose();
  await successor?.catch(() => undefined);
  old?.server.dispose();
}
