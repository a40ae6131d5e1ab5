import type { GuestDisk } from '../../../../../base/guestDisk.ts';
import { guestLabel } from '../../../../../contract/guestName.ts';
import { moveDisk as declaration } from '../../../../../contract/operate/guest/moveDisk.ts';
import type { OptionChoices } from '../../../../../contract/operate/optionChoices.ts';
import { readVolumeReferences } from '../../../../../pve/volumeReferences.ts';
import { changeServiceMessages } from '../../../facts/changeServiceMessages.ts';
import { ClusterProbe } from '../../../facts/cluster/clusterProbe.ts';
import type { ClusterApi } from '../../../facts/clusterAccess.ts';
import { describeDisk, readDisks } from '../guestDisks.ts';
import { applicabilityBlocker, guestOperation } from '../guestOperation.ts';
import { guestStepMessages } from '../guestStepMessages.ts';
import type { GuestSubject } from '../guestSubject.ts';
import type { StepBlocker } from '../operation.ts';
import { listStorages } from '../storageChoices.ts';

/** The operation that moves a disk to another storage. */

/** Maps each volume that a snapshot uses to the name of that snapshot. */
async function readSnapshotVolumes(
  api: ClusterApi,
  guest: GuestSubject,
): Promise<ReadonlyMap<string, string>> {
  const references = await readVolumeReferences(api, guest);
  return new Map(
    references.flatMap(({ volume, snapshot }) => (snapshot === null ? [] : [[volume, snapshot]])),
  );
}

/** Proxmox can only move the volumes of a stopped container. */
function runningContainerBlocker({ kind, status, vmid, name }: GuestSubject): StepBlocker | null {
  return kind === 'lxc' && status !== 'stopped'
    ? {
        code: 'guest_running',
        message: guestStepMessages.containerNotStopped({
          guest: guestLabel({ kind, vmid, name }),
          status: status ?? changeServiceMessages.unknownState(),
        }),
      }
    : null;
}

async function protectionBlocker(api: ClusterApi, guest: GuestSubject): Promise<StepBlocker | null> {
  const { node, kind, vmid } = guest;
  const probe = new ClusterProbe(api);
  if (kind !== 'lxc' || (await probe.guestConfig(node, kind, vmid)).values.protection !== '1') return null;
  return (await probe.hasStricterGuestChecks(node))
    ? { code: 'guest_protected', message: guestStepMessages.containerProtected({ guest: guestLabel(guest) }) }
    : null;
}

function listTargets(
  api: ClusterApi,
  { node, kind }: GuestSubject,
  disk?: GuestDisk,
): Promise<OptionChoices> {
  return listStorages(api, node, kind === 'lxc' ? 'rootdir' : 'images', disk?.sizeBytes);
}

export const moveDisk = guestOperation(declaration, {
  isIdempotent: true,
  cancelHint: guestStepMessages.diskMoveCanceled(),
  withoutDeletion: (options) => ({ ...options, keep_original: true }),

  isInDesiredState: async (guest, { disk, storage }, api) =>
    guest.lock === null &&
    (await readDisks(api, guest)).some(
      (candidate) => candidate.key === disk && candidate.storage === storage,
    ),

  async blocker(guest, { disk: key, storage, keep_original: keepsOriginal }, api) {
    const stateBlocker =
      applicabilityBlocker(declaration, guest) ??
      runningContainerBlocker(guest) ??
      (await protectionBlocker(api, guest));
    if (stateBlocker !== null) return stateBlocker;
    const disk = (await readDisks(api, guest)).find((candidate) => candidate.key === key);
    if (disk === undefined)
      return {
        code: 'disk_unknown',
        message: guestStepMessages.diskUnknown({ guest: guestLabel(guest), disk: key }),
      };
    const snapshot =
      keepsOriginal === true ? undefined : (await readSnapshotVolumes(api, guest)).get(disk.volume);
    if (snapshot !== undefined)
      return {
        code: 'disk_in_snapshot',
        message: guestStepMessages.diskInSnapshot({ snapshot, guest: guestLabel(guest), disk: key }),
      };
    const { choices } = await listTargets(api, guest);
    return choices.some(({ value }) => value === storage)
      ? null
      : {
          code: 'storage_not_allowed',
          message: guestStepMessages.storageNotForDisks({ node: guest.node, storage }),
        };
  },

  choices: {
    async disk(guest, { api }) {
      const blocker = runningContainerBlocker(guest)?.message ?? null;
      const [disks, snapshotByVolume] = await Promise.all([
        readDisks(api, guest),
        readSnapshotVolumes(api, guest),
      ]);
      return {
        unavailableReason: blocker ?? (disks.length === 0 ? guestStepMessages.noDisks() : null),
        choices: disks.map((disk) => ({
          value: disk.key,
          detail: describeDisk(disk),
          hasWarning: false,
          unavailableReason: snapshotByVolume.has(disk.volume)
            ? guestStepMessages.diskChoiceInSnapshot({ snapshot: snapshotByVolume.get(disk.volume) ?? '' })
            : null,
        })),
      };
    },
    async storage(guest, { api, chosen }) {
      const disk = (await readDisks(api, guest)).find(({ key }) => key === chosen.disk);
      const { unavailableReason, choices } = await listTargets(api, guest, disk);
      return {
        unavailableReason,
        choices: choices
          .map((choice) =>
            choice.value === disk?.storage
              ? { ...choice, unavailableReason: guestStepMessages.storageAlreadyHasDisk() }
              : choice,
          )
          .sort((a, b) => Number(a.unavailableReason !== null) - Number(b.unavailableReason !== null)),
      };
    },
  },
});
