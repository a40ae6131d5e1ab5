import { looksLikeOne, clusterFingerprint } from '../../contract/model/clusterMarks.ts';
import type { FleetModel } from '../fleet/fleetModel.ts';

/**
 * Whether two connections report the same cluster, so that its events are reported only once. It compares
 * certificates and guests, because sites cloned from one image share names and addresses.
 */
export function isSameCluster(model: FleetModel, oneId: string, otherId: string): boolean {
  if (oneId === otherId) return true;
  const fingerprints = [oneId, otherId].flatMap((id) => {
    const cluster = model.cluster(id);
    if (cluster === undefined) return [];
    const { node, guest } = model.index(id).ids;
    return clusterFingerprint(
      cluster,
      [...node].flatMap((each) => model.node(each) ?? []),
      [...guest].flatMap((each) => model.guest(each) ?? []),
    );
  });
  const [one, other] = fingerprints;
  return one !== undefined && other !== undefined && looksLikeOne(one, other);
}
