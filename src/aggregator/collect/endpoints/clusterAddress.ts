import type { Clock } from '../../../base/clock.ts';
import type { ClusterEndpoint, QuorumView } from '../../../contract/model/cluster.ts';
import type { FleetError } from '../../../contract/model/fleetError.ts';
import { HttpFailure } from '../../../http/httpFailure.ts';
import { pveApi } from '../../../pve/api/pveApi.ts';
import { type PveList, readPveList } from '../../../pve/clusterLists.ts';
import type { PveClusterStatusRow } from '../../../pve/clusterStatus.ts';
import type { PveReader, ResponseScanner } from '../../../pve/pveClient.ts';
import { readStatusFromNodes } from '../../../pve/statusFromNodes.ts';
import { collectMessages } from '../collectMessages.ts';
import { toFleetError } from '../toFleetError.ts';
import {
  type CaFingerprintPoller,
  type ClusterCaCheck,
  createCaFingerprintPoller,
} from './clusterCaCheck.ts';
import type { ClusterIdentity } from './clusterIdentity.ts';
import { classifyFailure } from './failureCategory.ts';
import { MemberListCheck } from './memberListCheck.ts';

/** Tracks the health of one address of a cluster, and the quorum that it reports. */

/** The configuration of one cluster address. */
export interface AddressConfig<Reader extends PveReader> {
  readonly endpointId: number;
  readonly url: string;
  readonly tls: ClusterEndpoint['tls'];
  /** Whether failed logins can lock the account, as they can with a password. */
  readonly canLockAccount: boolean;
  /** Whether the token is not expected to read the cluster status. */
  readonly onlyMyGuests?: boolean;
  readonly reader: Reader;
}

/** The response from `/cluster/status`. */
export interface StatusResponse {
  readonly data: unknown;
  readonly list: PveList<'status'>;
}

export const statusPath = pveApi.clusterStatus.template;

/** The backoff for probing a failing address. */
const initialBackoffMs = 10_000;
const maxBackoffMs = 60_000;

/** Returns the backoff in milliseconds after this many consecutive failures. */
export function probeBackoffMs(failures: number): number {
  return Math.min(maxBackoffMs, initialBackoffMs * 2 ** Math.min(failures - 1, 10));
}

/** One address of a cluster, with its health and its view of quorum. */
export class ClusterAddress<Reader extends PveReader> {
  readonly config: AddressConfig<Reader>;
  readonly #identity: ClusterIdentity<object>;
  readonly #clock: Clock;
  #error: FleetError | null = null;
  #view: QuorumView | null = null;
  /** The number of consecutive failed probes. */
  #failures = 0;
  /** When a failing address may be probed again, on the monotonic clock. */
  #nextProbeMs = 0;
  #hasResponded = false;
  /** The number of requests in flight. */
  #inFlight = 0;
  #pendingProbe: Promise<void> | null = null;
  #wrongClusterFailure: HttpFailure | null = null;
  /** A path that fails here but works at another address. This address counts as failing until the path works again. */
  #failingPath: string | null = null;
  readonly #caCheck: ClusterCaCheck | null;
  readonly #caFingerprint: CaFingerprintPoller;
  readonly #memberList: MemberListCheck;
  #localNode: string | null = null;

