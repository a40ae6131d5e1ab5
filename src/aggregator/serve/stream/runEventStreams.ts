import type { ServerResponse } from 'node:http';
import type { Clock } from '../../../base/clock.ts';
import type { Disposable } from '../../../base/lifecycle.ts';
import type { Logger } from '../../../base/logger.ts';
import type { IntentService } from '../../changes/workflows/intentService.ts';
import { retryFrame } from './frames.ts';
import { watchRun } from './watchRun.ts';

/** Streams the events of a run to clients as server-sent events. */

export interface RunEventStreamsOptions {
  readonly intent: IntentService;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly maxStreams: number;
}

/** Another process may be executing the run, so the store is also polled. */
const pollIntervalMs = 1_000;
const pollsPerHeartbeat = 10;

/** Streams run events to clients. Events are read from the store, so a client can resume after any interruption. */
export class RunEventStreams implements Disposable {
  readonly #options: RunEventStreamsOptions;
  readonly #openStreams = new Set<RunStream>();
  /** The API key ID of each open migration stream. */
  readonly #migrations = new Map<ServerResponse, string>();
  readonly #subscription: Disposable;

  constructor(options: RunEventStreamsOptions) {
    this.#options = options;
    this.#subscription = options.intent.onDidChangeRun((uuid) => {
      for (const stream of this.#openStreams) if (stream.uuid === uuid) stream.wake();
    });
  }

  get isFull(): boolean {
    return this.#openStreams.size >= this.#options.maxStreams;
  }

  /** Streams the events after `afterSeq`, and ends the response after the `done` event. */
  open(reply: ServerResponse, keyId: string, uuid: string, afterSeq: number): void {
    // The client may have disconnected while the run was looked up, in which case `close` has already fired.
    if (reply.destroyed) return;
    const stream = new RunStream(reply, keyId, uuid, afterSeq, this.#options, () =>
      this.#openStreams.delete(stream),
    );
    this.#openStreams.add(stream);
    stream.start();
  }

  /** Streams the progress of a migration until it ends. */
  openMigration(reply: ServerResponse, keyId: string, migration: StreamedMigration): void {
    if (reply.destroyed) return;
    this.#migrations.set(reply, keyId);
    reply.on('close', () => this.#migrations.delete(reply));
    streamMigration(reply, this.#options.intent, migration);
  }

  /** Ends the streams of a key that is no longer valid. */
  endStreamsOfKey(keyId: string): void {
    for (const stream of [...this.#openStreams]) if (stream.keyId === keyId) stream.end();
    for (const [reply, owner] of this.#migrations) if (owner === keyId) reply.end();
  }

  dispose(): void {
    this.#subscription.dispose();
    for (const stream of [...this.#openStreams]) stream.end();
    for (const reply of this.#migrations.keys()) reply.end();
  }
}

class RunStream {
  readonly uuid: string;
  readonly keyId: string;
  readonly #reply: ServerResponse;
  readonly #options: RunEventStreamsOptions;
  readonly #onEnd: () => void;
  #seq: number;
  #pollCount = 0;
  #isPolling = false;
  #pollAgain = false;
  #isEnded = false;
  #timer: Disposable | null = null;

  constructor(
    reply: ServerResponse,
    keyId: string,
    uuid: string,
    afterSeq: number,
    options: RunEventStreamsOptions,
    onEnd: () => void,
  ) {
    this.#reply = reply;
    this.keyId = keyId;
    this.uuid = uuid;
    this.#seq = afterSeq;
    this.#options = options;
    this.#onEnd = onEnd;
  }

  start(): void {
    this.#reply.on('close', () => this.end());
    this.#reply.writeHead(200, {
      'content-type': 'text/event-stream; charset=utf-8',
      'cache-control': 'no-store',
      'x-content-type-options': 'nosniff',
      'x-accel-buffering': 'no',
    });
    this.#reply.write(retryFrame(1_000));
    this.wake();
  }

  wake(): void {
    if (this.#isEnded) return;
    if (this.#isPolling) {
      this.#pollAgain = true;
      return;
    }
    this.#isPolling = true;
    this.#timer?.dispose();
    void this.#poll()
      .catch((error: unknown) => {
        this.#options.logger.error('could not read the events of a run', { run: this.uuid, error });
        this.end();
      })
      .finally(() => {
        this.#isPolling = false;
        if (this.#isEnded) return;
        if (this.#pollAgain) {
          this.#pollAgain = false;
          this.wake();
        } else this.#timer = this.#options.clock.setTimeout(() => this.wake(), pollIntervalMs);
      });
  }

  end(): void {
    if (this.#isEnded) return;
    this.#isEnded = true;
    this.#timer?.dispose();
    this.#reply.end();
    this.#onEnd();
  }

  async #poll(): Promise<void> {
    const events = await this.#options.intent.store.runs.events(this.uuid, this.#seq);
    this.#pollCount += 1;
    if (events.length === 0 && this.#pollCount % pollsPerHeartbeat === 0)
      this.#reply.write(': keepalive\n\n');
    for (const event of events) {
      if (this.#isEnded) return;
      this.#seq = event.seq;
      // Serialized JSON contains no line breaks, so one data line is enough.
      this.#reply.write(`id: ${event.seq}\nevent: ${event.name}\ndata: ${event.data_json}\n\n`);
      if (event.name === 'done') this.end();
    }
  }
}

/** A migration and the run that started it. */
interface StreamedMigration {
  readonly uuid: string;
  readonly vmid: number;
  readonly upid: string;
}

/** Streams the progress of a migration in the event format of the NetBox plugin, until it ends. */
function streamMigration(
  reply: ServerResponse,
  intent: IntentService,
  { uuid, vmid, upid }: StreamedMigration,
): void {
  reply.writeHead(200, {
    'content-type': 'text/event-stream; charset=utf-8',
    'cache-control': 'no-cache',
    'x-accel-buffering': 'no',
  });
  const send = (event: string, data: object): void => {
    if (!reply.writableEnded)
      reply.write(`event: ${event}\ndata: ${JSON.stringify({ task_upid: upid, ...data })}\n\n`);
  };
  send('migrate_dispatched', { vmid });
  const poll = async (): Promise<void> => {
    const item = (await intent.store.runs.find(uuid))?.items.find((candidate) => candidate.upid === upid);
    if (item === undefined || reply.writableEnded) return;
    if (item.ended_at_ms === null) return send('migrate_progress', { progress: item.progress });
    send(item.status === 'succeeded' ? 'migrate_succeeded' : 'migrate_failed', { message: item.message });
    reply.end();
  };
  const watch = watchRun(intent, uuid, () => void poll().catch(() => reply.end()));
  reply.on('close', () => watch.dispose());
}
