import { ActivityCounter } from '../../../base/activityCounter.ts';
import type { Clock } from '../../../base/clock.ts';
import { Emitter } from '../../../base/event.ts';
import type { Disposable } from '../../../base/lifecycle.ts';
import type { ClusterEndpoint, QuorumView } from '../../../contract/model/cluster.ts';
import { HttpFailure } from '../../../http/httpFailure.ts';
import { pveApi } from '../../../pve/api/pveApi.ts';
import type { PveList } from '../../../pve/clusterLists.ts';
import {
  type PveDeleteClient,
  type PveEndpoint,
  type PveParams,
  type ResponseScanner,
  sendDestroy,
} from '../../../pve/pveClient.ts';
import type { ConsoleOptions, PveConsole, PveConsoles } from '../../../pve/pveConsole.ts';
import { redactResponse } from '../../../pve/redactResponse.ts';
import { mayHaveTakenEffect } from '../../../pve/writeOutcome.ts';
import {
  type AddressConfig,
  ClusterAddress,
  probeBackoffMs,
  type StatusResponse,
  statusPath,
} from './clusterAddress.ts';
import { ClusterCaCheck } from './clusterCaCheck.ts';
import { ClusterIdentity } from './clusterIdentity.ts';
import { classifyFailure } from './failureCategory.ts';

/**
 * Failover between the addresses of one cluster.
 *
 * A failure below `/nodes/{node}` is attributed to that node. Contradictory responses indicate a partition.
 */

/** A cluster address that is used for both reads and writes. */
export type EndpointAddressConfig = AddressConfig<PveEndpoint>;

type Address = ClusterAddress<PveEndpoint>;

interface ElectionOptions {
  /** Whether the failover is still needed by the time another address is found. */
  readonly isStillNeeded?: () => boolean;
  /** Skips addresses that failed recently, because they are likely to fail for the same reason. */
  readonly onlyDue?: boolean;
  readonly excluded?: readonly Address[];
}

/** The requests for quorum and HA state. If one of them is slow, the other addresses are probed. */
const criticalPaths: ReadonlySet<string> = new Set([statusPath, pveApi.haStatus.template]);

/**
 * Other addresses are probed when a critical request takes this long, or a multiple of the last duration if that is
 * longer. The last duration is capped at this value.
 */
const failoverDelayMs = 500;
const failoverFactor = 4;

/**
 * Sends requests to the preferred address of a cluster. When it fails, another address takes over and stays
 * preferred. A node without quorum is also replaced by one with quorum.
 */
export class EndpointSet implements Disposable, PveDeleteClient, PveConsoles {
  /** The requests that were sent with {@link getWithoutFailover}. */
  readonly backgroundReads = new ActivityCounter();
  readonly #addresses: readonly [Address, ...Address[]];
  readonly #clock: Clock;
  readonly #identity = new ClusterIdentity<object>();
  #preferred: Address;
  #election: Promise<Address | null> | null = null;
  /** Callbacks that abandon requests to the preferred address after a failover. */
  readonly #pendingRequests = new Set<() => void>();
  /** The number of overdue critical requests. */
  #overdueCount = 0;
  /** The duration of the last critical request. It starts high because the first requests must open connections. */
  #typicalMs = failoverDelayMs;
  /** Paths that fail at every address, with the end of their failover backoff on the monotonic clock. */
  readonly #failingPaths = new Map<string, { readonly failures: number; readonly retryAtMs: number }>();
  #pendingWork: Promise<unknown> | null = null;
  #changedAtMs = Number.NEGATIVE_INFINITY;
  readonly #writeEvents = new Emitter<string>();
  /** Fires with the path of each write that Proxmox has accepted. */
  readonly onDidWrite = this.#writeEvents.event;
  readonly #confirmedStatuses = new Emitter<{ readonly vmid: number; readonly status: string }>();
  /** Fires with the status that a guest's node has reported at the end of an operation. */
  readonly onDidConfirmStatus = this.#confirmedStatuses.event;
  /**
   * The client for code that changes the cluster. That code polls until its change completes, so each read
   * invalidates cached responses. Unlike other responses, these are not redacted, because a change must compare and
   * preserve the original notes and comments.
   */
  readonly changeClient: Pick<PveEndpoint, 'get' | 'write'> &
    Pick<EndpointSet, 'getWithoutFailover'> & { confirmStatus(vmid: number, status: string): void } = {
    confirmStatus: (vmid, status) => this.#confirmedStatuses.fire({ vmid, status }),
    getWithoutFailover: (path, timeoutMs) => this.getWithoutFailover(path, timeoutMs),
    get: (path, timeoutMs) => this.#getUnredacted(path, timeoutMs).finally(() => this.#recordWrite()),
    write: (method, path, params) => this.write(method, path, params),
  };

