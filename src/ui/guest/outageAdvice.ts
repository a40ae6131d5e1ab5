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
import { disksOnlyInReplica } from '../../domain/backups/backupDisks.ts';
import type { ClusterEntry, FleetModel } from '../../domain/fleet/fleetModel.ts';
import { isIsolated } from '../../domain/states/nodeStates.ts';
import { nameText } from '../../domain/text/labels.ts';
import { listText } from '../table/tableCells.ts';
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
  if (replica === undefined)
    return joinSentences(messages.unmanagedNodeOffline({ node }), messages.restorePrecautions({ node }));
  return joinSentences(chooseSource(node, replica, backups), describeReplica(replica));
}

/** Advises the replica, or names both sources if a backup is newer than the last known sync. */
function chooseSource(node: string, replica: ReplicationJob, backups: GuestBackups | null): string {
  const target = nameText(replica.target);
  const syncMs = replica.lastSyncMs ?? Number.POSITIVE_INFINITY;
  const newer = backups?.backups?.filter(({ takenAtSeconds }) => (takenAtSeconds ?? 0) * 1000 > syncMs);
  const usable = newer?.find(({ verdict }) => verdict === 'usable');
  // A backup cannot be compared with a configuration that was not read before the node failed.
  const backup = usable ?? newer?.find(({ verdict }) => verdict === 'unknown');
  if (backup === undefined) return messages.unmanagedWithReplica({ node, target });
  const backupMs = (backup.takenAtSeconds ?? 0) * 1000;
  const time = formatDayAndTime(backupMs);
  const lacking = backups?.coverage ? disksOnlyInReplica(backups.coverage, backup.storage, replica) : [];
  return joinSentences(
    messages.unmanagedWithBothSources({ node, target, time }),
    usable ? null : messages.newerBackupUnchecked(),
    lacking.length === 0 ? null : messages.backupLacksDisks({ disks: listText(lacking) }),
    isReplicaOlderThan(replica, backupMs) ? null : messages.mayHaveSyncedLater({ target }),
    messages.restorePrecautions({ node }),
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
