import type { Alarm, AlarmGuest } from '../alarms/alarm.ts';
import { alarmKind } from '../alarms/alarmKinds.ts';
import { vmidOf } from '../alarms/guestNames.ts';
import type { FleetModel } from '../fleet/fleetModel.ts';
import { isNotReporting } from '../states/nodeStates.ts';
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
  for (const alarm of isCurrent ? model.alarms.forCluster(clusterId) : [])
    for (const { id } of guestsWithUnknownStatus(model, alarm)) uncertain.add(id);
  return {
    down: down.size,
    mayBeDown: [...uncertain].filter((id) => !down.has(id)).length,
    isComplete:
      (isCurrent || (hasLostQuorum(model, clusterId) && sections?.status.state !== 'failed')) &&
      sections?.resources.state !== 'failed',
  };
}

function guestsWithUnknownStatus(model: FleetModel, { kind, recordId, guests }: Alarm): AlarmGuest[] {
  if (alarmKind(kind).hasGuestsDown === true) return guests.filter(({ isStatusUnknown }) => isStatusUnknown);
  const node = kind === 'nodeUnresponsive' ? model.node(recordId) : undefined;
  if (!isNotReporting(node)) return [];
  // Without statistics, a crash raises no alarm of its own.
  const running = new Set(node?.ownReport?.runningVmids);
  return guests.filter(({ id }) => !running.has(vmidOf(id)));
}
