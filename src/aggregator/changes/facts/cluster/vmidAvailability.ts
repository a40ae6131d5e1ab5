import { HttpFailure } from '../../../../http/httpFailure.ts';
import { pveApi } from '../../../../pve/api/pveApi.ts';
import { isVacant, readVmidState, type VmidState } from '../../../../pve/api/readVmidState.ts';
import type { ClusterApi } from '../clusterAccess.ts';
import { clusterProbeMessages } from './clusterProbeMessages.ts';

/** Checks whether a guest has a VMID, and finds one that a new guest may take. */

/** The maximum number of runs of used VMIDs that a search passes. */
const maxUsedRuns = 20;

/** Reads the state of a VMID. Rejects with `HttpFailure` when the answer is unknown. */
export async function checkVmid(api: Pick<ClusterApi, 'get'>, vmid: number): Promise<VmidState> {
  const state = await readVmidState(api, vmid);
  if (state !== null) return state;
  throw new HttpFailure('unexpectedShape', 'the cluster', clusterProbeMessages.invalidVmidCheck({ vmid }));
}

/**
 * Returns whether no guest in the cluster has this VMID, which does not mean that a new guest may take it. Absence from
 * the resource list proves nothing, because invalid rows are dropped and Proxmox omits guests that the token cannot see.
 * Rejects with `HttpFailure` when the answer is unknown.
 */
export async function isVmidFree(api: Pick<ClusterApi, 'get'>, vmid: number): Promise<boolean> {
  return isVacant(await checkVmid(api, vmid));
}

/**
 * Reads the lowest free VMID within the datacenter's range. It is not reserved. If the range is used up, this is the
 * first VMID above it, whose state says whether a guest may take it. Rejects with `HttpFailure`.
 */
export async function readNextVmid(api: Pick<ClusterApi, 'get'>): Promise<number> {
  const vmid = await pveApi.nextVmid.read(api).catch((error: unknown) => {
    const [, upper] =
      (error instanceof HttpFailure && /any free VMID in range \[\d+, (\d+)\]/.exec(error.message)) || [];
    if (upper === undefined) throw error;
    return Number(upper);
  });
  if (vmid >= 100) return vmid;
  throw new HttpFailure('unexpectedShape', 'the cluster', clusterProbeMessages.noFreeVmid());
}

/**
 * Returns a VMID from `first` on that is available and not skipped. If it finds none, it returns one that is not skipped,
 * and whose state says why.
 */
export async function findVmid(
  first: number,
  isSkipped: (vmid: number) => boolean,
  stateOf: (vmid: number) => Promise<VmidState>,
): Promise<number> {
  const isUsed = async (vmid: number) => ['inUse', 'usedBefore'].includes(await stateOf(vmid));
  let vmid = first;
  for (let runs = 0; ; runs += 1) {
    while (isSkipped(vmid)) vmid += 1;
    if (runs === maxUsedRuns || !(await isUsed(vmid))) return vmid;
    // With unique VMIDs, a run can have thousands, and each check is a request.
    let step = 1;
    for (; await isUsed(vmid + step); step *= 2) vmid += step;
    for (step /= 2; step >= 1; step /= 2) if (await isUsed(vmid + step)) vmid += step;
    vmid += 1;
  }
}
