import type { PlanFinding } from '../../../contract/intent/plan.ts';
import type { RestorePreview, RestorePreviewRequest } from '../../../contract/operate/restore.ts';
import { ChangeRejectedError } from '../changeRejectedError.ts';
import { changeServiceMessages } from '../changeServiceMessages.ts';
import { storageOf, volumesOf } from '../guest/volumes.ts';
import type { IntentCluster } from '../intentCluster.ts';
import { warning } from '../preflight/findings.ts';
import type { ClusterFacts } from '../probe/clusterFacts.ts';
import { ClusterProbe } from '../probe/clusterProbe.ts';
import { parseBackupName, readLocationBackups, usableLocations } from './backupList.ts';
import { backupStorageOf, type InspectedBackup, inspectBackup } from './inspectBackup.ts';
import { newGuestFindings } from './newGuestFindings.ts';
import { overwriteFindings } from './overwriteFindings.ts';
import { targetStorageOf } from './restoreCall.ts';
import { diskStorages, disksByStorage, spaceFindings } from './restoreFindings.ts';
import { restoreMessages } from './restoreMessages.ts';

/** Suggests a node, VMID and storage for a restore, and checks the result. */

/**
 * Previews a restore. Rejects with a 409 {@link ChangeRejectedError} when no choice could make the backup
 * restorable, and with `HttpFailure` when the cluster cannot be read.
 */
export async function previewRestore(
  { api, users, key }: IntentCluster,
  request: RestorePreviewRequest,
): Promise<RestorePreview> {
  const probe = new ClusterProbe(api);
  const facts = await probe.facts();
  const backupStorage = backupStorageOf(request.backup);
  const locations = usableLocations(facts, backupStorage);
  const owner = parseBackupName(request.backup)?.vmid ?? 0;
  const original = facts.guests.get(owner);
  if (request.overwrite === true && original?.node == null)
    throw new ChangeRejectedError(
      409,
      'guest_gone',
      changeServiceMessages.guestGone({ vmid: owner, cluster: key }),
    );
  const readers = locations.map(({ node }) => node).sort();
  const node =
    (request.overwrite === true ? original?.node : request.node) ??
    suggestNode(facts, readers, original?.node);
  if (node === undefined)
    throw new ChangeRejectedError(
      409,
      'backup_unreachable',
      restoreMessages.noNodeCanRead({ storage: backupStorage }),
    );
  const backup = await inspectBackup(api, probe, node, request.backup);
  if ('code' in backup) throw new ChangeRejectedError(409, backup.code, backup.message);

  const { listed, config } = backup;
  const describe = (vmid: number, storage: string | null, findings: PlanFinding[]): RestorePreview => ({
    name: config.values.name ?? config.values.hostname ?? null,
    ...{ vmid, node, storage, findings },
    nodes: listed.node === null ? readers : [node],
    storages: diskStorages(facts, node, listed.kind).map((row) => ({
      name: row.storage,
      free_bytes: row.freeBytes,
    })),
  });
  if (request.overwrite === true && original !== undefined) {
    const { kind, vmid } = original;
    const { values } = await probe.guestConfig(node, kind, vmid);
    const storage = request.storage ?? currentStorage(kind, values);
    const check = { backup, target: { vmid, node, storage }, probe, users };
    return describe(vmid, storage, await overwriteFindings(check, { kind, config: values }));
  }

  const location = locations.find((row) => row.node === node);
  const backedUp = new Set(location && (await readLocationBackups(api, location)).map((other) => other.vmid));
  const vmid = request.vmid ?? (await suggestVmid(probe, listed.vmid, backedUp));
  const storage = request.storage ?? suggestStorage(backup, facts, { vmid, node });
  const findings = await newGuestFindings({ backup, target: { vmid, node, storage }, probe, users }, request);
  if (vmid !== listed.vmid && backedUp.has(vmid) && !facts.guests.has(vmid))
    findings.push(
      warning('vmid_has_backups', restoreMessages.vmidHasBackups({ vmid, storage: backupStorage }), 'vmid'),
    );
  return describe(vmid, storage, findings);
}

/** Prefers the node of the original guest, which has its storages and bridges, and then the most free memory. */
function suggestNode(
  { nodes }: ClusterFacts,
  readers: readonly string[],
  originalNode: string | null | undefined,
): string | undefined {
  const freeBytes = ({ memoryBytes, memoryUsedBytes }: ClusterFacts['nodes'][number]): number =>
    (memoryBytes ?? 0) - (memoryUsedBytes ?? 0);
  return nodes
    .filter(({ name }) => readers.includes(name))
    .sort(
      (a, b) =>
        Number(a.maintenance === true) - Number(b.maintenance === true) ||
        Number(b.name === originalNode) - Number(a.name === originalNode) ||
        freeBytes(b) - freeBytes(a),
    )[0]?.name;
}

/** Skips the VMIDs of other deleted guests, because retention would prune their backups in favor of the new guest's. */
async function suggestVmid(
  probe: ClusterProbe,
  ownVmid: number | null,
  backedUp: ReadonlySet<number | null>,
): Promise<number> {
  if (ownVmid !== null && ownVmid >= 100 && (await probe.isVmidFree(ownVmid))) return ownVmid;
  return probe.nextVmid(backedUp);
}

/** Prefers the storages that the backup names if the disks fit there, and otherwise the one with the most free space. */
function suggestStorage(
  backup: InspectedBackup,
  facts: ClusterFacts,
  place: { readonly vmid: number; readonly node: string },
): string | null {
  const [first = null, second] = disksByStorage(backup, null).keys();
  const saved = second === undefined ? targetStorageOf(backup, first) : null;
  const others = diskStorages(facts, place.node, backup.listed.kind).map(({ storage }) => storage);
  const suitableStorage = [saved, ...others].find(
    (storage) => spaceFindings(backup, { ...place, storage }, facts).length === 0,
  );
  if (suitableStorage !== undefined) return suitableStorage;
  return saved === null || others.includes(saved) ? saved : (others[0] ?? saved);
}

/** Returns the storage that a guest uses now, which HA and replication may rely on; `null` if a VM uses several. */
function currentStorage(kind: 'qemu' | 'lxc', config: Readonly<Record<string, string>>): string | null {
  const volumes = volumesOf(kind, config).filter(({ key }) =>
    kind === 'lxc' ? key === 'rootfs' : !key.startsWith('unused'),
  );
  const [first = null, second] = new Set(volumes.map(storageOf));
  return second === undefined ? first : null;
}
