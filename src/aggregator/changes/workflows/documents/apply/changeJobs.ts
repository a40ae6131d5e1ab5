import { hasCloudInitDrive } from '../../../../../base/guestDisk.ts';
import type { ParsedDiff } from '../../../../../contract/intent/diff.ts';
import { mayHaveStartedTask } from '../../../../../pve/writeOutcome.ts';
import { setupMessages } from '../../../checks/documentEntries/setupMessages.ts';
import { desiredName, formatFields } from '../../../checks/settings/optionChanges.ts';
import { type ChangeResult, changeResult } from '../../../execution/changeResult.ts';
import { changedKeysOf, type PreparedCall } from '../../../execution/guestCalls/preparedCall.ts';
import type { TaskJob } from '../../../execution/tasks/taskJob.ts';
import { changeServiceMessages } from '../../../facts/changeServiceMessages.ts';
import { readGuestState } from '../../../facts/cluster/guestState.ts';
import type { ClusterApi } from '../../../facts/clusterAccess.ts';
import { applyResultMessages } from './applyResultMessages.ts';
import { type ChangedPart, classifySettings, type SettingsState, settingsResult } from './changeOutcome.ts';
import {
  checkOwnership,
  creationTask,
  failedCreationResult,
  identifyCreationTask,
} from './unconfirmedCreation.ts';

/** `TaskJob` implementations that verify guest creation, settings changes and disk resizes. */

/** Verifies the creation or cloning of a guest. `path` is the path of the call. */
export function creationJob(api: ClusterApi, diff: ParsedDiff, path: string): TaskJob<ChangeResult> {
  const guest = { ...diff.payload, kind: diff.kind, name: desiredName(diff) };
  return {
    task: creationTask(diff, path),
    identify: (upids) => identifyCreationTask(api, diff, path, upids),
    async verify(call) {
      if (call.state === 'unknown' || call.state === 'no_task')
        return unknownResult(causeSentence(call.message));
      if (call.state === 'refused' && !mayHaveStartedTask(call.failure))
        return rejectedResult(applyResultMessages.creationFailed({ error: call.message }));
      if (call.state !== 'ok') return failedCreationResult(api, guest, call.message);
      const ownershipProblem = call.isAdopted === true ? await checkOwnership(api, diff) : null;
      if (ownershipProblem !== null) return unknownResult(ownershipProblem);
      return call.warnings === 0
        ? changeResult('all', 'success', applyResultMessages.created())
        : changeResult('all', 'warnings', applyResultMessages.createdWithWarnings({ count: call.warnings }));
    },
    unverifiedResult: (_call, reason) => unknownResult(causeSentence(reason)),
  };
}

/** Verifies a change of a guest's settings. */
export function settingsJob(
  api: ClusterApi,
  diff: ParsedDiff,
  keys: readonly string[],
  { hasTask, part }: { readonly hasTask: boolean; readonly part: ChangedPart | null },
): TaskJob<ChangeResult> {
  const { node, vmid } = diff.payload;
  return {
    task: hasTask ? { node, vmid, types: ['qmconfig'] } : null,
    async verify(call, waitState) {
      // Proxmox also returns an error for a device that the guest rejects, after it has saved the other settings.
      if (call.state === 'refused' && call.failure.code !== 'httpError')
        return rejectedResult(applyResultMessages.updateFailed({ error: call.message }));
      const settingsState = await readSettings(api, diff, keys, part);
      if (call.state === 'ok') return withWarnings(settingsResult(diff, settingsState, null), call.warnings);
      if (call.state === 'refused' || call.state === 'failed')
        return settingsResult(diff, settingsState, call.message);
      // Proxmox creates new disks first and writes the configuration last.
      if (settingsState.missing.length === 0) return settingsResult(diff, settingsState, null);
      if (call.state === 'abandoned') return unknownResult(causeSentence(call.message));
      if (!waitState.hasTimedOut) return 'pending';
      const seconds = Math.round(waitState.elapsedMs / 1000);
      return unknownResult(
        causeSentence(call.message),
        settingsState.missing.length === keys.length
          ? applyResultMessages.guestUnchanged({ seconds })
          : applyResultMessages.settingsUnchanged({
              keys: formatFields(diff, settingsState.missing),
              seconds,
            }),
      );
    },
    unverifiedResult: (call) =>
      unknownResult(
        call.state === 'ok' ? applyResultMessages.acceptedButUnreadable() : causeSentence(call.message),
      ),
  };
}

/** Says how to make up for a step that only a creation makes. */
export function completionAdvice(
  { kind, payload: { vmid } }: ParsedDiff,
  step: NonNullable<PreparedCall['completes']>,
): string {
  if (step === 'template')
    return setupMessages.notConverted({ vmid, program: kind === 'lxc' ? 'pct' : 'qm' });
  return step === 'cipassword' ? setupMessages.loginNotSet({ vmid }) : setupMessages.driveNotMoved();
}

