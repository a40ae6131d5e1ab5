import type { CephPrediction } from '../../contract/model/ceph.ts';
import type { ClusterSnapshot } from '../../ha/prediction/clusterSnapshot.ts';

/** Whether Ceph loses OSDs with these nodes, but keeps serving I/O. */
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
