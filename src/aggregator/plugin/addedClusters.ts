import { pluginProxmoxSchema } from '../../contract/plugin/pluginEndpoints.ts';
import type { ClusterSet } from '../clusterSet.ts';
import type { ResolvedCluster } from '../config.ts';
import type { PluginRecord } from '../store/pluginRecord.ts';
import type { CredentialVault } from './credentialVault.ts';
import { hostOf, originOf } from './pushedPlace.ts';
import { credentialOf, type PushedSecrets } from './pveCredential.ts';

export interface AddedClustersOptions {
  readonly clusters: ClusterSet;
  readonly vault: CredentialVault | null;
  /** Called with every credential that comes into use, so that it is removed from what is written down. */
  readonly onSecret: (secret: string) => void;
}

/** Clusters that are read for a registration alone, as the records say: another process may have changed them. */
export class AddedClusters {
  readonly #options: AddedClustersOptions;
  /** What each was opened with. */
  readonly #opened = new Map<string, string>();
  /** Key of a cluster that is looked at before its record is written. */
  trial: string | null = null;

  constructor(options: AddedClustersOptions) {
    this.#options = options;
  }

  /** Reads what is registered, and nothing else from now on. */
  follow(records: readonly PluginRecord[]): void {
    const { clusters } = this.#options;
    const wanted = records.filter(
      (record) =>
        isRead(record) &&
        clusterOf(record, clusters) === record.cluster &&
        !clusters.configured.has(record.cluster ?? ''),
    );
    for (const key of this.#opened.keys())
      if (key !== this.trial && !wanted.some(({ cluster }) => cluster === key)) this.close(key);
    for (const record of wanted) this.open(record);
  }

  /** Reads the cluster of a record, anew where the record has changed. */
  open(record: PluginRecord): void {
    const { clusters, vault, onSecret } = this.#options;
    const key = record.cluster ?? '';
    const state = JSON.stringify([record.sealed, record.fields]);
    if (this.#opened.get(key) === state) return;
    this.close(key);
    const secrets = secretsOf(record, vault);
    for (const secret of [secrets?.password, secrets?.token_value]) if (secret) onSecret(secret);
    clusters.add(toCluster(record, secrets));
    this.#opened.set(key, state);
  }

  close(key: string): void {
    if (this.#opened.delete(key)) this.#options.clusters.remove(key);
  }
}

/** The login of a record; `null` when there is none, or it was encrypted with another key. */
export function secretsOf(record: PluginRecord, vault: CredentialVault | null): PushedSecrets | null {
  const text = record.sealed === null ? null : (vault?.open(record.sealed, placeOf(record.fields)) ?? null);
  return text === null ? null : (JSON.parse(text) as PushedSecrets);
}

/** Whose credentials they are: those for one server are never sent to another. */
export function placeOf(fields: PluginRecord['fields']): string {
  const { port, username, ...place } = pluginProxmoxSchema.parse(fields);
  return `${username} ${hostOf({ ...place, port })}:${port}`;
}

/**
 * Key of the cluster that a record leads to; `null` while nobody can tell. The configuration may have got it since, under whatever
 * name, or another one of that name.
 */
export function clusterOf({ cluster, isAdded, fields }: PluginRecord, clusters: ClusterSet): string | null {
  if (!isAdded) return cluster;
  const place = pluginProxmoxSchema.parse(fields);
  const configured = clusters.configuredAt(hostOf(place), place.port);
  return configured ?? (cluster !== null && clusters.configured.has(cluster) ? null : cluster);
}

/** Whether the cluster of a record is read for it alone. */
export function isRead({ isAdded, fields }: PluginRecord): boolean {
  return isAdded && fields.enabled !== false;
}

/** The cluster of such a record, as a configuration would have it. */
export function toCluster({ cluster, fields }: PluginRecord, secrets: PushedSecrets | null): ResolvedCluster {
  const endpoint = pluginProxmoxSchema.parse(fields);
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
