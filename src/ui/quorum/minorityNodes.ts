import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { Tally } from '../../domain/model/judgement.ts';

/**
 * The nodes of a cluster that answers without quorum, counted as the answering one sees them now: unlike its other rows they are no
 * memories. `null` for any other cluster.
 */
export function minorityNodes(model: FleetModel, clusterId: string): Tally | null {
  if (model.lastKnown(clusterId) !== 'noQuorum') return null;
  if (model.cluster(clusterId)?.sections.status.state !== 'read') return null;
  const tally = new Tally();
  for (const id of model.index(clusterId).ids.node) {
    const [state, online] = [model.state(id), model.node(id)?.online];
    if (state === undefined) continue;
    tally.add({
      state,
      bucket: online === true ? null : online === false ? state.label : 'unknown',
      timed: false,
    });
  }
  return tally;
}
