import { joinSentences } from '../../../../../base/text.ts';
import { guestLabel } from '../../../../../contract/guestName.ts';
import { parseUpid } from '../../../../../pve/upid.ts';
import type { RunItemRecord } from '../../../../store/repositories/runRepository.ts';
import { formatFields } from '../../../checks/settings/optionChanges.ts';
import { type ChangeResult, changeResult } from '../../../execution/changeResult.ts';
import type { TaskContext, TaskJob } from '../../../execution/tasks/taskJob.ts';
import type { TaskRunner } from '../../../execution/tasks/taskRunner.ts';
import { taskRunnerMessages } from '../../../execution/tasks/taskRunnerMessages.ts';
import { changeServiceMessages } from '../../../facts/changeServiceMessages.ts';
import { isVmidFree } from '../../../facts/cluster/vmidAvailability.ts';
import { mergeCreationResult } from './applyCalls.ts';
import { applyResultMessages } from './applyResultMessages.ts';
import { completionAdvice, creationJob, readSettings, settingsJob } from './changeJobs.ts';
import { settingsResult } from './changeOutcome.ts';
import type { RecordedChange } from './recordedChange.ts';

/**
 * Determines the result of a change whose process died after recording it, from its task and the guest's current
 * state. It makes no write calls, so settings that had not been sent to a new guest stay unapplied.
 */
export async function interruptedChangeResult(
  ...args: Parameters<typeof verifyChange>
): Promise<ChangeResult> {
  const [{ diff, completions }] = args;
  const result = await verifyChange(...args);
  if (completions.length === 0) return result;
  const advice = completions.map((step) => completionAdvice(diff, step));
  const message = joinSentences(result.message, ...advice);
  if (result.status === 'succeeded') return changeResult('unknown', 'noReply', message, 'interrupted');
  // Otherwise, the guest with this VMID may be another one.
  return result.outcome === 'partly_done' ? { ...result, message } : result;
}

async function verifyChange(
  recorded: RecordedChange,
  { upid, started_at_ms: startedMs }: Pick<RunItemRecord, 'upid' | 'started_at_ms'>,
  taskRunner: TaskRunner,
  context: TaskContext,
): Promise<ChangeResult> {
  const { diff, path, keys, unverifiableKeys } = recorded;
  const { api } = context.cluster;
  const interrupted = {
    state: 'interrupted',
    reason: taskRunnerMessages.aggregatorStopped(),
    sent: { sentMs: startedMs ?? 0, earlierTasks: null },
  } as const;
  const guest = guestLabel({ ...diff.payload, kind: diff.kind });
  const verifySettings = async (mayHaveBeenSent: boolean): Promise<ChangeResult> => {
    if (keys.length === 0)
      return interruptedUnknownResult(
        applyResultMessages.secretNotComparable({ keys: formatFields(diff, unverifiableKeys) }),
      );
    const job: TaskJob<ChangeResult> = {
      task: null,
      taskSearchTimeoutMs: mayHaveBeenSent ? undefined : 0,
      // The task lookup has already waited for the change to appear, so do not wait again.
      timeoutMs: mayHaveBeenSent ? 0 : undefined,
      isEffectVisible: async () => (await readSettings(api, diff, keys, null)).missing.length === 0,
      async verify() {
        const result = await readSettings(api, diff, keys, null);
        return result.missing.length === keys.length
          ? notAppliedResult(
              applyResultMessages.interruptedNotApplied({ guest, keys: formatFields(diff, keys) }),
            )
          : settingsResult(diff, result, null);
      },
      unverifiedResult: () => interruptedUnknownResult(applyResultMessages.guestUnreadable({ guest })),
    };
    // The settings may have been sent long after the step began, so the search timeout is measured from now.
    const sent = { sentMs: Number.POSITIVE_INFINITY, earlierTasks: null };
    return taskRunner.finish(job, { ...interrupted, sent }, context);
  };
  if (upid !== null && parseUpid(upid).type === 'qmconfig') {
    const result = await taskRunner.finish(
      settingsJob(api, diff, keys, { hasTask: true, part: null }),
      { state: 'accepted', upid, isAdopted: false },
      context,
    );
    return path === null
      ? result
      : mergeCreationResult(changeResult('all', 'success', applyResultMessages.created()), result);
  }
  if (path === null) return verifySettings(true);

  const { vmid } = diff.payload;
  const creation = creationJob(api, diff, path);
  let hasTask = upid !== null;
  let wasRunning = false;
  const created = await taskRunner.finish<ChangeResult>(
    {
      ...creation,
      async verify(call, waitState) {
        if (hasTask) return creation.verify(call, waitState);
        return (await isVmidFree(api, vmid))
          ? notAppliedResult(applyResultMessages.interruptedNotCreated({ guest }))
          : interruptedUnknownResult(applyResultMessages.creatorUnknown({ guest }));
      },
      unverifiedResult: (_call, reason) =>
        interruptedUnknownResult(applyResultMessages.existenceUnreadable({ guest, error: reason })),
    },
    upid === null ? interrupted : { state: 'accepted', upid, isAdopted: false },
    {
      ...context,
      onTask(...task) {
        wasRunning = hasTask;
        hasTask = true;
        return context.onTask(...task);
      },
    },
  );
  if (created.status !== 'succeeded' || keys.length + unverifiableKeys.length === 0) return created;
  // The settings are sent after the task, so a server that died during the task did not send them.
  return mergeCreationResult(created, await verifySettings(!wasRunning));
}

function notAppliedResult(detail: string): ChangeResult {
  return changeResult('none', 'noReply', `${applyResultMessages.interrupted()} ${detail}`, 'interrupted');
}

/** Returns the result of an interrupted change whose effect cannot be determined. `detail` is a whole sentence. */
export function interruptedUnknownResult(detail: string): ChangeResult {
  const message = [applyResultMessages.interrupted(), detail, changeServiceMessages.checkGuest()].join(' ');
  return changeResult('unknown', 'noReply', message, 'interrupted');
}
