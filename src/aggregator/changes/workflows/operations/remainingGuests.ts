import type { RemainingGuests } from '../../../../contract/intent/run.ts';
import { orNull } from '../../../../http/orNull.ts';
import { pveApi } from '../../../../pve/api/pveApi.ts';
import type { ClusterApi } from '../../facts/clusterAccess.ts';

/**
 * Lists the guests on a node that are not stopped; `null` when they cannot be read. It queries the node directly,
 * because the cluster's resource list can be 10s old.
 */
export async function readRemainingGuests(api: ClusterApi, node: string): Promise<RemainingGuests> {
  const read = async (kind: 'qemu' | 'lxc') => {
    const rows = await pveApi.nodeGuests.readAll(api, { node, kind });
    return rows.filter(({ status }) => status !== 'stopped').map(({ vmid, name }) => ({ vmid, kind, name }));
  };
  const lists = await orNull(Promise.all([read('qemu'), read('lxc')]));
  return lists?.flat().sort((a, b) => a.vmid - b.vmid) ?? null;
}
