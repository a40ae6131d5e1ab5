import * as z from 'zod';
import type { RemainingGuests } from '../../../contract/intent/run.ts';
import { HttpFailure } from '../../../http/httpFailure.ts';
import { parsePveRows, pveNumber, pveText } from '../../../pve/values.ts';
import type { ClusterApi } from '../clusterAccess.ts';

const guestRow = z.object({ vmid: pveNumber.pipe(z.number()), name: pveText, status: pveText });

/**
 * Lists the guests on a node that are not stopped; `null` when they cannot be read. It queries the node directly,
 * because the cluster's resource list can be 10s old.
 */
export async function readRemainingGuests(api: ClusterApi, node: string): Promise<RemainingGuests> {
  const read = async (kind: 'qemu' | 'lxc'): Promise<RemainingGuests> => {
    const data = await api.get(`/nodes/${encodeURIComponent(node)}/${kind}`);
    if (!Array.isArray(data)) return null;
    const { rows } = parsePveRows(guestRow, data);
    if (rows.length < data.length) return null;
    return rows.filter(({ status }) => status !== 'stopped').map(({ vmid, name }) => ({ vmid, kind, name }));
  };
  try {
    const [vms, containers] = await Promise.all([read('qemu'), read('lxc')]);
    return vms === null || containers === null
      ? null
      : [...vms, ...containers].sort((a, b) => a.vmid - b.vmid);
  } catch (error) {
    if (error instanceof HttpFailure) return null;
    throw error;
  }
}
