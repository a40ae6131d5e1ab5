import { volumesOf } from '../../../../base/guestDisk.ts';
import { restoreCall } from '../../execution/guestCalls/restoreCall.ts';
import type { InspectedBackup } from '../../facts/cluster/inspectedBackup.ts';
import type { VolumeFilter } from '../../facts/cluster/volumeUse.ts';
import { removalFindings } from '../feasibility/diskAccessFindings.ts';
import { blocked, type CheckResult } from '../findings/checkResult.ts';
import { overwriteTargetRules } from '../guards/guestData/removalRules.ts';
import { destroyedVolumes } from '../guards/guestData/volumeFindings.ts';
import { firstRefusal } from '../guards/rules.ts';
import {
  isPrivileged,
  type RestoreCheck,
  readRestoreFacts,
  restorePrivilegeFindings,
  settingFindings,
  spaceFindings,
} from './restoreFindings.ts';

/** Checks a restore that overwrites an existing guest. */

/** The guest that a restore overwrites. */
export interface OverwrittenGuest {
  readonly kind: 'qemu' | 'lxc';
  readonly config: Readonly<Record<string, string>>;
}

/**
 * Checks a restore over an existing guest. Proxmox deletes the guest's disks before it reads the backup's data, and
 * removes a container even if it only fails to allocate the new volumes. Rejects with `HttpFailure`.
 */
export async function overwriteFindings(
  check: RestoreCheck,
  guest: OverwrittenGuest,
): Promise<CheckResult[]> {
  const { backup, target, probe } = check;
  const { vmid } = target;
  const { kind, config } = guest;
  const refusal = await firstRefusal(overwriteTargetRules, { ...guest, vmid, backup: backup.listEntry });
  if (refusal !== null) return [blocked(refusal.code, refusal.message)];
  // Only a VM's old disks are freed before the new ones are allocated.
  const freedBytes = new Map<string, number>();
  for (const volume of kind === 'qemu' ? volumesOf(config) : []) {
    if (!backup.config.disks.some(({ key, hasData }) => hasData && key === volume.key)) continue;
    const sizeBytes = volume.sizeBytes ?? 0;
    freedBytes.set(volume.storage, (freedBytes.get(volume.storage) ?? 0) + sizeBytes);
  }
  const [facts, ...checkResults] = await Promise.all([
    readRestoreFacts(probe, target.node),
    restorePrivilegeFindings(
      check,
      restoreCall(backup, target),
      isPrivileged(backup) && config.unprivileged === '1',
    ),
    settingFindings(check),
    removalFindings(probe, { ...target, kind }, config),
  ]);
  return [...checkResults.flat(), ...spaceFindings(backup, target, facts, freedBytes)];
}

/** Selects the volumes that an overwrite frees: all of a container's, and those of a VM that the backup replaces. */
export function overwrittenVolumes({ listEntry, config }: InspectedBackup, vmid: number): VolumeFilter {
  const isDestroyed = destroyedVolumes(vmid);
  const isReplaced: VolumeFilter = ({ key, role }) =>
    role === 'cloudInit' ||
    role === 'memoryState' ||
    config.disks.some((disk) => disk.key === key && disk.hasData);
  return (reference) => isDestroyed(reference) && (listEntry.kind === 'lxc' || isReplaced(reference));
}