/** Verifies the password, the removed drive or the conversion of a new guest. The key alone is no proof: a clone inherits a password, and the disks are converted last. */
export function completionJob(
  api: ClusterApi,
  diff: ParsedDiff,
  key: NonNullable<PreparedCall['completes']>,
): TaskJob<ChangeResult> {
  const isTemplate = key === 'template';
  const {
    kind,
    payload: { node, vmid },
  } = diff;
  const advice = completionAdvice(diff, key);
  // Proxmox does not return the task that converts a container, so the runner searches for it. That task writes the key last.
  const isProvenByKey = isTemplate && kind === 'lxc';
  return {
    task: isTemplate ? { node, vmid, types: ['qmtemplate', 'vztemplate'] } : null,
    async verify(call, { hasTimedOut }) {
      if (call.state === 'refused' || call.state === 'failed')
        return changeResult('partial', 'error', `${causeSentence(call.message)} ${advice}`);
      if (call.state !== 'ok' && !isProvenByKey) return unknownResult(causeSentence(call.message), advice);
      const { live, next } = await readGuestState(api, node, kind, vmid);
      if (key === 'cloudInitDrive' && !hasCloudInitDrive(live))
        return changeResult('all', 'success', setupMessages.driveRemoved());
      if (key in next)
        return changeResult(
          'all',
          'success',
          isTemplate ? setupMessages.converted() : setupMessages.loginSet(),
        );
      return hasTimedOut ? unknownResult(advice) : 'pending';
    },
    unverifiedResult: () => unknownResult(advice),
  };
}

/** Verifies a disk resize. */
export function resizeJob(api: ClusterApi, diff: ParsedDiff, resize: PreparedCall): TaskJob<ChangeResult> {
  const { node, vmid } = diff.payload;
  const keys = changedKeysOf(resize);
  const [disk = ''] = keys;
  const isResized = async (): Promise<boolean> =>
    (await readSettings(api, diff, keys, 'sizes')).applied.length > 0;
  const resizeFailed = (reason: string): ChangeResult =>
    rejectedResult(applyResultMessages.resizeFailed({ error: reason, disk }));
  const size = String(resize.params.size).replace('G', ' GiB').replace('M', ' MiB');
  return {
    task: { node, vmid, types: ['resize'] },
    isEffectVisible: isResized,
    async verify(call, { hasTimedOut }) {
      if (call.state === 'refused' && !mayHaveStartedTask(call.failure)) return resizeFailed(call.message);
      if (call.state === 'failed' && call.isPartial) return changeResult('partial', 'error', call.message);
      if (await isResized())
        return call.state === 'unknown' ||
          call.state === 'refused' ||
          (call.state === 'ok' && call.warnings === 0)
          ? changeResult('all', 'success', applyResultMessages.diskResized({ disk, size }))
          : changeResult('all', 'warnings', applyResultMessages.diskResizedWithWarnings({ disk, size }));
      if (call.state === 'failed' || call.state === 'refused') return resizeFailed(call.message);
      if (call.state === 'unknown' && !hasTimedOut) return 'pending';
      return unknownResult(
        ...(call.state === 'ok' ? [] : [causeSentence(call.message)]),
        applyResultMessages.diskSizeUnchanged({ disk }),
      );
    },
    unverifiedResult: () => unknownResult(applyResultMessages.diskSizeUnreadable({ disk })),
  };
}

/** Reads which of the given settings the guest has now. Rejects with `HttpFailure`. */
export async function readSettings(
  api: ClusterApi,
  diff: ParsedDiff,
  keys: readonly string[],
  part: ChangedPart | null,
): Promise<SettingsState> {
  const { node, vmid } = diff.payload;
  return classifySettings(diff, keys, await readGuestState(api, node, diff.kind, vmid), part);
}

function withWarnings(result: ChangeResult, count: number): ChangeResult {
  if (count === 0) return result;
  const message = `${result.message} ${changeServiceMessages.taskWarnings({ count })}`;
  return result.outcome === 'done' ? changeResult('all', 'warnings', message) : { ...result, message };
}

function rejectedResult(message: string): ChangeResult {
  return changeResult('none', 'error', message);
}

function causeSentence(reason: string): string {
  return applyResultMessages.cause({ reason });
}

function unknownResult(...sentences: string[]): ChangeResult {
  return changeResult(
    'unknown',
    'noReply',
    [applyResultMessages.resultUnknown(), ...sentences, changeServiceMessages.checkGuest()].join(' '),
  );
}
