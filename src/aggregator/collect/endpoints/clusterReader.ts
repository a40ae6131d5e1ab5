import type { Clock } from '../../../base/clock.ts';
import { Emitter } from '../../../base/event.ts';
import { SingleFlight } from '../../../base/singleFlight.ts';
import type { FleetError } from '../../../contract/model/fleetError.ts';
import { isConnectionFailure } from '../../../contract/model/networkFailure.ts';
import { HttpFailure } from '../../../http/httpFailure.ts';
import { pveApi } from '../../../pve/api/pveApi.ts';
import {
  type ParsedLists,
  type PveList,
  type PveListName,
  readPveList,
  scanPveList,
} from '../../../pve/clusterLists.ts';
import { clusterNameFromStatus, isStandalone, type PveClusterStatusRow } from '../../../pve/clusterStatus.ts';
import { isMigratedToRules, isNotImplemented } from '../../../pve/pveClient.ts';
import { pveMessages } from '../../../pve/pveMessages.ts';
import { collectMessages } from '../collectMessages.ts';
import type { ClusterReader, EndpointAddress, ListResult, ListTiming } from '../collector.ts';
import { type Measure, unmeasured } from '../polling/cpuMeter.ts';
import { toFleetError } from '../toFleetError.ts';
import type { EndpointSet } from './endpointSet.ts';
import { ListTimings } from './listTimings.ts';
import { SerialQueue } from './serialQueue.ts';

/** Reads and parses the cluster-wide Proxmox lists, and distinguishes a failing list from a failing cluster. */

const paths: Readonly<Record<PveListName, string>> = {
  status: pveApi.clusterStatus.template,
  resources: pveApi.resources.template,
  nodes: pveApi.nodes.template,
  haStatus: pveApi.haStatus.template,
  haResources: pveApi.haResources.template,
  haGroups: pveApi.haGroups.template,
  haRules: pveApi.haRules.template,
  configNodes: pveApi.configNodes.template,
  qdevice: pveApi.qdevice.template,
  managerStatus: pveApi.managerStatus.template,
  version: pveApi.version.template,
  tasks: pveApi.clusterTasks.template,
};

/** How long a running request can delay the next one. The queue allows longer for lists that are typically slow. */
const queueWaitMs = 200;

export interface PveClusterReaderOptions {
  readonly key: string;
  readonly onlyMyGuests?: boolean;
  readonly addresses: readonly EndpointAddress[];
  /** The Proxmox users and token IDs of the endpoints. */
  readonly users?: readonly string[];
  readonly endpoints: EndpointSet;
  readonly clock: Clock;
  /** The request timeout. Lists that are typically slow get a longer one. */
  readonly requestTimeoutMs: number;
}

/** The result of one list request. */
export type ListReadEvent = {
  readonly [List in PveListName]: {
    readonly list: List;
    readonly result: ListResult<List>;
    /** When the request was sent, on the monotonic clock. */
    readonly sentAtMs: number;
  };
}[PveListName];

/** Reads the lists of one cluster over its {@link EndpointSet}. */
export class PveClusterReader implements ClusterReader {
  readonly key: string;
  readonly addresses: readonly EndpointAddress[];
  readonly onlyMyGuests: boolean;
  readonly users: readonly string[];
  readonly endpoints: EndpointSet;
  /** Periodic requests take turns in this queue, because opening another connection costs more than a request. */
  readonly queue: SerialQueue;
  measureParsing: Measure = unmeasured;
  readonly #clock: Clock;
  readonly #singleFlight: SingleFlight<ListResult>;
  readonly #standaloneGuard = new StandaloneNodeGuard();
  #name: string | null = null;
  /** The number of responses so far, including errors. */
  #replyCount = 0;
  /** Lists that have failed without a usable response since the last response to any list. */
  readonly #failingLists = new Map<PveListName, FleetError>();
  readonly #timings: ListTimings;
  #clusterFailure: FleetError | null = null;
  /** The last parsed value of each list. */
  readonly #lastParsed: { -readonly [List in PveListName]?: ParsedLists[List] } = {};
  readonly #readEvents = new Emitter<ListReadEvent>();
  /** Fires for every result, including failures, before the caller receives it. */
  readonly onDidRead = this.#readEvents.event;

