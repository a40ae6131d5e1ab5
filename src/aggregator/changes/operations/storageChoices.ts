import { formatBytes } from '../../../base/format.ts';
import type { OptionChoices } from '../../../contract/operate/optionChoices.ts';
import type { ClusterApi } from '../intentCluster.ts';
import { ClusterProbe } from '../probe/clusterProbe.ts';

const words = { backup: 'backups', images: 'disks', rootdir: 'volumes of containers' } as const;

/**
 * Storages of a node that take something, with the room on each, the most first. Rejects with `HttpFailure`.
 *
 * @param neededBytes what is to lie there; `null` when that is not known.
 */
export async function listStorages(
  api: ClusterApi,
  node: string,
  content: keyof typeof words,
  neededBytes: number | null = null,
): Promise<OptionChoices> {
  const { storages } = await new ClusterProbe(api).facts();
  const fit = storages
    .filter((one) => one.node === node && one.available && one.content.includes(content))
    .sort((a, b) => (b.freeBytes ?? -1) - (a.freeBytes ?? -1));
  return {
    obstacle:
      fit.length === 0
        ? `Node ${node} has no storage that takes ${words[content]} and that the token can see.`
        : null,
    choices: fit.map(({ storage, freeBytes }) => {
      // Disks that take only what is written to them may fit all the same.
      const isShort = freeBytes !== null && neededBytes !== null && freeBytes < neededBytes;
      return {
        value: storage,
        detail:
          freeBytes === null
            ? null
            : `${formatBytes(freeBytes)} free${isShort ? `, ${formatBytes(neededBytes)} needed` : ''}`,
        is_doubtful: isShort,
        obstacle: null,
      };
    }),
  };
}
