import { formatDayAndTime } from '../../base/formatTime.ts';
import type { ProfileDisk } from '../../contract/model/guests/guestProfile.ts';
import type { BackupCopy } from '../../contract/model/storage/backupCopy.ts';
import type { GuestCoverage } from '../../contract/model/storage/backupCoverage.ts';
import type { GuestLoss } from '../../contract/model/storage/dataLoss.ts';
import { hasDiverged } from '../../contract/model/storage/replicationError.ts';
import type { ReplicationJob } from '../../contract/model/storage/replicationJob.ts';
import type { Fate, LostHardware } from '../hardware/lostHardware.ts';
import { holdsDisk } from './backupDisks.ts';
import { placeLabel } from './backupHealth.ts';
import { dataLossMessages as messages } from './dataLossMessages.ts';

/** Lists the backups and replicas that may remain of a guest after a loss. */

/** One loss in one cluster. */
export interface Scenario {
  readonly hardware: LostHardware;
  /** By VMID; `null` if the replication jobs are not known. */
  readonly replicas: ReadonlyMap<number, readonly ReplicationJob[]> | null;
  /** The nodes that may have each volume that is not on its guest's node. */
  readonly strandedVolumes: ReadonlyMap<string, readonly string[]>;
  readonly failedStorages: readonly { readonly name: string; readonly node: string | null }[];
  readonly isKeyLost: (key: string | null) => boolean;
  /** Whether the storage or server of a copy has failed, as opposed to being switched off or unplugged on purpose. */
  readonly hasFailed: (copy: BackupCopy) => boolean;
  /** When the guests last changed. */
  readonly lostAtMs: number;
}

/** A backup or a replica that is not certain to be lost. */
export interface RestoreSource {
  readonly copy: BackupCopy | null;
  readonly replica: GuestLoss['replica'];
  readonly timeMs: number | null;
  readonly needsKey: boolean;
  /** Why it cannot be relied on, as a sentence. */
  readonly doubt: string | null;
  /** Returns `null` if that is not known. */
  readonly holds: (disk: ProfileDisk) => boolean | null;
}

/** Returns the storages that may have backups of a guest, but whose content has never been seen. */
export function unlistedStorages({ storages, copies = [] }: GuestCoverage): string[] {
  return storages.flatMap(({ storage, content }) =>
    content === 'listed' || copies.some((copy) => copy.storage === storage && copy.newestMs !== null)
      ? []
      : storage,
  );
}

/** Returns a guest's remaining backups. */
export function backupSources(
  guest: GuestCoverage,
  disks: readonly ProfileDisk[],
  scenario: Scenario,
): RestoreSource[] {
  const { hardware, isKeyLost } = scenario;
  const listed = (guest.copies ?? [])
    .filter(
      ({ usableMs, backup, verdict }) =>
        (usableMs ?? backup) !== null || verdict === 'needsKey' || verdict === 'unknown',
    )
    .filter((copy) => hardware.fateOfCopy(copy) !== 'lost' || findServerReplica(copy, scenario) !== undefined)
    .map((copy) => ({
      copy,
      replica: null,
      timeMs: copy.usableMs ?? copy.newestMs,
      needsKey: copy.usableMs === null ? copy.verdict === 'needsKey' : isKeyLost(copy.key),
      doubt: doubtAbout(copy, scenario),
      holds: (disk: ProfileDisk) => holdsDisk(copy, disk, disks),
    }));
  const unlisted = unlistedStorages(guest)
    .filter((storage) =>
      unlistedNodes(guest, storage, scenario).some(
        (node) => hardware.fateOfStorage(storage, node) !== 'lost',
      ),
    )
    .map((storages) =>
      uncheckedSource(messages.uncheckedStorages({ storages }), ({ isBackedUp }) => isBackedUp),
    );
  return [...listed, ...unlisted];
}

/** After a failover, the part of a local storage that cannot be listed is on the failed node, not on the guest's. */
function unlistedNodes(
  guest: GuestCoverage,
  storage: string,
  { strandedVolumes, failedStorages }: Scenario,
): (string | null)[] {
  const failed = failedStorages.filter(({ name }) => name === storage).map(({ node }) => node);
  const former = guest.profile?.disks.flatMap(({ volume }) => strandedVolumes.get(volume) ?? []) ?? [];
  const isUnavailable = guest.storages.some(
    (other) => other.storage === storage && other.content === 'unknown',
  );
  return isUnavailable && former.length > 0 ? [...former, ...failed] : [guest.node];
}

