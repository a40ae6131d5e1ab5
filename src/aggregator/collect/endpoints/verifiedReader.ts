import type { Clock } from '../../../base/clock.ts';
import { waitWithTimeout } from '../../../base/waitWithTimeout.ts';
import type { ClusterList, ListResult } from '../collector.ts';
import type { ListReadEvent, PveClusterReader } from './clusterReader.ts';
import { type QuorumReport, reportedQuorum } from './reportedQuorum.ts';

/** Reads Proxmox lists on demand, rejecting responses from the wrong cluster and preferring nodes with quorum. */

/** How long a read waits for its verification. This is shorter than the time that routes wait for a slow cluster. */
const verifyTimeoutMs = 300;

/** How long a verification stays valid, so that consecutive requests share it. */
const verifiedTtlMs = 2_000;

/**
 * How long the HA status can be used for verification instead of the cluster status. The HA status includes node names,
 * but would not reveal a changed cluster name.
 */
const statusIntervalMs = 5 * 60_000;

/**
 * How long to assume that a cluster still lacks HA groups or HA rules, which changes only with a Proxmox upgrade. The
 * longer time applies while the other model's list is read successfully.
 */
const absenceTtlMs = 10_000;
export const extendedAbsenceTtlMs = 5 * 60_000;

type AbsentList = Extract<ListResult, { state: 'unsupported' | 'movedToRules' }>;

interface CachedAbsence {
  readonly result: AbsentList;
  readonly source: string;
  readonly atMs: number;
}

/** A cluster uses either HA groups or HA rules. Maps each of these lists to the other. */
export const alternateHaLists: Partial<Record<ClusterList, ClusterList>> = {
  haGroups: 'haRules',
  haRules: 'haGroups',
};

/**
 * Reads a cluster on demand without caching, because the caller may have just changed it. Each response is verified:
 * an address that now leads to another cluster is rejected, and a node with quorum is preferred to one without.
 */
export class VerifiedReader {
  readonly #reader: PveClusterReader;
  readonly #clock: Clock;
  #verification: Promise<void> | null = null;
  /** When the cluster was last verified, and when that was done with its status, on the monotonic clock. */
  #verifiedAtMs = Number.NEGATIVE_INFINITY;
  #statusAtMs = Number.NEGATIVE_INFINITY;
  /** Lists that the cluster does not have, with the time this was last confirmed. */
  readonly #absent = new Map<ClusterList, CachedAbsence>();

  constructor(reader: PveClusterReader, clock: Clock) {
    this.#reader = reader;
    this.#clock = clock;
    reader.onDidRead((event) => this.#recordResult(event));
  }

  /** Whether a verification covers a request sent at this time on the monotonic clock. */
  wasVerifiedAt(sentAtMs: number): boolean {
    return sentAtMs - this.#verifiedAtMs < verifiedTtlMs;
  }

  /** Reads a list and verifies the cluster that returned it. Never rejects. */
  async read<List extends ClusterList>(list: List): Promise<ListResult<List>> {
    const known = this.#absent.get(list);
    if (known !== undefined && (await this.#isStillAbsent(list, known))) return known.result;
    const result = await this.#readVerified(list);
    const { source } = this.#reader.endpoints;
    if (result.state === 'movedToRules' || result.state === 'unsupported')
      this.#absent.set(list, { result, source, atMs: this.#clock.monotonicMs() });
    else this.#absent.delete(list);
    return result;
  }

  async #isStillAbsent(list: ClusterList, { atMs, source }: CachedAbsence): Promise<boolean> {
    const ageMs = this.#clock.monotonicMs() - atMs;
    if (this.#reader.clusterFailure !== null || this.#reader.endpoints.source !== source) return false;
    if (ageMs < absenceTtlMs) return true;
    const other = alternateHaLists[list];
    if (ageMs >= extendedAbsenceTtlMs || other === undefined || !(await this.#isBeingRead(other)))
      return false;
    return (await this.#reader.read(other)).state === 'read';
  }

  /** Whether a list is being read. It waits one microtask, because a request starts all of its reads synchronously. */
  async #isBeingRead(list: ClusterList): Promise<boolean> {
    await Promise.resolve();
    return this.#reader.timing(list).inFlightMs !== null;
  }

  async #readVerified<List extends ClusterList>(list: List): Promise<ListResult<List>> {
    const { endpoints } = this.#reader;
    const { source } = endpoints;
    const verified = this.#verify();
    const result = await this.#reader.read(list);
    // Do not wait for a status that is known to be slow or failing.
    if (this.#reader.timing('status').slowFailure === null)
      await waitWithTimeout(verified, this.#clock, verifyTimeoutMs);
    return endpoints.source === source ? result : this.#reader.read(list);
  }

  /** Verifies the cluster once for all lists of a request. Never rejects. */
  #verify(): Promise<void> {
    if (this.#clock.monotonicMs() - this.#verifiedAtMs < verifiedTtlMs) return Promise.resolve();
    this.#verification ??= this.#checkQuorum().finally(() => {
      this.#verification = null;
    });
    return this.#verification;
  }

  async #checkQuorum(): Promise<void> {
    const { endpoints } = this.#reader;
    const { source } = endpoints;
    const { quorate, node } = (await this.#readHaView()) ?? (await this.#readStatusView());
    if (quorate === false && endpoints.source === source) await endpoints.probeOthers(quorate, node);
  }

  /** Returns the quorum view from the HA status if that is being read anyway and is conclusive, otherwise `null`. */
  async #readHaView(): Promise<QuorumReport | null> {
    if (!this.#canUseHaStatus() || !(await this.#isBeingRead('haStatus'))) return null;
    return this.#haView(await this.#reader.read('haStatus'));
  }

  #haView(haStatus: ListResult<'haStatus'>): QuorumReport | null {
    const view = reportedQuorum({ haStatus });
    const isConclusive = view.quorate !== null && view.node !== null;
    return isConclusive && this.#reader.endpoints.hasMember(view.node) ? view : null;
  }

  #canUseHaStatus(): boolean {
    return this.#clock.monotonicMs() - this.#statusAtMs < statusIntervalMs;
  }

  async #readStatusView(): Promise<QuorumReport> {
    return reportedQuorum({ status: await this.#reader.read('status') });
  }

  /** Every read of a quorum list counts as a verification, regardless of the caller. */
  #recordResult({ list, result }: ListReadEvent): void {
    if (result.state !== 'read') return;
    const nowMs = this.#clock.monotonicMs();
    if (list === 'status') {
      const isQuorate = reportedQuorum({ status: result }).quorate !== false;
      this.#verifiedAtMs = isQuorate ? nowMs : Number.NEGATIVE_INFINITY;
      if (isQuorate) this.#statusAtMs = nowMs;
    } else if (list === 'haStatus' && this.#canUseHaStatus()) {
      const view = this.#haView(result);
      if (view !== null) this.#verifiedAtMs = view.quorate === true ? nowMs : Number.NEGATIVE_INFINITY;
    }
  }
}
