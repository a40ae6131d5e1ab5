import { type ClusterLimit, canAccessCluster } from '../../contract/access/clusterLimit.ts';
import { type Access, hasPermission } from '../../contract/access/grants.ts';

/**
 * What a permission is used on: something that belongs to one cluster, or something that spans a list of them, such
 * as a key. `null` stands for the aggregator itself, and for all clusters.
 */
export type Subject = { readonly cluster: string | null } | ClusterLimit;

/** The subject of whatever affects the aggregator itself, or every cluster. */
export const wholeFleet: Subject = { cluster: null };

/** Whether a key, session or person may use a permission on a subject. */
export function authorize(actor: Access, permission: string, subject: Subject): boolean {
  const clusters = 'cluster' in subject ? [subject.cluster] : subject.clusters;
  return (clusters?.length ? clusters : [null]).every(
    (cluster) => canAccessCluster(actor, cluster) && hasPermission(actor, permission, cluster),
  );
}
