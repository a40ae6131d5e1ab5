import { volumesOf } from '../../../../base/guestDisk.ts';
import { guestLabel } from '../../../../contract/guestName.ts';
import { holdsNewerData, noReplication } from '../../../../contract/model/replicationOf.ts';
import type { ReplicaFailover } from '../../../../contract/model/storage/replicationJob.ts';
import { type CheckResult, note, warning } from '../findings/checkResult.ts';
import { consequenceMessages as messages } from './consequenceMessages.ts';
import { isMoving } from './guestRecords.ts';
import type { GuestTransition } from './guestTransitions.ts';
import { type ClusterEffect, type PreviewSources, toConsequence } from './proposal.ts';

/** Finds what a restore or a rollback does to a guest's replicas, and the data of a failover that a migration overwrites. */
export async function compareReplacements(
  transitions: readonly GuestTransition[],
  sources: PreviewSources,
): Promise<ClusterEffect[]> {
  const replicated = transitions.filter(({ after }) => after.replicas?.length !== 0);
  // A job has no last sync from a failover until it overwrites the old node's data.
  const needsFailovers = replicated.some(
    (guest) =>
      guest.replacement?.by === 'rollback' ||
      (isMoving(guest) && guest.after.replicas?.some(({ lastSyncMs }) => lastSyncMs === null)),
  );
  const replication =
    (needsFailovers ? await sources.readSnapshot(new Set()) : null)?.cluster.replication ?? noReplication;
  return replicated.flatMap((guest) => {
    const { vmid, after } = guest;
    const findings = [...lostSnapshotFindings(guest, replication.failovers), ...jobFindings(guest)];
    if (isMoving(guest) && holdsNewerData(replication, vmid, after.node))
      findings.push(
        warning(
          'newer_data_overwritten',
          messages.migrationOverwrites.finding({ guest: guestLabel(guest), node: after.node }),
        ),
      );
    return findings.map((finding) => toConsequence('replication', vmid, finding));
  });
}

/**
 * A restored VM gets new volumes under the old names, which have no snapshot in common with the replica. A container's
 * new volumes get other names, so the next sync replaces the replica.
 */
function jobFindings(transition: GuestTransition): CheckResult[] {
  const { kind, replacement, after } = transition;
  if (replacement === undefined) return [];
  if (after.replicas === null)
    return [
      warning('replication_unknown', messages.replicationUnknown.finding({ guest: guestLabel(transition) })),
    ];
  return after.replicas.map(({ jobId: job, target }) => {
    if (replacement.by === 'rollback')
      return note('replication_changed', messages.replicaAfterRollback.finding({ job, target }));
    return kind === 'qemu' && reusesStorage(transition)
      ? warning('replication_fails', messages.replicaDiverges.finding({ job, target }))
      : warning('replication_changed', messages.replicaReplaced.finding({ job, target }));
  });
}

function reusesStorage({ before, after }: GuestTransition): boolean {
  if (before?.config == null || after.config === null) return true;
  const storages = volumesOf(before.config).map(({ storage }) => storage);
  return volumesOf(after.config).some(({ storage }) => storages.includes(storage));
}

/** The configuration, which lists the snapshots, is always current. The disks are only as new as their last sync. */
function lostSnapshotFindings(
  { vmid, replacement }: GuestTransition,
  failovers: readonly ReplicaFailover[],
): CheckResult[] {
  const atMs = replacement?.by === 'rollback' ? replacement.snapshotAtMs : null;
  if (atMs === null) return [];
  return failovers
    .filter(
      (failover) =>
        failover.vmid === vmid && atMs > (failover.replicaAtMs ?? 0) && atMs <= failover.failedAtMs,
    )
    .map(({ from, isExact }) =>
      warning(
        'snapshot_not_replicated',
        (isExact ? messages.snapshotLost : messages.snapshotMayBeLost).finding({ node: from }),
      ),
    );
}
