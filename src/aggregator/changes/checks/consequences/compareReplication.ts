import { type GuestDisk, holdsGuestData, parseDisks } from '../../../../base/guestDisk.ts';
import { guestLabel } from '../../../../contract/guestName.ts';
import type { Replica } from '../../../../contract/model/storage/replication.ts';
import { replicableTypes } from '../../../../ha/localResources/checkReplicas.ts';
import type { StorageFacts } from '../../facts/cluster/clusterFacts.ts';
import { type CheckResult, note, warning } from '../findings/checkResult.ts';
import { consequenceMessages as messages } from './consequenceMessages.ts';
import { isMoving } from './guestRecords.ts';
import type { GuestTransition } from './guestTransitions.ts';
import { type ClusterEffect, toConsequence } from './proposal.ts';

/** Finds the effects of migrations and of changed disks on replication jobs. */
export function compareReplication(
  transitions: readonly GuestTransition[],
  storages: readonly StorageFacts[],
): ClusterEffect[] {
  return transitions.flatMap((guest) =>
    findingsOf(guest, storages).map((finding) => toConsequence('replication', guest.vmid, finding)),
  );
}

function findingsOf(transition: GuestTransition, storages: readonly StorageFacts[]): CheckResult[] {
  const { node, replicas } = transition.after;
  if (replicas?.length === 0) return [];
  const guest = guestLabel(transition);
  // A job skips the disks on shared storage.
  const disks = changedDisks(transition).filter(
    (disk) => !storages.some(({ storage, shared }) => storage === disk.storage && shared),
  );
  if (replicas === null) {
    const report = disks.length > 0 ? warning : note;
    return disks.length > 0 || isMoving(transition)
      ? [report('replication_unknown', messages.replicationUnknown.finding({ guest }))]
      : [];
  }
  return replicas
    .filter(({ isEnabled }) => isEnabled)
    .flatMap((job) => [
      ...(isMoving(transition)
        ? [
            note(
              'replication_changed',
              messages.replicationMoves.finding({ guest, job: job.jobId, node, target: job.target }),
            ),
          ]
        : []),
      ...disks.map((disk) => diskFinding(guest, disk, job, storages)),
    ]);
}

function changedDisks({ before, after }: GuestTransition): GuestDisk[] {
  const previous = new Map(parseDisks(before?.config ?? {}).map((disk) => [disk.key, disk]));
  return parseDisks(after.config ?? {})
    .filter(holdsGuestData)
    .filter(({ key, storage, isReplicated }) => {
      const old = previous.get(key);
      return old?.storage !== storage || old.isReplicated !== isReplicated;
    });
}

/** One disk that cannot be replicated fails the whole job, and Proxmox does not check that when it moves a disk. */
function diskFinding(
  guest: string,
  disk: GuestDisk,
  { jobId, target }: Replica,
  storages: readonly StorageFacts[],
): CheckResult {
  const params = { guest, disk: disk.key, job: jobId, target, storage: disk.storage ?? disk.volume };
  if (!disk.isReplicated)
    return warning('replication_omits_disk', messages.diskNotReplicated.finding(params), 'disks');
  const rows = storages.filter(({ storage }) => storage === disk.storage);
  const type = rows.find((row) => row.type !== null)?.type;
  if (type == null)
    return warning('replication_unknown', messages.replicationUnknown.finding({ guest }), 'disks');
  if (!replicableTypes.has(type))
    return warning('replication_fails', messages.storageNotReplicable.finding(params), 'disks');
  if (!rows.some(({ node }) => node === target))
    return warning('replication_fails', messages.storageNotOnTarget.finding(params), 'disks');
  return note('replication_changed', messages.replicaIncomplete.finding(params), 'disks');
}
