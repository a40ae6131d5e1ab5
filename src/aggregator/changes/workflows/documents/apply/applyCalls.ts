import { redactPasswords } from '../../../../../base/redact.ts';
import { guestLabel } from '../../../../../contract/guestName.ts';
import type { ParsedDiff } from '../../../../../contract/intent/diff.ts';
import { HttpFailure } from '../../../../../http/httpFailure.ts';
import { orNull } from '../../../../../http/orNull.ts';
import { driveRemoval } from '../../../checks/settings/cloudInitDrive.ts';
import { guestChanges } from '../../../checks/settings/guestChanges.ts';
import { desiredDisks } from '../../../checks/settings/guestParams.ts';
import { updateCalls } from '../../../checks/settings/updateCalls.ts';
import { type ChangeResult, changeResult } from '../../../execution/changeResult.ts';
import { importedImage } from '../../../execution/guestCalls/devices.ts';
import {
  changedKeysOf,
  createsGuest,
  type PreparedCall,
} from '../../../execution/guestCalls/preparedCall.ts';
import { ForbiddenChangeError, sendChange } from '../../../execution/guestCalls/sendChange.ts';
import { wasReplacedAfter } from '../../../execution/tasks/replacingTasks.ts';
import type { TaskContext, TaskJob } from '../../../execution/tasks/taskJob.ts';
import type { TaskRunner } from '../../../execution/tasks/taskRunner.ts';
import { readGuestState } from '../../../facts/cluster/guestState.ts';
import type { ClusterApi } from '../../../facts/clusterAccess.ts';
import { applyResultMessages } from './applyResultMessages.ts';
import { completionJob, creationJob, resizeJob, settingsJob } from './changeJobs.ts';

/** Sends the calls of one change in order, and stops at the first that does not succeed. */
export async function sendCalls(
  diff: ParsedDiff,
  calls: readonly PreparedCall[],
  taskRunner: TaskRunner,
  context: TaskContext,
  secret?: string,
): Promise<ChangeResult> {
  const { api } = context.cluster;
  let firstUpid: string | null = null;
  const onTask: TaskContext['onTask'] = (upid, progress) => {
    firstUpid ??= upid;
    return context.onTask(upid, progress);
  };
  const run = async (job: TaskJob<ChangeResult>, call: PreparedCall): Promise<ChangeResult> => {
    const sent = withSecret(call, secret);
    // The client removes the password from the reply to the call, but a task can quote it too.
    const verify: typeof job.verify = (result, waitState) =>
      job.verify(
        'message' in result ? { ...result, message: redactPasswords(result.message, sent.params) } : result,
        waitState,
      );
    try {
      return await taskRunner.run({ ...job, verify }, () => sendChange(api, sent), { ...context, onTask });
    } catch (error) {
      if (!(error instanceof ForbiddenChangeError)) throw error;
      return changeResult('none', 'error', `${error.message}.`, 'change_forbidden');
    }
  };
  let creationResult: ChangeResult | null = null;
  let updateResult: ChangeResult | null = null;
  for (const planned of calls) {
    const replacement =
      firstUpid !== null && (await isReplaced(api, diff, calls, firstUpid).catch(toReadFailure));
    if (replacement === true)
      return changeResult(
        'partial',
        'error',
        applyResultMessages.replacedMeanwhile({
          guest: guestLabel({ kind: diff.kind, vmid: diff.payload.vmid }),
        }),
        'guest_replaced',
      );
    const call =
      replacement ||
      (creationResult === null && updateResult === null
        ? planned
        : await forCurrentGuest(api, diff, planned));
    if (call === null) continue;
    if ('outcome' in call) {
      updateResult = updateResult === null ? call : mergeResults(updateResult, call);
      break;
    }
    if (createsGuest(call)) {
      creationResult = await run(creationJob(api, diff, call.path), call);
      if (creationResult.status !== 'succeeded') return creationResult;
    } else {
      const job =
        call.completes !== undefined
          ? completionJob(api, diff, call.completes)
          : call.path.endsWith('/resize')
            ? resizeJob(api, diff, call)
            : settingsJob(api, diff, changedKeysOf(call), {
                hasTask: call.method === 'POST',
                part: 'settings',
              });
      const result = await run(job, call);
      updateResult = updateResult === null ? result : mergeResults(updateResult, result);
      if (result.status !== 'succeeded') break;
    }
  }
  if (creationResult !== null)
    return updateResult === null ? creationResult : mergeCreationResult(creationResult, updateResult);
  if (updateResult === null) throw new Error('A change must have at least one call');
  return updateResult;
}

