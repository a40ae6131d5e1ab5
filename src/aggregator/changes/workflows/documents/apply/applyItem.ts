import type { Clock } from '../../../../../base/clock.ts';
import { reasonCodes } from '../../../../../contract/intent/reasonCodes.ts';
import { hiddenValue, withoutFreeText } from '../../../../../contract/model/history.ts';
import type { AuditJournal } from '../../../../store/audit/auditJournal.ts';
import type { IntentStore } from '../../../../store/repositories/intentStore.ts';
import type { RunItemRecord } from '../../../../store/repositories/runRepository.ts';
import { isInLine } from '../../../checks/documentEntries/resolveEntry.ts';
import { finishItem, runAudited } from '../../../execution/runs/auditedItem.ts';
import type { RunControl } from '../../../execution/runs/runEngine.ts';
import { deletionRequestedText } from '../../../execution/runs/runView.ts';
import type { TaskRunner } from '../../../execution/tasks/taskRunner.ts';
import { ChangeRejectedError } from '../../../facts/changeRejectedError.ts';
import { changeServiceMessages } from '../../../facts/changeServiceMessages.ts';
import type { IntentCluster } from '../../../facts/clusterAccess.ts';
import type { IntentActor } from '../../../facts/intentActor.ts';
import type { ReadIntentSettings } from '../../../facts/intentSettings.ts';
import type { ApprovalService } from '../../approvals/approvalService.ts';
import { fingerprintOf, makePlan, type PlannedChange } from '../../guestPlans/makePlan.ts';
import { requestLookups } from '../../guestPlans/requestLookups.ts';
import { claimName } from '../guestNames.ts';
import { sendCalls } from './applyCalls.ts';
import { applyResultMessages } from './applyResultMessages.ts';
import { serializeChange } from './recordedChange.ts';

/** Executes one change of an apply run. */

export interface ApplyItemOptions extends RunControl {
  readonly cluster: IntentCluster;
  readonly actor: IntentActor;
  readonly runUuid: string;
  readonly store: IntentStore;
  readonly journal: AuditJournal;
  readonly settings: ReadIntentSettings;
  readonly approvals: ApprovalService;
  readonly clock: Clock;
  readonly taskRunner: TaskRunner;
  /** Fingerprint of the live state at planning time; `null` for a run that is not bound to a plan. */
  readonly fingerprint: string | null;
  /** Whether the plan chose the VMID, so that only the name tells whether the guest exists. */
  readonly isFoundByName?: boolean;
}

/**
 * Applies one change and returns the finished item. Proxmox errors become results, not rejections. The change is
 * planned again right before it is sent, because earlier items may have taken a long time.
 */
