import type { WhatIf } from '../../contract/model/whatIf.ts';
import {
  type ClusterSnapshot,
  offlineNodeNames,
  shuttingDownNodeNames,
} from '../../ha/prediction/clusterSnapshot.ts';
import { outageRiskMessages } from '../../ha/prediction/readinessMessages.ts';
import { whatIf } from '../../ha/prediction/whatIf.ts';
import { guestsDownByCluster } from '../alarms/alarmOrder.ts';
import type { FleetModel } from '../fleet/fleetModel.ts';

/** Predicts a node failure for What If, including the nodes and guests that are already down. */

/** Returns the VMIDs of the guests that a cluster's alarms report as down. */
export function downVmids(model: FleetModel, clusterId: string): ReadonlySet<number> {
  const ids = guestsDownByCluster(model.alarms.forCluster(clusterId)).get(clusterId) ?? [];
  return new Set([...ids].flatMap((id) => model.guest(id)?.vmid ?? []));
}

/**
 * Predicts the state of a cluster after nodes fail, including the nodes and guests that are already down. Every page
 * and route that answers "what if" uses this function, so their counts agree.
 *
 * @param down the result of {@link downVmids}. Proxmox does not report whether a guest on an offline node was running.
 */
export function predictFailure(
  snapshot: ClusterSnapshot,
  failedNodes: readonly string[],
  down: ReadonlySet<number>,
): WhatIf {
  const offline = offlineNodeNames(snapshot);
  const guests = snapshot.guests.map((guest) =>
    down.has(guest.vmid) && offline.includes(guest.node ?? '') ? { ...guest, status: 'running' } : guest,
  );
  const shuttingDown = shuttingDownNodeNames(snapshot).filter((node) => !failedNodes.includes(node));
  const prediction = whatIf({ ...snapshot, guests }, [...failedNodes, ...offline, ...shuttingDown]);
  return {
    ...prediction,
    failedNodes: [...new Set(failedNodes)],
    isExact: prediction.isExact && shuttingDown.length === 0,
    missingInputs: [
      ...shuttingDown.map((node) => outageRiskMessages.countedAsFailed({ node })),
      ...prediction.missingInputs,
    ],
  };
}
