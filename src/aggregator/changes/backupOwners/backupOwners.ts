import type { Message } from '../../../base/messageCatalog.ts';
import { storageOfVolume } from '../../../base/volumeId.ts';
import { guestLabel } from '../../../contract/guestName.ts';
import { type GuestIdentity, isSameIdentity } from '../../../pve/guestIdentity.ts';
import { readSavedContent } from '../../collect/backups/backupEvidence.ts';
import type { ClusterProbe } from '../probe/clusterProbe.ts';
import { readTaskHistory, type Task, type TaskHistory } from '../probe/taskHistory.ts';
import { backupOwnerMessages as messages } from './backupOwnerMessages.ts';
import { type ClusterGuests, readClusterGuests } from './clusterGuests.ts';
import { type DeletedGuest, findSuccessor } from './findSuccessor.ts';

/** A backup, with the guest type and the VMID in its name. */
export interface Archive {
  readonly volid: string;
  readonly kind: 'qemu' | 'lxc';
  readonly vmid: number;
  /** In epoch seconds. */
  readonly ctime: number;
}

/**
 * Decides whether backups belong to a guest that was deleted on purpose. Like its probe, it must not outlive one
 * decision. Methods reject with `HttpFailure`, or if the store fails.
 */
export class BackupOwners {
  readonly #probe: ClusterProbe;
  readonly #node: string;
  readonly #identities = new Map<string, Promise<GuestIdentity | null>>();
  #tasks: Promise<TaskHistory> | undefined;
  #fleet: Promise<ClusterGuests[] | null> | undefined;

  /** @param node the node that lists the backups. */
  constructor(probe: ClusterProbe, node: string, tasks?: TaskHistory) {
    this.#probe = probe;
    this.#node = node;
    this.#tasks = tasks && Promise.resolve(tasks);
  }

  /** Returns the identity in a backup; `null` if it cannot be read. */
  identityIn({ volid, kind }: Archive): Promise<GuestIdentity | null> {
    const identity =
      this.#identities.get(volid) ??
      readSavedContent(this.#probe.api, this.#node, kind, volid).then((content) =>
        typeof content === 'object' ? content.identity : null,
      );
    this.#identities.set(volid, identity);
    return identity;
  }

  /** Whether the task logs prove that a backup was made of the guest that has its VMID now. */
  async isOfCurrentGuest(backup: Archive): Promise<boolean> {
    const tasks = await this.#readTasks();
    const isUnchanged = tasks.unreadNodes.length === 0 && tasks.nextReplacement(backup) === undefined;
    return isUnchanged && (await tasks.hasCreatedBackup(backup)) === true;
  }

  /**
   * Returns why a backup may belong to a living or lost guest, or `null` if its guest was deleted for good. The reason
   * says nothing about another cluster, which the caller may not be allowed to view.
   *
   * @param siblings the backups with its type and VMID on its storage.
   */
  async findClaim(backup: Archive, siblings: readonly Archive[]): Promise<Message | null> {
    const { vmid, kind, ctime, volid } = backup;
    const tasks = await this.#readTasks();
    if (!(await tasks.hasCreatedBackup(backup))) return messages.foreignBackup.message();
    const deletion = await tasks.deletionAfter(backup, ctime);
    if (deletion === undefined) return messages.earlierGuest.message({ vmid });
    const identity = await this.#identityBefore(tasks.nextReplacement(backup) ?? deletion, backup, siblings);
    const deletedIdentity = await this.#identityBefore(deletion, backup, siblings);
    if (identity === null || deletedIdentity === null) return messages.backupUnreadable.message();
    const mayBeReplacedByClone =
      tasks.hasCloneBetween(ctime, deletion.startSeconds) && !isSameIdentity(identity, deletedIdentity);
    if (mayBeReplacedByClone) return messages.earlierGuest.message({ vmid });
    return this.#findSuccessor(
      { vmid, kind, identity, backedUpAtSeconds: ctime, tasks },
      storageOfVolume(volid),
    );
  }

  async #findSuccessor(deleted: DeletedGuest, storage: string): Promise<Message | null> {
    this.#fleet ??= this.#readFleet(deleted.tasks);
    const fleet = await this.#fleet;
    if (fleet === null) return messages.ownerUnknown.message();
    const own = fleet.find(({ isOwn }) => isOwn);
    for (const cluster of fleet) {
      const found = await findSuccessor(deleted, cluster, fleet);
      if (found !== null && found !== 'unknown')
        return cluster.isOwn
          ? messages.guestNotDeleted.message({ guest: guestLabel(found) })
          : messages.ownerUnknown.message();
      const mayHideSuccessor = found === 'unknown' || !cluster.isComplete;
      if (mayHideSuccessor && mayReach(cluster, own, storage)) return messages.ownerUnknown.message();
    }
    return null;
  }

  /** Reads the last backup before a task. That one read serves all earlier ones, and has the IDs that a successor would have. */
  async #identityBefore({ startSeconds }: Task, backup: Archive, siblings: readonly Archive[]) {
    const tasks = await this.#readTasks();
    const later = siblings.filter(({ ctime }) => backup.ctime < ctime && ctime < startSeconds);
    for (const newest of later.sort((a, b) => b.ctime - a.ctime)) {
      const isFromThisCluster = await tasks.hasCreatedBackup(newest);
      if (isFromThisCluster !== false) return isFromThisCluster && this.identityIn(newest);
    }
    return this.identityIn(backup);
  }

  #readTasks(): Promise<TaskHistory> {
    this.#tasks ??= readTaskHistory(this.#probe);
    return this.#tasks;
  }

  /** The own cluster comes first. */
  async #readFleet(tasks: TaskHistory): Promise<ClusterGuests[] | null> {
    const clusters = await this.#probe.api.readMonitoredClusters?.();
    if (clusters == null) return null;
    return Promise.all(
      clusters
        .toSorted((a, b) => Number(b.isOwn) - Number(a.isOwn))
        .map((cluster) =>
          cluster.isOwn ? readClusterGuests(cluster, this.#probe, tasks) : readClusterGuests(cluster),
        ),
    );
  }
}

/** Whether a cluster may be able to restore from a storage of the own one. A server can have several addresses. */
function mayReach(cluster: ClusterGuests, own: ClusterGuests | undefined, name: string): boolean {
  const storage = own?.saved?.storages.find((row) => row.name === name);
  if (cluster.isOwn || storage === undefined) return true;
  if (!storage.isShared) return false;
  const keys = ['type', 'datastore', 'exportPath'] as const;
  return (
    cluster.saved?.storages.some((row) => row.isShared && keys.every((key) => row[key] === storage[key])) ??
    true
  );
}
