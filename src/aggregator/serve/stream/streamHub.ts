import type { ServerResponse } from 'node:http';
import type { Clock } from '../../../base/clock.ts';
import { type Disposable, DisposableStore } from '../../../base/lifecycle.ts';
import type { Logger } from '../../../base/logger.ts';
import { productVersion } from '../../../base/productVersion.ts';
import { parseEventId } from '../../../contract/fleet/stream.ts';
import { fleetSchemaVersion } from '../../../contract/http/version.ts';
import type { AlarmUpdate } from '../../../contract/model/alarms/alarmUpdate.ts';
import type { FleetDelta, FleetRecords } from '../../../contract/model/fleet.ts';
import type { AlarmUpdates } from '../../alarms/engine/alarmFeed.ts';
import { DeltaRing, type DeltaRingLimits } from './deltaRing.ts';
import { eventFrame, partFrames, retryFrame, snapshotFrames } from './frames.ts';
import type { StreamSource } from './limitedCollector.ts';
import { SharedFrames } from './sharedFrames.ts';

/** Broadcasts the fleet stream (`GET /fleet/stream`) to its clients. */

export interface StreamLimits extends DeltaRingLimits {
  readonly heartbeatMs: number;
  /** A client that reads nothing for this long is disconnected. It must exceed the heartbeat interval. */
  readonly stallTimeoutMs: number;
  readonly maxStreams: number;
  /** The reconnection delay that is sent to clients. */
  readonly retryMs: number;
}

export const defaultStreamLimits: StreamLimits = {
  heartbeatMs: 10_000,
  stallTimeoutMs: 30_000,
  maxStreams: 200,
  retryMs: 2_000,
  maxCount: 1_000,
  maxBytes: 8 * 1024 * 1024,
};

/** How long clients share one serialized snapshot. It is short because the snapshot includes the server time. */
const snapshotCacheMs = 200;

/** How long deltas are still buffered after the last stream closes. It is limited because serializing is expensive. */
const resumeWindowMs = 60_000;

export interface StreamHubOptions {
  readonly collector: StreamSource;
  /** Without it, the stream has no `alarms` events. */
  readonly alarms?: AlarmUpdates | undefined;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly limits?: Partial<StreamLimits>;
}

/** The parameters of a client's stream request. */
export interface StreamRequest {
  /** The ID of the client's API key. */
  readonly keyId: string;
  readonly lastEventId: string | undefined;
  /** Whether the client accepts the snapshot one cluster at a time. */
  readonly acceptsParts: boolean;
}

/**
 * Writes the fleet stream to any number of clients, serializing each event once. A client has a position in a shared
 * ring buffer instead of its own queue, and gets a new snapshot if it falls out of the buffer. Slow clients therefore
 * neither use extra memory nor delay others. Snapshots are serialized lazily in chunks, so a large fleet does not
 * block the event loop.
 */
export class StreamHub implements Disposable {
  readonly #collector: StreamSource;
  readonly #alarms: AlarmUpdates | undefined;
  readonly #clock: Clock;
  readonly #logger: Logger;
  readonly #limits: StreamLimits;
  readonly #ring: DeltaRing;
  readonly #clients = new Set<StreamClient>();
  readonly #disposables = new DisposableStore();
  #heartbeat: Disposable | null = null;
  #snapshot: { readonly frames: SharedFrames; readonly seq: number; readonly atMs: number } | null = null;
  /** The last serialized records of each cluster, shared between clients. */
  readonly #parts = new Map<string, { readonly records: FleetRecords; readonly frames: SharedFrames }>();
  /** The last serialized alarm update, shared between clients. */
  #alarmFrame: { readonly update: AlarmUpdate; readonly seq: number; readonly frame: Buffer } | null = null;
  /** When the last stream closed, on the monotonic clock. Before the first one, no client can resume. */
  #lastDisconnectMs = Number.NEGATIVE_INFINITY;
  #position: { epoch: string; seq: number } | null = null;

  constructor(options: StreamHubOptions) {
    this.#collector = options.collector;
    this.#alarms = options.alarms;
    this.#clock = options.clock;
    this.#logger = options.logger;
    this.#limits = { ...defaultStreamLimits, ...options.limits };
    this.#ring = new DeltaRing(this.#limits);
    this.#disposables.add(options.collector.onDidChange((delta) => this.#onDelta(delta)));
    if (options.alarms !== undefined)
      this.#disposables.add(options.alarms.onDidUpdate((update) => this.#onAlarms(update)));
  }

  get streamCount(): number {
    return this.#clients.size;
  }

