import type { Clock } from '../../base/clock.ts';
import type { ClusterEndpoint, QuorumView } from '../../contract/model/cluster.ts';
import type { FleetError } from '../../contract/model/fleetError.ts';
import { HttpFailure } from '../../http/httpFailure.ts';
import { type PveList, readPveList } from '../../pve/clusterLists.ts';
import type { PveClusterStatusRow } from '../../pve/clusterStatus.ts';
import type { AnswerScanner, PveReader } from '../../pve/pveClient.ts';
import type { ClusterIdentity } from './clusterIdentity.ts';
import { collectMessages } from './collectMessages.ts';
import { meaningOf } from './failureMeaning.ts';
import { toFleetError } from './toFleetError.ts';
import { type ReportedAuthority, reportedAuthority, type TwinCheck } from './twinCheck.ts';

/** The configuration of one cluster address. */
export interface AddressSlot<Reader extends PveReader> {
  readonly endpointId: number;
  readonly url: string;
  readonly tls: ClusterEndpoint['tls'];
  /** Whether failed logins can lock the account, as they can with a password. */
  readonly locksOut: boolean;
  readonly reader: Reader;
}

/** The response from `/cluster/status`. */
export interface StatusAnswer {
  readonly data: unknown;
  readonly list: PveList<'status'>;
}

export const statusPath = '/cluster/status';

/** The backoff for probing a failing address. */
const firstPauseMs = 10_000;
const longestPauseMs = 60_000;

/** Returns the backoff in milliseconds after this many consecutive failures. */
export function pauseAfter(failures: number): number {
  return Math.min(longestPauseMs, firstPauseMs * 2 ** Math.min(failures - 1, 10));
}

/** One address of a cluster, with its health and its view of quorum. */
export class ClusterAddress<Reader extends PveReader> {
  readonly slot: AddressSlot<Reader>;
  readonly #identity: ClusterIdentity<object>;
  readonly #clock: Clock;
  #error: FleetError | null = null;
  #view: QuorumView | null = null;
  /** The number of consecutive failed probes. */
  #failures = 0;
  /** When a failing address may be probed again, on the monotonic clock. */
  #nextProbeMs = 0;
  #answered = false;
  /** The number of requests in flight. */
  #underWay = 0;
  #pendingProbe: Promise<void> | null = null;
  #foreign: HttpFailure | null = null;
  /** A path that fails here but works at another address. This address counts as failing until the path works again. */
  #lacks: string | null = null;
  readonly #twins: TwinCheck | null;
  readonly #authority: ReportedAuthority;
  #localNode: string | null = null;

  /** @param caCheck `null` if this is the cluster's only address. */
  constructor(
    slot: AddressSlot<Reader>,
    identity: ClusterIdentity<object>,
    twins: TwinCheck | null,
    clock: Clock,
  ) {
    this.slot = slot;
    this.#identity = identity;
    this.#twins = twins;
    this.#authority = reportedAuthority(slot.reader, () => this.#localNode, clock);
    this.#clock = clock;
  }

  get error(): FleetError | null {
    return this.#error;
  }

  /** The quorum state that this address last reported. */
  get view(): QuorumView | null {
    return this.#view;
  }

  /** Set while the address leads to another cluster. Only its status is requested then, to detect a change. */
  get foreign(): HttpFailure | null {
    return this.#foreign;
  }

  /** Whether only one path fails, which makes the address usable as a last resort. */
  get isHalfAlive(): boolean {
    return this.#lacks !== null && this.#view?.quorate != null;
  }

  /** Whether the address may be probed. A failing address is skipped during its backoff. */
  get shouldMark(): boolean {
    return this.#error === null || this.#nextProbeMs <= this.#clock.monotonicMs();
  }

