import { longTimeoutMs } from '../../client/apiCaller.ts';
import type { IntentClient } from '../../client/intentClient.ts';
import { intentRoutes } from '../../contract/intent/intentRoutes.ts';
import type { JobChange, RetentionPreview } from '../../contract/intent/jobChange.ts';
import type { NewBackupJob } from '../../contract/operate/newBackupJob.ts';
import type { OperationStep } from '../../contract/operate/operationRoutes.ts';

/** Converts between the steps on a backup job and the change that an approval request makes instead. */

/** Asks the aggregator what a change would remove. */
export function previewJobChange(
  { call }: Pick<IntentClient, 'call'>,
  cluster: string,
  change: JobChange,
): Promise<RetentionPreview> {
  return call(intentRoutes.previewRetention, { body: { cluster, change }, timeoutMs: longTimeoutMs });
}

/** Returns the change that creates a job for guests. */
export function newJobChange(
  { job, retention, ...create }: NewBackupJob,
  guests: readonly { readonly vmid: number }[],
): JobChange {
  return { job, retention, create, vmids: guests.map(({ vmid }) => vmid) };
}

/** Returns the step that sets a previewed retention which needs no approval. */
export function retentionStep({ node, job, retention }: RetentionPreview): OperationStep {
  return { operation: 'set_retention', node, options: { job, retention } };
}