  /**
   * Streams to a response until the client disconnects, its key is revoked or the hub is disposed of. Clusters are
   * polled while any stream is open.
   */
  open(response: ServerResponse, request: StreamRequest): void {
    try {
      if (this.#disposables.isDisposed) response.destroy();
      else this.#start(response, request);
    } catch (error) {
      // The response was hijacked from Fastify, so it must be closed here.
      response.destroy();
      this.#logger.error('could not open a stream', { cause: error instanceof Error ? error.message : '' });
    }
  }

  #start(response: ServerResponse, { keyId, lastEventId, acceptsParts }: StreamRequest): void {
    response.writeHead(200, {
      'content-type': 'text/event-stream; charset=utf-8',
      'cache-control': 'no-store',
      'x-content-type-options': 'nosniff',
      // Disables buffering in reverse proxies.
      'x-accel-buffering': 'no',
    });
    const client = new StreamClient(response, keyId, acceptsParts);
    const watch = this.#collector.watch({ guestConfigs: true });
    client.onDidClose = () => {
      watch.dispose();
      this.#clients.delete(client);
      this.#lastDisconnectMs = this.#clock.monotonicMs();
      if (this.#clients.size === 0) this.#stopHeartbeat();
    };
    client.onDidDrain = () => this.#pump(client);
    // Any sent byte resets this timeout, so only a stalled client is disconnected. Heartbeats keep an idle stream
    // alive.
    response.setTimeout(this.#limits.stallTimeoutMs, () => {
      this.#logger.warn('disconnected a stalled stream client');
      client.destroy();
    });
    this.#clients.add(client);
    for (const update of this.#alarms?.updates() ?? []) client.pendingAlarms.set(update.cluster, update);
    this.#heartbeat ??= this.#scheduleHeartbeat();
    client.write(retryFrame(this.#limits.retryMs));

    const current = this.#currentPosition();
    const last = parseEventId(lastEventId);
    const isResumable =
      last !== null && last.epoch === current.epoch && this.#ring.covers(last.seq, current.seq);
    if (isResumable) {
      client.sentSeq = last.seq;
      this.#pump(client);
      // Replayed deltas have old timestamps. A heartbeat provides the current time and shows that the client has
      // caught up.
      if (!client.isCongested) client.write(this.#heartbeatFrame());
    } else {
      this.#pump(client);
    }
  }

  /** Ends the streams that were opened with a key that is no longer valid. */
  endStreamsOfKey(keyId: string): void {
    for (const client of [...this.#clients]) {
      if (client.keyId === keyId) client.end();
    }
  }

  dispose(): void {
    this.#disposables.dispose();
    for (const client of [...this.#clients]) client.end();
    this.#stopHeartbeat();
    this.#ring.clear();
  }

  #currentPosition(): { epoch: string; seq: number } {
    if (this.#position === null) {
      const { epoch, seq } = this.#collector.snapshot();
      this.#position = { epoch, seq };
    }
    return this.#position;
  }

  #onDelta(delta: FleetDelta): void {
    if (this.#position !== null && this.#position.epoch !== delta.epoch) {
      this.#ring.clear();
      for (const client of this.#clients) client.sentSeq = null;
    }
    this.#position = { epoch: delta.epoch, seq: delta.seq };
    if (this.#clients.size === 0 && this.#clock.monotonicMs() - this.#lastDisconnectMs > resumeWindowMs)
      this.#ring.clear();
    else this.#ring.push(delta.seq, eventFrame('delta', delta));
    for (const client of [...this.#clients]) this.#pump(client);
  }

  #onAlarms(update: AlarmUpdate): void {
    for (const client of [...this.#clients]) {
      client.pendingAlarms.set(update.cluster, update);
      this.#pump(client);
    }
  }

  /** Returns the next alarm update of a client that has received all records. */
  #nextAlarms({ pendingAlarms }: StreamClient): Buffer | undefined {
    const [update] = pendingAlarms.values();
    if (update === undefined) return undefined;
    pendingAlarms.delete(update.cluster);
    const position = this.#currentPosition();
    if (this.#alarmFrame?.update !== update || this.#alarmFrame.seq !== position.seq)
      this.#alarmFrame = {
        update,
        seq: position.seq,
        frame: eventFrame('alarms', { ...position, ...update }),
      };
    return this.#alarmFrame.frame;
  }

  /** Writes frames until the client has caught up or its socket is full. The `drain` event resumes writing. */
  #pump(client: StreamClient): void {
    while (!client.isCongested) {
      const frame = client.nextFrame() ?? this.#nextEvent(client);
      if (frame === undefined) return;
      client.write(frame);
    }
  }

  /** Returns the next delta, cluster or alarm update. `undefined` if the client has caught up. */
  #nextEvent(client: StreamClient): Buffer | undefined {
    const { seq: target } = this.#currentPosition();
    if (client.sentSeq !== null && client.sentSeq < target) {
      const next = this.#ring.at(client.sentSeq + 1);
      if (next !== undefined) {
        client.sentSeq += 1;
        return next;
      }
      client.sentSeq = null;
    }
    if (client.sentSeq === null) return this.#startSnapshot(client);
    const key = client.pendingClusters.shift();
    if (key === undefined) {
      if (![...this.#clients].some(({ pendingClusters }) => pendingClusters.length > 0)) this.#parts.clear();
      return this.#nextAlarms(client);
    }
    const frames = this.#getPartFrames(key);
    if (frames !== null) client.startFrames(frames);
    return client.nextFrame() ?? this.#nextEvent(client);
  }

  #startSnapshot(client: StreamClient): Buffer | undefined {
    if (!client.acceptsParts) {
      const { frames, seq } = this.#snapshotFrames();
      client.sentSeq = seq;
      client.startFrames(frames);
      return client.nextFrame();
    }
    const keys = this.#collector.readers.map(({ key }) => key);
    const { epoch, seq } = this.#currentPosition();
    client.sentSeq = seq;
    client.pendingClusters = keys;
    return eventFrame('begin', {
      schemaVersion: fleetSchemaVersion,
      epoch,
      seq,
      serverTimeMs: this.#clock.now(),
      aggregatorVersion: productVersion,
      clusters: keys.flatMap((key) => this.#collector.records(key)?.clusters ?? []),
    });
  }

  #snapshotFrames(): { readonly frames: SharedFrames; readonly seq: number } {
    const now = this.#clock.monotonicMs();
    const seq = this.#currentPosition().seq;
    const shared = this.#snapshot;
    if (shared !== null && shared.seq === seq && now - shared.atMs < snapshotCacheMs) return shared;
    const snapshot = this.#collector.snapshot();
    const frames = new SharedFrames(snapshotFrames(snapshot));
    this.#snapshot = { frames, seq: snapshot.seq, atMs: now };
    return this.#snapshot;
  }

  /** Returns the `part` frames for a cluster's current records. */
  #getPartFrames(key: string): SharedFrames | null {
    const records = this.#collector.records(key);
    if (records === null) return null;
    const known = this.#parts.get(key);
    if (known?.records === records) return known.frames;
    const frames = new SharedFrames(partFrames(this.#currentPosition(), key, records));
    this.#parts.set(key, { records, frames });
    return frames;
  }

  #heartbeatFrame(): Buffer {
    return eventFrame('heartbeat', {
      ...this.#currentPosition(),
      serverTimeMs: this.#clock.now(),
      intervalMs: this.#limits.heartbeatMs,
    });
  }

  #scheduleHeartbeat(): Disposable {
    return this.#clock.setTimeout(() => {
      this.#heartbeat = this.#scheduleHeartbeat();
      const frame = this.#heartbeatFrame();
      for (const client of [...this.#clients]) {
        if (!client.isCongested && !client.isMidEvent) client.write(frame);
      }
    }, this.#limits.heartbeatMs);
  }

  #stopHeartbeat(): void {
    this.#heartbeat?.dispose();
    this.#heartbeat = null;
    this.#snapshot = null;
    this.#parts.clear();
  }
}

/** One open stream response. */
class StreamClient {
  readonly keyId: string;
  /** The last sequence number sent, or `null` before the first snapshot. */
  sentSeq: number | null = null;
  /** Whether the client accepts the snapshot one cluster at a time. */
  readonly acceptsParts: boolean;
  /** The keys of the clusters that have not been sent yet. */
  pendingClusters: string[] = [];
  /** The latest alarms that have not been sent yet, by cluster key. */
  readonly pendingAlarms = new Map<string | null, AlarmUpdate>();
  onDidClose: () => void = () => undefined;
  onDidDrain: () => void = () => undefined;
  readonly #response: ServerResponse;
  #isCongested = false;
  #isClosed = false;
  /** The frame sequence being written, which must not be interrupted. */
  #frames: SharedFrames | null = null;
  #frameIndex = 0;

  constructor(response: ServerResponse, keyId: string, acceptsParts: boolean) {
    this.#response = response;
    this.keyId = keyId;
    this.acceptsParts = acceptsParts;
    // Defer, so that a fast client cannot monopolize the event loop.
    response.on('drain', () => setImmediate(() => this.#onDrained()));
    response.on('close', () => this.#close());
    response.on('error', () => this.#close());
  }

  get isCongested(): boolean {
    return this.#isCongested || this.#isClosed;
  }

  /** Whether a frame sequence is partly written. */
  get isMidEvent(): boolean {
    return this.#frames !== null;
  }

  /** Starts writing a frame sequence. */
  startFrames(frames: SharedFrames): void {
    this.#frames = frames;
    this.#frameIndex = 0;
  }

  /** Returns the next frame of the current sequence, or `undefined` at its end. */
  nextFrame(): Buffer | undefined {
    const frame = this.#frames?.at(this.#frameIndex);
    this.#frameIndex += 1;
    if (frame === undefined) this.#frames = null;
    return frame;
  }

  write(frame: Buffer): void {
    if (this.#isClosed) return;
    if (!this.#response.write(frame)) this.#isCongested = true;
  }

  end(): void {
    if (this.#isClosed) return;
    this.#response.end();
    // A client that does not read would keep the connection half open forever.
    if (this.#isCongested) this.#response.destroy();
    this.#close();
  }

  destroy(): void {
    this.#response.destroy();
    this.#close();
  }

  #onDrained(): void {
    this.#isCongested = false;
    if (!this.#isClosed) this.onDidDrain();
  }

  #close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.onDidClose();
  }
}