export async function applyItem(
  queued: RunItemRecord,
  planned: PlannedChange,
  options: ApplyItemOptions,
): Promise<RunItemRecord> {
  const { clock } = options;
  let item: RunItemRecord = { ...queued, status: 'running', started_at_ms: clock.now() };
  const finish = (status: RunItemRecord['status'], reason: string | null, message: string): RunItemRecord =>
    finishItem(item, clock, status, reason, message);
  const { diff } = planned;
  if ('problem' in diff)
    return diff.problem.code === reasonCodes.firewallUnsupported
      ? finish('not_implemented', diff.problem.code, diff.problem.message)
      : finish('failed', diff.problem.code, diff.problem.message);
  if (planned.verdict.verdict === 'blocked')
    return finish('failed', planned.verdict.reason, planned.verdict.message ?? applyResultMessages.blocked());
  // Most entries of a document are unchanged, and were compared when the run began.
  if (planned.prepared.isNoOp && planned.originalDiff.op === 'ensure')
    return finish(
      'skipped',
      planned.verdict.reason,
      planned.verdict.message ?? changeServiceMessages.nothingToDo(),
    );
  await options.save(item);
  const replanned = await options.withStoreRetry(() => replan(planned, options));
  if (replanned instanceof ChangeRejectedError) return finish('failed', replanned.reason, replanned.detail);
  if (replanned.verdict.verdict === 'blocked')
    return finish(
      'failed',
      replanned.verdict.reason,
      replanned.verdict.message ?? applyResultMessages.blocked(),
    );
  if (replanned.diff.op !== diff.op || !isAsPlanned(planned, replanned, options.fingerprint))
    return finish('failed', reasonCodes.planOutdated, applyResultMessages.guestChangedSincePlan());
  if (replanned.prepared.isNoOp && diff.op === 'delete') {
    const { vmid } = diff.payload;
    const existingRequest = await options.withStoreRetry(() =>
      options.store.approvalRequests.findOpen(options.cluster.key, vmid),
    );
    item = { ...item, deletion_request_id: existingRequest?.id ?? null };
  }
  if (replanned.prepared.isNoOp)
    return finish(
      'skipped',
      replanned.verdict.reason,
      replanned.verdict.message ?? changeServiceMessages.nothingToDo(),
    );

  const conflict =
    options.isFoundByName === true
      ? await options.withStoreRetry(() => claimName(diff, options.cluster, options.store))
      : null;
  if (conflict !== null) return finish('failed', reasonCodes.planOutdated, conflict);
  // Planning may have taken longer than the lease.
  await options.assertOwnership();
  if (diff.op === 'delete') {
    try {
      const deletion = {
        vmid: diff.payload.vmid,
        node: diff.payload.node,
        kind: diff.kind,
        keepsReplicas: diff.payload.keep_replicas === true,
        reason: diff.reason,
        runUuid: options.runUuid,
      };
      const request = await options.withStoreRetry(() =>
        options.approvals.request(options.cluster, options.actor, deletion),
      );
      item = { ...item, deletion_request_id: request.id };
      return finish(
        'delete-pending-approval',
        'delete_routed_to_deletion_request',
        deletionRequestedText(request.id),
      );
    } catch (error) {
      if (error instanceof ChangeRejectedError) return finish('failed', error.reason, error.detail);
      throw error;
    }
  }

  const auditFields = {
    action: `intent_${diff.op}_${diff.kind}`,
    target: `${diff.kind}/${diff.payload.vmid}`,
    details: {
      node: diff.payload.node,
      changes: replanned.prepared.changes.map(({ key }) => key),
      payload: {
        ...diff.payload,
        ...(diff.payload.description && { description: hiddenValue }),
        ...(diff.payload.entrypoint && { entrypoint: hiddenValue }),
      },
      ...(diff.op === 'update' && { settings: replanned.prepared.changes.map(withoutFreeText) }),
      proxmox_users: options.cluster.users,
    },
  };
  const resolved = replanned.prepared.resolvedDiff ?? diff;
  item = { ...item, options_json: serializeChange(resolved, replanned.prepared.calls) };
  const { cluster, isStopped, taskRunner } = options;
  return runAudited(item, auditFields, options, (onTask) =>
    sendCalls(
      resolved,
      replanned.prepared.calls,
      taskRunner,
      { cluster, isStopped, onTask },
      planned.originalDiff.secret_value,
    ),
  );
}

/** A template that this run was to update has a new fingerprint, and must have the new settings instead. */
function isAsPlanned(
  { prepared }: PlannedChange,
  replanned: PlannedChange,
  fingerprint: string | null,
): boolean {
  // A template that this run has created had no fingerprint.
  if (prepared.hasNewTemplate === true)
    return ['name', 'hostname'].every(
      (key) => prepared.sourceConfig?.[key] === replanned.prepared.sourceConfig?.[key],
    );
  if (prepared.templateUpdate === undefined)
    return fingerprint === null || fingerprintOf(replanned) === fingerprint;
  return isInLine(prepared.templateUpdate, replanned.prepared.calls[0]?.existingConfig ?? {});
}

/** Plans a single change again, with the current settings and key. */
async function replan(
  planned: PlannedChange,
  options: ApplyItemOptions,
): Promise<PlannedChange | ChangeRejectedError> {
  const { cluster } = options;
  const actor = await options.actor.refresh();
  if (actor === null)
    return new ChangeRejectedError(
      403,
      'key_revoked',
      applyResultMessages.keyRevoked({ actor: options.actor.actor }),
    );
  const settings = await options.settings();
  const plan = await makePlan([planned.originalDiff], {
    cluster,
    actor,
    settings,
    ...requestLookups(options.store, cluster.key),
  });
  const [blocker] = plan.blockers;
  if (blocker !== undefined)
    return new ChangeRejectedError(
      409,
      blocker.code,
      `${blocker.message} ${changeServiceMessages.stepChangedNothing()}`,
    );
  const [change] = plan.changes;
  if (change === undefined) throw new Error('A plan must have one change per diff');
  return change;
}
