import type { ClusterEntry, FleetModel } from '../../domain/fleet/fleetModel.ts';
import type { IntentPort } from '../changes/intentPort.ts';
import type { IntentFinding, ReadIntent } from '../documents/readIntent.ts';
import { applyBlockerMessages } from './applyBlockerMessages.ts';
import { NotDone } from './notDone.ts';

export interface IntentTargetOptions {
  readonly model: FleetModel;
  /** Returns the server API of a connection; `null` if the connection is disabled. */
  readonly portOf: (connectionId: string) => IntentPort | null;
}

/** Resolves the cluster key of an intent document to one of the connected clusters. */
export class IntentTarget {
  readonly #options: IntentTargetOptions;
  /** The connection that the user selected when several have a cluster with this key. */
  #connectionId: string | null = null;

  constructor(options: IntentTargetOptions) {
    this.#options = options;
  }

  choose(connectionId: string): void {
    this.#connectionId = connectionId;
  }

  /** Returns the clusters of all connections that have the document's cluster key. */
  candidates(read: ReadIntent): readonly ClusterEntry[] {
    const key = read.document?.cluster ?? read.cluster;
    return this.#options.model.clusters().filter(({ record }) => record.key === key);
  }

  /** Returns the document's cluster; `null` if there is no match or the match is ambiguous. */
  entry(read: ReadIntent): ClusterEntry | null {
    const candidates = this.candidates(read);
    const chosen = candidates.find(({ connection }) => connection.id === this.#connectionId);
    return chosen ?? (candidates.length === 1 ? (candidates[0] ?? null) : null);
  }

  /** Returns the given cluster, or else the document's, with its server API. Throws if it is not connected. */
  server(read: ReadIntent, clusterId?: string): { readonly entry: ClusterEntry; readonly port: IntentPort } {
    const entry = clusterId === undefined ? this.entry(read) : this.#options.model.clusterEntry(clusterId);
    const port = entry == null ? null : this.#options.portOf(entry.connection.id);
    if (entry == null || port === null) throw new NotDone(this.unknownCluster(read).message);
    return { entry, port };
  }

  /** Returns the diagnostic for a cluster key that matches no cluster or several. */
  unknownCluster(read: ReadIntent): IntentFinding {
    const { model } = this.#options;
    const key = read.cluster ?? '';
    const known = [...new Set(model.clusters().map(({ record }) => record.key))];
    const candidates = this.candidates(read);
    const message =
      candidates.length > 1
        ? applyBlockerMessages.ambiguousCluster({ cluster: key })
        : known.length === 0
          ? applyBlockerMessages.noClusters({ cluster: key })
          : applyBlockerMessages.unknownCluster({ cluster: key, clusters: known.join(', ') });
    return {
      severity: 'warning',
      code: 'cluster_unknown',
      message,
      path: ['cluster'],
      range: read.source.valueRange(['cluster']),
      origin: 'meaning',
    };
  }
}
