import { backoffDelayMs } from '../base/backoff.ts';
import { type Clock, delay } from '../base/clock.ts';
import { Emitter } from '../base/event.ts';
import { type Disposable, toDisposable } from '../base/lifecycle.ts';
import type { Logger } from '../base/logger.ts';
import { parseJson } from '../base/parseJson.ts';
import { routes } from '../contract/fleet/routes.ts';
import { formatEventId, snapshotHeader, snapshotInParts } from '../contract/fleet/stream.ts';
import { fleetSchemaVersion } from '../contract/http/version.ts';
import { alarmUpdateSchema } from '../contract/model/alarms/alarmUpdate.ts';
import type { ClusterAddresses } from '../contract/model/clusterAddresses.ts';
import {
  emptyRecords,
  type FleetRecords,
  fleetBeginSchema,
  fleetDeltaSchema,
  fleetHeartbeatSchema,
  fleetPartSchema,
  fleetSnapshotSchema,
} from '../contract/model/fleet.ts';
import type { FleetError, FleetErrorCode } from '../contract/model/fleetError.ts';
import { fleetListNames } from '../contract/model/fleetLists.ts';
import type { GuestDetail } from '../contract/model/guests/guestDetail.ts';
import type { History } from '../contract/model/history.ts';
import type { LoadTimeframe } from '../contract/model/loadTimeframe.ts';
import { mayBeWrongServer } from '../contract/model/networkFailure.ts';
import { parseWire } from '../contract/wireNames.ts';
import type { ConnectionState, ServerCapabilities } from '../domain/store/fleetSource.ts';
import { FleetStore } from '../domain/store/fleetStore.ts';
import { createApiCaller, toClientError } from './apiCaller.ts';
import { ClientError, errorFromResponse, fleetError, toFleetError } from './clientError.ts';
import { clientMessages } from './clientMessages.ts';
import type { FleetConnection } from './connection.ts';
import { EventStreamParser, type StreamEvent } from './eventStream.ts';
import { type EventsFilter, type EventsQuery, exportEvents, readEvents } from './historyClient.ts';
import type { HttpClient } from './httpClient.ts';
import { ProxboxApiEndpoints } from './proxboxApiEndpoints.ts';
import { pollProxboxApi, proxboxApiGuestDetail } from './proxboxApiPolling.ts';
import { maxRetryAfterSeconds } from './retryAfter.ts';

/** Keeps a `FleetStore` in sync with an aggregator by streaming or polling, and reconnects after failures. */

/** If processing a stream chunk takes longer than this, reading pauses for this long. */
const yieldMs = 6;

export interface FleetConnectionOptions {
  /** Called on first use and again after a failure. It may start a server. */
  readonly client: () => Promise<HttpClient>;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly random: () => number;
  /** Returns the poll interval for servers without a stream. Called before each poll. */
  readonly pollIntervalMs: () => number;
}

/**
 * Failures that only a new or approved credential resolves. Retrying a wrong key would lock out everyone at this address. A rejected
 * certificate is retried, because the key is never sent to it.
 */
const fatalErrorCodes: ReadonlySet<FleetErrorCode> = new Set([
  'unauthorized',
  'signedOut',
  'secretUnavailable',
  'secretWithheld',
]);

/** A stream is considered dead after three missed heartbeats. */
const heartbeatTimeoutMs = 30_000;
/** How long the stream stays open after the last watcher is disposed. */
const lingerMs = 5_000;
const requestTimeoutMs = 15_000;
const backoff = { baseMs: 1_000, maxMs: 60_000 };
/** The backoff while something else responds at the server's address, such as a proxy or a Wi-Fi portal. */
const slowBackoff = { baseMs: 8_000, maxMs: 60_000 };

/** Creates a connection, which stays idle until it is watched. */
export function createFleetConnection(options: FleetConnectionOptions): FleetConnection {
  return new StreamedConnection(options);
}

class StreamedConnection implements FleetConnection {
  readonly store = new FleetStore();
  readonly #api = createApiCaller(() => this.#fleetClient(), toClientError);
  readonly read = this.#api.call;
  readonly #options: FleetConnectionOptions;
  /** Used only for servers without a stream. */
  readonly #endpoints = new ProxboxApiEndpoints();
  readonly #stateChanged = new Emitter<ConnectionState>();
  readonly onDidChangeState = this.#stateChanged.event;
  #state: ConnectionState = { kind: 'idle' };
  #capabilities: ServerCapabilities | null = null;
  #watchers = 0;
  /** Identifies the current attempt. Results of older attempts are discarded. */
  #generation = 0;
  #failures = 0;
  /** Whether the server has ever been live. If so, a missing route does not mean that it is too old. */
  #wasLive = false;
  /** Set when the stream position is unusable and a full snapshot is needed. */
  #needsSnapshot = false;
  /** A resumed stream replays deltas with their original timestamps, until a heartbeat provides the current time. */
  #isReplaying = false;
  #stream: Disposable | null = null;
  #timer: Disposable | null = null;
  #lingerTimer: Disposable | null = null;
  #disposed = false;

