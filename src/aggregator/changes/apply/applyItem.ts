import type { Clock } from '../../../base/clock.ts';
import type { AuditJournal } from '../../audit/auditJournal.ts';
import type { IntentStore } from '../../store/intentStore.ts';
import type { RunItemRecord } from '../../store/runRepository.ts';
import type { DeletionService } from '../approvals/deletionService.ts';
import { changeServiceMessages } from '../changeServiceMessages.ts';
import type { IntentActor } from '../intentActor.ts';
import type { IntentCluster } from '../intentCluster.ts';
import { ChangeRejectedError } from '../intentRefusal.ts';
import type { ReadIntentSettings } from '../intentSettings.ts';
import { makePlan, type PlannedChange, seenOf } from '../plan/makePlan.ts';
import { doJournaled, endItem } from '../runs/journaledItem.ts';
import type { RunControl } from '../runs/runEngine.ts';
import { filedText } from '../runs/runView.ts';
import type { TaskRunner } from '../tasks/taskRunner.ts';
import { toAnnouncedText } from './announcedChange.ts';
import { makeCalls } from './applyCalls.ts';
import { applyResultMessages } from './applyResultMessages.ts';

/** Executes one change of an apply run. */

export interface ApplyItemOptions extends RunControl {
  readonly cluster: IntentCluster;
  readonly actor: IntentActor;
  readonly runUuid: string;
  readonly store: IntentStore;
  readonly journal: AuditJournal;
  readonly settings: ReadIntentSettings;
  readonly deletions: DeletionService;
  readonly clock: Clock;
  readonly taskRunner: TaskRunner;
  /** Fingerprint of the live state at planning time; `null` for a run that is not bound to a plan. */
  readonly seen: string | null;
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
  const end = (status: RunItemRecord['status'], reason: string | null, message: string): RunItemRecord =>
    endItem(item, clock, status, reason, message);
  const { diff } = planned;
  if ('problem' in diff)
    return diff.problem.code === 'firewall_not_offered'
      ? end('not_implemented', diff.problem.code, diff.problem.message)
      : end('failed', diff.problem.code, diff.problem.message);
  if (planned.verdict.verdict === 'blocked')
    return end('failed', planned.verdict.reason, planned.verdict.message ?? applyResultMessages.blocked());
  await options.save(item);
  const now = await options.patiently(() => replan(planned, options));
  if (now instanceof ChangeRejectedError) return end('failed', now.reason, now.detail);
  if (now.verdict.verdict === 'blocked')
    return end('failed', now.verdict.reason, now.verdict.message ?? applyResultMessages.blocked());
  if (options.seen !== null && seenOf(now) !== options.seen)
    return end('failed', 'plan_state_moved', applyResultMessages.guestChangedSincePlan());
  if (now.prepared.isNoChange && diff.op === 'delete') {
    const { vmid } = diff.payload;
    const open = await options.patiently(() => options.store.deletions.findOpen(options.cluster.key, vmid));
    item = { ...item, deletion_request_id: open?.id ?? null };
  }
  if (now.prepared.isNoChange)
    return end('skipped', now.verdict.reason, now.verdict.message ?? changeServiceMessages.nothingToDo());

  // Planning may have taken longer than the lease.
  await options.stillOwn();
  if (diff.op === 'delete') {
    try {
      const deletion = {
        vmid: diff.payload.vmid,
        node: diff.payload.node,
        kind: diff.kind,
        reason: diff.reason,
        runUuid: options.runUuid,
      };
      const request = await options.patiently(() =>
        options.deletions.request(options.cluster, options.actor, deletion),
      );
      item = { ...item, deletion_request_id: request.id };
      return end('delete-pending-approval', 'delete_routed_to_deletion_request', filedText(request.id));
    } catch (error) {
      if (error instanceof ChangeRejectedError) return end('failed', error.reason, error.detail);
      throw error;
    }
  }

  const deed = {
    action: `intent_${diff.op}_${diff.kind}`,
    target: `${diff.kind}/${diff.payload.vmid}`,
    details: {
      node: diff.payload.node,
      changes: now.prepared.changes.map(({ key }) => key),
      payload: diff.payload,
    },
  };
  const settled = now.prepared.settled ?? diff;
  item = { ...item, options_json: toAnnouncedText(settled, now.prepared.calls) };
  const { cluster, isStopped, taskRunner } = options;
  return doJournaled(item, deed, options, (onTask) =>
    makeCalls(settled, now.prepared.calls, taskRunner, { cluster, isStopped, onTask }),
  );
}

/** Plans a single change again, with the current settings and key. */
async function replan(
  planned: PlannedChange,
  options: ApplyItemOptions,
): Promise<PlannedChange | ChangeRejectedError> {
  const { cluster } = options;
  const actor = await options.actor.renewed();
  if (actor === null)
    return new ChangeRejectedError(
      403,
      'key_revoked',
      applyResultMessages.keyRevoked({ actor: options.actor.actor }),
    );
  const settings = await options.settings();
  const plan = await makePlan([planned.wire], {
    cluster,
    actor,
    settings,
    openRequest: (vmid) => options.store.deletions.findOpen(cluster.key, vmid),
  });
  const [blocker] = plan.blockers;
  if (blocker !== undefined)
    return new ChangeRejectedError(
      409,
      blocker.code,
      `${blocker.message} ${changeServiceMessages.nothingChanged()}`,
    );
  const [change] = plan.changes;
  if (change === undefined) throw new Error('A plan must have one change per diff');
  return change;
}
