import type { ReadDiff } from '../../../contract/intent/diff.ts';
import { mayHaveStartedTask } from '../../../pve/mayHaveHappened.ts';
import { changeServiceMessages } from '../changeServiceMessages.ts';
import { desiredName } from '../guest/guestParams.ts';
import { type PreparedCall, settingsOf } from '../guest/preparedChange.ts';
import type { ClusterApi } from '../intentCluster.ts';
import { type ChangeEnd, endWith } from '../judgeOutcome.ts';
import { readGuestState } from '../probe/guestState.ts';
import type { TaskJob } from '../tasks/taskJob.ts';
import { applyResultMessages } from './applyResultMessages.ts';
import { type ChangedPart, changeEnd, type SettingsEnd, settingsEnd } from './changeOutcome.ts';
import { creationTask, foreignGuest, identifyCreationTask, leftOfCreation } from './lostCreation.ts';

/** Task jobs that verify the calls of an intent change. */

/** Verifies the creation or cloning of a guest. `path` is the path of the call. */
export function creationJob(api: ClusterApi, diff: ReadDiff, path: string): TaskJob<ChangeEnd> {
  const guest = { ...diff.payload, kind: diff.kind, name: desiredName(diff) };
  return {
    task: creationTask(diff, path),
    identify: (upids) => identifyCreationTask(api, diff, path, upids),
    async verify(call) {
      if (call.state === 'unknown' || call.state === 'no_task') return unknown(causeOf(call.message));
      if (call.state === 'refused' && !mayHaveStartedTask(call.failure))
        return rejected(applyResultMessages.creationFailed({ error: call.message }));
      if (call.state !== 'ok') return leftOfCreation(api, guest, call.message);
      const foreign = call.isAdopted === true ? await foreignGuest(api, diff) : null;
      if (foreign !== null) return unknown(foreign);
      return call.warnings === 0
        ? endWith('all', 'well', applyResultMessages.created())
        : endWith('all', 'warnings', applyResultMessages.createdWithWarnings({ count: call.warnings }));
    },
    unverified: (_call, reason) => unknown(causeOf(reason)),
  };
}

/** Verifies a change of a guest's settings. */
export function settingsJob(api: ClusterApi, diff: ReadDiff, keys: readonly string[]): TaskJob<ChangeEnd> {
  return {
    task: null,
    async verify(call, waiting) {
      // Proxmox also returns an error for a device that the guest rejects, after it has saved the other settings.
      if (call.state === 'refused' && call.failure.code !== 'httpError')
        return rejected(applyResultMessages.updateFailed({ error: call.message }));
      const end = await readSettings(api, diff, keys, 'settings');
      if (call.state === 'ok') return changeEnd(end, null);
      if (call.state === 'refused') return changeEnd(end, call.message);
      // Proxmox creates new disks first and writes the configuration last.
      if (end.missing.length === 0) return changeEnd(end, null);
      if (!waiting.isLate) return 'pending';
      const seconds = Math.round(waiting.elapsedMs / 1000);
      return unknown(
        causeOf(call.message),
        end.missing.length === keys.length
          ? applyResultMessages.guestUnchanged({ seconds })
          : applyResultMessages.settingsUnchanged({ keys: end.missing.join(', '), seconds }),
      );
    },
    unverified: (call) =>
      unknown(call.state === 'ok' ? applyResultMessages.acceptedButUnreadable() : causeOf(call.message)),
  };
}

/** Verifies a disk resize. */
export function resizeJob(api: ClusterApi, diff: ReadDiff, resize: PreparedCall): TaskJob<ChangeEnd> {
  const { node, vmid } = diff.payload;
  const keys = settingsOf(resize);
  const [disk = ''] = keys;
  const isGrown = async (): Promise<boolean> =>
    (await readSettings(api, diff, keys, 'sizes')).inForce.length > 0;
  const keepsSize = (reason: string): ChangeEnd =>
    rejected(applyResultMessages.resizeFailed({ error: reason, disk }));
  const size = String(resize.params.size).replace('G', ' GiB').replace('M', ' MiB');
  return {
    task: { node, vmid, types: ['resize'] },
    isEffectVisible: isGrown,
    async verify(call, { isLate }) {
      if (call.state === 'refused' && !mayHaveStartedTask(call.failure)) return keepsSize(call.message);
      if (await isGrown())
        return call.state === 'unknown' ||
          call.state === 'refused' ||
          (call.state === 'ok' && call.warnings === 0)
          ? endWith('all', 'well', applyResultMessages.diskResized({ disk, size }))
          : endWith('all', 'warnings', applyResultMessages.diskResizedWithWarnings({ disk, size }));
      if (call.state === 'failed' || call.state === 'refused') return keepsSize(call.message);
      if (call.state === 'unknown' && !isLate) return 'pending';
      return unknown(
        ...(call.state === 'ok' ? [] : [causeOf(call.message)]),
        applyResultMessages.diskSizeUnchanged({ disk }),
      );
    },
    unverified: () => unknown(applyResultMessages.diskSizeUnreadable({ disk })),
  };
}

/** Reads which of the given settings the guest has now. Rejects with `HttpFailure`. */
export async function readSettings(
  api: ClusterApi,
  diff: ReadDiff,
  keys: readonly string[],
  part: ChangedPart | null,
): Promise<SettingsEnd> {
  const { node, vmid } = diff.payload;
  return settingsEnd(diff, keys, await readGuestState(api, node, diff.kind, vmid), part);
}

function rejected(message: string): ChangeEnd {
  return endWith('none', 'error', message);
}

function causeOf(reason: string): string {
  return applyResultMessages.cause({ reason });
}

function unknown(...sentences: string[]): ChangeEnd {
  return endWith(
    'unclear',
    'nothing',
    [applyResultMessages.resultUnknown(), ...sentences, changeServiceMessages.checkGuest()].join(' '),
  );
}
