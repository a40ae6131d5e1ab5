import * as z from 'zod';
import type { Outcome } from '../../../../contract/intent/outcome.ts';
import { type IntentRun, type RunItem, remainingGuestsSchema } from '../../../../contract/intent/run.ts';
import type { AuditCompletion } from '../../../store/audit/auditJournal.ts';
import { pick, seconds } from '../../../store/database/rowMapping.ts';
import type {
  OverallResult,
  RunEvent,
  RunItemRecord,
  RunWithItems,
} from '../../../store/repositories/runRepository.ts';
import { dependenciesOf } from './dependencies.ts';
import { runEngineMessages } from './runEngineMessages.ts';
import { parseSentRecord } from './sentRecord.ts';

/** Converts stored runs to API replies, events and audit log results. */

/** Converts a run to its API representation. */
export function toWireRun({ run, items }: RunWithItems): IntentRun {
  const isPaused = run.is_paused === 1 && run.state !== 'done';
  return {
    ...pick(run, 'run_uuid', 'state', 'overall', 'cluster', 'actor', 'plan_hash', 'drain_node'),
    is_paused: isPaused,
    pause_reason: isPaused ? run.pause_reason : null,
    remaining_guests: remainingGuestsSchema.parse(JSON.parse(run.remaining_json ?? 'null')),
    created_at: seconds(run.created_at_ms),
    ended_at: seconds(run.ended_at_ms),
    results: items.map(toWireItem),
  };
}

function toWireItem(item: RunItemRecord): RunItem {
  const sent = parseSentRecord(item.sent_json);
  const risks = sent?.outage?.risks;
  const { steps } = dependenciesOf(item);
  return {
    ...(sent?.newVmid != null && { new_vmid: sent.newVmid }),
    ...(risks && { risks }),
    ...(steps.length > 0 && { depends_on: steps }),
    ...pick(item, 'netbox_id', 'op', 'name', 'node', 'status', 'reason', 'message', 'outcome'),
    ...pick(item, 'deletion_request_id', 'progress'),
    index: item.item_index,
    vmid: item.vmid ?? 0,
    kind: item.kind ?? 'unknown',
    target_node: migrationTargetOf(item),
    proxmox_upid: item.upid,
    started_at: seconds(item.started_at_ms),
    ended_at: seconds(item.ended_at_ms),
  };
}

const migrationOptions = z.object({ target: z.string() });

/** Returns the node that an item migrates its guest to; `null` for any other item. */
export function migrationTargetOf({ op, options_json: json }: RunItemRecord): string | null {
  return op === 'migrate' || op === 'migrate_with_ha' || op === 'relocate_with_ha'
    ? (migrationOptions.safeParse(JSON.parse(json ?? 'null')).data?.target ?? null)
    : null;
}

/** Returns the first event of a run, which lists its items. */
export function planEvent(run: RunWithItems): RunEvent {
  return { name: 'plan_summary', data_json: JSON.stringify({ run: toWireRun(run) }) };
}

/** Returns the event that reports the current state of an item. */
export function progressEvent(item: RunItemRecord): RunEvent {
  return {
    name: 'apply_progress',
    data_json: JSON.stringify({ run_uuid: item.run_uuid, item: toWireItem(item) }),
  };
}

/** Returns the last event of a run. */
export function doneEvent(run: RunWithItems): RunEvent {
  return { name: 'done', data_json: JSON.stringify({ run: toWireRun(run) }) };
}

/** Returns the overall result of a run. An item that created a deletion request counts as successful. */
export function overallResultOf(items: readonly Pick<RunItemRecord, 'status'>[]): OverallResult {
  if (items.length === 0) return 'no_op';
  const successStatuses = new Set(['succeeded', 'skipped', 'delete-pending-approval']);
  if (items.every(({ status }) => successStatuses.has(status))) return 'succeeded';
  return items.every(({ status }) => status === 'failed') ? 'failed' : 'partial';
}

/** Summarizes the outcomes of a finished run for the audit log; `null` if nothing was changed. */
export function outcomeOf(items: readonly Pick<RunItemRecord, 'status' | 'outcome'>[]): Outcome | null {
  const has = (outcome: Outcome): boolean => items.some((item) => item.outcome === outcome);
  if (has('unknown')) return 'unknown';
  const changed = items.some(({ status }) => status === 'succeeded');
  if (has('partly_done') || (changed && overallResultOf(items) !== 'succeeded')) return 'partly_done';
  if (!changed) return has('refused') ? 'refused' : null;
  if (has('done_with_warnings')) return 'done_with_warnings';
  return has('waits_for_restart') ? 'waits_for_restart' : 'done';
}

/** Returns the audit log completion for a finished run. */
export function runCompletion(
  items: readonly Pick<RunItemRecord, 'status' | 'outcome'>[],
  overall: OverallResult = overallResultOf(items),
): AuditCompletion {
  const outcome = outcomeOf(items);
  const isSuccess = overall === 'succeeded' || overall === 'no_op';
  const result = outcome === 'unknown' ? 'outcome_unknown' : isSuccess ? 'succeeded' : 'failed';
  return { result, outcome: { overall, outcome } };
}

/** Returns the message of an item that created a deletion request. */
export function deletionRequestedText(requestId: number): string {
  return runEngineMessages.deletionRequested({ id: requestId });
}
