import { isDiskKey } from '../../../../../base/deviceKeys.ts';
import { formatAge } from '../../../../../base/format.ts';
import { volumesOf } from '../../../../../base/guestDisk.ts';
import { snapshotFormat } from '../../../../../base/storageCapabilities.ts';
import { guestLabel } from '../../../../../contract/guestName.ts';
import { reasonCodes } from '../../../../../contract/intent/reasonCodes.ts';
import * as declarations from '../../../../../contract/operate/guest/snapshots.ts';
import { orNull } from '../../../../../http/orNull.ts';
import { snapshotWorkRules } from '../../../checks/guards/otherWorkRules.ts';
import { ClusterProbe } from '../../../facts/cluster/clusterProbe.ts';
import { readSnapshots } from '../../../facts/cluster/guestSnapshots.ts';
import { supportsFeature } from '../../../facts/cluster/guestState.ts';
import { approvalRequestMessages } from '../../approvals/approvalRequestMessages.ts';
import { applicabilityBlocker, guestOperation } from '../guestOperation.ts';
import { guestStepMessages } from '../guestStepMessages.ts';
import type { GuestSubject } from '../guestSubject.ts';

/** The operations that create and delete snapshots. */

const reservedNames = { qemu: /^(?:current|pending)$/i, lxc: /^(?:current|vzdump)$/ } as const;

export const snapshot = guestOperation(declarations.snapshot, {
  // A snapshot with this name that exists before the call is a name conflict, so the step must not be skipped.
  isInDesiredState: async (guest, { name }, api, sent) =>
    sent !== null &&
    (await readSnapshots(api, guest)).some(
      (candidate) => candidate.name === name && candidate.snapstate === null,
    ),

  async blocker(guest, { name, with_memory: includesMemory }, api) {
    const { kind } = guest;
    const stateBlocker = applicabilityBlocker(declarations.snapshot, guest);
    if (stateBlocker !== null) return stateBlocker;
    if (reservedNames[kind].test(name))
      return {
        code: 'name_reserved',
        message: guestStepMessages.snapshotNameReserved({ name }),
      };
    if (includesMemory === true && kind === 'lxc')
      return { code: reasonCodes.containerUnsupported, message: guestStepMessages.containerSnapshotMemory() };
    const config =
      includesMemory === true
        ? (await new ClusterProbe(api).guestState(guest.node, kind, guest.vmid)).live
        : {};
    const key = Object.keys(config).find((setting) => /^(?:virtiofs\d+|amd-sev|intel-tdx)$/.test(setting));
    if (key !== undefined)
      return { code: 'snapshot_not_supported', message: guestStepMessages.memoryNotSavable({ key }) };
    const [existing, isSupported] = await Promise.all([
      readSnapshots(api, guest),
      supportsFeature(api, 'snapshot', guest),
    ]);
    if (existing.some((candidate) => candidate.name === name))
      return {
        code: 'snapshot_exists',
        message: guestStepMessages.snapshotExists({ guest: guestLabel(guest), name }),
      };
    return isSupported === false
      ? {
          code: 'snapshot_not_supported',
          message:
            (await orNull(formatProblem(guest, new ClusterProbe(api)))) ??
            guestStepMessages.snapshotsUnsupported({ guest: guestLabel(guest) }),
        }
      : null;
  },
});

/** Names the VM disks whose storage would support snapshots in another format; `null` if there are none. */
async function formatProblem(
  { node, kind, vmid, name }: GuestSubject,
  probe: ClusterProbe,
): Promise<string | null> {
  if (kind === 'lxc') return null;
  const [{ storages }, { live }] = await Promise.all([probe.facts(), probe.guestState(node, kind, vmid)]);
  const disks = volumesOf(live)
    .flatMap((volume) => {
      const format = /\.(raw|vmdk)$/.exec(volume.volume)?.[1];
      const type = storages.find(({ storage }) => storage === volume.storage)?.type;
      return format === undefined || !isDiskKey(kind, volume.key) || snapshotFormat(type) === null
        ? []
        : `${volume.key} (${format})`;
    })
    .sort()
    .join(', ');
  if (disks === '') return null;
  const needsOtherStorage = disks.includes('tpmstate') && !(await probe.supportsQcow2Tpm(node));
  return (
    needsOtherStorage ? guestStepMessages.tpmFormatWithoutSnapshots : guestStepMessages.formatWithoutSnapshots
  )({ guest: guestLabel({ kind, vmid, name }), disks });
}

export const deleteSnapshot = guestOperation(declarations.deleteSnapshot, {
  isInDesiredState: async (guest, { name }, api) =>
    !(await readSnapshots(api, guest)).some((candidate) => candidate.name === name),
  choices: {
    async name(guest, { api, nowMs }) {
      const snapshots = [...(await readSnapshots(api, guest))].sort(
        (a, b) => (b.snaptime ?? 0) - (a.snaptime ?? 0),
      );
      const request = await api.findOpenRequest?.(guest.vmid);
      return {
        unavailableReason: snapshots.length === 0 ? guestStepMessages.noSnapshots() : null,
        choices: snapshots.map(({ name, snaptime, description, vmstate }) => ({
          value: name,
          detail: [
            snaptime === null
              ? guestStepMessages.snapshotTimeUnknown()
              : guestStepMessages.snapshotAge({ age: formatAge(nowMs - snaptime * 1000) }),
            ...(vmstate === true ? [guestStepMessages.snapshotWithMemory()] : []),
            ...(description?.trim() ? [description.trim()] : []),
          ].join(' · '),
          hasWarning: false,
          unavailableReason: snapshotWorkRules.rollbackNeedsSnapshot({ name, request })
            ? approvalRequestMessages.choiceRequiredByRollback()
            : null,
        })),
      };
    },
  },
});