/** Returns a remaining replica of the virtual disk that holds a copy. */
function findServerReplica(copy: BackupCopy, scenario: Scenario): RestoreSource | undefined {
  const { hardware } = scenario;
  return hardware.map
    .disksOfCopy(copy)
    .filter(({ disk, node }) => hardware.fateOfDisk(disk, node) !== 'survives')
    .flatMap((serving) => replicaSources(serving, [serving.disk], scenario))
    .find(({ timeMs }) => timeMs === null || timeMs > (copy.oldestUsableMs ?? 0));
}

function doubtAbout(copy: BackupCopy, scenario: Scenario): string | null {
  const { hardware, hasFailed } = scenario;
  const place = placeLabel(copy);
  if (hardware.fateOfCopy(copy) === 'lost') {
    // No reply shows which backups were complete when the server's disk was replicated.
    const replica = findServerReplica(copy, scenario)?.replica;
    return replica == null
      ? messages.serverMayHaveReplica({ place })
      : messages.serverHasReplica({ place, node: replica.node, time: formatDayAndTime(replica.syncedAtMs) });
  }
  if (hardware.fateOfCopy(copy) === 'unknown') return messages.copyMayBeLost({ place });
  if (copy.usableMs === null && copy.verdict === 'unknown')
    return messages.uncheckedStorages({ storages: place });
  if (copy.usableMs === null && copy.verdict !== 'needsKey') return messages.mayBeDamaged({ place });
  const needsServer = hardware.map.mediumOf(copy) !== 's3' && !hardware.isServerLost(copy);
  return hasFailed(copy) && needsServer ? messages.placeFailed({ place }) : null;
}

/** Returns the replicas that may hold one of a guest's lost disks. */
export function replicaSources(
  { vmid }: Pick<GuestCoverage, 'vmid'>,
  lostDisks: readonly ProfileDisk[],
  { hardware, replicas }: Scenario,
): RestoreSource[] {
  if (hardware.isWholeCluster) return [];
  const canBeReplicated = (disk: ProfileDisk): boolean =>
    disk.isReplicated && hardware.map.storage(disk.storage)?.type === 'zfspool';
  const sources =
    replicas === null
      ? [uncheckedSource(messages.replicasUnknown(), canBeReplicated)]
      : (replicas.get(vmid) ?? []).map((replica) => {
          const { target: node, lastSyncMs: syncedAtMs } = replica;
          const holds = (disk: ProfileDisk) => canBeReplicated(disk) && replicaHolds(replica, disk, hardware);
          const isDoubtful = lostDisks.some((disk) => holds(disk) === null);
          return {
            copy: null,
            replica: syncedAtMs === null ? null : { node, syncedAtMs },
            timeMs: syncedAtMs,
            needsKey: false,
            doubt: isDoubtful ? messages.replicaUnconfirmed({ node }) : null,
            holds,
          };
        });
  return sources.filter(({ holds }) => lostDisks.some((disk) => holds(disk) !== false));
}

function replicaHolds(job: ReplicationJob, disk: ProfileDisk, hardware: LostHardware): boolean | null {
  const fate = hardware.fateOfDisk(disk, job.target);
  const volumes = job.targetVolumes[disk.storage ?? ''];
  if (
    fate === 'lost' ||
    volumes?.includes(disk.volume) === false ||
    job.missingVolumes?.includes(disk.volume)
  )
    return false;
  // A job loses its last sync in a failover or a restore, but the old volumes remain.
  if (job.lastSyncMs === null) return job.isReported && volumes === null && !hasDiverged(job) ? false : null;
  if (fate === 'unknown' || volumes === undefined || job.unconfirmedVolumes?.includes(disk.volume))
    return null;
  const isCurrent = job.isEnabled && job.failCount === 0 && job.delay === null;
  return volumes !== null || isCurrent ? true : null;
}

/** Returns the fate of a guest's disk on the node that has its volume, which need not be the guest's node. */
export function fateOfVolume(
  disk: ProfileDisk,
  guestNode: string | null,
  { hardware, strandedVolumes }: Scenario,
): Fate {
  const nodes = strandedVolumes.get(disk.volume) ?? [guestNode];
  const [fate = 'unknown', other] = new Set(nodes.map((node) => hardware.fateOfDisk(disk, node)));
  return other === undefined ? fate : 'unknown';
}

function uncheckedSource(doubt: string, mayHold: (disk: ProfileDisk) => boolean): RestoreSource {
  return {
    copy: null,
    replica: null,
    timeMs: null,
    needsKey: false,
    doubt,
    holds: (disk) => (mayHold(disk) ? null : false),
  };
}
