import { formatDayAndTime } from '../../base/formatTime.ts';
import { joinSentences } from '../../base/text.ts';
import type { Guest } from '../../contract/model/guests/guest.ts';
import type { GuestBackups } from '../../contract/model/guests/guestFacts.ts';
import {
  isReplicaConfirmed,
  isReplicaOlderThan,
  newestUsableReplica,
} from '../../contract/model/replicationOf.ts';
import type { ReplicationJob } from '../../contract/model/storage/replicationJob.ts';
import type { ClusterEntry, FleetModel } from '../../domain/fleet/fleetModel.ts';
import { isIsolated } from '../../domain/states/nodeStates.ts';
import { nameText } from '../../domain/text/labels.ts';
import { guestPageMessages as messages } from './guestPageMessages.ts';

/** Says how to get a guest back whose node is offline, and that HA does not manage. */
export function outageAdvice(
  model: FleetModel,
  { id, record }: ClusterEntry,
  guest: Guest,
  backups: GuestBackups | null,
): string {
  const node = nameText(guest.node ?? '');
  const replica = newestUsableReplica(record, guest.vmid, (target) => !model.isOffline(id, target));
  // A restore could duplicate a guest that is still running.
  if (isIsolated(model.node(model.nodeId(id, guest.node ?? ''))))
    return messages.unmanagedNodeUnreachable({ node });
  if (model.staleReason(id) !== null)
    return joinSentences(
      messages.unmanagedNodeUnreachable({ node }),
      replica === undefined ? null : describeReplica(replica),
    );
  if (replica === undefined) return messages.unmanagedNodeOffline({ node });
  const backupMs =
    (backups?.backups?.find(({ verdict }) => verdict === 'usable')?.takenAtSeconds ?? 0) * 1000;
  if (isReplicaOlderThan(replica, backupMs))
    return joinSentences(
      messages.unmanagedWithNewerBackup({ node, time: formatDayAndTime(backupMs) }),
      describeReplica(replica),
    );
  return joinSentences(
    messages.unmanagedWithReplica({ node, target: nameText(replica.target) }),
    describeReplica(replica),
  );
}

function describeReplica(job: ReplicationJob): string {
  const target = nameText(job.target);
  return joinSentences(
    job.lastSyncMs === null
      ? messages.replicaTimeUnknown({ target })
      : messages.replicaTime({ target, time: formatDayAndTime(job.lastSyncMs) }),
    messages.replicaLimits(),
    isReplicaConfirmed(job) ? null : messages.checkReplica(),
  );
}