/**
 * The end of a task can be noticed long afterward, as when the cluster was unreachable. The calls may themselves change
 * the guest's MAC addresses, so its tasks and the name with which it was created decide. Rejects with `HttpFailure`.
 */
async function isReplaced(
  api: ClusterApi,
  { kind, payload }: ParsedDiff,
  calls: readonly PreparedCall[],
  upid: string,
): Promise<boolean> {
  // Without a task list the name decides, because stopping would leave a new guest half configured.
  if ((await orNull(wasReplacedAfter(api, upid, payload))) === true) return true;
  const key = kind === 'qemu' ? 'name' : 'hostname';
  const name = calls.find(createsGuest)?.params[key];
  if (name === undefined) return false;
  const state = await readGuestState(api, payload.node, kind, payload.vmid);
  return state.next[key] !== name;
}

/**
 * Builds a later call from what the earlier ones produced: the volumes and MAC addresses of a copy, or the size of an
 * imported disk. Returns `null` if the call is not needed, or the result if it cannot be built.
 */
async function forCurrentGuest(
  api: ClusterApi,
  diff: ParsedDiff,
  planned: PreparedCall,
): Promise<PreparedCall | ChangeResult | null> {
  const isDriveRemoval = planned.completes === 'cloudInitDrive';
  if (planned.completes !== undefined && !isDriveRemoval) return planned;
  const keys = changedKeysOf(planned);
  const isResize = planned.path.endsWith('/resize');
  const isImport = desiredDisks(diff.kind, diff.payload).some(
    (disk) => keys.includes(disk.key) && importedImage(disk) !== undefined,
  );
  if (isResize && !isImport) return planned;
  try {
    const state = await readGuestState(api, diff.payload.node, diff.kind, diff.payload.vmid);
    if (isDriveRemoval) return driveRemoval(diff, String(planned.params.delete), state);
    const changes = guestChanges(diff, state.next);
    // Only the settings that the plan showed are sent.
    const params = Object.fromEntries(Object.entries(changes.params).filter(([key]) => keys.includes(key)));
    const cleared = changes.cleared.filter((key) => keys.includes(key));
    const calls = updateCalls(diff, { ...changes, params, cleared }, state);
    return (
      calls.find((call) => call.path === planned.path && call.params.disk === planned.params.disk) ?? null
    );
  } catch (error) {
    return toReadFailure(error);
  }
}

/** The secret joins its call only here, so that nothing that is planned or stored can contain it. */
function withSecret(call: PreparedCall, secret: string | undefined): PreparedCall {
  if (call.secretParameter === undefined) return call;
  if (secret === undefined) throw new Error('A call that sets a password must have its value');
  return { ...call, params: { ...call.params, [call.secretParameter]: secret } };
}

function toReadFailure(error: unknown): ChangeResult {
  if (!(error instanceof HttpFailure)) throw error;
  return changeResult('none', 'error', applyResultMessages.updateFailed({ error: error.message }));
}

/** Combines the results of a settings change and a subsequent disk resize. */
function mergeResults(updateResult: ChangeResult, next: ChangeResult): ChangeResult {
  const message = `${updateResult.message} ${next.message}`;
  if (next.outcome === 'refused') return changeResult('partial', 'error', message, next.reason);
  return next.outcome === 'done' ? { ...updateResult, message } : { ...next, message };
}

/** Combines the results of creating a guest and applying its settings. */
export function mergeCreationResult(creationResult: ChangeResult, settings: ChangeResult): ChangeResult {
  if (settings.outcome === 'done') return creationResult;
  if (settings.outcome === 'waits_for_restart' || settings.outcome === 'done_with_warnings')
    return { ...settings, message: `${creationResult.message} ${settings.message}` };
  return settings.outcome === 'refused'
    ? changeResult(
        'partial',
        'error',
        `${settings.message} ${applyResultMessages.createdWithoutSettings()}`,
        settings.reason,
      )
    : { ...settings, message: `${applyResultMessages.guestCreated()} ${settings.message}` };
}
