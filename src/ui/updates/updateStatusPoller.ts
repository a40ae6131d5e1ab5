import type { Disposable } from '../../base/lifecycle.ts';
import { plainText } from '../../base/text.ts';
import { routes } from '../../contract/fleet/routes.ts';
import type { ClusterUpdates, FleetUpdates } from '../../contract/model/updateStatus.ts';
import type { TextBlock } from '../../contract/pages/page.ts';
import type { ClusterEntry } from '../../domain/fleet/fleetModel.ts';
import { asFleetConnection } from '../asFleetConnection.ts';
import { requestErrorText, warningNotice } from '../pages/dataNotices.ts';
import type { PageServices } from '../pages/pageController.ts';
import { PagePoller } from '../pages/pagePoller.ts';
import { updateMessages as messages } from './updateMessages.ts';

/** Polls the update status of clusters while a page shows it. */

const intervalMs = 30_000;
const loadingIntervalMs = 1_000;

/** The maximum age of a node's cached status. Listing packages is expensive, and they change about once a day. */
const maxAgesSeconds = { onRefresh: 0, onShow: 60, onPoll: 600 };

/** The status of one cluster as a page shows it. */
export interface ClusterUpdateResult {
  readonly status: ClusterUpdates;
  readonly serverTimeMs: number;
  /** Whether the last request failed. */
  readonly isStale: boolean;
}

interface ServerState {
  readonly name: string;
  readonly poller: PagePoller<FleetUpdates>;
  /** The requested cluster, or `null` for all. */
  readonly cluster: string | null;
  maxAgeSeconds: number;
}

/** Polls the update status of some clusters while a page shows it, with one independent request per server. */
export class UpdateStatusPoller implements Disposable {
  readonly #services: PageServices;
  readonly #clusters: () => readonly ClusterEntry[];
  readonly #onChange: () => void;
  readonly #servers = new Map<string, ServerState>();
  #isVisible = false;

  constructor(services: PageServices, clusters: () => readonly ClusterEntry[], onChange: () => void) {
    this.#services = services;
    this.#clusters = clusters;
    this.#onChange = onChange;
  }

  /** Returns `null` until the cluster's server has responded. */
  resultOf({ connection, record }: ClusterEntry): ClusterUpdateResult | null {
    const poller = this.#servers.get(connection.id)?.poller;
    const status = poller?.value?.clusters.find(({ cluster }) => cluster === record.key);
    return poller?.value == null || status === undefined
      ? null
      : { status, serverTimeMs: poller.value.serverTimeMs, isStale: poller.error !== null };
  }

  /** Returns a notice for each server whose last request failed. */
  notices(): TextBlock[] {
    return [...this.#servers.values()].flatMap(({ name, poller: { error } }) =>
      error === null
        ? []
        : [warningNotice(messages.loadFailed({ connection: plainText(name, 60) }), requestErrorText(error))],
    );
  }

  setVisible(isVisible: boolean): void {
    if (isVisible && !this.#isVisible)
      for (const server of this.#servers.values()) server.maxAgeSeconds = maxAgesSeconds.onShow;
    this.#isVisible = isVisible;
    this.update();
  }

  /** Starts and stops requests to match the clusters. Call it when they may have changed. */
  update(): void {
    const requestedClusters = new Map<
      string,
      { readonly entry: ClusterEntry; readonly cluster: string | null }
    >();
    for (const entry of this.#clusters())
      requestedClusters.set(entry.connection.id, {
        entry,
        cluster: requestedClusters.has(entry.connection.id) ? null : entry.record.key,
      });
    for (const [id, { cluster, poller }] of this.#servers) {
      if (requestedClusters.get(id)?.cluster === cluster) continue;
      poller.dispose();
      this.#servers.delete(id);
    }
    for (const [id, { entry, cluster }] of requestedClusters) {
      const server = this.#servers.get(id) ?? this.#createServerState(entry, cluster);
      this.#servers.set(id, server);
      server.poller.setVisible(this.#isVisible);
    }
  }

  /** Polls immediately, bypassing the servers' caches. */
  refresh(): void {
    for (const server of this.#servers.values()) {
      server.maxAgeSeconds = maxAgesSeconds.onRefresh;
      server.poller.refreshIfVisible();
    }
    this.update();
  }

  dispose(): void {
    for (const { poller } of this.#servers.values()) poller.dispose();
  }

  #createServerState({ connection }: ClusterEntry, cluster: string | null): ServerState {
    const read = (): Promise<FleetUpdates> => {
      const query = { maxAgeSeconds: String(server.maxAgeSeconds), ...(cluster === null ? {} : { cluster }) };
      server.maxAgeSeconds = maxAgesSeconds.onPoll;
      // A connection is replaced when its settings change.
      const current = this.#services.model.connections.find(({ id }) => id === connection.id) ?? connection;
      return asFleetConnection(current).read(routes.fleetUpdates, { query });
    };
    const server: ServerState = {
      name: connection.name,
      cluster,
      maxAgeSeconds: maxAgesSeconds.onShow,
      poller: new PagePoller({
        clock: this.#services.clock,
        read,
        intervalMs: (value) =>
          value?.clusters.some(({ isLoading }) => isLoading) ? loadingIntervalMs : intervalMs,
        onChange: this.#onChange,
      }),
    };
    return server;
  }
}
