import {
  type GuestVolume,
  holdsGuestData,
  isOnStorage,
  parseDisks,
  volumesOf,
} from '../../../../base/guestDisk.ts';
import type { GuestAddress } from '../../../../pve/api/paths.ts';
import type { RawRow } from '../../../../pve/values.ts';
import type { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import { blocked, type CheckResult } from '../findings/checkResult.ts';
import { preflightMessages } from './preflightMessages.ts';

/** Checks that Proxmox can reach, copy or free a guest's existing volumes. Functions reject with `HttpFailure`. */

/** Returns why a node cannot use the storage of a volume; `null` if no reason is known. */
export async function storageAccessFinding(
  probe: ClusterProbe,
  node: string,
  { key, storage }: Pick<GuestVolume, 'key' | 'storage'>,
): Promise<CheckResult | null> {
  const params = { key, storage, node };
  // The resource list omits a disabled storage, just as it omits a hidden one.
  const config = (await probe.storageConfigs())?.find(({ name }) => name === storage);
  if (config?.disable === true) return blocked('storage_disabled', preflightMessages.storageDisabled(params));
  if (config?.nodes?.split(',').includes(node) === false)
    return blocked('storage_unknown', preflightMessages.storageNotOnNode(params), 'node');
  const row = (await probe.facts()).storages.find(
    (other) => other.node === node && other.storage === storage,
  );
  if (row !== undefined && (await probe.hasPoolFailed(row)))
    return blocked('storage_unavailable', preflightMessages.poolFailed(params));
  return row?.available === false && (await probe.isStorageActive(node, storage)) === false
    ? blocked('storage_unavailable', preflightMessages.storageInactive(params), 'node')
    : null;
}

/**
 * Checks the storages of a container that will be destroyed or overwritten. Proxmox stops at the first volume that it
 * cannot free, after it has freed others. For a VM, it continues and logs a warning.
 */
export async function removalFindings(
  probe: ClusterProbe,
  { node, kind, vmid }: GuestAddress,
  config: RawRow,
): Promise<CheckResult[]> {
  const owned = kind === 'lxc' ? volumesOf(config).filter(({ owner }) => owner === vmid) : [];
  const findings = owned.map(
    async (disk) => (await storageAccessFinding(probe, node, disk)) ?? unconfirmedFinding(probe, node, disk),
  );
  return (await Promise.all(findings)).filter((found) => found !== null);
}

/** A token for one pool can never read the ZFS pools. */
async function unconfirmedFinding(probe: ClusterProbe, node: string, { storage }: GuestVolume) {
  const row = (await probe.facts()).storages.find((each) => each.node === node && each.storage === storage);
  const isConfigured = (await probe.storageConfigs())?.some(({ name }) => name === storage);
  const isActive = (row?.available ?? !isConfigured) || (await probe.isStorageActive(node, storage));
  if (isActive && (!row?.zfsPool || probe.api.onlyMyGuests || (await probe.isZfsPoolWorking(row))))
    return null;
  return blocked('storage_unavailable', preflightMessages.storageUnconfirmed({ storage, node }));
}

/** Checks the disks of a guest that will be cloned. */
export async function cloneSourceFindings(
  probe: ClusterProbe,
  node: string,
  config: RawRow,
): Promise<CheckResult[]> {
  const findings = await Promise.all(
    parseDisks(config)
      .filter(holdsGuestData)
      .map((disk) =>
        isOnStorage(disk)
          ? storageAccessFinding(probe, node, disk)
          : blocked('disk_not_clonable', preflightMessages.hostPathNotClonable({ key: disk.key })),
      ),
  );
  return findings.filter((found) => found !== null);
}