  /** @param caCheck `null` if this is the cluster's only address. */
  constructor(
    config: AddressConfig<Reader>,
    identity: ClusterIdentity<object>,
    caCheck: ClusterCaCheck | null,
    clock: Clock,
  ) {
    this.config = config;
    this.#identity = identity;
    this.#caCheck = caCheck;
    this.#caFingerprint = createCaFingerprintPoller(config.reader, () => this.#localNode, clock);
    this.#memberList = new MemberListCheck((path, timeoutMs) => config.reader.get(path, timeoutMs), clock);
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
  get wrongClusterError(): HttpFailure | null {
    return this.#wrongClusterFailure;
  }

  /** Whether only one path fails, which makes the address usable as a last resort. */
  get isDegraded(): boolean {
    return this.#failingPath !== null && this.#view?.quorate != null;
  }

  /** Whether the address is due for a probe. A failing address is not due until its backoff ends. */
  get isProbeDue(): boolean {
    return this.#error === null || this.#nextProbeMs <= this.#clock.monotonicMs();
  }

  /** Sends a GET request for any path except the cluster status. */
  async get(path: string, timeoutMs?: number, scan?: ResponseScanner): Promise<unknown> {
    if (this.#wrongClusterFailure !== null) throw this.#wrongClusterFailure;
    const data = await this.track(path, this.config.reader.get(path, timeoutMs, scan));
    // A concurrent status request may have detected another cluster.
    if (this.#wrongClusterFailure !== null) throw this.#wrongClusterFailure;
    if (path === pveApi.haStatus.template) this.#memberList.recordHaStatus(data);
    return data;
  }

  /**
   * Reads the cluster status. The address fails if it reports another cluster, whose rows would be mistaken for this
   * one's, or if the response is not a Proxmox status.
   */
  getStatus(timeoutMs?: number): Promise<StatusResponse> {
    const { reader } = this.config;
    const request = async (): Promise<StatusResponse> => {
      const data = this.config.onlyMyGuests
        ? await readStatusFromNodes((path) => reader.get(path, timeoutMs))
        : await reader.get(statusPath, timeoutMs);
      const list = readPveList('status', data);
      if (list === null || list.parsed.rows.length === 0)
        throw new HttpFailure(
          'unexpectedShape',
          reader.endpoint,
          collectMessages.malformedResponse({ path: statusPath }),
        );
      const corrected = await this.#memberList.correct(list.parsed, this.#identity.lastStatus, timeoutMs);
      const mismatch =
        (corrected === null || corrected.some(({ quorate }) => quorate)
          ? this.#identity.verify(this, list.parsed)
          : this.#identity.verifyMember(this, list.parsed)) ?? (await this.#checkCa(list.parsed.rows));
      this.#wrongClusterFailure =
        mismatch === null ? null : new HttpFailure('unexpectedShape', reader.endpoint, mismatch);
      if (this.#wrongClusterFailure !== null) throw this.#wrongClusterFailure;
      return corrected === null
        ? { data, list }
        : { data: corrected, list: readPveList('status', corrected) ?? list };
    };
    return this.track(statusPath, request());
  }

  /** Awaits a response and updates the health of the address. */
  async track<T>(path: string, response: Promise<T>): Promise<T> {
    this.#inFlight += 1;
    try {
      const data = await response.finally(() => {
        this.#inFlight -= 1;
      });
      this.#recordSuccess();
      return data;
    } catch (error) {
      const category = classifyFailure(error, path);
      if (category === 'responded') this.#recordSuccess();
      // A failed status request always counts against the address. Other failures may be the cluster's fault.
      else if (category === 'refused' || category === 'address' || path === statusPath)
        this.#recordFailure(error);
      throw error;
    }
  }

  /** Whether a request for this path succeeds now. */
  async respondsTo(path: string): Promise<boolean> {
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
  recordView(quorate: boolean | null, node: string | null): void {
    this.#view = this.#createQuorumView(node ?? this.#view?.node ?? null, quorate, this.#error);
  }

  /** Records that a path failed here but works at another address. */
  recordPathFailure(path: string, error: unknown): void {
    this.#failingPath = path;
    this.#recordFailure(error);
  }

  /** Records that another address responded first, unless this one has responded since. */
  recordTimeout(): void {
    if (this.#inFlight === 0) return;
    const { endpoint } = this.config.reader;
    this.#recordFailure(new HttpFailure('timeout', endpoint, collectMessages.addressTimedOut()));
  }

  /** Marks this address as the active one, even if one path was failing. */
  activate(): void {
    if (this.#failingPath === null) return;
    this.#failingPath = null;
    this.#recordSuccess();
  }

  /** Returns the endpoint record for API responses. */
  describe(isPreferred: boolean): ClusterEndpoint {
    const { endpointId, url, tls } = this.config;
    const healthyState = isPreferred ? 'responding' : 'standby';
    return {
      endpointId,
      url,
      node: this.#view?.node ?? null,
      state: this.#error !== null ? 'failing' : this.#hasResponded ? healthyState : 'pending',
      tls,
      error: this.#error,
    };
  }

  async #checkCa(rows: readonly PveClusterStatusRow[]): Promise<string | null> {
    this.#localNode = localNodeName(rows);
    return (await this.#caCheck?.hasDifferentCa(this.#caFingerprint)) === true
      ? collectMessages.differentCa()
      : null;
  }

  async #probeOnce(): Promise<void> {
    try {
      const rows = (await this.getStatus()).list.parsed.rows;
      const failingPath = this.#failingPath;
      if (failingPath !== null && (await this.#hasRecovered(failingPath))) this.activate();
      const quorate = rows.find((row) => row.type === 'cluster')?.quorate ?? null;
      this.#view = this.#createQuorumView(localNodeName(rows), quorate, this.#error);
    } catch {
      this.#view = this.#createQuorumView(this.#view?.node ?? null, null, this.#error);
    }
  }

  async #hasRecovered(path: string): Promise<boolean> {
    try {
      await this.config.reader.get(path);
      return true;
    } catch (error) {
      this.#recordFailure(error);
      return false;
    }
  }

  #recordSuccess(): void {
    this.#hasResponded = true;
    if (this.#failingPath !== null) return;
    this.#error = null;
    this.#failures = 0;
    this.#nextProbeMs = 0;
  }

  #recordFailure(error: unknown): void {
    const failure = toFleetError(error, this.#clock.now(), this.config.reader.endpoint);
    this.#error = this.#error?.code === failure.code ? { ...failure, sinceMs: this.#error.sinceMs } : failure;
    // Discard the old view. A stale "quorate" next to a new "not quorate" would look like a split.
    this.#view = this.#createQuorumView(this.#view?.node ?? null, null, this.#error);
    // Requests that fail together count as one failure.
    const nowMs = this.#clock.monotonicMs();
    if (nowMs < this.#nextProbeMs) return;
    this.#failures += 1;
    this.#nextProbeMs = nowMs + probeBackoffMs(this.#failures);
  }

  #createQuorumView(node: string | null, quorate: boolean | null, error: FleetError | null): QuorumView {
    return { endpoint: this.config.reader.endpoint, node, quorate, atMs: this.#clock.now(), error };
  }
}

function localNodeName(rows: readonly PveClusterStatusRow[]): string | null {
  return rows.find(({ local }) => local === true)?.name ?? null;
}
