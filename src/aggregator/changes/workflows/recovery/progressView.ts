import { formatDuration, formatNameList } from '../../../../base/format.ts';
import { groupBy } from '../../../../base/groupBy.ts';
import { joinSentences } from '../../../../base/text.ts';
import type { GuestProgress, RecoveryProgress } from '../../../../contract/operate/recovery.ts';
import type { AnyRequestRecord } from '../../../store/repositories/approvalRequestRepository.ts';
import type { RecoveryRecord } from '../../../store/repositories/recoveryRepository.ts';
import type { RunItemRecord, RunWithItems } from '../../../store/repositories/runRepository.ts';
import { dependenciesOf, providesGuest, usedVmidsOf } from '../../execution/runs/dependencies.ts';
import { parseSentRecord } from '../../execution/runs/sentRecord.ts';
import { guestRecoveryMessages as messages } from './guestRecoveryMessages.ts';
import { sharedDiskMessages } from './sharedDiskMessages.ts';

/** Derives the progress and the report of a recovery from its run. */

/** The share of a guest's progress that its restore makes up. */
const restoreShare = 0.9;

/** @param request deletes the copies of a drill */
export function toRecoveryProgress(
  record: RecoveryRecord,
  { run, items }: RunWithItems,
  request: AnyRequestRecord | undefined,
): RecoveryProgress {
  const owned = items.flatMap((item) =>
    (providesGuest(item) ? [item.vmid] : usedVmidsOf(item)).map((vmid) => ({ vmid, item })),
  );
  const byVmid = groupBy(owned, ({ vmid }) => vmid);
  const rows = record.guests.map((guest) => {
    const steps = byVmid.get(guest.newVmid)?.map(({ item }) => withCause(item, items)) ?? [];
    const isToStart = record.isDrill ? guest.start : findStart(guest, steps) !== undefined;
    return {
      view: toGuestProgress(record, guest, steps, run.created_at_ms),
      isToStart,
      weight: Math.max(1, guest.diskBytes),
    };
  });
  const leftOut = record.leftOut.map(
    ({ reason, ...guest }): GuestProgress => ({
      ...guest,
      new_vmid: null,
      node: null,
      status: 'left_out',
      status_text: messages.leftOutStatus(),
      progress: 0,
      messages: [reason],
      up_after_seconds: null,
    }),
  );
  const guests = [...rows.map(({ view }) => view), ...leftOut];
  const count = (status: GuestProgress['status']): number =>
    guests.filter((guest) => guest.status === status).length;
  const times = rows.flatMap(({ view, isToStart }) => (isToStart ? [view.up_after_seconds] : []));
  const allUp = times.length > 0 && times.every((time) => time !== null) ? Math.max(...times) : null;
  // A running guest can still wait for a step that it shares with others, such as the backup job.
  const upCount = guests.filter(
    (guest) => guest.status === 'working' && guest.up_after_seconds !== null,
  ).length;
  const back = count('succeeded') + count('incomplete') + upCount;
  let state: RecoveryProgress['state'] = run.is_paused === 1 ? 'paused' : 'running';
  if (run.state === 'done') state = back === 0 ? 'failed' : 'partial';
  if (run.state === 'done' && count('succeeded') === guests.length) state = 'succeeded';
  const unrequested = items.flatMap(({ vmid, upid }) =>
    record.isDrill &&
    run.state === 'done' &&
    upid !== null &&
    !request?.volumes?.some((row) => row.vmid === vmid)
      ? String(vmid)
      : [],
  );
  const withGaps = record.isDrill ? record.guests.filter(({ followUps }) => followUps?.length).length : 0;
  const isAwaitingRoot =
    run.cancel_requested === 0 &&
    items.some(({ op, ended_at_ms: endedMs }) => op === 'await_move' && endedMs === null);
  const totals = { total: guests.length, target: record.target };
  return {
    run_uuid: record.runUuid,
    source: record.source,
    source_node: record.sourceNode,
    target: record.target,
    drill: record.isDrill,
    choices_hashes: record.choicesHashes ?? [],
    state,
    summary: joinSentences(
      record.isDrill
        ? messages.drillResult({ ...totals, count: count('succeeded') })
        : messages.result({ ...totals, count: back }),
      withGaps > 0 ? messages.lacksDataCount({ count: withGaps }) : null,
      allUp === null ? null : messages.allUp({ count: times.length, duration: formatDuration(allUp * 1000) }),
      count('incomplete') > 0 ? messages.incompleteCount({ count: count('incomplete') }) : null,
      count('failed') > 0 ? messages.failedCount({ count: count('failed') }) : null,
      leftOut.length > 0 ? messages.skippedCount({ count: leftOut.length }) : null,
      unrequested.length > 0 ? messages.notRequested({ vmids: formatNameList(unrequested, 10) }) : null,
      state === 'paused' ? run.pause_reason : null,
      !record.isDrill && (state === 'partial' || state === 'failed') ? messages.repeat() : null,
    ),
    progress:
      rows.reduce((sum, row) => sum + row.weight * row.view.progress, 0) /
      rows.reduce((sum, row) => sum + row.weight, 0),
    created_at: run.created_at_ms / 1000,
    ended_at: run.ended_at_ms && run.ended_at_ms / 1000,
    all_up_after_seconds: allUp,
    guests,
    ...(isAwaitingRoot && { root_step: record.rootStep }),
    deletion_request_id: request?.id ?? null,
  };
}

