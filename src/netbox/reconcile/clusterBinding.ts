import type { Cluster } from '../../contract/model/cluster.ts';
import { type ActualObjects, fieldOf } from '../actual.ts';
import type { NetBoxKind } from '../kinds.ts';
import { netboxFindingMessages } from '../netboxFindingMessages.ts';
import type { PluginEndpoint } from '../settings.ts';
import type { Change, NetBoxPlan } from './plan.ts';

/** Adapts a plan to the versions of the NetBox plugin that link an endpoint only to a cluster that they create. */

/** The links that only the plugin may write. */
const linkFields: Partial<Record<NetBoxKind, string>> = {
  pluginCluster: 'netbox_cluster',
  clusterState: 'proxmox_cluster',
};

/** Lets the plugin create a new cluster with its links, and reports an existing cluster that has no link. */
export function withClusterBinding(
  plan: NetBoxPlan,
  { key, name, mode }: Cluster,
  endpoint: PluginEndpoint | undefined,
  actual: ActualObjects,
): NetBoxPlan {
  if (endpoint?.ownedClusterId === undefined) return plan;
  const changeOf = (kind: NetBoxKind): Change | undefined =>
    plan.changes.find((change) => change.key === `${kind}:${key}`);
  // The plugin would rename the cluster that the endpoint already has.
  const hasCluster =
    endpoint.ownedClusterId !== null ||
    actual
      .all('pluginCluster')
      .some(
        (record) => fieldOf(record, 'endpoint') === endpoint.id && fieldOf(record, 'netbox_cluster') !== null,
      );
  const isBound = changeOf('cluster')?.action === 'create' && !hasCluster;
  const isUnlinked =
    !isBound &&
    changeOf('pluginCluster')?.fields.some(({ field }) => field === linkFields.pluginCluster) === true;
  const binding = { endpointId: endpoint.id, name, mode: mode === 'standalone' ? mode : 'cluster' } as const;
  const changes = plan.changes.flatMap((change): Change[] => {
    if (change.key !== `${change.kind}:${key}`) return [change];
    if (change.kind === 'cluster') return [isBound ? { ...change, binding } : change];
    const fields = change.fields.filter(({ field }) => field !== linkFields[change.kind]);
    return fields.length === 0 || (isBound && change.kind === 'clusterState') ? [] : [{ ...change, fields }];
  });
  const note = {
    cluster: key,
    label: name,
    ...netboxFindingMessages.clusterUnlinked.message({ endpoint: endpoint.name }),
  };
  return { ...plan, changes, notes: isUnlinked ? [...plan.notes, note] : plan.notes };
}
