import type { Clock } from '../../base/clock.ts';
import type { Disposable } from '../../base/lifecycle.ts';
import type { Guest } from '../../contract/model/guest.ts';
import type { ClusterNode } from '../../contract/model/node.ts';
import { whyNotRead } from '../../netbox/wantedObjects.ts';
import type { FleetCollector } from '../collector.ts';
import { asLive, type LiveGuests, readLiveGuests } from './liveGuests.ts';

/** Minimum time between two polls of the same node. */
const pauseMs = 4_000;

/**
 * Together with the tick interval, limits polling to 25 nodes per second. A poll reads one or two short lists,
 * usually proxied through the node that the aggregator is connected to.
 */
const perTurn = 5;
const turnMs = 200;

/** Larger fleets are not polled, because the cluster's own list would report a change first. */
const maxNodes = 200;

/** The maximum time by which the cluster's list lags behind a node. */
const listDelayMs = 10_000;

export interface GuestWatchOptions {
  readonly collector: Pick<FleetCollector, 'readers' | 'records' | 'paths'>;
  readonly clock: Clock;
  /** Receives a node's guests after each poll. */
  readonly onPoll: (guests: Guest[]) => void;
}

/** Polls each node for its guests, because the cluster-wide list shows changes up to ten seconds late. */
export class GuestWatch implements Disposable {
  readonly #options: GuestWatchOptions;
  /** By cluster and node. */
  readonly #seen = new Map<string, { readonly atMs: number; readonly guests: LiveGuests }>();
  /** Nodes with a pending request. A slow node never gets two requests at once. */
  readonly #underWay = new Set<string>();
  readonly #polledAtMs = new Map<string, number>();
  #timer: Disposable | null = null;
  #disposed = false;

  constructor(options: GuestWatchOptions) {
    this.#options = options;
  }

  start(): void {
    const { collector, clock } = this.#options;
    this.#timer = clock.setTimeout(() => this.start(), turnMs);
    const nodes = collector.readers.flatMap(({ key }) => {
      const records = collector.records(key);
      const isRead = records?.clusters.every((cluster) => whyNotRead(cluster) === null) === true;
      return isRead ? records.nodes.filter(({ online }) => online === true) : [];
    });
    if (nodes.length > maxNodes) return;
    const nowMs = clock.monotonicMs();
    const polledAtMs = ({ cluster, name }: ClusterNode): number =>
      this.#polledAtMs.get(`${cluster}/${name}`) ?? Number.NEGATIVE_INFINITY;
    const due = nodes
      .filter(
        (node) => nowMs - polledAtMs(node) >= pauseMs && !this.#underWay.has(`${node.cluster}/${node.name}`),
      )
      .sort((a, b) => polledAtMs(a) - polledAtMs(b));
    for (const { cluster, name } of due.slice(0, perTurn)) void this.#poll(cluster, name);
  }

  /** Returns the guest with its node's latest values, unless the cluster's list has caught up since. */
  latest(guest: Guest): Guest {
    const seen = this.#seen.get(`${guest.cluster}/${guest.node}`);
    const isOld = seen === undefined || this.#options.clock.monotonicMs() - seen.atMs > listDelayMs;
    return isOld ? guest : asLive(guest, seen.guests.get(guest.vmid));
  }

  dispose(): void {
    this.#disposed = true;
    this.#timer?.dispose();
  }

  async #poll(cluster: string, node: string): Promise<void> {
    const { collector, clock, onPoll } = this.#options;
    const place = `${cluster}/${node}`;
    const paths = collector.paths(cluster);
    if (paths === null) return;
    this.#underWay.add(place);
    const atMs = clock.monotonicMs();
    this.#polledAtMs.set(place, atMs);
    const live = await readLiveGuests(node, collector.records(cluster)?.guests ?? [], paths.get);
    this.#underWay.delete(place);
    if (this.#disposed) return;
    if (live === null) this.#seen.delete(place);
    else this.#seen.set(place, { atMs, guests: live });
    const guests = collector.records(cluster)?.guests ?? [];
    onPoll(guests.filter((guest) => guest.node === node).map((guest) => this.latest(guest)));
  }
}
