import { alarmKind } from '../alarms/alarmKinds.ts';
import type { FleetModel } from '../fleet/fleetModel.ts';
import { downGuests } from './downGuests.ts';
import { hasLostQuorum, outagesWithoutQuorum } from './quorumLoss.ts';

/** The guests of a whole cluster that should be running, and are not known to be. */
export interface GuestOutage {
  readonly down: number;
  /** The guests whose node has not reported their status. */
  readonly mayBeDown: number;
  /** False if the guest list is stale, so that any number of other guests may be down. */
  readonly isComplete: boolean;
}

/** Counts the guests of a cluster that are down or may be, whichever alarms name them. */
export function countGuestOutage(model: FleetModel, clusterId: string): GuestOutage {
  const down = downGuests(model, clusterId);
  const isCurrent = model.staleReason(clusterId) === null;
  const sections = model.cluster(clusterId)?.sections;
  const uncertain = new Set(outagesWithoutQuorum(model, clusterId).keys());
  for (const { kind, guests } of isCurrent ? model.alarms.forCluster(clusterId) : [])
    if (alarmKind(kind).hasGuestsDown === true)
      for (const { id, isStatusUnknown } of guests) if (isStatusUnknown) uncertain.add(id);
  return {
    down: down.size,
    mayBeDown: [...uncertain].filter((id) => !down.has(id)).length,
    isComplete:
      (isCurrent || (hasLostQuorum(model, clusterId) && sections?.status.state !== 'failed')) &&
      sections?.resources.state !== 'failed',
  };
}
