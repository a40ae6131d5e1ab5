import * as z from 'zod';
import type { ClusterBinding } from '../../../netbox/reconcile/plan.ts';
import { type NetBoxClient, NetBoxRejectionError } from '../netboxClient.ts';
import { netboxSyncMessages } from '../netboxSyncMessages.ts';
import type { WriteFailure } from './batchWriter.ts';

const replySchema = z.object({ cluster: z.object({ id: z.number() }), proxmox_cluster: z.number() });

/**
 * Has the plugin create a cluster that is linked to its endpoint. The cluster gets no site yet, because the plugin
 * insists on the name from Proxmox, which may be taken there.
 *
 * @returns the IDs of the cluster and of the plugin's record of it
 */
export async function bindCluster(
  client: NetBoxClient,
  { endpointId, name, mode }: ClusterBinding,
  typeId: unknown,
): Promise<{ readonly clusterId: number; readonly recordId: number } | WriteFailure> {
  try {
    const path = `/plugins/proxbox/endpoints/proxmox/${endpointId}/sync-cluster/`;
    const reply = replySchema.safeParse(await client.post(path, { name, mode, cluster_type: typeId })).data;
    return reply === undefined
      ? { message: netboxSyncMessages.noResult() }
      : { clusterId: reply.cluster.id, recordId: reply.proxmox_cluster };
  } catch (error) {
    if (!(error instanceof NetBoxRejectionError)) throw error;
    return { message: netboxSyncMessages.bindingFailed({ reason: error.message }) };
  }
}
