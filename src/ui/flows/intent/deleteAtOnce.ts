import { ownName } from '../../../contract/guestName.ts';
import type { RequestPreview } from '../../../contract/intent/approvalRequest.ts';
import type { PlanReply } from '../../../contract/intent/plan.ts';
import type { ProtectionLevel } from '../../../contract/intent/protection.ts';
import type { IntentRun } from '../../../contract/intent/run.ts';
import { requestFindings } from '../../approvals/requestReview.ts';
import { requestReviewMessages } from '../../approvals/requestReviewMessages.ts';
import { applyConfirmation, type Confirmation, planFindings } from '../../changes/applyConfirmation.ts';
import { canSelfApprove } from '../../changes/approvalRequestStates.ts';
import { toPreview } from '../../preview/toPreview.ts';
import { executeConfirmed, needsShutdown } from '../approvals/confirmAndExecute.ts';
import type { FlowContext } from '../flowContext.ts';
import type { ClusterAccess } from '../operations/clusterAccess.ts';
import { callServer } from '../pickServer.ts';

/** With self-approval, one confirmation applies a document and deletes the guests that it removes. */

/**
 * Returns the preview of each deletion of a plan. Returns none if the user cannot finish all of them at once, so that
 * they remain requests.
 */
export async function previewDeletions(
  { active, cluster }: ClusterAccess,
  plan: PlanReply,
): Promise<RequestPreview[]> {
  const deletions = plan.verdicts.filter(({ op, no_change }) => op === 'delete' && !no_change);
  if (deletions.length === 0) return [];
  try {
    if (!canSelfApprove(await active.intent.me(), cluster)) return [];
    const previews: RequestPreview[] = [];
    for (const { vmid, node, kind } of deletions) {
      if (vmid === null || node === null || kind === 'unknown') return [];
      previews.push(await active.intent.previewRequest({ cluster, vmid, node, kind }));
    }
    // Only the request says whether the document keeps the replicas.
    const isReady = (preview: RequestPreview): boolean =>
      (preview.blocker === null || needsShutdown(preview)) && preview.replicas === undefined;
    return previews.every(isReady) ? previews : [];
  } catch {
    return [];
  }
}

/** Returns the one confirmation. The user types the name of the only deleted guest, or else that of the cluster. */
export function deletionConfirmation(
  plan: PlanReply,
  deletions: readonly RequestPreview[],
  cluster: {
    readonly name: string;
    readonly displayName?: string | undefined;
    readonly level: ProtectionLevel | null;
  },
  nowMs: number,
): Confirmation {
  const base = applyConfirmation(plan, cluster.name, null, null, cluster.displayName);
  const [only, ...others] = deletions;
  const isByGuest = only !== undefined && others.length === 0 && cluster.level !== 'protected';
  const name = isByGuest ? (ownName(only) ?? String(only.vmid)) : cluster.name;
  const findings = [
    ...deletions.flatMap((preview) => requestFindings(preview, nowMs, needsShutdown(preview))),
    ...planFindings(plan.verdicts.filter(({ op }) => op !== 'delete')),
  ];
  const title = base.review?.title ?? base.title;
  return {
    kind: 'typed',
    title,
    prompt: '',
    expected: name,
    mismatchMessage: '',
    review: {
      title,
      subtitle: base.review?.subtitle,
      preview: toPreview(findings, { nowMs, vmids: [] }),
      button: requestReviewMessages.applyAndDelete(),
      name,
      isOnPage: true,
    },
  };
}

/** Executes the requests that a run has created for the confirmed deletions. If one fails, the rest stay open. */
export async function finishDeletions(
  context: FlowContext,
  access: ClusterAccess,
  run: IntentRun,
  deletions: readonly RequestPreview[],
): Promise<void> {
  for (const id of run.results.flatMap((item) => item.deletion_request_id ?? [])) {
    const request = await callServer(access.active, (intent) => intent.approvalRequest(id));
    const preview = deletions.find(({ vmid }) => vmid === request.vmid);
    // An earlier request may be another person's.
    if (preview !== undefined && request.run_uuid === run.run_uuid)
      await executeConfirmed(context, access, preview, request);
  }
}
