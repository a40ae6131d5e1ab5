import type { Cluster } from '../../contract/model/cluster.ts';
import {
  type ClusterMarks,
  haveSameGuests,
  looksLikeOne,
  marksOf,
} from '../../contract/model/clusterMarks.ts';
import type { FleetRecords } from '../../contract/model/fleet.ts';

/** Detects configured clusters that are the same Proxmox cluster. */

/** A configured cluster with its identifying data. */
export interface MarkedCluster {
  readonly key: string;
  /** Its addresses, except those that lead to another cluster. */
  readonly urls: readonly string[];
  readonly marks: ClusterMarks;
}

/** Returns the identifying data of a cluster, or `null` if its records may belong to another cluster. */
export function markedCluster(records: FleetRecords): MarkedCluster | null {
  const [cluster] = records.clusters;
  if (cluster === undefined || isMisrouted(cluster)) return null;
  return {
    key: cluster.key,
    urls: cluster.endpoints
      .filter(({ error }) => error?.code !== 'unexpectedShape')
      .map(({ url }) => url.toLowerCase()),
    marks: marksOf(cluster, records.nodes, records.guests),
  };
}

/** Returns a string that changes whenever a cluster must be checked for duplicates again. */
export function comparisonKey(records: FleetRecords): string {
  const [cluster] = records.clusters;
  const urls = cluster?.endpoints.map(({ url, error }) => [url, error?.code === 'unexpectedShape']);
  // Proxmox returns nodes in varying order.
  const nodes = records.nodes.map(({ name, sslFingerprint }) => `${name} ${sslFingerprint}`).sort();
  const isSure = cluster !== undefined && !isMisrouted(cluster);
  return JSON.stringify([isSure, cluster?.authority, urls, nodes, records.guests.length > 0]);
}

/** Whether the cluster's addresses may lead to another cluster. */
function isMisrouted({ freshness }: Cluster): boolean {
  return freshness.error?.code === 'unexpectedShape';
}

/**
 * Maps the key of each duplicate to the key of the original, which is the first in the configuration. Only clusters
 * that share an address, a CA or a certificate are compared.
 */
export function findDuplicates(clusters: readonly MarkedCluster[]): ReadonlyMap<string, string> {
  const byEvidence = new Map<string, MarkedCluster[]>();
  const duplicates = new Map<string, string>();
  for (const cluster of clusters) {
    const evidence = evidenceOf(cluster);
    const original = evidence
      .flatMap((each) => byEvidence.get(each) ?? [])
      .find((other) => isSame(cluster, other));
    if (original !== undefined) duplicates.set(cluster.key, duplicates.get(original.key) ?? original.key);
    for (const each of evidence) byEvidence.set(each, [...(byEvidence.get(each) ?? []), cluster]);
  }
  return duplicates;
}

function evidenceOf({ urls, marks: { authority, nodes } }: MarkedCluster): string[] {
  return [
    ...urls,
    ...(authority === null ? [] : [`authority ${authority}`]),
    ...[...nodes].flatMap(([name, print]) => (print === null ? [] : [`node ${print} ${name}`])),
  ];
}

function isSame(one: MarkedCluster, other: MarkedCluster): boolean {
  return one.urls.some((url) => other.urls.includes(url))
    ? haveSameGuests(one.marks.guests, other.marks.guests)
    : looksLikeOne(one.marks, other.marks);
}