  /** Sends a GET request for any path except the cluster status. */
  async get(path: string, deadlineMs?: number, scan?: AnswerScanner): Promise<unknown> {
    if (this.#foreign !== null) throw this.#foreign;
    const data = await this.note(path, this.slot.reader.get(path, deadlineMs, scan));
    // A concurrent status request may have detected another cluster.
    if (this.#foreign !== null) throw this.#foreign;
    return data;
  }

  /**
   * Reads the cluster status. The address fails if it reports another cluster, whose rows would be mistaken for this
   * one's, or if the response is not a Proxmox status.
   */
  getStatus(deadlineMs?: number): Promise<StatusAnswer> {
    const { reader } = this.slot;
    const request = async (): Promise<StatusAnswer> => {
      const data = await reader.get(statusPath, deadlineMs);
      const list = readPveList('status', data);
      if (list === null || list.parsed.rows.length === 0)
        throw new HttpFailure(
          'unexpectedShape',
          reader.endpoint,
          collectMessages.malformedResponse({ path: statusPath }),
        );
      const why = this.#identity.verify(this, list.parsed) ?? (await this.#checkAuthority(list.parsed.rows));
      this.#foreign = why === null ? null : new HttpFailure('unexpectedShape', reader.endpoint, why);
      if (this.#foreign !== null) throw this.#foreign;
      return { data, list };
    };
    return this.note(statusPath, request());
  }

  /** Awaits a response and updates the health of the address. */
  async note<T>(path: string, answer: Promise<T>): Promise<T> {
    this.#underWay += 1;
    try {
      const data = await answer.finally(() => {
        this.#underWay -= 1;
      });
      this.#noteAnswer();
      return data;
    } catch (error) {
      const meaning = meaningOf(error, path);
      if (meaning === 'works') this.#noteAnswer();
      // A failed status request always counts against the address. Other failures may be the cluster's fault.
      else if (meaning === 'refused' || meaning === 'address' || path === statusPath)
        this.#noteFailure(error);
      throw error;
    }
  }

  /** Whether a request for this path succeeds now. */
  async answers(path: string): Promise<boolean> {
    try {
      await this.get(path);
      return true;
    } catch {
      return false;
    }
  }

  /** Checks the health of the address and its view of quorum. Never rejects. Concurrent callers share one probe. */
  probe(): Promise<void> {
    this.#pendingProbe ??= this.#probeOnce().finally(() => {
      this.#pendingProbe = null;
    });
    return this.#pendingProbe;
  }

  /** Records a quorum state that was read from this address during a round. */
  noteView(quorate: boolean | null, node: string | null): void {
    this.#view = this.#viewOf(node ?? this.#view?.node ?? null, quorate, this.#error);
  }

  /** Records that a path failed here but works at another address. */
  noteLack(path: string, error: unknown): void {
    this.#lacks = path;
    this.#noteFailure(error);
  }

  /** Records that another address responded first, unless this one has responded since. */
  noteSilence(): void {
    if (this.#underWay === 0) return;
    const { endpoint } = this.slot.reader;
    this.#noteFailure(new HttpFailure('timeout', endpoint, collectMessages.addressTimedOut()));
  }

  /** Marks this address as the active one, even if one path was failing. */
  takeOver(): void {
    if (this.#lacks === null) return;
    this.#lacks = null;
    this.#noteAnswer();
  }

  /** Returns the endpoint record for API responses. */
  describe(isPreferred: boolean): ClusterEndpoint {
    const { endpointId, url, tls } = this.slot;
    const healthyState = isPreferred ? 'answering' : 'standby';
    return {
      endpointId,
      url,
      node: this.#view?.node ?? null,
      state: this.#error !== null ? 'failing' : this.#answered ? healthyState : 'never',
      tls,
      error: this.#error,
    };
  }

  async #checkAuthority(rows: readonly PveClusterStatusRow[]): Promise<string | null> {
    this.#localNode = localName(rows);
    return (await this.#twins?.isTwin(this.#authority)) === true ? collectMessages.differentCa() : null;
  }

  async #probeOnce(): Promise<void> {
    try {
      const rows = (await this.getStatus()).list.parsed.rows;
      const lacks = this.#lacks;
      if (lacks !== null && (await this.#answersAgain(lacks))) this.takeOver();
      const quorate = rows.find((row) => row.type === 'cluster')?.quorate ?? null;
      this.#view = this.#viewOf(localName(rows), quorate, this.#error);
    } catch {
      this.#view = this.#viewOf(this.#view?.node ?? null, null, this.#error);
    }
  }

  async #answersAgain(path: string): Promise<boolean> {
    try {
      await this.slot.reader.get(path);
      return true;
    } catch (error) {
      this.#noteFailure(error);
      return false;
    }
  }

  #noteAnswer(): void {
    this.#answered = true;
    if (this.#lacks !== null) return;
    this.#error = null;
    this.#failures = 0;
    this.#nextProbeMs = 0;
  }

  #noteFailure(error: unknown): void {
    const failure = toFleetError(error, this.#clock.now(), this.slot.reader.endpoint);
    this.#error = this.#error?.code === failure.code ? { ...failure, sinceMs: this.#error.sinceMs } : failure;
    // Discard the old view. A stale "quorate" next to a new "not quorate" would look like a split.
    this.#view = this.#viewOf(this.#view?.node ?? null, null, this.#error);
    // Requests that fail together count as one failure.
    const nowMs = this.#clock.monotonicMs();
    if (nowMs < this.#nextProbeMs) return;
    this.#failures += 1;
    this.#nextProbeMs = nowMs + pauseAfter(this.#failures);
  }

  #viewOf(node: string | null, quorate: boolean | null, error: FleetError | null): QuorumView {
    return { endpoint: this.slot.reader.endpoint, node, quorate, atMs: this.#clock.now(), error };
  }
}

function localName(rows: readonly PveClusterStatusRow[]): string | null {
  return rows.find(({ local }) => local === true)?.name ?? null;
}
