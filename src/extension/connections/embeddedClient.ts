import type { Disposable } from '../../base/lifecycle.ts';
import type {
  ByteSocket,
  HttpClient,
  HttpReply,
  HttpRequest,
  SocketHandlers,
  StreamHandlers,
} from '../../client/httpClient.ts';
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
  readonly #connect: (server: EmbeddedAggregator) => Promise<HttpClient>;
  #running: Promise<RunningAggregator> | null = null;
  #disposed = false;

  constructor(
    start: () => Promise<EmbeddedAggregator>,
    connect: (server: EmbeddedAggregator) => Promise<HttpClient>,
  ) {
    this.#start = start;
    this.#connect = connect;
  }

  /** Returns the running aggregator, or `null` before the first request and after it exits. */
  async server(): Promise<EmbeddedAggregator | null> {
    return (await this.#running?.catch(() => null))?.server ?? null;
  }

  async request(request: HttpRequest): Promise<HttpReply> {
    return (await this.#ensureRunning()).client.request(request);
  }

  stream(path: string, headers: Readonly<Record<string, string>>, handlers: StreamHandlers): Disposable {
    let inner: Disposable | null = null;
    let ended = false;
    this.#ensureRunning().then(
      ({ client }) => {
        if (!ended) inner = client.stream(path, headers, handlers);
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
    return (await this.#ensureRunning()).client.openSocket(path, protocol, handlers);
  }

  /** Stops the aggregator. The next request starts a new one. */
  restart(): void {
    const running = this.#running;
    this.#running = null;
    void running?.then(
      ({ server, client }) => {
        client.dispose();
        server.dispose();
      },
      () => undefined,
    );
  }

  dispose(): void {
    this.#disposed = true;
    this.restart();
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
      const client = await this.#connect(server);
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
