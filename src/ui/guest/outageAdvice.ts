import { formatTime } from '../../base/formatTime.ts';
import type { Guest } from '../../contract/model/guests/guest.ts';
import { newestUsableReplica } from '../../contract/model/replicationOf.ts';
import type { ClusterEntry, FleetModel } from '../../domain/fleet/fleetModel.ts';
import { isIsolated } from '../../domain/states/nodeStates.ts';
import { nameText } from '../../domain/text/labels.ts';
import { guestPageMessages as messages } from './guestPageMessages.ts';

/** Says how to get a guest back whose node is offline, and that HA does not manage. */
export function outageAdvice(model: FleetModel, { id, record }: ClusterEntry, guest: Guest): string {
  const node = nameText(guest.node ?? '');
  // A restore could duplicate a guest that is still running.
  if (model.staleReason(id) !== null || isIsolated(model.node(model.nodeId(id, guest.node ?? ''))))
    return messages.unmanagedNodeUnreachable({ node });
  const replica = newestUsableReplica(record, guest.vmid, (target) => !model.isOffline(id, target));
  return replica?.lastSyncMs == null
    ? messages.unmanagedNodeOffline({ node })
    : messages.unmanagedWithReplica({
        node,
        target: nameText(replica.target),
        time: formatTime(replica.lastSyncMs),
      });
}