function findStart(
  { start }: RecoveryRecord['guests'][number],
  steps: readonly RunItemRecord[],
): RunItemRecord | undefined {
  return steps.find(({ op }) => op === 'start' || op === 'start_moved' || (op === 'unfreeze' && start));
}

function isDone({ status }: RunItemRecord): boolean {
  return status === 'succeeded' || status === 'skipped';
}

/** The report omits the steps without a guest, such as a pool's creation, so their dependents show their failure. */
function withCause(item: RunItemRecord, items: readonly RunItemRecord[]): RunItemRecord {
  if (item.reason !== 'dependency_failed') return item;
  const cause = dependenciesOf(item)
    .steps.flatMap((index) => items[index] ?? [])
    .find((step) => step.vmid === null && step.status === 'failed');
  return cause === undefined ? item : { ...item, message: withCause(cause, items).message };
}

function toGuestProgress(
  { isDrill }: RecoveryRecord,
  guest: RecoveryRecord['guests'][number],
  steps: readonly RunItemRecord[],
  startedMs: number,
): GuestProgress {
  const move = steps.find(({ op }) => op === 'await_move');
  const restore = move ?? steps.find(providesGuest);
  const start = findStart(guest, steps);
  const [before, after] = move
    ? [sharedDiskMessages.waitingStatus, sharedDiskMessages.movedStatus]
    : [messages.waitingStatus, messages.restoredStatus];
  const open = steps.filter((step) => step.ended_at_ms === null);
  const active = open.find(({ status }) => status === 'running');
  const failures = steps.filter((step) => step.ended_at_ms !== null && !isDone(step));
  const upAtMs =
    start && isDone(start) ? start.ended_at_ms : parseSentRecord(restore?.sent_json ?? null)?.upAtMs;
  const hasFailed = failures.some((step) => step === restore || step === start);
  const isWhole =
    failures.length + guest.omissions.length === 0 && !(isDrill && guest.start && upAtMs == null);
  let status: GuestProgress['status'] = isWhole ? 'succeeded' : 'incomplete';
  if (open.length > 0) status = active === undefined && upAtMs == null ? 'waiting' : 'working';
  if (hasFailed) status = 'failed';
  const passed = guest.followUps?.length ? messages.passedWithGapsStatus : messages.passedStatus;
  const texts = {
    waiting: restore?.ended_at_ms === null ? before : after,
    working:
      upAtMs != null
        ? messages.runningStatus
        : active === restore
          ? messages.restoringStatus
          : messages.startingStatus,
    succeeded: isDrill ? passed : messages.recoveredStatus,
    incomplete: messages.incompleteStatus,
    failed: messages.failedStatus,
  };
  // The later steps of a failed guest only repeat its first failure.
  const reported = isDrill ? steps : [...failures.slice(0, hasFailed ? 1 : undefined), ...open];
  // A test reports its later stages in its message.
  const restored =
    restore?.ended_at_ms === null && !(isDrill && restore.upid && restore.message)
      ? (restore.progress ?? 0)
      : 1;
  return {
    vmid: guest.vmid,
    kind: guest.kind,
    name: guest.name,
    new_vmid: guest.newVmid,
    node: guest.node,
    status,
    status_text: texts[status](),
    progress:
      open.length === 0 ? 1 : restoreShare * restored + (1 - restoreShare) * (1 - open.length / steps.length),
    messages: [
      ...new Set(reported.flatMap(({ message }) => message ?? [])),
      ...(status === 'incomplete' ? guest.omissions : []),
      ...(open.length + failures.length === 0 ? (guest.followUps ?? []) : []),
    ],
    up_after_seconds: upAtMs == null || hasFailed ? null : Math.round((upAtMs - startedMs) / 1000),
  };
}
