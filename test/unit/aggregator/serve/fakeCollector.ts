import type {
  ClusterList,
  ClusterReader,
  EndpointAddress,
  FleetCollector,
  ListResult,
  ListTiming,
} from '../../../../src/aggregator/collect/collector.ts';
import { Emitter } from '../../../../src/base/event.ts';
import { type Disposable, toDisposable } from '../../../../src/base/lifecycle.ts';
import type { Suppressions } from '../../../../src/contract/model/alarms/acknowledgement.ts';
import {
  emptyRecords,
  type FleetDelta,
  type FleetRecords,
  type FleetSnapshot,
} from '../../../../src/contract/model/fleet.ts';
import type { FleetError } from '../../../../src/contract/model/fleetError.ts';
import type { GuestDetail } from '../../../../src/contract/model/guests/guestDetail.ts';
import type { LoadTimeframe } from '../../../../src/contract/model/loadTimeframe.ts';
import type { RawRow } from '../../../../src/pve/values.ts';
import { toListResult } from '../../../support/listResults.ts';

/** A fake fleet collector and cluster reader for tests of the HTTP routes. */

export function fleetError(message: string, change: Partial<FleetError> = {}): FleetError {
  return {
    code: 'timeout',
    message,
    httpStatus: null,
    endpoint: null,
    sinceMs: null,
    retryAfterSeconds: null,
    certificate: null,
    expectedFingerprint: null,
    ...change,
  };
}

/** The result of a list: a state, or the rows that Proxmox sends. */
type FakeResult =
  | Exclude<ListResult, { state: 'read' }>
  | { readonly state: 'read'; readonly rows: readonly RawRow[]; readonly malformed?: number };

export const read = (...rows: RawRow[]): FakeResult => ({ state: 'read', rows });
export const failed = (message: string, change: Partial<FleetError> = {}): ListResult => ({
  state: 'failed',
  error: fleetError(message, change),
});

type FakeResults = Partial<Record<ClusterList, FakeResult | Promise<FakeResult>>>;

/** A cluster with lists that the test defines. Omitted lists are empty. */
export class FakeReader implements ClusterReader {
  readonly key: string;
  readonly addresses: readonly EndpointAddress[];
  readonly calls: ClusterList[] = [];
  results: FakeResults;
  /** Returned for every list. */
  listTiming: ListTiming = { typicalMs: null, slowFailure: null, inFlightMs: null };
  /** `null` falls back to the key. With `'never'`, the name does not resolve. */
  pveName: string | null | 'never';

  constructor(key: string, results: FakeResults = {}, addresses: readonly EndpointAddress[] = []) {
    this.key = key;
    this.results = results;
    this.addresses = addresses;
    this.pveName = key;
  }

  timing(): ListTiming {
    return this.listTiming;
  }

  name(): Promise<string> {
    if (this.pveName === 'never') return new Promise(() => undefined);
    return Promise.resolve(this.pveName ?? this.key);
  }

  async read<List extends ClusterList>(list: List): Promise<ListResult<List>> {
    this.calls.push(list);
    const result = (await this.results[list]) ?? read();
    if (result.state !== 'read') return result;
    return toListResult(list, [...result.rows, ...new Array(result.malformed ?? 0).fill(null)]);
  }
}

/** A passive collector. Tests set its readers, records and changes. */
export class FakeCollector implements FleetCollector {
  readonly diskRatio = () => null;
  readonly readers: readonly FakeReader[];
  readonly calls: string[] = [];
  seq = 0;
  epoch = 'run-1';
  watchers = 0;
  detail: GuestDetail | null = null;
  snapshots = 0;
  /** Makes snapshots as large as a test needs. */
  padding = '';
  /** Records by cluster key. */
  readonly recordsByCluster = new Map<string, FleetRecords>();
  readonly suppressions = new Map<string, Suppressions>();
  readonly #changed = new Emitter<FleetDelta>();
  readonly onDidChange = this.#changed.event;

  constructor(readers: readonly FakeReader[] = []) {
    this.readers = readers;
  }

  snapshot(): FleetSnapshot {
    this.snapshots += 1;
    return {
      schemaVersion: 1,
      epoch: this.epoch,
      seq: this.seq,
      serverTimeMs: 1_000,
      aggregatorVersion: this.padding === '' ? 'test' : this.padding,
      ...emptyRecords(),
    };
  }

  startMonitor(): undefined {
    return undefined;
  }
  staticAddresses(): undefined {
    return undefined;
  }

  records(clusterKey: string): FleetRecords | null {
    return this.recordsByCluster.get(clusterKey) ?? null;
  }

  async dismissLostGuests(): Promise<void> {}

  setFillingStorages(): void {
    // Tests set the records themselves.
  }

  setRollingUpdate(): void {
    // No test of the routes runs a rolling update.
  }

  setSuppressions(clusterKey: string, suppressions: Suppressions): void {
    this.suppressions.set(clusterKey, suppressions);
  }

  /** Emits the next change. `removed` identifies it. */
  change(removed: string): void {
    this.seq += 1;
    this.#changed.fire({
      schemaVersion: 1,
      epoch: this.epoch,
      seq: this.seq,
      serverTimeMs: 1_000,
      upserted: emptyRecords(),
      removed: [removed],
    });
  }

  watch(): Disposable {
    this.watchers += 1;
    return toDisposable(() => {
      this.watchers -= 1;
    });
  }

  refresh(clusterKey?: string): Promise<string[]> {
    this.calls.push(`refresh ${clusterKey ?? 'all'}`);
    return Promise.resolve(clusterKey === undefined ? this.readers.map(({ key }) => key) : [clusterKey]);
  }

  ensureFresh(maxAgeMs: number, waitMs: number, clusterKey = 'all'): Promise<void> {
    this.calls.push(`ensureFresh ${clusterKey} ${maxAgeMs} ${waitMs}`);
    return Promise.resolve();
  }

  ensureLocalResources(clusterKey: string, vmids: Iterable<number>, waitMs: number): Promise<void> {
    this.calls.push(`ensureTies ${clusterKey} ${[...vmids].join()} ${waitMs}`);
    return Promise.resolve();
  }

  recordTasks(clusterKey: string): void {
    this.calls.push(`noteTasks ${clusterKey}`);
  }

  guestDetail(clusterKey: string, vmid: number, timeframe: LoadTimeframe): Promise<GuestDetail | null> {
    this.calls.push(`guestDetail ${clusterKey} ${vmid} ${timeframe}`);
    return Promise.resolve(this.detail);
  }

  apiClient(): null {
    return null;
  }

  async loadReplication(): Promise<void> {}

  guestConfigCache(): null {
    return null;
  }

  addresses(): Promise<null> {
    return Promise.resolve(null);
  }

  dispose(): void {
    this.#changed.dispose();
  }
}
