import type { ClusterEntry, FleetModel } from '../../domain/fleet/fleetModel.ts';
import { nameText } from '../../domain/text/labels.ts';
import { readOnlyMessages } from '../changes/changeTextMessages.ts';
import type { IntentApi } from '../changes/intentApi.ts';
import type { IntentDiagnostic, ParsedIntent } from '../documents/parseIntent.ts';
import { applyBlockerMessages } from './applyBlockerMessages.ts';
import { PlanError } from './planError.ts';

/** Determines the cluster and server that an intent document applies to. */

export interface IntentTargetOptions {
  readonly model: FleetModel;
  /** Returns the server API of a connection; `null` if the connection is disabled. */
  readonly getIntentApi: (connectionId: string) => IntentApi | null;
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
  candidates(parsed: ParsedIntent): readonly ClusterEntry[] {
    const key = parsed.document?.cluster ?? parsed.cluster;
    return this.#options.model.clusters().filter(({ record }) => record.key === key);
  }

  /** Returns the document's cluster; `null` if there is no match or the match is ambiguous. */
  entry(parsed: ParsedIntent): ClusterEntry | null {
    const candidates = this.candidates(parsed);
    const selected = candidates.find(({ connection }) => connection.id === this.#connectionId);
    return selected ?? (candidates.length === 1 ? (candidates[0] ?? null) : null);
  }

  /** Returns the given cluster, or else the document's, with its server API. Throws if it cannot be planned for. */
  resolveServer(
    parsed: ParsedIntent,
    clusterId?: string,
  ): { readonly entry: ClusterEntry; readonly api: IntentApi } {
    const entry = clusterId === undefined ? this.entry(parsed) : this.#options.model.clusterEntry(clusterId);
    const api = entry == null ? null : this.#options.getIntentApi(entry.connection.id);
    if (entry == null || api === null) throw new PlanError(this.unknownClusterDiagnostic(parsed).message);
    // proxbox-api has routes with the same paths, but with a different format.
    if (entry.connection.connection.capabilities?.fleet === false)
      throw new PlanError(readOnlyMessages.serverIsReadOnly({ connection: nameText(entry.connection.name) }));
    return { entry, api };
  }

  /** Returns the diagnostic for a cluster key that matches no cluster or several. */
  unknownClusterDiagnostic(parsed: ParsedIntent): IntentDiagnostic {
    const { model } = this.#options;
    const key = parsed.cluster ?? '';
    const clusterKeys = [...new Set(model.clusters().map(({ record }) => record.key))];
    const candidates = this.candidates(parsed);
    const message =
      candidates.length > 1
        ? applyBlockerMessages.ambiguousCluster({ cluster: key })
        : clusterKeys.length === 0
          ? applyBlockerMessages.noClusters({ cluster: key })
          : applyBlockerMessages.unknownCluster({ cluster: key, clusters: clusterKeys.join(', ') });
    return {
      severity: 'warning',
      code: 'cluster_unknown',
      message,
      path: ['cluster'],
      range: parsed.source.valueRange(['cluster']),
      origin: 'semantic',
    };
  }
}
