import { plural } from '../../../base/format.ts';
import type { ReadDiff } from '../../../contract/intent/diff.ts';
import { mayHaveStartedTask } from '../../../pve/mayHaveHappened.ts';
import { wantedName } from '../guest/guestParams.ts';
import { type PreparedCall, settingsOf } from '../guest/preparedChange.ts';
import type { ClusterApi } from '../intentCluster.ts';
import { type ChangeEnd, endWith } from '../judgeOutcome.ts';
import { readGuestState } from '../probe/guestState.ts';
import type { TaskJob } from '../tasks/taskJob.ts';
import { type ChangedPart, changeEnd, type SettingsEnd, settingsEnd } from './changeOutcome.ts';
import { creationTask, foreignGuest, identifyCreationTask, leftOfCreation } from './lostCreation.ts';

/** Verifies the creation or cloning of a guest. `path` is that of the call. */
export function creationJob(api: ClusterApi, diff: ReadDiff, path: string): TaskJob<ChangeEnd> {
  const guest = { ...diff.payload, kind: diff.kind, name: wantedName(diff) };
  return {
    task: creationTask(diff, path),
    identify: (upids) => identifyCreationTask(api, diff, path, upids),
    async verify(call) {
      if (call.state === 'unknown' || call.state === 'no_task') return unknown(call.message);
      if (call.state === 'refused' && !mayHaveStartedTask(call.failure))
        return refused(`Proxmox: ${call.message}. No guest was made.`);
      if (call.state !== 'ok') return leftOfCreation(api, guest, call.message);
      const foreign = call.isAdopted === true ? await foreignGuest(api, diff) : null;
      if (foreign !== null) return unknown(foreign);
      return call.warnings === 0
        ? endWith('all', 'well', 'Created.')
        : endWith(
            'all',
            'warnings',
            `Created, with ${plural(call.warnings, 'warning')}. Read the task's log.`,
          );
    },
    unverified: (_call, reason) => unknown(reason),
  };
}

/** Verifies a change of a guest's settings. */
export function settingsJob(api: ClusterApi, diff: ReadDiff, keys: readonly string[]): TaskJob<ChangeEnd> {
  return {
    task: null,
    async verify(call, waiting) {
      // Proxmox also returns an error for a device that the guest rejects, after it has saved the other settings.
      if (call.state === 'refused' && call.failure.code !== 'httpError')
        return refused(`Proxmox: ${call.message}. Nothing was changed.`);
      const end = await readSettings(api, diff, keys, 'settings');
      if (call.state === 'ok') return changeEnd(end, null);
      if (call.state === 'refused') return changeEnd(end, call.message);
      // Proxmox creates new disks first and writes the configuration last.
      if (end.missing.length === 0) return changeEnd(end, null);
      if (!waiting.isLate) return 'pending';
      const what = end.missing.length === keys.length ? 'the guest' : end.missing.join(', ');
      return unknown(`${call.message}; ${what} is unchanged ${Math.round(waiting.elapsedMs / 1000)} s later`);
    },
    unverified: (call) =>
      unknown(
        call.state === 'ok'
          ? 'Proxmox took the change, and whether it is in force or waits for the next start could not be read'
          : call.message,
      ),
  };
}

/** Verifies the growth of a disk. */
export function resizeJob(api: ClusterApi, diff: ReadDiff, resize: PreparedCall): TaskJob<ChangeEnd> {
  const { node, vmid } = diff.payload;
  const keys = settingsOf(resize);
  const [disk = ''] = keys;
  const isGrown = async (): Promise<boolean> =>
    (await readSettings(api, diff, keys, 'sizes')).inForce.length > 0;
  const keepsSize = (reason: string): ChangeEnd => refused(`Proxmox: ${reason}. ${disk} keeps its size.`);
  const grown = `${disk} has ${String(resize.params.size).replace('G', ' GiB').replace('M', ' MiB')} now.`;
  return {
    task: { node, vmid, types: ['resize'] },
    isEffectVisible: isGrown,
    async verify(call, { isLate }) {
      if (call.state === 'refused' && !mayHaveStartedTask(call.failure)) return keepsSize(call.message);
      if (await isGrown())
        return call.state === 'unknown' ||
          call.state === 'refused' ||
          (call.state === 'ok' && call.warnings === 0)
          ? endWith('all', 'well', grown)
          : endWith('all', 'warnings', `${grown} Its task warned: read the task's log.`);
      if (call.state === 'failed' || call.state === 'refused') return keepsSize(call.message);
      if (call.state === 'unknown' && !isLate) return 'pending';
      return unknown(`${call.state === 'ok' ? '' : `${call.message}, and `}${disk} has its former size`);
    },
    unverified: () => unknown(`the size of ${disk} could not be read afterwards`),
  };
}

/** Reads which of the settings the guest has now. Rejects with `HttpFailure`. */
export async function readSettings(
  api: ClusterApi,
  diff: ReadDiff,
  keys: readonly string[],
  part: ChangedPart | null,
): Promise<SettingsEnd> {
  const { node, vmid } = diff.payload;
  return settingsEnd(diff, keys, await readGuestState(api, node, diff.kind, vmid), part);
}

function refused(message: string): ChangeEnd {
  return endWith('none', 'error', message);
}

function unknown(reason: string): ChangeEnd {
  const next = 'Look at the guest and its tasks before you try again.';
  return endWith('unclear', 'nothing', `Whether Proxmox did this is not known: ${reason}. ${next}`);
}
