import type { ReadDiff } from '../../../contract/intent/diff.ts';
import { type PreparedCall, settingsOf } from '../guest/preparedChange.ts';
import { ForbiddenChange, sendChange } from '../guest/sendChange.ts';
import { type ChangeEnd, endWith } from '../judgeOutcome.ts';
import type { TaskContext, TaskJob } from '../tasks/taskJob.ts';
import type { TaskRunner } from '../tasks/taskRunner.ts';
import { applyResultMessages } from './applyResultMessages.ts';
import { creationJob, resizeJob, settingsJob } from './changeJobs.ts';

/** Sends the calls of one change in order, and stops at the first that does not succeed. */
export async function makeCalls(
  diff: ReadDiff,
  calls: readonly PreparedCall[],
  taskRunner: TaskRunner,
  context: TaskContext,
): Promise<ChangeEnd> {
  const { api } = context.cluster;
  const run = async (job: TaskJob<ChangeEnd>, call: PreparedCall): Promise<ChangeEnd> => {
    try {
      return await taskRunner.run(job, () => sendChange(api, call), context);
    } catch (error) {
      if (!(error instanceof ForbiddenChange)) throw error;
      return endWith('none', 'error', `${error.message}.`, 'change_forbidden');
    }
  };
  let made: ChangeEnd | null = null;
  let changed: ChangeEnd | null = null;
  for (const call of calls) {
    if (call.method === 'POST') {
      made = await run(creationJob(api, diff, call.path), call);
      if (made.status !== 'succeeded') return made;
    } else {
      const job = call.path.endsWith('/resize')
        ? resizeJob(api, diff, call)
        : settingsJob(api, diff, settingsOf(call));
      const end = await run(job, call);
      changed = changed === null ? end : afterChange(changed, end);
      if (end.status !== 'succeeded') break;
    }
  }
  if (made !== null) return changed === null ? made : afterCreation(made, changed);
  if (changed === null) throw new Error('A change must have at least one call');
  return changed;
}

/** Combines the results of a settings change and a subsequent disk resize. */
function afterChange(changed: ChangeEnd, next: ChangeEnd): ChangeEnd {
  const message = `${changed.message} ${next.message}`;
  if (next.outcome === 'refused') return endWith('part', 'error', message, next.reason);
  return next.outcome === 'done' ? { ...changed, message } : { ...next, message };
}

/** Combines the results of creating a guest and applying its settings. */
export function afterCreation(made: ChangeEnd, settings: ChangeEnd): ChangeEnd {
  if (settings.outcome === 'done') return made;
  if (settings.outcome === 'waits_for_restart' || settings.outcome === 'done_with_warnings')
    return { ...settings, message: `${made.message} ${settings.message}` };
  return settings.outcome === 'refused'
    ? endWith(
        'part',
        'error',
        `${settings.message} ${applyResultMessages.createdWithoutSettings()}`,
        settings.reason,
      )
    : { ...settings, message: `${applyResultMessages.guestCreated()} ${settings.message}` };
}
