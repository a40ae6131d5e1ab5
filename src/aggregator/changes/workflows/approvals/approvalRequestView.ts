import type { ApprovalRequest, RequestTarget } from '../../../../contract/intent/approvalRequest.ts';
import { redactResponse } from '../../../../pve/redactResponse.ts';
import { pick, seconds } from '../../../store/database/rowMapping.ts';
import type { RequestHistoryRow } from '../../../store/database/schema.ts';
import type { AnyRequestRecord } from '../../../store/repositories/approvalRequestRepository.ts';
import { isGuestRequest } from '../../../store/repositories/approvalRequestRepository.ts';
import { changeServiceMessages } from '../../facts/changeServiceMessages.ts';
import type { IntentCluster } from '../../facts/clusterAccess.ts';
import type { IntentActor } from '../../facts/intentActor.ts';
import { type IntentSettings, writeBlocker } from '../../facts/intentSettings.ts';
import { canApprove, canDecide, canExecute, canReject } from './approvalRules.ts';
import { approvalDeadlineMs, withWindowAdvice } from './approvalWindow.ts';
import { isHandledAtOnce } from './atOnce.ts';
import { findOtherKeyIssuer } from './requester.ts';

/** Converts an approval request to its API representation, including what the viewer may do with it now. */
export function toWireApprovalRequest(
  record: AnyRequestRecord,
  history: readonly RequestHistoryRow[],
  viewer: {
    readonly actor: IntentActor;
    readonly settings: IntentSettings;
    readonly cluster: IntentCluster | null;
    readonly nowMs: number;
  },
): ApprovalRequest {
  const { actor, settings, cluster, nowMs } = viewer;
  const blocker =
    cluster === null
      ? {
          code: 'cluster_unknown',
          message: changeServiceMessages.clusterRemoved({ cluster: record.cluster }),
        }
      : writeBlocker(settings, cluster);
  const withBlocker = (check: ReturnType<typeof canApprove>): ReturnType<typeof canApprove> =>
    check.allowed && blocker !== null ? { allowed: false, ...blocker } : check;

  const isOpen = record.state === 'pending' || record.state === 'approved';
  const keyIssuer = findOtherKeyIssuer(record, history[0]?.key_made_by ?? null, settings.people);
  const isAtOnce = isHandledAtOnce(record, {
    nowMs,
    canSelfApprove: actor.actor === record.requested_by && canDecide(record, actor, settings).allowed,
    lastActor: history.findLast((step) => step.from_state !== step.to_state)?.actor,
  });
  return {
    ...pick(record, 'id', 'action', 'endpoint_id', 'cluster', 'vmid', 'node', 'name', 'state'),
    ...(isGuestRequest(record)
      ? { subject: 'guest', kind: record.kind }
      : { subject: record.kind, kind: 'unknown' }),
    ...(record.kind === 'job' && { node: null, retention: record.job?.summary }),
    ...(record.kind === 'vmid' && { node: null, confirmation: record.confirmation?.preview }),
    ...(record.volumes && { volumes: [...record.volumes] }),
    ...pick(record, 'requested_by', 'reason', 'authorizer', 'reject_reason', 'executed_by'),
    ...pick(record, 'run_uuid', 'executor_run_uuid', 'upid', 'error', 'outcome', 'warning'),
    ...(keyIssuer !== undefined && { requester_key_issued_by: keyIssuer }),
    ...(isAtOnce && { at_once: true }),
    created_at: seconds(record.created_at_ms),
    updated_at: seconds(record.updated_at_ms),
    expires_at: isOpen
      ? seconds(Math.min(record.expires_at_ms, approvalDeadlineMs(record, cluster?.api)))
      : null,
    approved_at: seconds(record.approved_at_ms),
    executed_at: seconds(record.executed_at_ms),
    tagged: record.tagged === null ? null : record.tagged === 1,
    ...(record.is_test_copy === 1 && { is_test_copy: true }),
    ...toWireTarget(record.target),
    metadata_snapshot: record.snapshot,
    history: history.map((step) => ({
      ...pick(step, 'actor', 'key_made_by', 'from_state', 'to_state', 'note'),
      at: seconds(step.at_ms),
    })),
    allowedActions: {
      approve: withBlocker(canApprove(record, actor, settings)),
      reject: canReject(record, actor, settings),
      execute: withBlocker(withWindowAdvice(canExecute(record, actor, settings), record, cluster?.api)),
    },
  };
}

/** Converts the target of a request to the fields that clients read. */
export function toWireTarget(
  target: RequestTarget | null,
): Pick<ApprovalRequest, 'snapshot' | 'backup' | 'replicas' | 'keep_replicas'> {
  if (target?.keep_replicas) return { snapshot: null, keep_replicas: true };
  if (target?.replicas !== undefined) return { snapshot: null, replicas: redactResponse(target.replicas) };
  // Earlier releases stored the snapshot's description unredacted.
  return target?.backup === undefined
    ? { snapshot: redactResponse(target) }
    : { snapshot: null, backup: target.backup };
}
