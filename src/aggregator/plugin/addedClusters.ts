import { pluginProxmoxEndpointSchema } from '../../contract/plugin/pluginEndpoints.ts';
import type { ClusterSet } from '../config/clusterSet.ts';
import type { ResolvedCluster } from '../config/config.ts';
import type { CredentialVault } from '../identity/credentialVault.ts';
import type { PluginRecord } from '../store/records/pluginRecord.ts';
import { hostOf, originOf } from './endpointAddress.ts';
import { credentialOf, type EndpointSecrets } from './pveCredential.ts';

/** Manages the clusters that are polled only because the NetBox plugin registered them. */

export interface AddedClustersOptions {
  readonly clusters: ClusterSet;
  readonly vault: CredentialVault | null;
  /** Receives each credential that comes into use, so that it can be redacted from logs. */
  readonly onSecret: (secret: string) => void;
}

/**
 * The clusters that are polled only because the plugin registered them. The set is reconciled with the store, which
 * another process may change.
 */
export class AddedClusters {
  readonly #options: AddedClustersOptions;
  /** The registration state that each cluster was opened with. */
  readonly #stateByCluster = new Map<string, string>();
  /** Key of a cluster that is being probed before its record is saved. */
  probingKey: string | null = null;

  constructor(options: AddedClustersOptions) {
    this.#options = options;
  }

  /** Opens the registered clusters and closes the others. */
  reconcile(records: readonly PluginRecord[]): void {
    const { clusters } = this.#options;
    const desired = records.filter(
      (record) =>
        isActiveAddedCluster(record) &&
        resolveClusterKey(record, clusters) === record.cluster &&
        !clusters.configuredKeys.has(record.cluster ?? ''),
    );
    for (const key of this.#stateByCluster.keys())
      if (key !== this.probingKey && !desired.some(({ cluster }) => cluster === key)) this.close(key);
    for (const record of desired) this.open(record);
  }

  /** Opens a record's cluster, or reopens it if the record has changed. */
  open(record: PluginRecord): void {
    const { clusters, vault, onSecret } = this.#options;
    const key = record.cluster ?? '';
    const state = JSON.stringify([record.sealed, record.fields]);
    if (this.#stateByCluster.get(key) === state) return;
    this.close(key);
    const secrets = decryptSecrets(record, vault);
    for (const secret of [secrets?.password, secrets?.token_value]) if (secret) onSecret(secret);
    clusters.add(toCluster(record, secrets));
    this.#stateByCluster.set(key, state);
  }

  close(key: string): void {
    if (this.#stateByCluster.delete(key)) this.#options.clusters.remove(key);
  }
}

/** Returns a record's credentials, or `null` if it has none or they were encrypted with another key. */
export function decryptSecrets(record: PluginRecord, vault: CredentialVault | null): EndpointSecrets | null {
  const text =
    record.sealed === null ? null : (vault?.open(record.sealed, getCredentialScope(record.fields)) ?? null);
  return text === null ? null : (JSON.parse(text) as EndpointSecrets);
}

/** Returns the user and address that credentials are bound to, so that they are never sent to another server. */
export function getCredentialScope(fields: PluginRecord['fields']): string {
  const { port, username, ...address } = pluginProxmoxEndpointSchema.parse(fields);
  return `${username} ${hostOf({ ...address, port })}:${port}`;
}

/**
 * Returns the key of a record's cluster, or `null` if it cannot be determined. The configuration may since have added
 * the same cluster under any name, or a different cluster under this name.
 */
export function resolveClusterKey(
  { cluster, isAdded, fields }: PluginRecord,
  clusters: ClusterSet,
): string | null {
  if (!isAdded) return cluster;
  const address = pluginProxmoxEndpointSchema.parse(fields);
  const configured = clusters.findConfiguredCluster(hostOf(address), address.port);
  return configured ?? (cluster !== null && clusters.configuredKeys.has(cluster) ? null : cluster);
}

/** Whether a record's cluster is polled only because of that record. */
export function isActiveAddedCluster({ isAdded, fields }: PluginRecord): boolean {
  return isAdded && fields.enabled !== false;
}

/** Converts the record of an added cluster to a cluster configuration. */
export function toCluster(
  { cluster, fields }: PluginRecord,
  secrets: EndpointSecrets | null,
): ResolvedCluster {
  const endpoint = pluginProxmoxEndpointSchema.parse(fields);
  return {
    name: cluster ?? endpoint.name,
    endpoints: [
      {
        url: originOf('https', hostOf(endpoint) ?? '', endpoint.port),
        credential: (secrets === null ? null : credentialOf(endpoint.username, secrets)) ?? {
          kind: 'missing',
        },
        verifyTls: endpoint.verify_ssl !== false,
        fingerprint: null,
        caFile: null,
        clusterCa: null,
      },
    ],
  };
}
