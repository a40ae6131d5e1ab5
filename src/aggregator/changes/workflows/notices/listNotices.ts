import { joinSentences } from '../../../../base/text.ts';
import type { Notice } from '../../../alarms/notifications/noticeKinds.ts';
import { notificationTextMessages as messages } from '../../../alarms/notifications/notificationTextMessages.ts';
import type { RollingRecord } from '../../../store/repositories/rollingRepository.ts';
import type { Store } from '../../../store/store.ts';
import { hasExecutor } from '../rolling/rollingExecutors.ts';
import { currentStep, parseRunState } from '../rolling/rollingState.ts';
import { toWireRollingUpdate } from '../rolling/rollingView.ts';
import { keptOffNotices } from './keptOffNotices.ts';
import { protectionNotices } from './protectionNotices.ts';
import { type Requesters, requestNotices } from './requestNotices.ts';
import { selfApprovalNotices } from './selfApprovalNotices.ts';
import { runningCopyNotices } from './testRestoreNotices.ts';

/** Derives the current notices from the store, so that a restart neither loses nor repeats one. */

/** How long a single event stays listed. It is still sent if no aggregator was running when it happened. */
const eventLifetimeMs = 60 * 60_000;
const maxRemarks = 10;

const unacknowledged = { guests: [], acknowledgement: null } satisfies Partial<Notice>;

const unknownRequesters: Requesters = { canSelfApprove: async () => false, wasAlone: async () => false };

interface NoticeSources
  extends Pick<Store, 'approvalRequests' | 'rolling' | 'runs' | 'restoreTests' | 'backupInventories'> {
  readonly recoveries: Pick<Store['recoveries'], 'list'>;
  readonly audit: Pick<Store['audit'], 'list'>;
  readonly leases: Pick<Store['leases'], 'isHeld'>;
}

/**
 * Lists the notices of all clusters. Rejects if the store fails.
 *
 * @param expireIn receives each duration after which the time alone can change the result.
 */
export async function listNotices(
  {
    approvalRequests,
    rolling,
    runs,
    restoreTests,
    recoveries,
    backupInventories,
    leases,
    audit,
  }: NoticeSources,
  nowMs: number,
  requesters = unknownRequesters,
  expireIn: (durationMs: number) => void = () => undefined,
): Promise<Notice[]> {
  const sinceMs = nowMs - eventLifetimeMs;
  const updates = await rolling.listSince(sinceMs);
  const updateNotices = await Promise.all(
    updates.map(async (run) => {
      if (run.ended_at_ms !== null) return endNotice(run, run.ended_at_ms);
      return (await hasExecutor(leases, run)) ? [] : manualStepNotice(run);
    }),
  );
  // The lease of an executor can expire.
  if (updates.some((run) => run.ended_at_ms === null)) expireIn(0);
  const notices = [
    ...(await requestNotices({ approvalRequests, runs }, requesters, sinceMs, nowMs, expireIn)),
    ...(await selfApprovalNotices(audit, sinceMs)),
    ...(await runningCopyNotices({ runs, restoreTests }, nowMs, expireIn)),
    ...(await keptOffNotices({ recoveries, runs }, sinceMs)),
    ...(await protectionNotices({ backupInventories, runs }, sinceMs)),
    ...updateNotices.flat(),
  ];
  for (const notice of notices) if (notice.sinceMs >= sinceMs) expireIn(notice.sinceMs - sinceMs);
  return notices;
}

/** A paused run raises an alarm instead. */
function manualStepNotice(record: RollingRecord): Notice | [] {
  const state = parseRunState(record);
  const { wait, actor } = state;
  const current = currentStep(state);
  if (wait?.manual == null || current === null || state.isCancelRequested) return [];
  const node = current.node.name;
  return {
    ...unacknowledged,
    id: `rollingUpdateWaiting run:${record.run_uuid}/${node}/${current.step.kind}`,
    kind: 'rollingUpdateWaiting',
    severity: 'warning',
    cluster: record.cluster,
    subject: node,
    summary: messages.manualStep({ node }),
    explanation: joinSentences(messages.rollingStartedBy({ actor }), wait.manual.instruction.text),
    nextStep: messages.manualStepNextStep({ node, command: wait.manual.command }),
    sinceMs: wait.sinceMs,
  };
}

function endNotice(record: RollingRecord, endedMs: number): Notice {
  const { state, actor, nodes, leftovers, warnings } = toWireRollingUpdate(record);
  const remarks = [...leftovers.map(({ message }) => message), ...warnings].map(({ text }) => text);
  const count = remarks.length;
  const success = count === 0 ? messages.rollingSucceeded() : messages.rollingSucceededWithRemarks({ count });
  return {
    ...unacknowledged,
    id: `rollingUpdateEnded run:${record.run_uuid}`,
    kind: 'rollingUpdateEnded',
    severity: count === 0 ? 'info' : 'warning',
    cluster: record.cluster,
    subject: record.cluster,
    summary: state === 'succeeded' ? success : messages.rollingCanceled(),
    explanation: joinSentences(
      messages.rollingStartedBy({ actor: actor ?? '' }),
      messages.rollingProgress({
        done: nodes.filter((node) => node.state === 'done').length,
        total: nodes.length,
      }),
      ...remarks.slice(0, maxRemarks),
    ),
    nextStep: count === 0 ? '' : messages.rollingNextStep(),
    sinceMs: endedMs,
  };
}
