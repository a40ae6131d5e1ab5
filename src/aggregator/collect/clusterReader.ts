import type { Clock } from '../../base/clock.ts';
import { Emitter } from '../../base/event.ts';
import { SingleFlight } from '../../base/singleFlight.ts';
import type { FleetError } from '../../contract/model/fleetError.ts';
import { HttpFailure } from '../../http/httpFailure.ts';
import {
  type ParsedLists,
  type PveList,
  type PveListName,
  readPveList,
  scanPveList,
} from '../../pve/clusterLists.ts';
import { nameInStatus } from '../../pve/clusterStatus.ts';
import { saysMigratedToRules, saysNotImplemented } from '../../pve/pveClient.ts';
import type { ClusterReader, EndpointAddress, ListPace, Reading } from '../collector.ts';
import type { EndpointSet } from './endpointSet.ts';
import { ListTimes } from './listTimes.ts';
import { StandaloneNodeGuard } from './standaloneNodeGuard.ts';
import { toFleetError } from './toFleetError.ts';

const paths: Readonly<Record<PveListName, string>> = {
  status: '/cluster/status',
  resources: '/cluster/resources',
  nodes: '/nodes',
  haStatus: '/cluster/ha/status/current',
  haResources: '/cluster/ha/resources',
  haGroups: '/cluster/ha/groups',
  haRules: '/cluster/ha/rules',
  configNodes: '/cluster/config/nodes',
  qdevice: '/cluster/config/qdevice',
  managerStatus: '/cluster/ha/status/manager_status',
  version: '/version',
  tasks: '/cluster/tasks',
};

export interface PveClusterReaderOptions {
  readonly key: string;
  readonly addresses: readonly EndpointAddress[];
  /** The Proxmox users and token ids of the endpoints. */
  readonly users?: readonly string[];
  readonly endpoints: EndpointSet;
  readonly clock: Clock;
  /** Deadline of one call, milliseconds; a list that usually takes long gets more, see {@link ListTimes}. */
  readonly callDeadlineMs: number;
}

/** How a call for a list ended. */
export type ListAnswer = {
  readonly [List in PveListName]: {
    readonly list: List;
    readonly reading: Reading<List>;
    /** When it was asked for, on the monotonic clock. */
    readonly sentAtMs: number;
  };
}[PveListName];

/** Reads the lists of one cluster over its {@link EndpointSet}. */
export class PveClusterReader implements ClusterReader {
  readonly key: string;
  readonly addresses: readonly EndpointAddress[];
  readonly users: readonly string[];
  readonly endpoints: EndpointSet;
  readonly #clock: Clock;
  readonly #flights: SingleFlight<Reading>;
  readonly #loneNode = new StandaloneNodeGuard();
  #name: string | null = null;
  /** Replies of any kind so far. */
  #replies = 0;
  /** Lists that gave nothing usable since the last reply of any list. */
  readonly #silent = new Map<PveListName, FleetError>();
  readonly #times: ListTimes;
  #standing: FleetError | null = null;
  /** What was understood of each list last. */
  readonly #understood: { -readonly [List in PveListName]?: ParsedLists[List] } = {};
  readonly #answers = new Emitter<ListAnswer>();
  /** Every answer and every failure, whoever asked, before they get it. */
  readonly onDidRead = this.#answers.event;

  constructor(options: PveClusterReaderOptions) {
    this.key = options.key;
    this.addresses = options.addresses;
    this.users = options.users ?? [];
    this.endpoints = options.endpoints;
    this.#clock = options.clock;
    this.#flights = new SingleFlight();
    this.#times = new ListTimes(options.clock, options.callDeadlineMs);
  }

  /** The failure that the whole cluster is in, not one list alone; `null` from the next reply of any list on. */
  get standingFailure(): FleetError | null {
    return this.#standing;
  }

  pace(list: PveListName): ListPace {
    return this.#times.pace(list, this.#standing);
  }

  /** Whether any call is under way; who asks for its list now gets its answer. */
  get isBusy(): boolean {
    return this.#times.isBusy;
  }

