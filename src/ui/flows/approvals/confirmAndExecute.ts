import { deepEqual } from '../../../base/deepEqual.ts';
import type { IntentClient } from '../../../client/intentClient.ts';
import type {
  ApprovalRequest,
  RequestPreview,
  RequestSubject,
} from '../../../contract/intent/approvalRequest.ts';
import type { OperationStep } from '../../../contract/operate/operationRoutes.ts';
import { operations } from '../../../contract/operate/operations.ts';
import { accepting, type RiskKind, risksIn } from '../../../contract/operate/risks.ts';
import { isOpen } from '../../approvals/requestContent.ts';
import { executeReview } from '../../approvals/requestReview.ts';
import { formatGuestLabel } from '../../changes/planText.ts';
import { requestGuestLabel, withClusterDisplayName } from '../../changes/requestGuestLabel.ts';
import { isRunSuccessful } from '../../changes/runStates.ts';
import { UserFacingError } from '../../host/userFacingError.ts';
import type { FlowContext } from '../flowContext.ts';
import type { Server } from '../flowServices.ts';
import type { ClusterAccess } from '../operations/clusterAccess.ts';
import { startAndTrackRun } from '../operations/trackRun.ts';
import { callServer } from '../pickServer.ts';
import { approvalCommandMessages as messages } from './approvalCommandMessages.ts';
import { startExecution, trackExecution } from './requestExecution.ts';

/**
 * Shows what will be lost and takes one typed confirmation. Only then does it create the request, which it approves and
 * executes. Resolves to `false` if the user cancels.
 */
export async function confirmAndExecute(
  context: FlowContext,
  access: ClusterAccess,
  create: (intent: IntentClient) => Promise<ApprovalRequest>,
  preview: RequestPreview,
): Promise<boolean> {
  const { model, clock, host } = context;
  const { active } = access;
  const { blocker } = preview;
  const shutsDown = needsShutdown(preview);
  if (blocker !== null && !shutsDown) throw new UserFacingError(blocker.message);
  const nowMs = clock.now() - model.clockOffsetMs(active.id);
  const shown = withClusterDisplayName(model, active.id, preview);
  if (!(await host.confirm(executeReview(shown, nowMs, { shutsDown })))) return false;
  await executeConfirmed(context, access, preview, await callServer(active, create));
  return true;
}

/** Returns whether a request is blocked only by its running guest, which the client then shuts down. */
export function needsShutdown({ blocker, metadata_snapshot: guest }: RequestPreview): boolean {
  return blocker?.code === 'guest_not_stopped' && guest?.status === 'running';
}

/** Approves and executes a new request whose preview the user has confirmed. Withdraws it if that fails. */
export async function executeConfirmed(
  context: FlowContext,
  access: ClusterAccess,
  preview: RequestPreview,
  created: ApprovalRequest,
): Promise<void> {
  const { model } = context;
  const { active } = access;
  const request = withClusterDisplayName(model, active.id, created);
  const chosen = { request, reference: { connectionId: active.id, requestId: request.id } };
  try {
    if (!deepEqual(confirmedFacts(preview), confirmedFacts(request)))
      throw new UserFacingError(messages.changedSinceConfirmation({ guest: requestGuestLabel(request) }));
    const risks = risksIn(preview.ranked_findings);
    // A deletion includes a disk that only the guest's process still holds. A restore or a rollback can fail, so it does not.
    const lost = request.action === 'destroy' ? (['data_loss'] as const) : [];
    if (needsShutdown(preview))
      await shutDown(context, access, request, [...risks.filter((risk) => risk !== 'data_loss'), ...lost]);
    await startExecution(context, chosen, risks);
  } catch (error) {
    await withdraw(context, active, request.id);
    throw error;
  }
  await trackExecution(context, chosen);
}

/** The server compares the guest with the request, so the request must record the guest that the user saw. */
function confirmedFacts({
  metadata_snapshot: guest,
  replicas,
  snapshot,
  backup,
  volumes,
  retention,
  confirmation,
}: RequestSubject): unknown {
  return {
    guest: { ...guest, taken_at: null },
    confirmation: confirmation && { ...confirmation, ranked_findings: undefined },
    replicas,
    snapshot,
    retention: [retention?.fingerprint, retention?.guests],
    backup: backup?.fingerprint ?? null,
    volumes: volumes?.map(({ fingerprint }) => fingerprint),
  };
}

async function shutDown(
  context: FlowContext,
  { connection, cluster }: ClusterAccess,
  guest: ApprovalRequest,
  risks: readonly RiskKind[],
): Promise<void> {
  const result = { isStopped: false, reason: '' };
  await startAndTrackRun(context, {
    connection,
    cluster,
    steps: [accepting<OperationStep>({ operation: 'shutdown', vmid: guest.vmid, name: guest.name }, risks)],
    progressTitle: operations.shutdown.progressTitle,
    targetLabel: formatGuestLabel(guest),
    isCancellable: false,
    async report(run, summary) {
      result.isStopped = isRunSuccessful(run);
      result.reason = summary;
      return true;
    },
  });
  if (!result.isStopped) throw new UserFacingError(messages.notShutDown(result).trim());
}

/** Closes a request that has not started executing, which also removes the guest's tag. */
async function withdraw({ logger, poller }: FlowContext, { intent }: Server, id: number): Promise<void> {
  try {
    if (isOpen(await intent.approvalRequest(id))) await intent.rejectRequest(id, messages.withdrawn());
  } catch (error) {
    logger.warn('Failed to withdraw a request', { id, error });
  }
  await poller.refresh();
}
