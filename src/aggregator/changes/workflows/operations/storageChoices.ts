import { formatBytes } from '../../../../base/format.ts';
import type { OptionChoice, OptionChoices } from '../../../../contract/operate/optionChoices.ts';
import { acceptsNewVolumes, type StorageFacts } from '../../facts/cluster/clusterFacts.ts';
import { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import type { ClusterApi } from '../../facts/clusterAccess.ts';
import { guestStepMessages } from './guestStepMessages.ts';

/** Lists the storages that a user can choose as the target of an operation. */

const noStorageMessages = {
  backup: guestStepMessages.noBackupStorage,
  images: guestStepMessages.noVmDiskStorage,
  rootdir: guestStepMessages.noContainerStorage,
} as const;

/**
 * Lists a node's storages for a content type, those with the most free space first. Rejects with `HttpFailure`.
 *
 * @param neededBytes the space required; `null` when unknown
 */
export async function listStorages(
  api: ClusterApi,
  node: string,
  content: keyof typeof noStorageMessages,
  neededBytes: number | null = null,
): Promise<OptionChoices> {
  const { storages } = await new ClusterProbe(api).factsWithFreeSpace(node, (row) =>
    row.content.includes(content),
  );
  const eligible = storages.filter(
    (candidate) => candidate.node === node && acceptsNewVolumes(candidate, content),
  );
  return {
    unavailableReason: eligible.length === 0 ? noStorageMessages[content]({ node }) : null,
    choices: storageChoices(eligible, neededBytes),
  };
}

/** Describes storages as choices, those with the most free space first. */
export function storageChoices(
  storages: readonly StorageFacts[],
  neededBytes: number | null,
): OptionChoice[] {
  return [...storages]
    .sort((a, b) => (b.freeBytes ?? -1) - (a.freeBytes ?? -1))
    .map(({ storage, freeBytes }) => {
      // Only a warning, because a thin-provisioned disk may still fit.
      const isTooSmall = freeBytes !== null && neededBytes !== null && freeBytes < neededBytes;
      return {
        value: storage,
        detail:
          freeBytes === null
            ? null
            : isTooSmall
              ? guestStepMessages.storageTooSmall({
                  free: formatBytes(freeBytes),
                  needed: formatBytes(neededBytes),
                })
              : guestStepMessages.storageFree({ free: formatBytes(freeBytes) }),
        hasWarning: isTooSmall,
        unavailableReason: null,
      };
    });
}
