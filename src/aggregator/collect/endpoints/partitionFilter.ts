import type { Clock } from '../../../base/clock.ts';
import type { QuorumView } from '../../../contract/model/cluster.ts';
import type { RoundResults } from '../model/clusterParts.ts';
import { reportedQuorum } from './reportedQuorum.ts';

/** Identifies responses from nodes without quorum when a partitioned cluster is behind a load balancer. */

/** The minimum lifetime of a node's report. Behind a load balancer, each node responds within a few rounds. */
const minViewTtlMs = 30_000;
const viewTtlRounds = 6;
/**
 * The load balancer rarely picks a node in a small partition, so that node's report is kept this many times longer
 * while the majority lists it as offline.
 */
const offlineTtlFactor = 4;
/**
 * The minimum time to wait for a response with quorum after the first one without. If none arrives, the whole cluster
 * has lost quorum.
 */
const minConfirmMs = 5_000;
const confirmRounds = 1.5;

interface ObservedView {
  readonly view: QuorumView & { readonly node: string };
  /** On the monotonic clock. */
  readonly seenMs: number;
  /** When the node first reported this state, on the monotonic clock. */
  readonly sinceMs: number;
}

/**
 * Detects a load balancer in front of both sides of a split cluster, and identifies the responses of the side without
 * quorum. They are discarded, so that nodes and guests do not flip between online and offline with every poll.
 */
export class PartitionFilter {
  readonly #clock: Clock;
  readonly #intervalMs: () => number;
  /** The last quorum view of each node, by address and node. */
  readonly #views = new Map<string, ObservedView>();
  /** The nodes that are offline according to the last status from a node with quorum. */
  #offline: ReadonlySet<string> = new Set();
  /** The node that sent the last accepted status, if it had quorum. */
  #quorateNode: string | null = null;
  /** Whether the last resource list showed that node as offline. */
  #isResourceListIsolated = false;

  constructor(clock: Clock, intervalMs: () => number) {
    this.#clock = clock;
    this.#intervalMs = intervalMs;
  }

  /**
   * Records what a response says about quorum, and returns whether to use it.
   *
   * @param response the result of one list.
   */
  accepts(endpoint: string, response: RoundResults): boolean {
    const { node, quorate } = reportedQuorum(response);
    const { status, resources, managerStatus } = response;
    // Views expire only when a status arrives. Otherwise the last accepted one would be shown as healthy meanwhile.
    if (status !== undefined) this.#expireViews();
    if (node !== null && quorate !== null) this.#recordView(endpoint, node, quorate);
    if (status !== undefined && quorate === false) this.#discardUnconfirmedQuorum();
    if (status !== undefined && quorate !== null && (quorate || this.conflictingViews.length === 0))
      this.#quorateNode = quorate ? node : null;
    if (quorate === true && status?.state === 'read')
      this.#recordOffline(
        status.parsed.rows.flatMap(({ name, online }) => (online === false ? (name ?? []) : [])),
      );
    const views = this.conflictingViews.filter((view) => view.endpoint === endpoint);
    if (resources?.state === 'read') {
      // The resource list has no quorum flag, but its node rows show the membership of the node that responded.
      const row = resources.parsed.nodes.rows.find(({ node: name }) => name === this.#quorateNode);
      const wasIsolated = this.#isResourceListIsolated;
      this.#isResourceListIsolated = row?.status === 'offline';
      // Until a split is confirmed, a list from an isolated node is rejected only once.
      return !this.#isResourceListIsolated || (wasIsolated && views.length === 0);
    }
    if (views.length === 0) return true;
    if (managerStatus?.state === 'read') {
      // The isolated side keeps the manager status from before the split, in which all of its nodes are online.
      const states = managerStatus.parsed.rows[0]?.manager_status.node_status ?? {};
      return !views.some((view) => !view.quorate && states[view.node ?? ''] === 'online');
    }
    return quorate !== false;
  }

  /** The views of nodes at one address that contradict each other. Empty while they agree. */
  get conflictingViews(): readonly QuorumView[] {
    const byEndpoint = new Map<string, QuorumView[]>();
    for (const { view } of this.#views.values())
      byEndpoint.set(view.endpoint, [...(byEndpoint.get(view.endpoint) ?? []), view]);
    return [...byEndpoint.values()]
      .filter((views) => new Set(views.map(({ quorate }) => quorate)).size > 1)
      .flat();
  }

  #recordView(endpoint: string, node: string, quorate: boolean): void {
    const key = `${endpoint} ${node}`;
    const previous = this.#views.get(key);
    const seenMs = this.#clock.monotonicMs();
    this.#views.set(key, {
      view: { endpoint, node, quorate, atMs: this.#clock.now(), error: null },
      seenMs,
      sinceMs: previous?.view.quorate === quorate ? previous.sinceMs : seenMs,
    });
  }

  #expireViews(): void {
    const ttlMs = Math.max(minViewTtlMs, viewTtlRounds * this.#intervalMs());
    for (const [key, { view, seenMs }] of this.#views) {
      const factor = view.quorate === false && this.#offline.has(view.node) ? offlineTtlFactor : 1;
      if (this.#clock.monotonicMs() - seenMs > factor * ttlMs) this.#views.delete(key);
    }
  }

  /**
   * Discards the quorate views if no node has reported quorum since the first report of its loss. In that case, the
   * whole cluster has lost quorum.
   */
  #discardUnconfirmedQuorum(): void {
    const allViews = [...this.#views];
    const inquorateViews = allViews.filter(([, { view }]) => view.quorate === false);
    if (inquorateViews.some(([, { view }]) => this.#offline.has(view.node))) return;
    const quorumLostAtMs = Math.min(...inquorateViews.map(([, { sinceMs }]) => sinceMs));
    const confirmMs = Math.max(minConfirmMs, confirmRounds * this.#intervalMs());
    if (this.#clock.monotonicMs() - quorumLostAtMs < confirmMs) return;
    const quorate = allViews.filter(([, { view }]) => view.quorate === true);
    if (quorate.some(([, { seenMs }]) => seenMs >= quorumLostAtMs)) return;
    for (const [key] of quorate) this.#views.delete(key);
    // These nodes have to rejoin before quorum returns.
    this.#offline = new Set(inquorateViews.map(([, { view }]) => view.node));
  }

  /** Discards the views that are out of date after a membership change. */
  #recordOffline(names: readonly string[]): void {
    const offline = new Set(names);
    for (const [key, { view }] of this.#views) {
      const hasRejoined = this.#offline.has(view.node) && !offline.has(view.node);
      if (view.quorate === true ? offline.has(view.node) : hasRejoined) this.#views.delete(key);
    }
    this.#offline = offline;
  }
}
