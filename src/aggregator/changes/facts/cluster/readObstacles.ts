import { storageOfVolume } from '../../../../base/volumeId.ts';
import { type GuestObstacle, obstaclesByGuest } from '../../../../contract/model/guests/startObstacle.ts';
import type { GuestAddress } from '../../../../pve/api/paths.ts';
import { parseStartNeeds, type StartNeed } from '../../../../pve/startNeeds.ts';
import { findObstacles, mayHookResolve, runsHookFirst } from '../../../collect/startability/findObstacles.ts';
import type { ClusterProbe } from './clusterProbe.ts';

/** Finds in the live cluster what a guest lacks for its next start, by the same rule as its alarm. */

export interface LiveObstacles {
  readonly certain: GuestObstacle[];
  /** Those that the guest's hookscript may remove. */
  readonly possible: GuestObstacle[];
  /** Whether the guest has a hookscript that runs before its storages and bridges are needed. */
  readonly hasEarlyHook: boolean;
}

export interface ObstacleOptions {
  readonly isRunning: boolean;
  /** Default: the guest's configuration with its pending changes. */
  readonly config?: unknown;
  /** Selects the needs to check. Default: all. */
  readonly includes?: (need: StartNeed) => boolean;
}

/** Returns a guest's obstacles on its node. Rejects with `HttpFailure` if the guest cannot be read. */
export async function readObstacles(
  probe: ClusterProbe,
  guest: GuestAddress,
  { isRunning, config, includes = () => true }: ObstacleOptions,
): Promise<LiveObstacles> {
  const { node, kind, vmid } = guest;
  const { needs = [] } =
    parseStartNeeds(kind, config ?? (await probe.rawGuestConfig(node, kind, vmid, false))) ?? {};
  const { storages, nodes } = await probe.facts();
  const read = probe.startEvidence.reader();
  const monitor = probe.api.startMonitor?.();
  const known = obstaclesByGuest(await probe.reportedObstacles()).get(vmid) ?? [];
  const { obstacles } = await findObstacles({
    guest,
    needs: needs.filter(includes),
    storages,
    cpuCount: nodes.find(({ name }) => name === node)?.cpus ?? null,
    read: {
      ...read,
      hasListed: (storage, content) =>
        read.hasListed(storage, content) || monitor?.hasListed(storage, content) === true,
    },
    isStorageActive: (storage) => probe.isStorageActive(node, storage),
    known,
  });
  // Monitoring lists a disk that may be asleep only every few hours.
  const unreported = obstacles.filter(
    ({ cause, name }) =>
      ['disk', 'image', 'script'].includes(cause) && !known.some((other) => other.name === name),
  );
  if (unreported.length > 0)
    monitor?.recheck(
      vmid,
      unreported.map(({ name }) => storageOfVolume(name)),
    );
  const possible = obstacles.filter((obstacle) => mayHookResolve(obstacle, kind, needs, isRunning));
  return {
    certain: obstacles.filter((obstacle) => !possible.includes(obstacle)),
    possible,
    hasEarlyHook: runsHookFirst(kind, needs),
  };
}