  constructor(options: PveClusterReaderOptions) {
    this.onlyMyGuests = options.onlyMyGuests ?? false;
    this.key = options.key;
    this.addresses = options.addresses;
    this.users = options.users ?? [];
    this.endpoints = options.endpoints;
    this.queue = new SerialQueue(queueWaitMs, options.clock);
    this.#clock = options.clock;
    this.#singleFlight = new SingleFlight();
    this.#timings = new ListTimings(options.clock, options.requestTimeoutMs);
  }

  /** The failure that affects the whole cluster rather than one list. Any response clears it. */
  get clusterFailure(): FleetError | null {
    return this.#clusterFailure;
  }

  timing(list: PveListName): ListTiming {
    return this.#timings.timing(list, this.#clusterFailure);
  }

  /** Whether any request is in flight. */
  get isBusy(): boolean {
    return this.#timings.isBusy;
  }

  async name(): Promise<string> {
    if (this.#name === null) await this.read('status');
    return this.#name ?? this.key;
  }

  read<List extends PveListName>(list: List): Promise<ListResult<List>> {
    // The cast is safe because requests are keyed by list name.
    return this.#singleFlight.run(list, () => this.#readTimed(list)) as Promise<ListResult<List>>;
  }

  async #readTimed<List extends PveListName>(list: List): Promise<ListResult<List>> {
    const repliesBefore = this.#replyCount;
    const { source } = this.endpoints;
    const sentAtMs = this.#clock.monotonicMs();
    this.#timings.start(list);
    const result = await this.#load(list);
    this.#timings.end(list, {
      error: result.state === 'failed' ? result.error : null,
      // The first responses include connection setup, and a failover includes the wait for the failed address.
      isRepresentative: repliesBefore > 0 && this.endpoints.source === source,
      othersResponded: this.#replyCount > repliesBefore,
    });
    this.#readEvents.fire({ list, result, sentAtMs } as ListReadEvent);
    return result;
  }

  async #load<List extends PveListName>(list: List): Promise<ListResult<List>> {
    const repliesBefore = this.#replyCount;
    try {
      const response = await this.#request(list);
      this.#recordReply();
      if (response === null) throw this.#malformedResponse(list);
      const { count, malformed = 0 } = response;
      if (count === 0 && (malformed > 0 || neverEmptyLists.has(list))) throw this.#malformedResponse(list);
      return response;
    } catch (error) {
      return this.#toFailure(list, error, this.#replyCount > repliesBefore);
    }
  }

  /** Returns `null` if the response is not a list. */
  async #request<List extends PveListName>(list: List): Promise<PveList<List> | null> {
    // `EndpointSet.getStatus` returns the status already parsed, because it also uses it to check each address.
    if (list === 'status') return this.#requestStatus() as Promise<PveList<List>>;
    const data = await this.endpoints.get(paths[list], this.#timings.timeoutMs(list), (chunks) =>
      this.measureParsing(() => scanPveList(list, chunks, this.#lastParsed[list])),
    );
    const response = this.measureParsing(() => readPveList(list, data, this.#lastParsed[list]));
    if (response !== null) this.#lastParsed[list] = response.parsed;
    return response;
  }

  /** Reads the status and takes the cluster name from it, unless the status is implausible. */
  async #requestStatus(): Promise<PveList<'status'>> {
    const response = await this.endpoints.getStatus(this.#timings.timeoutMs('status'));
    const { rows, dropped } = response.parsed;
    const problem = this.#standaloneGuard.verify(rows, dropped);
    if (problem !== null) throw this.#malformedResponse('status', problem);
    this.#name = clusterNameFromStatus(rows, dropped) ?? this.#name;
    return response;
  }

  /**
   * @param othersResponded whether another list got a response in the meantime, in which case only this list is
   * failing.
   */
  #toFailure(
    list: PveListName,
    error: unknown,
    othersResponded: boolean,
  ): Exclude<ListResult, { state: 'read' }> {
    if (error instanceof HttpFailure) {
      const absentState =
        list === 'haGroups' && isMigratedToRules(error)
          ? 'movedToRules'
          : list === 'haRules' && isNotImplemented(error)
            ? 'unsupported'
            : null;
      if (absentState !== null) {
        this.#recordReply();
        return { state: absentState };
      }
    }
    const failure = toFleetError(error, this.#clock.now(), null);
    if (!mayAffectAllLists(failure)) this.#recordReply();
    else if (!othersResponded) this.#recordListFailure(list, failure);
    return { state: 'failed', error: failure };
  }

  /**
   * A list can fail alone, for example because of a proxy rule or a bug behind its path. Only a connection failure
   * affects the whole cluster immediately. Otherwise a second list must fail too, and a rejected credential must be
   * confirmed by the status or version. The version is requested as that second list because it is the cheapest.
   */
  #recordListFailure(list: PveListName, failure: FleetError): void {
    this.#failingLists.set(list, failure);
    const isUnauthorized = [...this.#failingLists].some(
      ([name, { code }]) => code === 'unauthorized' && (name === 'status' || name === 'version'),
    );
    const affectsCluster =
      isConnectionFailure(failure) ||
      isUnauthorized ||
      (failure.code !== 'unauthorized' && this.#failingLists.size > 1);
    if (affectsCluster) this.#clusterFailure = failure;
    else if (list !== 'version') void this.read('version');
  }

  #recordReply(): void {
    this.#replyCount += 1;
    if (this.#clusterFailure !== null) this.#timings.clearFailures();
    this.#clusterFailure = null;
    this.#failingLists.clear();
  }

  #malformedResponse(
    list: PveListName,
    message = pveMessages.malformedResponse({ path: paths[list] }),
  ): HttpFailure {
    const [address] = this.addresses;
    const endpoint = address === undefined ? this.key : `${address.host}:${address.port}`;
    return new HttpFailure('unexpectedShape', endpoint, message);
  }
}

/** Lists that always include at least one node, so an empty response is invalid. */
const neverEmptyLists: ReadonlySet<PveListName> = new Set(['status', 'resources', 'nodes', 'haStatus']);

/** Whether other requests may fail the same way: there was no usable response, or the credential was rejected. */
function mayAffectAllLists(error: FleetError): boolean {
  if (error.code === 'unauthorized') return true;
  return error.httpStatus === null && error.code !== 'unexpectedShape' && error.code !== 'cancelled';
}

/** How many consecutive responses confirm that a node has left its cluster. */
const requiredConfirmations = 3;

/**
 * Rejects a status that lists only one node of a known cluster. A standalone node counts as quorate, so a single
 * incomplete response must not turn a cluster into one.
 */
class StandaloneNodeGuard {
  #hasSeenCluster = false;
  #confirmations = 0;

  /**
   * Returns an error message if the status is implausible, otherwise `null`.
   *
   * @param droppedRowCount the number of malformed rows in the response.
   */
  verify(rows: readonly PveClusterStatusRow[], droppedRowCount: number): string | null {
    const hasClusterRow = rows.some((row) => row.type === 'cluster');
    if (hasClusterRow || rows.length !== 1 || !this.#hasSeenCluster) {
      this.#hasSeenCluster ||= hasClusterRow;
      this.#confirmations = 0;
      return null;
    }
    if (!isStandalone(rows, droppedRowCount)) return collectMessages.incompleteStatus();
    this.#confirmations += 1;
    if (this.#confirmations < requiredConfirmations) return collectMessages.unexpectedlyStandalone();
    this.#hasSeenCluster = false;
    return null;
  }
}
