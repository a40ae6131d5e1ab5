import type { Clock } from '../../base/clock.ts';
import type { QuorumView } from '../../contract/model/cluster.ts';
import type { RoundResults } from '../model/clusterParts.ts';
import { reportedQuorum } from './reportedQuorum.ts';

/** How long a node's report stays valid, at least. Behind a load balancer, each node responds within a few rounds. */
const minViewTtlMs = 30_000;
const viewTtlRounds = 6;
/** A small minority responds rarely. Its report lasts this many times longer while the majority reports it as offline. */
const offlineTtlFactor = 4;

interface SeenView {
  readonly view: QuorumView & { readonly node: string };
  /** On the monotonic clock. */
  readonly seenMs: number;
}

/**
 * Detects a load balancer in front of both sides of a split cluster, and identifies the responses of the side without
 * quorum. They are discarded, so that nodes and guests do not flip between online and offline with every poll.
 */
export class PartitionFilter {
  readonly #clock: Clock;
  readonly #intervalMs: () => number;
  /** The last quorum view of each node, by address and node. */
  readonly #views = new Map<string, SeenView>();
  /** The nodes that are offline according to the last status from a node with quorum. */
  #offline: ReadonlySet<string> = new Set();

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
    if (node !== null && quorate !== null) {
      const view = { endpoint, node, quorate, atMs: this.#clock.now(), error: null };
      this.#views.set(`${endpoint} ${node}`, { view, seenMs: this.#clock.monotonicMs() });
    }
    const { status, resources, managerStatus } = response;
    if (quorate === true && status?.state === 'read')
      this.#recordOffline(
        status.parsed.rows.flatMap(({ name, online }) => (online === false ? (name ?? []) : [])),
      );
    const views = this.conflictingViews.filter((view) => view.endpoint === endpoint);
    if (views.length === 0) return true;
    if (managerStatus?.state === 'read') {
      // The isolated side keeps the manager status from before the split, in which all of its nodes are online.
      const states = managerStatus.parsed.rows[0]?.manager_status.node_status ?? {};
      return !views.some((view) => !view.quorate && states[view.node ?? ''] === 'online');
    }
    if (resources?.state !== 'read') return quorate !== false;
    // The resource list has no quorum flag, but its node rows show the membership of the node that responded.
    const statusOf = (name: string | null): string | null | undefined =>
      resources.parsed.nodes.rows.find((row) => row.node === name)?.status;
    const newest = views.filter((view) => view.quorate).sort((a, b) => (b.atMs ?? 0) - (a.atMs ?? 0))[0];
    return statusOf(newest?.node ?? null) !== 'offline';
  }

  /** The views of nodes at one address that contradict each other. Empty while they agree. */
  get conflictingViews(): readonly QuorumView[] {
    const ttlMs = Math.max(minViewTtlMs, viewTtlRounds * this.#intervalMs());
    const byEndpoint = new Map<string, QuorumView[]>();
    for (const [key, { view, seenMs }] of this.#views) {
      const factor = view.quorate === false && this.#offline.has(view.node) ? offlineTtlFactor : 1;
      if (this.#clock.monotonicMs() - seenMs > factor * ttlMs) this.#views.delete(key);
      else byEndpoint.set(view.endpoint, [...(byEndpoint.get(view.endpoint) ?? []), view]);
    }
    return [...byEndpoint.values()]
      .filter((views) => new Set(views.map(({ quorate }) => quorate)).size > 1)
      .flat();
  }

  /** Discards the views that a change of membership has outdated. */
  #recordOffline(names: readonly string[]): void {
    const offline = new Set(names);
    for (const [key, { view }] of this.#views) {
      const hasRejoined = this.#offline.has(view.node) && !offline.has(view.node);
      if (view.quorate === true ? offline.has(view.node) : hasRejoined) this.#views.delete(key);
    }
    this.#offline = offline;
  }
}
