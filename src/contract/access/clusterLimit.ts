/** Limits an API key to named clusters. */

/** Anything that can be limited to clusters. */
export interface ClusterLimit {
  /** The names of the accessible clusters. `null` allows all clusters, including future ones. */
  readonly clusters: readonly string[] | null;
}

/** The limit that allows all clusters. */
export const allClusters: ClusterLimit = { clusters: null };

/** The `reason` of the 403 that a limited key gets for a request that affects all clusters. */
export const limitedKeyReason = 'key_limited_to_clusters';

/** Whether a key may access a cluster. Data that belongs to no cluster (`null`) is only for unlimited keys. */
export function canAccessCluster({ clusters }: ClusterLimit, cluster: string | null): boolean {
  return clusters === null || (cluster !== null && clusters.includes(cluster));
}
