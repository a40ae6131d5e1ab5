import { HttpFailure } from '../../../../http/httpFailure.ts';
import { pveApi } from '../../../../pve/api/pveApi.ts';
import type { ClusterApi } from '../clusterAccess.ts';
import { clusterProbeMessages } from './clusterProbeMessages.ts';

/** Checks whether a VMID is free, and finds the next free one. */

/**
 * Returns whether no guest in the cluster has this VMID. Absence from the resource list proves nothing, because
 * invalid rows are dropped and Proxmox omits guests that the token cannot see. `/cluster/nextid` considers all
 * guests. Rejects with `HttpFailure` when the answer is unknown.
 */
export async function isVmidFree(api: Pick<ClusterApi, 'get'>, vmid: number): Promise<boolean> {
  try {
    if ((await pveApi.nextVmid.read(api, { vmid })) === vmid) return true;
  } catch (error) {
    if (!(error instanceof HttpFailure)) throw error;
    if (error.code === 'httpError' && error.httpStatus === 400) return false;
    throw error;
  }
  throw new HttpFailure('unexpectedShape', 'the cluster', clusterProbeMessages.invalidVmidCheck({ vmid }));
}

/** Reads the lowest free VMID within the datacenter's range. It is not reserved. Rejects with `HttpFailure`. */
export async function readNextVmid(api: Pick<ClusterApi, 'get'>): Promise<number> {
  const vmid = await pveApi.nextVmid.read(api);
  if (vmid >= 100) return vmid;
  throw new HttpFailure('unexpectedShape', 'the cluster', clusterProbeMessages.noFreeVmid());
}
