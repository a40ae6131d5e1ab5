import { clusterFingerprint, fingerprintsMatch } from '../../contract/model/clusterFingerprint.ts';
import type { FleetModel } from '../fleet/fleetModel.ts';

/**
 * Whether two connections report the same cluster, so that its events are reported only once. It compares
 * certificates and guests, because sites cloned from one image share names and addresses.
 */
export function isSameCluster(model: FleetModel, firstId: string, secondId: string): boolean {
  if (firstId === secondId) return true;
  const fingerprints = [firstId, secondId].flatMap((id) => {
    const cluster = model.cluster(id);
    if (cluster === undefined) return [];
    const { node, guest } = model.index(id).ids;
    return clusterFingerprint(
      cluster,
      [...node].flatMap((memberId) => model.node(memberId) ?? []),
      [...guest].flatMap((memberId) => model.guest(memberId) ?? []),
    );
  });
  const [first, second] = fingerprints;
  return first !== undefined && second !== undefined && fingerprintsMatch(first, second);
}
