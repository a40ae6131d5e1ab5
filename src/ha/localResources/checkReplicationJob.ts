import { joinSentences } from '../../base/text.ts';
import { formatReplicationError, hasDiverged } from '../../contract/model/storage/replicationError.ts';
import { isJobFailing, replicaOnTarget } from './checkReplicas.ts';
import { localResourceMessages as messages } from './localResourceMessages.ts';
import { finding, type PlacementFinding, type PlacementQuery } from './placementQuery.ts';

/** Checks the guest's replication job to the target. A migration first runs that job, even a disabled one. */
export function checkReplicationJob(query: PlacementQuery): PlacementFinding[] {
  const { mode, guest, target } = query;
  const replica = replicaOnTarget(query);
  if (replica === undefined || mode === 'create' || mode === 'recover') return [];
  const params = { job: replica.jobId, node: target.name };
  if (replica.isBeingRemoved && guest.kind === 'qemu')
    return [finding('blocker', 'replicationJob', messages.jobBeingRemoved(params))];
  if (replica.isStalled) return [finding('unknown', 'replicationJob', messages.syncStalled(params))];
  if (!isJobFailing(replica, target)) return [];
  const error = replica.cause ?? replica.error;
  // Other errors can pass by themselves.
  const level = hasDiverged(replica) ? 'blocker' : 'unknown';
  const cause = error === undefined ? null : messages.jobError({ error: formatReplicationError(error) });
  return [finding(level, 'replicationJob', joinSentences(messages.jobFailing(params), cause))];
}
