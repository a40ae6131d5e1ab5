import type { Cluster } from '../../../contract/model/cluster.ts';
import {
  type ClusterFingerprint,
  clusterFingerprint,
  fingerprintsMatch,
  mostGuestsMatch,
} from '../../../contract/model/clusterFingerprint.ts';
import type { FleetRecords } from '../../../contract/model/fleet.ts';

/** Detects configured clusters that are the same Proxmox cluster. */

/** A configured cluster with its identifying data. */
export interface FingerprintedCluster {
  readonly key: string;
  /** Its addresses, except those that lead to another cluster. */
  readonly urls: readonly string[];
  readonly fingerprint: ClusterFingerprint;
}

/** Returns the identifying data of a cluster, or `null` if its records may belong to another cluster. */
export function fingerprintCluster(records: FleetRecords): FingerprintedCluster | null {
  const [cluster] = records.clusters;
  if (cluster === undefined || isMisrouted(cluster)) return null;
  return {
    key: cluster.key,
    urls: cluster.endpoints
      .filter(({ error }) => error?.code !== 'unexpectedShape')
      .map(({ url }) => url.toLowerCase()),
    fingerprint: clusterFingerprint(cluster, records.nodes, records.guests),
  };
}

/** Returns a string that changes whenever a cluster must be checked for duplicates again. */
export function duplicateCheckKey(records: FleetRecords): string {
  const [cluster] = records.clusters;
  const urls = cluster?.endpoints.map(({ url, error }) => [url, error?.code === 'unexpectedShape']);
  // Proxmox returns nodes in varying order.
  const nodes = records.nodes.map(({ name, sslFingerprint }) => `${name} ${sslFingerprint}`).sort();
  const isReliable = cluster !== undefined && !isMisrouted(cluster);
  return JSON.stringify([
    isReliable,
    cluster?.caFingerprint,
    cluster?.installationId,
    urls,
    nodes,
    records.guests.length > 0,
  ]);
}

/** Whether the cluster's addresses may lead to another cluster. */
function isMisrouted({ freshness }: Cluster): boolean {
  return freshness.error?.code === 'unexpectedShape';
}

/**
 * Maps the key of each duplicate to the key of the original, which is the first in the configuration. Only clusters
 * that share an address, a CA or a certificate are compared.
 */
export function findDuplicates(clusters: readonly FingerprintedCluster[]): ReadonlyMap<string, string> {
  const byIdentifier = new Map<string, FingerprintedCluster[]>();
  const duplicates = new Map<string, string>();
  for (const cluster of clusters) {
    const identifiers = clusterIdentifiers(cluster);
    const original = identifiers
      .flatMap((item) => byIdentifier.get(item) ?? [])
      .find((other) => isSameCluster(cluster, other));
    if (original !== undefined) duplicates.set(cluster.key, duplicates.get(original.key) ?? original.key);
    for (const item of identifiers) byIdentifier.set(item, [...(byIdentifier.get(item) ?? []), cluster]);
  }
  return duplicates;
}

function clusterIdentifiers({
  urls,
  fingerprint: { caFingerprint, installationId, nodes },
}: FingerprintedCluster): string[] {
  return [
    ...urls,
    ...(installationId === undefined ? [] : [`id ${installationId}`]),
    ...(caFingerprint === null ? [] : [`ca ${caFingerprint}`]),
    ...[...nodes].flatMap(([name, certificate]) =>
      certificate === null ? [] : [`node ${certificate} ${name}`],
    ),
  ];
}

function isSameCluster(first: FingerprintedCluster, other: FingerprintedCluster): boolean {
  return first.urls.some((url) => other.urls.includes(url))
    ? mostGuestsMatch(first.fingerprint.guests, other.fingerprint.guests)
    : fingerprintsMatch(first.fingerprint, other.fingerprint);
}
