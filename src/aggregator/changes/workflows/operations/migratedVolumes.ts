import { parseDisks } from '../../../../base/guestDisk.ts';
import { storageOfVolume } from '../../../../base/volumeId.ts';
import { volumeInUse } from '../../../../contract/intent/approvalRequest.ts';
import { finding, type PlacementFinding } from '../../../../ha/localResources/placementQuery.ts';
import { isJsonObject } from '../../../../pve/values.ts';
import { isOwnedBy, type VolumeReference } from '../../../../pve/volumeReferences.ts';
import { firstBlocker } from '../../checks/feasibility/findings.ts';
import { describeFailedSearch, volumeFindings } from '../../checks/guards/guestData/volumeFindings.ts';
import type { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import { readVolumeUse, type VolumeUse } from '../../facts/cluster/volumeUse.ts';
import { type MigratingGuest, readMigratingConfig } from './migrationQueries.ts';

/**
 * Reads who else uses the local volumes that a migration removes from the guest's node. Returns `null` if it has none.
 * Rejects with `HttpFailure`.
 */
export async function readMigratedVolumeUse(
  probe: ClusterProbe,
  guest: MigratingGuest,
): Promise<VolumeUse | null> {
  const [{ storages }, config] = await Promise.all([probe.facts(), readMigratingConfig(probe, guest)]);
  const isMoved = (disk: Pick<VolumeReference, 'volume' | 'role'>): boolean =>
    isOwnedBy(guest.vmid, disk) &&
    !storages.some(({ storage, shared }) => shared && storage === storageOfVolume(disk.volume));
  // A drain assesses every guest of a node, so avoid further reads for those on shared storage.
  if (isJsonObject(config) && config.parent === undefined && !parseDisks(config).some(isMoved)) return null;
  return readVolumeUse(probe, guest, isMoved);
}

/** Returns the findings that apply to every target of the migration. */
export async function migratedVolumeFindings(
  probe: ClusterProbe,
  guest: MigratingGuest,
): Promise<PlacementFinding[]> {
  try {
    const use = await readMigratedVolumeUse(probe, guest);
    const problem = use && firstBlocker(volumeFindings(use, probe.api));
    return problem === null
      ? []
      : [finding(problem.code === volumeInUse ? 'blocker' : 'unknown', 'volumeUse', problem.message)];
  } catch (error) {
    return [finding('unknown', 'volumeUse', describeFailedSearch(error))];
  }
}