  constructor(configs: readonly EndpointAddressConfig[], clock: Clock) {
    const identity = this.#identity;
    const caCheck = configs.length > 1 ? new ClusterCaCheck(clock) : null;
    const [first, ...others] = configs.map((config) => new ClusterAddress(config, identity, caCheck, clock));
    if (first === undefined) throw new Error('a cluster needs at least one endpoint');
    this.#addresses = [first, ...others];
    this.#preferred = first;
    this.#clock = clock;
  }

  /**
   * Sends a GET request with failover. Requests that fail together move to the same endpoint, and late responses from
   * an abandoned endpoint are discarded, so the data never mixes several views. Rejects with the preferred endpoint's
   * error if no other responds. Secrets in notes, comments and task results are redacted.
   *
   * @param timeoutMs overrides the timeout of each request.
   * @param scan see {@link PveEndpoint}.
   */
  async get(path: string, timeoutMs?: number, scan?: ResponseScanner): Promise<unknown> {
    return redactResponse(await this.#getUnredacted(path, timeoutMs, scan));
  }

  async #getUnredacted(path: string, timeoutMs?: number, scan?: ResponseScanner): Promise<unknown> {
    if (path === statusPath) return (await this.#getStatus(timeoutMs)).data;
    return this.#read(path, (address) => address.get(path, timeoutMs, scan));
  }

  /** Reads and parses the cluster status, with failover. */
  async getStatus(timeoutMs?: number): Promise<PveList<'status'>> {
    return (await this.#getStatus(timeoutMs)).list;
  }

  /**
   * Sends a GET request to the preferred endpoint without affecting its health. Supplementary data must not decide
   * which endpoint is used.
   */
  getWithoutFailover(path: string, timeoutMs?: number): Promise<unknown> {
    return this.#getInBackground(this.#preferred, path, timeoutMs);
  }

  /**
   * Like {@link getWithoutFailover}, but uses the node's own address if that works. A node that has been alone since its
   * boot does not know where to forward the request.
   */
  getFromNode(node: string, path: string, timeoutMs: number): Promise<unknown> {
    return this.#getInBackground(this.#workingAddressOf(node) ?? this.#preferred, path, timeoutMs);
  }

  /** Sends a GET request to each address of a node, even one that has failed, and through the preferred endpoint. */
  getByEveryRoute(node: string, path: string, timeoutMs: number): Promise<unknown>[] {
    return this.#addresses
      .filter((address) => address === this.#preferred || address.view?.node === node)
      .map((address) => this.#getInBackground(address, path, timeoutMs));
  }

  /** Whether a node responded at its own address when that was last probed. */
  hasWorkingAddress(node: string): boolean {
    return this.#workingAddressOf(node) !== undefined;
  }

  #workingAddressOf(node: string): Address | undefined {
    return this.#addresses.find(({ view, error }) => view?.node === node && error === null);
  }

  #getInBackground(
    { config, wrongClusterError }: Address,
    path: string,
    timeoutMs?: number,
  ): Promise<unknown> {
    return wrongClusterError === null
      ? this.backgroundReads.track(config.reader.get(path, timeoutMs).then(redactResponse))
      : Promise.reject(wrongClusterError);
  }

  /** Sends a write to the preferred endpoint. It fails over only if the write certainly had no effect. */
  async write(method: 'POST' | 'PUT', path: string, params: PveParams): Promise<unknown> {
    const data = await this.#sendWrite(path, (endpoint) => endpoint.write(method, path, params));
    this.#writeEvents.fire(path);
    return data;
  }

  async [sendDestroy](path: string): Promise<unknown> {
    const data = await this.#sendWrite(path, (endpoint) => endpoint[sendDestroy](path));
    this.#writeEvents.fire(path);
    return data;
  }

  /** Opens a console at the preferred endpoint. Only the host that issued a console ticket accepts it. */
  openConsole(request: ConsoleOptions): Promise<PveConsole> {
    return this.#sendWrite(request.path, (endpoint) => endpoint.openConsole(request));
  }

  /**
   * Returns one fixed endpoint for an upload, because the space is checked on the node behind it. The target's own address
   * saves a copy between nodes. Throws `HttpFailure` if the address belongs to another cluster.
   */
  uploadEndpoint(node: string): Pick<PveEndpoint, 'get' | 'openUpload'> {
    const { config, wrongClusterError } = this.#workingAddressOf(node) ?? this.#preferred;
    if (wrongClusterError !== null) throw wrongClusterError;
    return config.reader;
  }

  /**
   * Probes the other endpoints for their view of quorum. Only healthy endpoints are awaited, so a dead address does
   * not slow the round. If the preferred node has no quorum and another does, that one becomes preferred.
   */
  async probeOthers(preferredQuorate: boolean | null, preferredNode: string | null): Promise<void> {
    const preferred = this.#preferred;
    preferred.recordView(preferredQuorate, preferredNode);
    if (preferred.error?.code === 'unauthorized' && preferred.config.canLockAccount) return;
    const probes: Promise<void>[] = [];
    for (const address of this.#addresses) {
      if (address === preferred) continue;
      // Without quorum, a node that has just restarted must not be called unreachable for a whole backoff.
      const isUrgent =
        preferredQuorate === false &&
        address.error?.httpStatus === null &&
        address.error.code !== 'unauthorized';
      if (address.error === null) probes.push(address.probe());
      else if (address.isProbeDue || isUrgent) void address.probe();
    }
    await Promise.all(probes);
    if (preferredQuorate !== false || this.#preferred !== preferred) return;
    const quorateAddress = this.#addresses.find(({ view }) => view?.quorate === true);
    if (quorateAddress !== undefined) this.#prefer(quorateAddress);
  }

  /** When a change was last sent or polled, on the monotonic clock. Earlier responses are stale. */
  get changedAtMs(): number {
    return this.#changedAtMs;
  }

  /** The quorum view of each endpoint. Empty if there is only one endpoint. */
  get views(): readonly QuorumView[] {
    if (this.count < 2) return [];
    return this.#addresses.flatMap(({ view }) => (view === null ? [] : [view]));
  }

  /**
   * An opaque value that identifies where reads go. If it changes during a round, the lists read in that round are
   * invalid, because the status that verifies the endpoint is requested together with them.
   */
  get source(): string {
    return `${this.preferredIndex}${this.#preferred.wrongClusterError === null ? '' : ':wrongCluster'}`;
  }

  /** Whether the latest status lists this node. */
  hasMember(node: string): boolean {
    return this.#identity.hasMember(node);
  }

  get count(): number {
    return this.#addresses.length;
  }

  get preferredUrl(): string {
    return this.#preferred.config.url;
  }

  get preferredIndex(): number {
    return this.#addresses.indexOf(this.#preferred);
  }

  /** Returns the endpoint records for API responses. */
  describe(): ClusterEndpoint[] {
    return this.#addresses.map((address) => address.describe(address === this.#preferred));
  }

  /** Makes {@link dispose} wait for work that is still using the connections. */
  keepOpenUntil(work: Promise<unknown>): void {
    this.#pendingWork = work;
  }

  dispose(): void {
    const close = (): void => {
      for (const { config } of this.#addresses) config.reader.dispose();
    };
    if (this.#pendingWork === null) close();
    else void this.#pendingWork.then(close, close);
  }

  #recordWrite(): void {
    this.#changedAtMs = this.#clock.monotonicMs();
  }

  #getStatus(timeoutMs?: number): Promise<StatusResponse> {
    return this.#read(statusPath, (address) => address.getStatus(timeoutMs));
  }

  async #read<T>(path: string, send: (address: Address) => Promise<T>): Promise<T> {
    const original = this.#preferred;
    try {
      const response =
        this.count === 1 ? { data: await send(original) } : await this.#awaitResponse(path, send(original));
      if (response !== null && this.#preferred === original) {
        this.#failingPaths.delete(path);
        return response.data;
      }
    } catch (error) {
      const other = await this.#findFailoverTarget(original, path, error);
      if (other === null) throw error;
      return send(other);
    }
    return send(this.#preferred);
  }

  /**
   * Awaits the response of the preferred address, or resolves with `null` as soon as another address takes over. A
   * slow critical request triggers probes, because a powered-off node would not fail until the timeout.
   */
  #awaitResponse<T>(path: string, request: Promise<T>): Promise<{ readonly data: T } | null> {
    const startedMs = this.#clock.monotonicMs();
    return new Promise((resolve, reject) => {
      let isOverdue = false;
      const failoverTimer = criticalPaths.has(path)
        ? this.#clock.setTimeout(
            () => {
              isOverdue = true;
              this.#overdueCount += 1;
              this.#startFailover();
            },
            Math.max(failoverDelayMs, failoverFactor * this.#typicalMs),
          )
        : null;
      const cleanUp = (): void => {
        failoverTimer?.dispose();
        if (isOverdue) this.#overdueCount -= 1;
        isOverdue = false;
        this.#pendingRequests.delete(abandon);
      };
      const abandon = (): void => {
        cleanUp();
        resolve(null);
      };
      this.#pendingRequests.add(abandon);
      request.then(
        (data) => {
          if (failoverTimer !== null)
            this.#typicalMs = Math.min(failoverDelayMs, this.#clock.monotonicMs() - startedMs);
          cleanUp();
          resolve({ data });
        },
        (error: unknown) => {
          cleanUp();
          reject(error);
        },
      );
    });
  }

  /** Looks for a responding address while the preferred one is unresponsive. */
  #startFailover(): void {
    if (this.#election !== null) return;
    const unresponsive = this.#preferred;
    // A slow node with quorum is a better source than an isolated one, whose view would be a loss of quorum.
    const excluded = unresponsive.view?.quorate
      ? this.#addresses.filter(({ view }) => view?.quorate === false)
      : [];
    this.#election = this.#startElection(unresponsive, null, {
      isStillNeeded: () => this.#overdueCount > 0,
      excluded,
    });
    void this.#election.then((elected) => {
      if (elected !== null && elected !== unresponsive) unresponsive.recordTimeout();
    });
  }

  /** Returns the address to retry at, or `null` if failover does not apply or no other address responds. */
  async #findFailoverTarget(failed: Address, path: string, error: unknown): Promise<Address | null> {
    if (this.#preferred !== failed) return this.#preferred;
    const category = classifyFailure(error, path);
    if (this.count === 1) return null;
    if (category === 'proxied' && error instanceof HttpFailure && error.code === 'timeout')
      return this.#failoverIfUnresponsive(failed);
    const isUnauthorized = category === 'refused';
    // Each address can have its own token, and a reinstalled node has none, so a rejected token is worth trying
    // elsewhere.
    if (isUnauthorized ? failed.config.canLockAccount : category !== 'address' && category !== 'call')
      return null;
    const isAddressFailure =
      category === 'address' || path === statusPath || failed.wrongClusterError !== null;
    const pendingElection = this.#election;
    if (pendingElection !== null) {
      const elected = await pendingElection;
      return elected ?? (isAddressFailure ? null : this.#findFailoverTarget(failed, path, error));
    }
    if (isAddressFailure) {
      this.#election = this.#startElection(failed, null, { onlyDue: isUnauthorized });
      return this.#election;
    }
    const backoff = this.#failingPaths.get(path);
    const nowMs = this.#clock.monotonicMs();
    if (backoff !== undefined && nowMs < backoff.retryAtMs) return null;
    this.#election = this.#startElection(failed, path);
    const elected = await this.#election;
    const failures = (backoff?.failures ?? 0) + 1;
    if (elected === null)
      this.#failingPaths.set(path, { failures, retryAtMs: nowMs + probeBackoffMs(failures) });
    else if (elected !== failed) failed.recordPathFailure(path, error);
    return elected;
  }

  /**
   * Distinguishes an unresponsive target node from an unresponsive address. A status request fails over only in the
   * second case.
   */
  async #failoverIfUnresponsive(original: Address): Promise<Address | null> {
    await this.#getStatus().catch(() => undefined);
    return this.#preferred === original ? null : this.#preferred;
  }

  #startElection(
    failed: Address,
    path: string | null,
    options: ElectionOptions = {},
  ): Promise<Address | null> {
    return this.#elect(failed, path, options).finally(() => {
      this.#election = null;
    });
  }

  /**
   * Probes all other addresses concurrently. Picks the first with quorum, or otherwise any that responds.
   *
   * @param path a path that must also work there. It may be failing across the whole cluster.
   */
  async #elect(
    failed: Address,
    path: string | null,
    { isStillNeeded = () => true, onlyDue = path !== null, excluded = [] }: ElectionOptions,
  ): Promise<Address | null> {
    const others = this.#addresses.filter(
      (address) => address !== failed && !excluded.includes(address) && (!onlyDue || address.isProbeDue),
    );
    const elected = await new Promise<Address | null>((resolve) => {
      const probes = others.map(async (address) => {
        await address.probe();
        const isHealthy = address.error === null && (path === null || (await address.respondsTo(path)));
        if (isHealthy && address.view?.quorate === true) resolve(address);
        return isHealthy ? address : null;
      });
      void Promise.all(probes).then((healthy) => {
        const lastResort = path === null ? others.find(({ isDegraded }) => isDegraded) : undefined;
        resolve(healthy.find((address) => address !== null) ?? lastResort ?? null);
      });
    });
    if (this.#preferred !== failed) return this.#preferred;
    if (elected === null || !isStillNeeded()) return null;
    this.#prefer(elected);
    return elected;
  }

  #prefer(address: Address): void {
    this.#preferred = address;
    address.activate();
    for (const abandon of [...this.#pendingRequests]) abandon();
  }

  async #sendWrite<T>(path: string, send: (endpoint: PveEndpoint) => Promise<T>): Promise<T> {
    const original = this.#preferred;
    try {
      if (original.wrongClusterError !== null) throw original.wrongClusterError;
      return await original.track(path, send(original.config.reader));
    } catch (error) {
      if (this.count === 1 || !(error instanceof HttpFailure)) throw error;
      const isUnsent =
        error === original.wrongClusterError ||
        (classifyFailure(error, path) === 'address' && !mayHaveTakenEffect(error));
      const other = isUnsent ? await this.#findFailoverTarget(original, statusPath, error) : null;
      if (other === null) throw error;
      return await other.track(path, send(other.config.reader));
    } finally {
      this.#recordWrite();
    }
  }
}
