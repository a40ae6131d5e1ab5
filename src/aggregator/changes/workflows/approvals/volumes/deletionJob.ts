import type { RequestVolume } from '../../../../../contract/intent/reclaimableSpace.ts';
import { pveApi } from '../../../../../pve/api/pveApi.ts';
import type { TaskJob } from '../../../execution/tasks/taskJob.ts';
import { isVmidFree } from '../../../facts/cluster/vmidAvailability.ts';
import type { ClusterApi } from '../../../facts/clusterAccess.ts';
import { approvedActionMessages } from '../actions/approvedActionMessages.ts';
import { volumeRequestMessages as messages } from './volumeRequestMessages.ts';

export type VolumeResult = Pick<RequestVolume, 'state' | 'message' | 'was_gone'>;

/** Returns the job that follows the deletion of one volume or copy. Its absence decides the result. */
export function deletionJob(
  api: ClusterApi,
  { node, name: storage }: { readonly node: string; readonly name: string },
  { volume, category, vmid }: Pick<RequestVolume, 'volume' | 'category' | 'vmid'>,
): TaskJob<VolumeResult> {
  const isCopy = category === 'test_copy' && vmid !== null;
  const isGone = async (): Promise<boolean> => {
    if (isCopy) return isVmidFree(api, vmid);
    const rows = await pveApi.storageContent.readAll(api, { node, storage, vmid: vmid ?? undefined });
    return rows.every(({ volid }) => volid !== volume);
  };
  return {
    task: isCopy
      ? { node, vmid, types: ['qmdestroy', 'vzdestroy'] }
      : category === 'detached_disk'
        ? null
        : { node, vmid: vmid === null ? storage : `${vmid}@${storage}`, types: ['imgdel'] },
    isEffectVisible: isGone,
    async verify(call, { hasTimedOut }) {
      // Proxmox frees a detached disk before it writes the configuration, which can still fail.
      const mayHaveRun = call.state !== 'refused' || call.failure.code === 'httpError';
      const mayLeaveDisks = isCopy && (call.state !== 'ok' || call.warnings > 0);
      if (mayHaveRun && (await isGone()))
        return { state: 'deleted', message: mayLeaveDisks ? approvedActionMessages.disksMayRemain() : null };
      if (call.state === 'refused' || call.state === 'failed')
        return { state: 'kept', message: messages.proxmoxError({ error: call.message }) };
      if (!hasTimedOut) return 'pending';
      return { state: 'unknown', message: call.state === 'ok' ? messages.stillListed() : call.message };
    },
    unverifiedResult: (_call, message) => ({ state: 'unknown', message }),
  };
}
