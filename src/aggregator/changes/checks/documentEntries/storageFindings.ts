import { storageCapabilities } from '../../../../base/storageCapabilities.ts';
import { storageOfVolume } from '../../../../base/volumeId.ts';
import { type GuestKind, maxDiskGib } from '../../../../contract/intent/guestPayload.ts';
import { reasonCodes } from '../../../../contract/intent/reasonCodes.ts';
import { isThin, storageOf } from '../../../../ha/localResources/checkStorages.ts';
import { Reservations } from '../../../../ha/localResources/reservations.ts';
import { HttpFailure } from '../../../../http/httpFailure.ts';
import { changeServiceMessages } from '../../facts/changeServiceMessages.ts';
import type { ClusterFacts } from '../../facts/cluster/clusterFacts.ts';
import type { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import { toPlacementNode } from '../../facts/cluster/toPlacementNode.ts';
import { lacksPrivilege } from '../feasibility/privilegeFindings.ts';
import { blocked, type CheckResult, warning } from '../findings/checkResult.ts';
import { planFindingMessages } from './planFindingMessages.ts';
import { firstPlacementProblem, formatGib, plannedPlacementQuery } from './planPlacement.ts';

/** Plan checks for storage availability, free space and files. */

/** Tracks the space that a plan's new volumes need, to detect volumes that fit individually but not together. */
export class StorageBudget {
  readonly #reserved = new Reservations();

  /** Checks that a node has the storage, with the content type and enough space, and reserves that space. */
  async add(
    probe: ClusterProbe,
    node: string,
    storage: string,
    content: 'images' | 'rootdir',
    sizeGib: number | null,
    field: string,
  ): Promise<CheckResult[]> {
    const facts = await probe.factsWithFreeSpace(node, (row) => row.storage === storage);
    const target = toPlacementNode(facts, node);
    const found = storageOf(target, storage);
    const isTooLarge = sizeGib !== null && sizeGib > maxDiskGib;
    const sizeBytes = isTooLarge ? 0 : (sizeGib ?? 0) * 1024 ** 3;
    const volume = { name: storage, shared: found?.shared ?? null, use: 'disk', sizeBytes } as const;
    const kind = content === 'images' ? 'qemu' : 'lxc';
    const query = plannedPlacementQuery(
      target,
      { kind, requirements: { storages: [volume] } },
      this.#reserved,
    );
    const problem = firstPlacementProblem(query);
    if (found === undefined) return [await unlistedStorageFinding(probe, node, storage, field)];
    if (found.available !== true)
      return [
        blocked('storage_unavailable', planFindingMessages.storageUnavailable({ storage, node }), field),
      ];
    if (problem?.topic === 'storageContent') {
      const describe =
        kind === 'qemu'
          ? planFindingMessages.storageNotForVmDisks
          : planFindingMessages.storageNotForContainers;
      return [
        blocked('storage_content', describe({ storage, content: found.content?.join(', ') ?? '' }), field),
      ];
    }
    if (!storageCapabilities(found).canAllocate)
      return [
        blocked('storage_cannot_allocate', planFindingMessages.storageCannotAllocate({ storage }), field),
      ];
    if (isTooLarge)
      return [blocked('disk_too_large', planFindingMessages.diskTooLarge({ size: sizeGib }), field)];
    if (problem === undefined) {
      // A new thin volume occupies no space yet.
      if (!isThin(found, query)) this.#reserved.addSpace(node, found, sizeBytes);
      return [];
    }
    if (problem.level === 'unknown')
      return [
        warning(
          reasonCodes.freeSpaceUnknown,
          planFindingMessages.freeSpaceUnknown.finding({ storage }),
          field,
        ),
      ];
    const space = { storage, node, free: formatGib(found.freeBytes ?? 0) };
    if (problem.level === 'warning')
      return [
        warning(
          'storage_overcommitted',
          planFindingMessages.overcommitted.finding({ ...space, size: sizeGib ?? 0 }),
          field,
        ),
      ];
    const needed = formatGib(this.#reserved.space(node, found) + sizeBytes);
    return [blocked('storage_full', planFindingMessages.storageFull({ ...space, needed }), field)];
  }
}

/** Proxmox silently omits the storages that a token may not audit. */
async function unlistedStorageFinding(
  probe: ClusterProbe,
  node: string,
  storage: string,
  field: string,
): Promise<CheckResult> {
  const isHidden = await lacksPrivilege(probe, `/storage/${storage}`, ['Datastore.Audit']);
  const describe = isHidden ? planFindingMessages.storageHidden : planFindingMessages.storageUnknown;
  return blocked('storage_unknown', describe({ node, storage }), field);
}

/** Returns the content type that a storage needs for the disks of a guest. */
export function diskContent(kind: GuestKind): 'images' | 'rootdir' {
  return kind === 'lxc' ? 'rootdir' : 'images';
}

const missingFileCodes = { iso: 'iso_missing', vztmpl: 'template_missing', import: 'image_missing' } as const;

/** Checks that a file such as `local:iso/debian.iso` exists. */
export async function fileFindings(
  probe: ClusterProbe,
  facts: ClusterFacts,
  node: string,
  volid: string,
  content: keyof typeof missingFileCodes,
  field: string,
): Promise<CheckResult[]> {
  const storage = storageOfVolume(volid);
  if (!facts.storages.some((candidate) => candidate.storage === storage && candidate.node === node))
    return [await unlistedStorageFinding(probe, node, storage, field)];
  try {
    const files = await probe.storageFiles(node, storage, content);
    return files.some((file) => file.volid === volid)
      ? []
      : [blocked(missingFileCodes[content], planFindingMessages.fileMissing({ volume: volid, node }), field)];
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