  constructor(options: FleetConnectionOptions) {
    this.#options = options;
  }

  get state(): ConnectionState {
    return this.#state;
  }

  get capabilities(): ServerCapabilities | null {
    return this.#capabilities;
  }

  watch(): Disposable {
    this.#watchers += 1;
    this.#lingerTimer?.dispose();
    this.#lingerTimer = null;
    if (this.#state.kind === 'idle') this.#connect();
    return toDisposable(() => {
      this.#watchers -= 1;
      if (this.#watchers > 0 || this.#disposed) return;
      this.#lingerTimer = this.#options.clock.setTimeout(() => this.#pause(), lingerMs);
    });
  }

  async refresh(): Promise<void> {
    if (this.#disposed) return;
    if (this.#state.kind !== 'live') {
      if (this.#watchers > 0) this.#connect();
      return;
    }
    if (this.#state.via === 'polling') {
      await this.#poll(this.#generation);
      return;
    }
    const client = await this.#options.client();
    const reply = await client.request({
      method: 'POST',
      path: routes.fleetRefresh.path,
      timeoutMs: requestTimeoutMs,
    });
    const failure = errorFromResponse(reply, '');
    if (failure !== null) throw new ClientError(failure);
  }

  reconnect({ needsSnapshot = false } = {}): void {
    if (this.#disposed) return;
    this.#needsSnapshot ||= needsSnapshot;
    this.#failures = 0;
    if (this.#watchers > 0) this.#connect();
    else this.#pause();
  }

  async guestDetail(cluster: string, vmid: number, timeframe: LoadTimeframe): Promise<GuestDetail> {
    if (this.#capabilities?.fleet === false)
      return proxboxApiGuestDetail(this.store, cluster, vmid, timeframe, this.#options.clock);
    return this.read(routes.guestDetail, { params: { cluster, vmid }, query: { timeframe } });
  }

  async addresses(cluster: string): Promise<ClusterAddresses> {
    return this.read(routes.clusterAddresses, { params: { cluster } });
  }

  async events(query: EventsQuery): Promise<History> {
    return readEvents(this.#api, query);
  }

  async exportEvents(filter: EventsFilter, format: 'json' | 'csv'): Promise<string> {
    return exportEvents(this.#api, filter, format);
  }

  dispose(): void {
    this.#disposed = true;
    this.#stop();
    this.#lingerTimer?.dispose();
    this.#stateChanged.dispose();
  }

  /** Rejects for proxbox-api, which has no fleet routes and would count the requests against its rate limit. */
  async #fleetClient(): Promise<HttpClient> {
    if (this.#capabilities?.fleet === false)
      throw new ClientError(fleetError('unsupported', clientMessages.notProvided()));
    return this.#options.client();
  }

  #pause(): void {
    this.#stop();
    this.#failures = 0;
    this.#setState({ kind: 'idle' });
  }

  /** Stops the stream and the timer. Late results are discarded because of their generation. */
  #stop(): void {
    this.#generation += 1;
    this.#stream?.dispose();
    this.#stream = null;
    this.#timer?.dispose();
    this.#timer = null;
  }

  /** @param isRetry keeps the failed state until the attempt has a result, so that the alarm does not flicker. */
  #connect(isRetry = false): void {
    this.#stop();
    const generation = this.#generation;
    if (!isRetry) this.#setState({ kind: 'connecting', sinceMs: this.#options.clock.now() });
    this.#options.client().then(
      (client) => {
        if (generation === this.#generation) this.#openStream(client, generation);
      },
      (error: unknown) => this.#fail(generation, error),
    );
  }

  #openStream(client: HttpClient, generation: number): void {
    const position = this.#needsSnapshot ? null : this.store.position;
    this.#isReplaying = position !== null;
    const headers = {
      [snapshotHeader]: snapshotInParts,
      ...(position === null ? {} : { 'last-event-id': formatEventId(position.epoch, position.seq) }),
    };
    const parser = new EventStreamParser((event) => {
      if (generation === this.#generation) this.#receive(event, generation);
    });
    this.#stream = client.stream(routes.fleetStream.path, headers, {
      onOpen: () => {
        if (generation !== this.#generation) return;
        this.#resetHeartbeatTimeout(generation);
        // A resumed stream may have nothing to send, so it counts as live once it is open.
        if (position !== null) this.#goLive('stream');
      },
      onText: (text) => {
        if (generation !== this.#generation) return;
        this.#resetHeartbeatTimeout(generation);
        const { clock } = this.#options;
        const startedMs = clock.monotonicMs();
        try {
          parser.push(text);
        } catch (error) {
          this.#fail(generation, error);
        }
        // Yields to the event loop between the parts of a large snapshot and between large deltas.
        return delay(clock, clock.monotonicMs() - startedMs > yieldMs ? yieldMs : 0);
      },
      onEnd: (error) => this.#streamEnded(generation, error),
    });
  }

  #streamEnded(generation: number, error: unknown): void {
    if (generation !== this.#generation) return;
    const failure =
      error === null ? fleetError('connectionReset', clientMessages.streamClosed()) : toFleetError(error);
    if (failure.code === 'unsupported' && this.#capabilities?.fleet !== true) {
      this.#capabilities = { version: null, fleet: false, ha: true };
      this.#options.logger.info('the server has no fleet stream, so its proxbox-api routes will be polled');
      void this.#poll(generation);
    } else this.#fail(generation, new ClientError(failure));
  }

  #receive(event: StreamEvent, generation: number): void {
    const nowMs = this.#options.clock.now();
    const data = parseJson(event.data);
    if (event.event === 'snapshot') {
      this.#receiveSnapshot(data, generation, nowMs);
    } else if (event.event === 'begin') {
      this.#receiveBegin(data, generation, nowMs);
    } else if (event.event === 'part') {
      this.#receivePart(data);
    } else if (event.event === 'delta') {
      const parsed = parseWire(fleetDeltaSchema, data);
      const isInSequence =
        parsed.success &&
        this.store.applyDelta(
          parsed.data,
          this.#isReplaying ? null : nowMs,
          findUnparsableIds(data, 'upserted', parsed.data.upserted),
        );
      if (!isInSequence) this.#resync();
      // A delta can complete the snapshot by removing the last cluster that was still pending.
      else if (this.#needsSnapshot && this.store.isComplete) this.#completeSnapshot();
    } else if (event.event === 'alarms') {
      this.#receiveAlarms(data);
    } else if (event.event === 'heartbeat') {
      const parsed = parseWire(fleetHeartbeatSchema, data);
      const { position } = this.store;
      if (!parsed.success || position === null) return;
      if (parsed.data.epoch !== position.epoch || parsed.data.seq !== position.seq) {
        this.#resync();
        return;
      }
      this.#isReplaying = false;
      this.store.updateServerTime(parsed.data.serverTimeMs, nowMs);
    }
  }

  #receiveSnapshot(data: unknown, generation: number, nowMs: number): void {
    const parsed = parseWire(fleetSnapshotSchema, data);
    if (!this.#checkSnapshotVersion(parsed.data, generation)) return;
    this.#capabilities = { version: parsed.data.aggregatorVersion, fleet: true, ha: true };
    this.store.applySnapshot(parsed.data, nowMs, findUnparsableIds(data, null, parsed.data));
    this.#completeSnapshot();
  }

  #receiveBegin(data: unknown, generation: number, nowMs: number): void {
    const parsed = parseWire(fleetBeginSchema, data);
    if (!this.#checkSnapshotVersion(parsed.data, generation)) return;
    this.#capabilities = { version: parsed.data.aggregatorVersion, fleet: true, ha: true };
    // The stream cannot be resumed from the middle of a snapshot.
    this.#needsSnapshot = true;
    const known = { ...emptyRecords(), clusters: parsed.data.clusters };
    this.store.beginParts(parsed.data, nowMs, findUnparsableIds(data, null, known));
    if (this.store.isComplete) this.#completeSnapshot();
  }

  #receivePart(data: unknown): void {
    const parsed = parseWire(fleetPartSchema, data);
    const isInSequence = parsed.success && parsed.data.epoch === this.store.position?.epoch;
    if (!isInSequence || this.store.isComplete) {
      this.#resync();
      return;
    }
    this.store.applyPart(parsed.data, findUnparsableIds(data, 'records', parsed.data.records));
    if (this.store.isComplete) this.#completeSnapshot();
  }

  /** An invalid update discards the cluster's reported alarms, so that the rules are evaluated locally instead. */
  #receiveAlarms(data: unknown): void {
    const cluster = alarmUpdateSchema.shape.cluster.safeParse(fieldOf(data, 'cluster'));
    if (cluster.success) this.store.setAlarms(cluster.data, parseWire(alarmUpdateSchema, data).data);
  }

  /** Returns whether a snapshot has a supported format and version. Fails the connection if it does not. */
  #checkSnapshotVersion<Header extends { readonly schemaVersion: number }>(
    header: Header | undefined,
    generation: number,
  ): header is Header {
    if (header !== undefined && header.schemaVersion <= fleetSchemaVersion) return true;
    const problem =
      header === undefined
        ? clientMessages.invalidSnapshot()
        : clientMessages.newerSchema({ serverVersion: header.schemaVersion, ownVersion: fleetSchemaVersion });
    this.#fail(generation, new ClientError(fleetError('unexpectedShape', problem)));
    return false;
  }

  #completeSnapshot(): void {
    this.#needsSnapshot = false;
    this.#isReplaying = false;
    this.#goLive('stream');
  }

  /** Reconnects for a full snapshot after an event was missed. */
  #resync(): void {
    this.#needsSnapshot = true;
    this.#connect();
  }

  async #poll(generation: number): Promise<void> {
    this.#timer?.dispose();
    this.#timer = null;
    try {
      const client = await this.#options.client();
      const result = await pollProxboxApi(client, this.#endpoints, this.store, this.#options.clock);
      if (generation !== this.#generation) return;
      this.#capabilities = result.capabilities;
      this.store.applySnapshot(result.snapshot, this.#options.clock.now());
      this.#goLive('polling');
      const intervalMs = this.#options.pollIntervalMs();
      const jitterMs = intervalMs * 0.1 * this.#options.random();
      this.#timer = this.#options.clock.setTimeout(() => void this.#poll(generation), intervalMs + jitterMs);
    } catch (error) {
      this.#fail(generation, error);
    }
  }

  #goLive(via: 'stream' | 'polling'): void {
    this.#failures = 0;
    this.#wasLive = true;
    if (this.#state.kind === 'live' && this.#state.via === via) return;
    this.#setState({ kind: 'live', via, intervalMs: via === 'stream' ? 0 : this.#options.pollIntervalMs() });
  }

  #resetHeartbeatTimeout(generation: number): void {
    this.#timer?.dispose();
    this.#timer = this.#options.clock.setTimeout(
      () => this.#fail(generation, new ClientError(fleetError('timeout', clientMessages.streamTimedOut()))),
      heartbeatTimeoutMs,
    );
  }

  #fail(generation: number, error: unknown): void {
    if (generation !== this.#generation || this.#disposed) return;
    this.#stop();
    const nowMs = this.#options.clock.now();
    const reported = toFleetError(error);
    const failure = withStartTime(this.#wasLive ? asTransient(reported) : reported, this.#state, nowMs);
    this.#failures += 1;
    if (fatalErrorCodes.has(failure.code)) {
      this.#options.logger.warn('stopped reconnecting after a fatal error', {
        code: failure.code,
        message: failure.message,
      });
      this.#setState({ kind: 'halted', error: failure });
      return;
    }
    const backoffMs = backoffDelayMs(this.#failures, {
      ...(mayBeWrongServer(reported.code) || reported.code === 'unsupported' ? slowBackoff : backoff),
      random: this.#options.random,
    });
    const delayMs = Math.max(
      backoffMs,
      Math.min(failure.retryAfterSeconds ?? 0, maxRetryAfterSeconds) * 1000,
    );
    this.#setState({ kind: 'waiting', error: failure, retryAtMs: nowMs + delayMs });
    this.#timer = this.#options.clock.setTimeout(() => this.#connect(true), delayMs);
  }

