import type { Clock } from '../../../base/clock.ts';
import type { Disposable } from '../../../base/lifecycle.ts';
import type { Guest } from '../../../contract/model/guests/guest.ts';
import type { ClusterNode } from '../../../contract/model/node.ts';
import { unavailableReason } from '../../../netbox/desired/desiredObjects.ts';
import type { FleetCollector } from '../../collect/collector.ts';
import { type LiveGuests, readLiveGuests, withLiveValues } from './liveGuests.ts';

/** Polls each node's guest list, so that the NetBox sync detects changes early. */

/** Minimum time between two polls of the same node. */
const pollIntervalMs = 4_000;

/**
 * Together with the tick interval, limits polling to 25 nodes per second. A poll reads one or two short lists,
 * usually proxied through the node that the aggregator is connected to.
 */
const nodesPerTick = 5;
const tickMs = 200;

/** Larger fleets are not polled, because the cluster's own list would report a change first. */
const maxNodes = 200;

/** The maximum time by which the cluster's list lags behind a node. */
const listDelayMs = 10_000;

export interface GuestPollerOptions {
  readonly collector: Pick<FleetCollector, 'readers' | 'records' | 'apiClient'>;
  readonly clock: Clock;
  /** Receives a node's guests after each poll. */
  readonly onPoll: (guests: Guest[]) => void;
}

/** Polls each node for its guests, because the cluster-wide list shows changes up to ten seconds late. */
export class GuestPoller implements Disposable {
  readonly #options: GuestPollerOptions;
  /** The last poll result by cluster and node. */
  readonly #lastResults = new Map<string, { readonly atMs: number; readonly guests: LiveGuests }>();
  /** Nodes with a pending request. A slow node never gets two requests at once. */
  readonly #inFlight = new Set<string>();
  readonly #polledAtMs = new Map<string, number>();
  #timer: Disposable | null = null;
  #disposed = false;

  constructor(options: GuestPollerOptions) {
    this.#options = options;
  }

  start(): void {
    const { collector, clock } = this.#options;
    this.#timer = clock.setTimeout(() => this.start(), tickMs);
    const nodes = collector.readers.flatMap(({ key }) => {
      const records = collector.records(key);
      const isReadable = records?.clusters.every((cluster) => unavailableReason(cluster) === null) === true;
      return isReadable ? records.nodes.filter(({ online }) => online === true) : [];
    });
    if (nodes.length > maxNodes) return;
    const nowMs = clock.monotonicMs();
    const polledAtMs = ({ cluster, name }: ClusterNode): number =>
      this.#polledAtMs.get(`${cluster}/${name}`) ?? Number.NEGATIVE_INFINITY;
    const dueNodes = nodes
      .filter(
        (node) =>
          nowMs - polledAtMs(node) >= pollIntervalMs && !this.#inFlight.has(`${node.cluster}/${node.name}`),
      )
      .sort((a, b) => polledAtMs(a) - polledAtMs(b));
    for (const { cluster, name } of dueNodes.slice(0, nodesPerTick)) void this.#poll(cluster, name);
  }

  /** Returns the guest with its node's latest values, unless the cluster's list has caught up since. */
  latest(guest: Guest): Guest {
    const observed = this.#lastResults.get(`${guest.cluster}/${guest.node}`);
    const isStale = observed === undefined || this.#options.clock.monotonicMs() - observed.atMs > listDelayMs;
    return isStale ? guest : withLiveValues(guest, observed.guests.get(guest.vmid));
  }

  dispose(): void {
    this.#disposed = true;
    this.#timer?.dispose();
  }

  async #poll(cluster: string, node: string): Promise<void> {
    const { collector, clock, onPoll } = this.#options;
    const nodeKey = `${cluster}/${node}`;
    const apiClient = collector.apiClient(cluster);
    if (apiClient === null) return;
    this.#inFlight.add(nodeKey);
    const atMs = clock.monotonicMs();
    this.#polledAtMs.set(nodeKey, atMs);
    const live = await readLiveGuests(node, collector.records(cluster)?.guests ?? [], apiClient.get);
    this.#inFlight.delete(nodeKey);
    if (this.#disposed) return;
    if (live === null) this.#lastResults.delete(nodeKey);
    else this.#lastResults.set(nodeKey, { atMs, guests: live });
    const guests = collector.records(cluster)?.guests ?? [];
    onPoll(guests.filter((guest) => guest.node === node).map((guest) => this.latest(guest)));
  }
}
