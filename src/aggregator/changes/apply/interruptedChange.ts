import type { RunItemRecord } from '../../store/runRepository.ts';
import { type ChangeEnd, endWith } from '../judgeOutcome.ts';
import { isNumberFree } from '../probe/guestNumber.ts';
import type { TaskContext, TaskJob } from '../tasks/taskJob.ts';
import type { TaskRunner } from '../tasks/taskRunner.ts';
import type { AnnouncedChange } from './announcedChange.ts';
import { afterCreation } from './applyCalls.ts';
import { creationJob, readSettings } from './changeJobs.ts';
import { changeEnd } from './changeOutcome.ts';

const stopped = 'The server stopped while this was under way';

/**
 * Determines the result of a change whose process died after recording it, from its task and the guest's current state. Sends
 * nothing, so a new guest whose settings were to follow stays without them.
 */
export async function endOfInterrupted(
  announced: AnnouncedChange,
  { upid, started_at_ms: startedMs }: Pick<RunItemRecord, 'upid' | 'started_at_ms'>,
  taskRunner: TaskRunner,
  context: TaskContext,
): Promise<ChangeEnd> {
  const { diff, path, keys, hidden } = announced;
  const { api } = context.cluster;
  const interrupted = {
    state: 'interrupted',
    reason: 'the server stopped',
    sent: { sentMs: startedMs ?? 0, earlierTasks: null },
  } as const;
  const settings = async (mayBeSent: boolean): Promise<ChangeEnd> => {
    if (keys.length === 0)
      return interruptedUnknown(`${hidden.join(', ')} cannot be compared: it may hold a secret`);
    const job: TaskJob<ChangeEnd> = {
      task: null,
      searchMs: mayBeSent ? undefined : 0,
      // The search has already waited for the guest.
      timeoutMs: mayBeSent ? 0 : undefined,
      isEffectVisible: async () => (await readSettings(api, diff, keys, null)).missing.length === 0,
      async verify() {
        const end = await readSettings(api, diff, keys, null);
        return end.missing.length === keys.length
          ? notDone(`guest ${diff.payload.vmid} has none of it (${keys.join(', ')}). Nothing was changed`)
          : changeEnd(end, null);
      },
      unverified: () => interruptedUnknown(`guest ${diff.payload.vmid} cannot be read`),
    };
    // The settings may have been sent long after the step began, so the search starts now.
    const sent = { sentMs: Number.POSITIVE_INFINITY, earlierTasks: null };
    return taskRunner.finish(job, { ...interrupted, sent }, context);
  };
  if (path === null) return settings(true);

  const { vmid } = diff.payload;
  const creation = creationJob(api, diff, path);
  let hasTask = upid !== null;
  let wasRunning = false;
  const made = await taskRunner.finish<ChangeEnd>(
    {
      ...creation,
      async verify(call, waiting) {
        if (hasTask) return creation.verify(call, waiting);
        return (await isNumberFree(api, vmid))
          ? notDone(`nobody has VMID ${vmid}. No guest was made`)
          : interruptedUnknown(
              `there is a guest ${vmid}, and no task can be identified as the one that made it`,
            );
      },
      unverified: (_call, reason) =>
        interruptedUnknown(`whether there is a guest ${vmid} cannot be read: ${reason}`),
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
  if (made.status !== 'succeeded' || keys.length + hidden.length === 0) return made;
  // The settings are sent after the task, so a server that died during the task did not send them.
  return afterCreation(made, await settings(!wasRunning));
}

function notDone(what: string): ChangeEnd {
  return endWith('none', 'nothing', `${stopped}, and ${what}. Plan again.`, 'interrupted');
}

/** The end of a change whose process died, and of which nobody can tell. */
export function interruptedUnknown(why: string): ChangeEnd {
  const next = 'Look at the guest and its tasks before you try again.';
  return endWith('unclear', 'nothing', `${stopped}, and ${why}. ${next}`, 'interrupted');
}
