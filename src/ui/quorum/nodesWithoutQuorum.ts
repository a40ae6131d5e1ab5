import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { Tally } from '../../domain/model/health.ts';
import { labelAfterCount } from '../../domain/states/labelAfterCount.ts';
import { rollUpMessages } from '../../domain/states/rollUpMessages.ts';

/** Counts the nodes by state in a cluster that has lost quorum. */

/**
 * Counts the nodes of a cluster without quorum by the state that the responding node reports. These states stay current
 * without quorum, unlike the cluster's other data. Returns `null` for any other cluster.
 */
export function countNodesWithoutQuorum(model: FleetModel, clusterId: string): Tally | null {
  if (model.staleReason(clusterId) !== 'noQuorum') return null;
  if (model.cluster(clusterId)?.sections.status.state !== 'read') return null;
  const tally = new Tally();
  for (const id of model.index(clusterId).ids.node) {
    const state = model.state(id);
    const online = model.node(id)?.online;
    if (state === undefined) continue;
    tally.add({
      state,
      category: online === true ? null : online === false ? labelAfterCount(state) : rollUpMessages.unknown(),
      isTimeDependent: false,
    });
  }
  return tally;
}
