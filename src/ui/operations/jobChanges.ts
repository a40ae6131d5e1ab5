import { longTimeoutMs } from '../../client/apiCaller.ts';
import type { IntentClient } from '../../client/intentClient.ts';
import { intentRoutes } from '../../contract/intent/intentRoutes.ts';
import type { JobChange, RetentionPreview } from '../../contract/intent/jobChange.ts';
import type { NewBackupJob } from '../../contract/operate/newBackupJob.ts';
import type { OperationStep } from '../../contract/operate/operationRoutes.ts';
import { keepAll } from '../../contract/operate/retention.ts';
import { retentionViewMessages } from '../text/retentionViewMessages.ts';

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

/**
 * Returns the retention that a preview proposes for a new job. If that retention would prevent the job, it returns none and
 * the reason, because the guests need backups in any case.
 */
export function proposalOf(
  { retention, blocker, needs_approval: needsApproval }: RetentionPreview,
  asRoot: boolean,
): { readonly retention: string; readonly notes: string[] } {
  const refusal = blocker === null || blocker.code === 'token_lacks_privilege' ? null : blocker.message;
  const reason = refusal ?? (asRoot && needsApproval ? retentionViewMessages.noRootProposal() : null);
  return reason === null
    ? { retention: retention ?? keepAll, notes: [] }
    : { retention: keepAll, notes: [retentionViewMessages.noProposal(), reason] };
}
