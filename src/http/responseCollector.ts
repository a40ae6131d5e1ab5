import type { Dispatcher } from 'undici';

/** Buffers an undici response up to a size limit. */

/** A completely received response. */
export interface ReceivedReply {
  readonly statusCode: number;
  readonly statusText: string;
  readonly headers: Readonly<Record<string, string | string[] | undefined>>;
  /** The raw body. */
  readonly chunks: readonly Buffer[];
}

export interface ResponseCollectorOptions {
  /** Aborts the request, even while it waits for a connection. */
  readonly signal: AbortSignal;
  readonly maxBodyBytes: number;
  /** Creates the error for a body that exceeds the limit. */
  readonly createTooLargeError: () => Error;
}

/** Collects a response in memory. For short responses, the overhead of a stream would dominate. */
export class ResponseCollector implements Dispatcher.DispatchHandler {
  /** Rejects if the request fails or the response is cut off. */
  readonly received: Promise<ReceivedReply>;
  readonly #options: ResponseCollectorOptions;
  readonly #chunks: Buffer[] = [];
  #head: Omit<ReceivedReply, 'chunks'> | null = null;
  #size = 0;
  #resolve: (reply: ReceivedReply) => void = () => undefined;
  #reject: (error: unknown) => void = () => undefined;

  constructor(options: ResponseCollectorOptions) {
    this.#options = options;
    this.received = new Promise((resolve, reject) => {
      this.#resolve = resolve;
      this.#reject = reject;
    });
    const { signal } = options;
    if (signal.aborted) this.#reject(signal.reason);
    else signal.addEventListener('abort', () => this.#reject(signal.reason));
  }

  /** Whether the response headers have arrived. */
  get hasStarted(): boolean {
    return this.#head !== null;
  }

  onRequestStart(controller: Dispatcher.DispatchController): void {
    const { signal } = this.#options;
    const abort = (): void => controller.abort(signal.reason as Error);
    if (signal.aborted) abort();
    else signal.addEventListener('abort', abort);
  }

  onResponseStart(
    _controller: Dispatcher.DispatchController,
    statusCode: number,
    headers: ReceivedReply['headers'],
    statusText = '',
  ): void {
    // 1xx responses are informational.
    if (statusCode >= 200) this.#head = { statusCode, statusText, headers };
  }

  onResponseData(controller: Dispatcher.DispatchController, chunk: Buffer): void {
    this.#size += chunk.length;
    if (this.#size <= this.#options.maxBodyBytes) this.#chunks.push(chunk);
    else controller.abort(this.#options.createTooLargeError());
  }

  onResponseEnd(): void {
    if (this.#head !== null) this.#resolve({ ...this.#head, chunks: this.#chunks });
  }

  onResponseError(_controller: Dispatcher.DispatchController, error: Error): void {
    this.#reject(error);
  }
}
