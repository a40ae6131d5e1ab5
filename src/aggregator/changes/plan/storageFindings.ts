import { maxDiskGib } from '../../../contract/intent/guestPayload.ts';
import type { PlanFinding } from '../../../contract/intent/plan.ts';
import { HttpFailure } from '../../../http/httpFailure.ts';
import { changeServiceMessages } from '../changeServiceMessages.ts';
import { blocked, warning } from '../preflight/findings.ts';
import type { ClusterFacts } from '../probe/clusterFacts.ts';
import type { ClusterProbe } from '../probe/clusterProbe.ts';
import { planFindingMessages } from './planFindingMessages.ts';

/** Plan checks for storage availability, free space and files. */

/** Storage types with thin provisioning. */
const thinTypes: ReadonlySet<string> = new Set([
  ...['lvmthin', 'rbd', 'dir', 'nfs', 'cifs', 'btrfs', 'cephfs', 'glusterfs'],
]);

/** Tracks the space that a plan's new volumes need, to detect volumes that fit individually but not together. */
export class StorageBudget {
  readonly #plannedBytes = new Map<string, number>();

  /** Checks that a node has the storage, with the content type and enough space, and reserves that space. */
  add(
    facts: ClusterFacts,
    node: string,
    storage: string,
    content: 'images' | 'rootdir',
    sizeGib: number | null,
    field: string,
  ): PlanFinding[] {
    const found = facts.storages.find(
      (candidate) => candidate.storage === storage && candidate.node === node,
    );
    if (found === undefined)
      return [blocked('storage_unknown', planFindingMessages.storageUnknown({ node, storage }), field)];
    if (!found.available)
      return [
        blocked('storage_unavailable', planFindingMessages.storageUnavailable({ storage, node }), field),
      ];
    if (found.content.length > 0 && !found.content.includes(content))
      return [
        blocked(
          'storage_content',
          (content === 'images'
            ? planFindingMessages.storageNotForVmDisks
            : planFindingMessages.storageNotForContainers)({ storage, content: found.content.join(', ') }),
          field,
        ),
      ];
    if (sizeGib === null) return [];
    if (sizeGib > maxDiskGib)
      return [blocked('disk_too_large', planFindingMessages.diskTooLarge({ size: sizeGib }), field)];
    // A shared storage has one pool of space for all nodes.
    const key = found.shared ? storage : `${node}/${storage}`;
    if (found.freeBytes === null)
      return [warning('storage_room_unknown', planFindingMessages.freeSpaceUnknown({ storage }), field)];
    const sizeBytes = sizeGib * 1024 ** 3;
    const isFull = found.freeBytes < 1024 ** 3;
    // ZFS reserves space for VM disks unless it is configured as sparse, and never for container volumes.
    const isThin =
      thinTypes.has(found.type ?? '') || found.sparse || (found.type === 'zfspool' && content === 'rootdir');
    if (isThin && !isFull)
      return sizeBytes > found.freeBytes
        ? [
            warning(
              'storage_overcommitted',
              planFindingMessages.overcommitted({
                size: sizeGib,
                free: (found.freeBytes / 1024 ** 3).toFixed(1),
                storage,
                node,
              }),
              field,
            ),
          ]
        : [];
    const planned = (this.#plannedBytes.get(key) ?? 0) + sizeBytes;
    // A volume that does not fit is not created, so it does not reduce the space for later ones.
    if (planned <= found.freeBytes) this.#plannedBytes.set(key, planned);
    return planned > found.freeBytes
      ? [
          blocked(
            'storage_full',
            planFindingMessages.storageFull({
              storage,
              node,
              free: (found.freeBytes / 1024 ** 3).toFixed(1),
              needed: (planned / 1024 ** 3).toFixed(1),
            }),
            field,
          ),
        ]
      : [];
  }
}

/** Checks that a file such as `local:iso/debian.iso` exists. */
export async function fileFindings(
  probe: ClusterProbe,
  facts: ClusterFacts,
  node: string,
  volid: string,
  content: 'iso' | 'vztmpl',
  field: string,
): Promise<PlanFinding[]> {
  const storage = volid.split(':', 1)[0] ?? '';
  if (!facts.storages.some((candidate) => candidate.storage === storage && candidate.node === node))
    return [blocked('storage_unknown', planFindingMessages.storageUnknown({ node, storage }), field)];
  try {
    const files = await probe.storageFiles(node, storage, content);
    return files.some((file) => file.volid === volid)
      ? []
      : [
          blocked(
            content === 'iso' ? 'iso_missing' : 'template_missing',
            planFindingMessages.fileMissing({ volume: volid, node }),
            field,
          ),
        ];
  } catch (error) {
    const reason = error instanceof HttpFailure ? error.message : changeServiceMessages.unexpectedError();
    return [
      blocked(
        'storage_unreadable',
        planFindingMessages.filesUnreadable({ storage, node, error: reason }),
        field,
      ),
    ];
  }
}
