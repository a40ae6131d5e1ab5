import { joinSentences } from '../../../../base/text.ts';
import { pveApi } from '../../../../pve/api/pveApi.ts';
import type { TaskJob } from '../../execution/tasks/taskJob.ts';
import type { ClusterApi } from '../../facts/clusterAccess.ts';
import type { UploadPlan } from './checkUpload.ts';
import { uploadMessages as messages } from './uploadMessages.ts';

/** How an upload ended. */
export interface UploadResult {
  readonly state: 'succeeded' | 'failed' | 'cancelled' | 'outcome_unknown';
  readonly reason: string | null;
  readonly message: string;
}

/** Returns the result of an upload that Proxmox may have stored. */
export function unconfirmedResult({ volume, receiver }: UploadPlan, detail = ''): UploadResult {
  const message = joinSentences(messages.unconfirmed({ volume, node: receiver }), detail);
  return { state: 'outcome_unknown', reason: 'outcome_unknown', message };
}

/** Describes the task that copies a received file. It is never stopped, because a failed copy deletes its target. */
export function copyJob(api: ClusterApi, plan: UploadPlan, successMessage: string): TaskJob<UploadResult> {
  const { node, storage, content, volume, receiver } = plan;
  const failed = (message: string): UploadResult => ({ state: 'failed', reason: 'proxmox_error', message });
  return {
    task: { node: receiver, vmid: '', types: ['imgcopy'] },
    async verify(call) {
      if (call.state === 'refused')
        return failed(messages.refused({ volume, node: receiver, reason: call.message }));
      // The task's ID does not name its file, so a task that was found by a search may be that of another upload.
      if (call.state === 'failed' && call.isAdopted !== true)
        return failed(messages.copyFailed({ volume, reason: call.message }));
      if (call.state !== 'ok') return unconfirmedResult(plan, call.message);
      const { rows } = await pveApi.storageContent.read(api, { node, storage, content });
      return rows.some(({ volid, size }) => volid === volume && size === plan.sizeBytes)
        ? { state: 'succeeded', reason: null, message: successMessage }
        : unconfirmedResult(plan);
    },
    unverifiedResult: (_call, reason) => unconfirmedResult(plan, reason),
  };
}
