import type { CephPrediction } from '../../contract/model/storage/ceph.ts';
import type { ClusterSnapshot } from '../../ha/prediction/clusterSnapshot.ts';

/** Returns whether Ceph would lose OSDs but keep serving I/O if the given nodes went offline. */
export function degradesCeph(
  { cluster }: ClusterSnapshot,
  prediction: CephPrediction | null,
  nodes: readonly string[],
): boolean {
  return (
    prediction?.io === 'continues' &&
    cluster.ceph?.osds?.some(({ node }) => node !== null && nodes.includes(node)) === true
  );
}