  #setState(state: ConnectionState): void {
    this.#state = state;
    this.#stateChanged.fire(state);
  }
}

/** Converts "unsupported route" to an ordinary HTTP error, for a route that has worked before. */
function asTransient(error: FleetError): FleetError {
  return error.code === 'unsupported'
    ? { ...error, code: 'httpError', httpStatus: error.httpStatus ?? 404 }
    : error;
}

/** Keeps the original start time if the same failure continues. */
function withStartTime(error: FleetError, previousState: ConnectionState, nowMs: number): FleetError {
  const known =
    previousState.kind === 'waiting' || previousState.kind === 'halted' ? previousState.error : null;
  return { ...error, sinceMs: known?.code === error.code ? known.sinceMs : nowMs };
}

/** Returns the IDs of the records that were dropped because they could not be parsed. */
function findUnparsableIds(
  data: unknown,
  field: 'upserted' | 'records' | null,
  parsedRecords: FleetRecords,
): string[] {
  const lists = field === null ? data : fieldOf(data, field);
  return fleetListNames.flatMap((name) => {
    const reported = fieldOf(lists, name);
    // Most messages have no dropped records, so the search is usually skipped.
    if (!Array.isArray(reported) || reported.length === parsedRecords[name].length) return [];
    const known = new Set<string>(parsedRecords[name].map(({ id }) => id));
    return reported.flatMap((row: unknown) => {
      const id = fieldOf(row, 'id');
      return typeof id === 'string' && !known.has(id) ? [id] : [];
    });
  });
}

function fieldOf(value: unknown, key: string): unknown {
  return typeof value === 'object' && value !== null ? (value as Record<string, unknown>)[key] : undefined;
}
