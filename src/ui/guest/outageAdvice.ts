import { formatDayAndTime } from '../../base/formatTime.ts';
import { joinSentences } from '../../base/text.ts';
import { isReplicaConfirmed } from '../../contract/model/replicationOf.ts';
import type { ReplicationJob } from '../../contract/model/storage/replicationJob.ts';
import type {
  LocalDisks,
  NodeDependencies,
  Recovery,
  RecoveryBackup,
  ReplicaRecovery,
} from '../../domain/effective/chooseRecovery.ts';
import { nameText } from '../../domain/text/labels.ts';
import { listText } from '../table/tableCells.ts';
import { guestPageMessages as messages } from './guestPageMessages.ts';

/** Says how to get a guest back whose node is offline, and that HA will not restart. */
export function outageAdvice(recovery: Recovery, nodeName: string): string {
  const node = nameText(nodeName);
  switch (recovery.kind) {
    case 'wait':
      return joinSentences(
        messages.unmanagedNodeUnreachable({ node }),
        forceQuorumAdvice(recovery, nodeName),
        recovery.replica && describeReplica(recovery.replica),
      );
    case 'sharedDisks':
      return joinSentences(
        recovery.uncheckedKeys.length === 0 && !recovery.needsEfiDisk
          ? messages.unmanagedWithSharedDisks({ node })
          : messages.unmanagedWithSharedDataDisks({ node }),
        describeDependencies(recovery, node),
      );
    case 'replica':
      return replicaAdvice(recovery, node);
    case 'backup':
      return joinSentences(
        messages.unmanagedWithLocalDisks({ node }),
        recovery.backup && describeBackup(recovery.backup),
        recovery.lackingDisks.length === 0
          ? null
          : messages.backupLacksLocalData({ node, disks: listText(recovery.lackingDisks) }),
        messages.restorePrecautions({ node }),
        describeSharedDisks(recovery, node),
      );
    case 'noCopy':
      return joinSentences(
        messages.unmanagedWithoutCopy({ node }),
        recovery.hasAllBackups ? null : messages.backupsIncomplete(),
        describeSharedDisks(recovery, node),
      );
    case 'unknownDisks':
      return joinSentences(messages.unmanagedNodeOffline({ node }), messages.restorePrecautions({ node }));
  }
}

/** Says how to regain quorum without the offline node; `null` unless one of two votes is left. */
export function forceQuorumAdvice(recovery: Recovery, nodeName: string): string | null {
  return recovery.kind === 'wait' && recovery.survivor !== null
    ? messages.forceQuorum({ node: nameText(nodeName), survivor: nameText(recovery.survivor) })
    : null;
}

function describeDependencies({ uncheckedKeys, needsEfiDisk }: NodeDependencies, node: string): string {
  return joinSentences(
    needsEfiDisk ? messages.replaceEfiDisk({ node }) : null,
    uncheckedKeys.length === 0
      ? null
      : messages.checkDependencies({ node, count: uncheckedKeys.length, keys: listText(uncheckedKeys) }),
  );
}

function describeSharedDisks(
  { localDisks, sharedDisks, mayRunWithoutLocal }: LocalDisks,
  node: string,
): string {
  return joinSentences(
    sharedDisks.length === 0
      ? null
      : messages.sharedDisksSurvived({ count: sharedDisks.length, disks: listText(sharedDisks) }),
    mayRunWithoutLocal
      ? messages.runWithoutLocalDisks({ node, count: localDisks.length, disks: listText(localDisks) })
      : null,
  );
}

function replicaAdvice(recovery: ReplicaRecovery, node: string): string {
  const { replica, excludedDisks, newerBackup, olderBackup } = recovery;
  const target = nameText(replica.target);
  return joinSentences(
    newerBackup === null
      ? messages.unmanagedWithReplica({ node, target })
      : joinSentences(
          messages.unmanagedWithBothSources({ node, target, time: formatDayAndTime(newerBackup.timeMs) }),
          newerBackup.isChecked ? null : messages.backupUnchecked(),
          newerBackup.lackingDisks.length === 0
            ? null
            : messages.backupLacksDisks({ disks: listText(newerBackup.lackingDisks) }),
          newerBackup.mayHaveSyncedLater ? messages.mayHaveSyncedLater({ target }) : null,
        ),
    describeReplica(replica),
    excludedDisks.length === 0
      ? null
      : messages.replicaLacksDisks({ count: excludedDisks.length, disks: listText(excludedDisks) }),
    describeDependencies(recovery, node),
    replica.isEnabled ? messages.keepNewerData({ node, job: nameText(replica.jobId) }) : null,
    olderBackup && describeBackup(olderBackup),
    (newerBackup ?? olderBackup) && messages.restorePrecautions({ node }),
  );
}

function describeBackup({ storage, timeMs, isChecked }: RecoveryBackup): string {
  return joinSentences(
    messages.backupTime({ storage: nameText(storage), time: formatDayAndTime(timeMs) }),
    isChecked ? null : messages.backupUnchecked(),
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