  async name(): Promise<string> {
    if (this.#name === null) await this.read('status');
    return this.#name ?? this.key;
  }

  read<List extends PveListName>(list: List): Promise<Reading<List>> {
    // Calls under way are kept by the name of their list.
    return this.#flights.run(list, () => this.#timed(list)) as Promise<Reading<List>>;
  }

  async #timed<List extends PveListName>(list: List): Promise<Reading<List>> {
    const repliesBefore = this.#replies;
    const { source } = this.endpoints;
    const sentAtMs = this.#clock.monotonicMs();
    this.#times.start(list);
    const reading = await this.#load(list);
    this.#times.end(list, {
      error: reading.state === 'failed' ? reading.error : null,
      // For the first answers connections are made, and until another address took over nobody answered.
      isUsual: repliesBefore > 0 && this.endpoints.source === source,
      othersAnswered: this.#replies > repliesBefore,
    });
    this.#answers.fire({ list, reading, sentAtMs } as ListAnswer);
    return reading;
  }

  async #load<List extends PveListName>(list: List): Promise<Reading<List>> {
    const repliesBefore = this.#replies;
    try {
      const answer = await this.#ask(list);
      this.#noteReply();
      if (answer === null) throw this.#unexpected(list);
      const { count, malformed = 0 } = answer;
      if (count === 0 && (malformed > 0 || neverEmpty.has(list))) throw this.#unexpected(list);
      return answer;
    } catch (error) {
      return this.#failed(list, error, this.#replies > repliesBefore);
    }
  }

  /** `null` when the answer is no list. */
  async #ask<List extends PveListName>(list: List): Promise<PveList<List> | null> {
    // The addresses look at the status as well; it is parsed there.
    if (list === 'status') return this.#askStatus() as Promise<PveList<List>>;
    const data = await this.endpoints.get(paths[list], this.#times.deadlineMs(list), (chunks) =>
      scanPveList(list, chunks, this.#understood[list]),
    );
    const answer = readPveList(list, data, this.#understood[list]);
    if (answer !== null) this.#understood[list] = answer.parsed;
    return answer;
  }

  /** Learns the cluster's name from the status, unless that is not believed. */
  async #askStatus(): Promise<PveList<'status'>> {
    const answer = await this.endpoints.getStatus(this.#times.deadlineMs('status'));
    const { rows, dropped } = answer.parsed;
    const doubt = this.#loneNode.judge(rows, dropped);
    if (doubt !== null) throw this.#unexpected('status', doubt);
    this.#name = nameInStatus(rows, dropped) ?? this.#name;
    return answer;
  }

  /** @param othersGotReplies whether another list was answered meanwhile: then only this list fails, not the cluster. */
  #failed(list: PveListName, error: unknown, othersGotReplies: boolean): Exclude<Reading, { state: 'read' }> {
    if (error instanceof HttpFailure) {
      const other =
        list === 'haGroups' && saysMigratedToRules(error)
          ? 'movedToRules'
          : list === 'haRules' && saysNotImplemented(error)
            ? 'notOffered'
            : null;
      if (other !== null) {
        this.#noteReply();
        return { state: other };
      }
    }
    const failure = toFleetError(error, this.#clock.now(), null);
    if (!mayStandForAll(failure)) this.#noteReply();
    else if (!othersGotReplies) this.#noteSilence(list, failure);
    return { state: 'failed', error: failure };
  }

  /**
   * One list may fail alone: a proxy's rule for its path, a defect behind it. Only an address that nobody answers at fails
   * for all lists at once; else a second list has to fail as well, and for a refused credential one that it is reported by.
   * When no other list is being read, the cheapest one is asked.
   */
  #noteSilence(list: PveListName, failure: FleetError): void {
    this.#silent.set(list, failure);
    const refused = [...this.#silent].some(
      ([name, { code }]) => code === 'unauthorized' && (name === 'status' || name === 'version'),
    );
    const stands =
      isOfTheAddress(failure) || refused || (failure.code !== 'unauthorized' && this.#silent.size > 1);
    if (stands) this.#standing = failure;
    else if (list !== 'version') void this.read('version');
  }

  #noteReply(): void {
    this.#replies += 1;
    if (this.#standing !== null) this.#times.forgetFailures();
    this.#standing = null;
    this.#silent.clear();
  }

  #unexpected(
    list: PveListName,
    message = `the answer of ${paths[list]} has another form than expected`,
  ): HttpFailure {
    const [address] = this.addresses;
    const endpoint = address === undefined ? this.key : `${address.host}:${address.port}`;
    return new HttpFailure('unexpectedShape', endpoint, message);
  }
}

/** Lists in which Proxmox reports at least a node, so that an empty one is no answer. */
const neverEmpty: ReadonlySet<PveListName> = new Set(['status', 'resources', 'nodes', 'haStatus']);

/** Whether other calls may fail the same way: nothing usable came back, or the credential was refused. */
function mayStandForAll(error: FleetError): boolean {
  if (error.code === 'unauthorized') return true;
  return error.httpStatus === null && error.code !== 'unexpectedShape' && error.code !== 'cancelled';
}

/** Whether nobody, or nobody to be trusted, answers at the address. */
function isOfTheAddress({ code }: FleetError): boolean {
  switch (code) {
    case 'connectionRefused':
    case 'hostNotFound':
    case 'unreachable':
    case 'tlsUntrusted':
    case 'tlsFingerprintMismatch':
    case 'tlsToPlainPort':
    case 'plainToTlsPort':
    case 'tlsTooOld':
    case 'tlsHandshake':
      return true;
    default:
      return false;
  }
}
