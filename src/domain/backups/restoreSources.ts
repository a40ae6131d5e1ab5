import { formatDayAndTime } from '../../base/formatTime.ts';
import type { ProfileDisk } from '../../contract/model/guests/guestProfile.ts';
import type { BackupCopy } from '../../contract/model/storage/backupCopy.ts';
import type { GuestCoverage } from '../../contract/model/storage/backupCoverage.ts';
import type { GuestLoss } from '../../contract/model/storage/dataLoss.ts';
import type { LostHardware } from '../hardware/lostHardware.ts';
import { holdsDisk } from './backupDisks.ts';
import { placeLabel } from './backupHealth.ts';
import { dataLossMessages as messages } from './dataLossMessages.ts';

/** Lists the backups and replicas that may remain of a guest after a loss. */

/** What is known about one replica. */
export interface ReplicaEvidence {
  readonly vmid: number;
  readonly node: string;
  readonly isReported: boolean;
  readonly syncedAtMs: number | null;
  /** Whether its job is enabled, on time, and succeeded the last time. */
  readonly isCurrent: boolean;
  /** The volumes on each active ZFS storage of that node; `null` where they cannot be listed. */
  readonly volumes: ReadonlyMap<string, ReadonlySet<string> | null>;
}

/** One loss in one cluster. */
export interface Scenario {
  readonly hardware: LostHardware;
  /** By VMID; `null` if the replication jobs are not known. */
  readonly replicas: ReadonlyMap<number, readonly ReplicaEvidence[]> | null;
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
    .filter((storage) => hardware.fateOfStorage(storage, guest.node) !== 'lost')
    .map((storages) =>
      uncheckedSource(messages.uncheckedStorages({ storages }), ({ isBackedUp }) => isBackedUp),
    );
  return [...listed, ...unlisted];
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
          const { node, syncedAtMs } = replica;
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

function replicaHolds(replica: ReplicaEvidence, disk: ProfileDisk, hardware: LostHardware): boolean | null {
  const fate = hardware.fateOfDisk(disk, replica.node);
  const volumes = replica.volumes.get(disk.storage ?? '');
  if (fate === 'lost' || volumes?.has(disk.volume) === false) return false;
  // A job forgets its last sync when HA recovers the guest, but the old volumes remain.
  if (replica.syncedAtMs === null) return replica.isReported && volumes === null ? false : null;
  if (fate === 'unknown' || volumes === undefined) return null;
  return volumes !== null || replica.isCurrent ? true : null;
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
