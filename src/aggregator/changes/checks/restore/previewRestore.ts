import { volumesOf } from '../../../../base/guestDisk.ts';
import { storageOfVolume } from '../../../../base/volumeId.ts';
import { guestLabel } from '../../../../contract/guestName.ts';
import { reasonCodes } from '../../../../contract/intent/reasonCodes.ts';
import { explain } from '../../../../contract/operate/findingCatalog.ts';
import type { RestorePreview, RestorePreviewRequest } from '../../../../contract/operate/restore.ts';
import { parseBackupName } from '../../../collect/backups/backupListing.ts';
import { targetStorageOf } from '../../execution/guestCalls/restoreCall.ts';
import { ChangeRejectedError } from '../../facts/changeRejectedError.ts';
import { changeServiceMessages } from '../../facts/changeServiceMessages.ts';
import type { ClusterFacts } from '../../facts/cluster/clusterFacts.ts';
import { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import type { InspectedBackup } from '../../facts/cluster/inspectedBackup.ts';
import { readVolumeUse } from '../../facts/cluster/volumeUse.ts';
import type { IntentCluster } from '../../facts/clusterAccess.ts';
import { reusedVmidFindings } from '../feasibility/reusedVmidFindings.ts';
import { type CheckResult, warning } from '../findings/checkResult.ts';
import { checkMessages } from '../findings/findingMessages.ts';
import { volumeFindings } from '../guards/guestData/volumeFindings.ts';
import { guestSize } from '../settings/guestChanges.ts';
import { readLocationBackups, usableLocations } from './backupList.ts';
import { chooseMacs, chooseOverwriteMacs, type MacChoice, needsOtherVmid } from './chooseMacs.ts';
import { memoryFindings, readUncommittedMemory } from './freeMemory.ts';
import { damageFindings, findOriginal, inspectBackup } from './inspectBackup.ts';
import { newGuestFindings } from './newGuestFindings.ts';
import { overwriteFindings, overwrittenVolumes } from './overwriteFindings.ts';
import { diskStorages, disksByStorage, readRestoreFacts, spaceFindings } from './restoreFindings.ts';
import { restoreMessages } from './restoreMessages.ts';

/** Suggests a node, VMID and storage for a restore, and checks the result. */

/**
 * Previews a restore. Rejects with a 409 {@link ChangeRejectedError} when no choice could make the backup
 * restorable, and with `HttpFailure` when the cluster cannot be read.
 */
export async function previewRestore(
  { api, users, key }: IntentCluster,
  request: RestorePreviewRequest,
): Promise<
  Omit<RestorePreview, 'findings'> & {
    readonly findings: CheckResult[];
    readonly backup: InspectedBackup;
    readonly shouldKeepMacs: boolean;
  }
> {
  const probe = new ClusterProbe(api);
  const facts = await probe.facts();
  const backupStorage = storageOfVolume(request.backup);
  const locations = usableLocations(facts, backupStorage);
  const owner = parseBackupName(request.backup)?.vmid ?? 0;
  const original = facts.guests.get(owner);
  if (request.overwrite === true && original?.node == null)
    throw new ChangeRejectedError(
      409,
      reasonCodes.guestDeleted,
      changeServiceMessages.guestNoLongerExists({ guest: guestLabel({ vmid: owner }), cluster: key }),
    );
  const nodesWithAccess = locations.map(({ node }) => node).sort();
  const node =
    (request.overwrite === true ? original?.node : request.node) ??
    (await suggestNodes(probe, nodesWithAccess, original?.node))[0];
  if (node === undefined)
    throw new ChangeRejectedError(
      409,
      'backup_unreachable',
      restoreMessages.storageUnavailableOnAllNodes({ storage: backupStorage }),
    );
  const backup = await inspectBackup(api, probe, node, request.backup);
  if ('code' in backup) throw new ChangeRejectedError(409, backup.code, backup.message);

  const { listEntry, config } = backup;
  const damage = await damageFindings(api, backup);
  const measuredFacts = await readRestoreFacts(probe, node);
  const toPreview = (
    vmid: number,
    storage: string | null,
    macs: MacChoice | null,
    findings: CheckResult[],
  ) => ({
    shouldKeepMacs: macs?.shouldKeep === true,
    backup,
    name: config.values.name ?? config.values.hostname ?? null,
    vmid,
    node,
    storage,
    findings: [...findings, ...(macs?.findings ?? [])],
    nodes: listEntry.node === null ? nodesWithAccess : [node],
    storages: diskStorages(measuredFacts, node, listEntry.kind).map((row) => ({
      name: row.storage,
      free_bytes: row.freeBytes,
    })),
  });
  if (request.overwrite === true && original !== undefined) {
    const { kind, vmid } = original;
    const { values } = await probe.guestConfig(node, kind, vmid);
    const storage = request.storage ?? currentStorage(kind, values);
    const check = { backup, target: { vmid, node, storage }, probe, users };
    const use = await readVolumeUse(probe, { node, kind, vmid }, overwrittenVolumes(backup, vmid));
    const isUnrelated = (await findOriginal(probe, backup)) === undefined;
    return toPreview(vmid, storage, await chooseOverwriteMacs(backup, vmid, values, probe), [
      ...(isUnrelated
        ? [
            warning(
              'unrelated_guest',
              restoreMessages.unrelatedGuest.finding({ guest: guestLabel(original) }),
            ),
          ]
        : []),
      ...damage,
      ...(await overwriteFindings(check, { kind, config: values })),
      ...volumeFindings(use, api),
    ]);
  }

  const location = locations.find((row) => row.node === node);
  // The backup's own storage matters most, so its list is awaited however long it takes.
  const backedUp = new Map<number | null, string>(await probe.backedUpVmids());
  for (const other of location === undefined ? [] : await readLocationBackups(api, location))
    backedUp.set(other.vmid, backupStorage);
  const lostVmids = (await api.readLostVmids?.()) ?? [];
  const leftovers = (await probe.orphanedVolumes(node)).byVmid;
  const unsuitable = new Set([...backedUp.keys(), ...lostVmids, ...leftovers.keys()]);
  const vmid = request.vmid ?? (await suggestVmid(probe, listEntry.vmid, unsuitable));
  const storage = request.storage ?? suggestStorage(backup, measuredFacts, { vmid, node });
  const findings = await newGuestFindings({ backup, target: { vmid, node, storage }, probe, users }, request);
  findings.push(
    ...damage.map(({ code, message }) =>
      warning(code, explain(checkMessages.damagedBackup.finding(), message)),
    ),
  );
  const { memoryBytes } = guestSize(listEntry.kind, config.values);
  if (config.values.template !== '1' && !api.onlyMyGuests)
    findings.push(...memoryFindings(node, memoryBytes, await readUncommittedMemory(probe, node)));
  if (vmid !== listEntry.vmid && !facts.guests.has(vmid))
    findings.push(...reusedVmidFindings(vmid, backedUp));
  const macs = (await probe.isVmidFree(vmid))
    ? await chooseMacs({ backup, vmid, requested: request.keep_mac_addresses }, probe)
    : null;
  const replacesOriginal =
    (await needsOtherVmid(backup, probe)) &&
    (await chooseMacs({ backup, vmid, requested: undefined }, probe)).shouldKeep;
  return {
    ...toPreview(vmid, storage, macs, findings),
    ...(replacesOriginal && { replaces_original: true }),
  };
}

/** Prefers the node of the original guest, which has its storages and bridges, and then the most free memory. */
export async function suggestNodes(
  probe: ClusterProbe,
  nodesWithAccess: readonly string[],
  originalNode: string | null | undefined,
): Promise<string[]> {
  const { nodes } = await probe.facts();
  const outages = await Promise.all(nodesWithAccess.map((node) => probe.pendingOutage(node)));
  const isGoingDown = (name: string): boolean => outages[nodesWithAccess.indexOf(name)] !== null;
  const freeBytes = ({ memoryBytes, memoryUsedBytes }: ClusterFacts['nodes'][number]): number =>
    (memoryBytes ?? 0) - (memoryUsedBytes ?? 0);
  return nodes
    .filter(({ name }) => nodesWithAccess.includes(name))
    .sort(
      (a, b) =>
        Number(isGoingDown(a.name)) - Number(isGoingDown(b.name)) ||
        Number(a.maintenance === true) - Number(b.maintenance === true) ||
        Number(b.name === originalNode) - Number(a.name === originalNode) ||
        freeBytes(b) - freeBytes(a),
    )
    .map(({ name }) => name);
}

/** Prefers the guest's own VMID, and leaves those of other deleted or lost guests to them. */
async function suggestVmid(
  probe: ClusterProbe,
  ownVmid: number | null,
  otherVmids: ReadonlySet<number | null>,
): Promise<number> {
  if (ownVmid !== null && ownVmid >= 100 && (await probe.vmidState(ownVmid)) === 'available') return ownVmid;
  return probe.nextVmid(otherVmids);
}

/** Prefers the backup's original storages if the disks fit there, and otherwise the one with the most free space. */
export function suggestStorage(
  backup: InspectedBackup,
  facts: ClusterFacts,
  destination: { readonly vmid: number; readonly node: string },
): string | null {
  const [first = null, second] = disksByStorage(backup, null).keys();
  const savedStorage = second === undefined ? targetStorageOf(backup, first) : null;
  const others = diskStorages(facts, destination.node, backup.listEntry.kind).map(({ storage }) => storage);
  const suitableStorage = [savedStorage, ...others].find(
    (storage) => spaceFindings(backup, { ...destination, storage }, facts).length === 0,
  );
  if (suitableStorage !== undefined) return suitableStorage;
  return savedStorage === null || others.includes(savedStorage) ? savedStorage : (others[0] ?? savedStorage);
}

/** Returns the storage that a guest uses now, which HA and replication may rely on; `null` if a VM uses several. */
function currentStorage(kind: 'qemu' | 'lxc', config: Readonly<Record<string, string>>): string | null {
  const volumes = volumesOf(config).filter(({ key }) =>
    kind === 'lxc' ? key === 'rootfs' : !key.startsWith('unused'),
  );
  const [first = null, second] = new Set(volumes.map(({ storage }) => storage));
  return second === undefined ? first : null;
}
