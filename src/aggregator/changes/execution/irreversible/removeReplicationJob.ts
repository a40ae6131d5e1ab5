import type { RequestReplica } from '../../../../contract/intent/approvalRequest.ts';
import { sendDestroy } from '../../../../pve/pveClient.ts';
import type { ClusterApi, IntentCluster } from '../../facts/clusterAccess.ts';

/**
 * Marks a job for removal with its replica, even if that is the only copy. It starts no task, and is called only for
 * approved requests.
 */
export function removeReplicationJob({ deleteClient }: IntentCluster, job: string): Promise<unknown> {
  return deleteClient[sendDestroy](`/cluster/replication/${encodeURIComponent(job)}`);
}

/** Creates a removed job again, which completes its approved repair. */
export function recreateReplicationJob(
  api: ClusterApi,
  { settings, target }: RequestReplica,
): Promise<unknown> {
  return api.write('POST', '/cluster/replication', { ...settings, type: 'local', target });
}
