import type { Message } from '../../../../base/messageCatalog.ts';
import { storageOfVolume } from '../../../../base/volumeId.ts';
import { guestLabel, type NamedGuest, ownName } from '../../../../contract/guestName.ts';
import { mayBeSameVolume } from '../../../../domain/hardware/networkVolume.ts';
import type { GuestIdentity } from '../../../../pve/guestIdentity.ts';
import { findRestoredArchive } from '../../../../pve/restoreLog.ts';
import { type GuestEvidence, readSavedContent } from '../../../collect/backups/backupEvidence.ts';
import type { GuestRegistry, RegisteredGuest } from '../../../collect/backups/guestRegistry.ts';
import { relateToGuest } from '../../../collect/backups/judgeBackups.ts';
import type { StraySeries } from '../../../collect/backups/ownership.ts';
import type { SeriesIndex } from '../../../collect/backups/seriesIndex.ts';
import { findSeries } from '../../../collect/backups/seriesIndex.ts';
import { isOriginalIn } from '../../../collect/vmids/recoveredGuests.ts';
import { isDeletedGuest, type Relation, relateGuests } from '../../../collect/vmids/relateGuests.ts';
import { canBeConfirmed } from '../../../collect/vmids/userProofs.ts';
import {
  deletionAfter,
  isUnbrokenSince,
  lastGapBetween,
  periodAt,
  restoreOf,
} from '../../../collect/vmids/vmidTimeline.ts';
import type { ClusterProbe } from '../cluster/clusterProbe.ts';
import { readTaskHistory, type TaskHistory } from '../cluster/taskHistory.ts';
import type { MonitoredCluster } from '../clusterAccess.ts';
import { backupOwnerMessages as messages } from './backupOwnerMessages.ts';
import { type ClusterGuests, readClusterGuests } from './clusterGuests.ts';
import { type DeletedGuest, findSuccessor } from './findSuccessor.ts';
import { hasTwin } from './hasTwin.ts';
import { readRegistry } from './readRegistry.ts';
import { readSeriesIndex } from './readSeriesIndex.ts';
import { readHolder, type VmidHolder } from './readSubject.ts';

/** A backup, with the guest type and the VMID in its name. */
export interface Archive {
  readonly volid: string;
  readonly kind: 'qemu' | 'lxc';
  readonly vmid: number;
  /** In epoch seconds. */
  readonly ctime: number;
  /** The node that lists it, if that is not the one of `BackupOwners`. */
  readonly listedOn?: string;
  /** The identity in it, if that was read before. */
  readonly knownIdentity?: GuestIdentity | undefined;
}

/** Whose a backup or a volume is. `guest` has today's VMID, and is `null` for a guest of another cluster. */
export type Owner =
  | {
      readonly state: 'living' | 'lost';
      readonly guest: Pick<RegisteredGuest, 'vmid' | 'kind' | 'name'> | null;
    }
  | { readonly state: 'deleted' }
  | { readonly state: 'unknown'; readonly reason: Message };

/**
 * Decides whose a backup or a leftover volume is. Like its probe, it must not outlive one decision. Methods reject with
 * `HttpFailure`, or if the store fails.
 */
export class BackupOwners {
  readonly #probe: ClusterProbe;
  readonly #node: string;
  readonly #identities = new Map<string, Promise<GuestIdentity | null>>();
  readonly #holders = new Map<number, Promise<GuestEvidence | null>>();
  #surveyed: Promise<SeriesIndex> | undefined;
  #registry: Promise<GuestRegistry> | undefined;
  #tasks: Promise<TaskHistory> | undefined;
  #clusters: Promise<readonly MonitoredCluster[]> | undefined;
  #fleet: Promise<ClusterGuests[] | null> | undefined;

  /** @param node the node that lists the backups. */
  constructor(probe: ClusterProbe, node: string, tasks?: TaskHistory) {
    this.#probe = probe;
    this.#node = node;
    this.#tasks = tasks && Promise.resolve(tasks);
  }

  /** @param siblings the backups with its type and VMID on its storage. */
  async ownerOf(backup: Archive, siblings: readonly Archive[]): Promise<Owner> {
    const holder = (await this.#probe.facts()).guests.get(backup.vmid);
    const relation = holder?.kind === backup.kind ? await this.compare(backup, holder) : 'other';
    if (holder !== undefined && relation === 'guest')
      return toOwner({ ...holder, state: 'living', isOwn: !(await this.#isOfLivingOriginal(backup)) });
    const [guest, rival] = await this.trace(backup);
    const isDoubtedHolder = guest?.isOwn && guest.state === 'living' && guest.vmid === backup.vmid;
    if (guest !== undefined && rival === undefined && !isDoubtedHolder) return toOwner(guest);
    const reason = await this.findClaim(backup, siblings);
    return reason === null ? { state: 'deleted' } : { state: 'unknown', reason };
  }

  /** Returns whether a backup counts for the guest that has its type and VMID. One that is only unproven does not. */
  async compare(backup: Archive, holder: VmidHolder): Promise<'guest' | 'other' | 'unknown'> {
    const relation = await this.relate(backup, holder);
    return relation === 'same' ? 'guest' : relation === 'unknown' ? 'unknown' : 'other';
  }

  /** Compares a backup with the guest that has its type and VMID. The backup is read only if the task logs leave a doubt. */
  async relate(backup: Archive, holder: VmidHolder): Promise<Relation> {
    const { vmid, volid, ctime } = backup;
    const tasks = await this.readTasks();
    const isPlanned = holder.restoredIdentity !== undefined;
    const isOwn = isPlanned || tasks.unreadNodes.length > 0 ? null : await tasks.hasCreatedBackup(backup);
    // A failed overwrite empties a VM without a break, and takes its name too.
    const { name = null } = (await this.#probe.facts()).guests.get(vmid) ?? {};
    const mayBeEmptied = name !== null && ownName({ vmid, name }) === null;
    if (isOwn && !mayBeEmptied && isUnbrokenSince(tasks.timelines.of(vmid), ctime)) return 'same';
    const reading = this.#holders.get(vmid) ?? readHolder(this.#probe, holder, tasks);
    this.#holders.set(vmid, reading);
    const [identity, evidence] = await Promise.all([this.identityIn(backup), reading]);
    if (identity === null || evidence === null) return 'unknown';
    const unlogged = isOwn === false && tasks.reachesBackTo(ctime) ? 'unlogged' : undefined;
    const origin = isPlanned ? 'presumed' : isOwn ? 'own' : unlogged;
    const relation = relateToGuest(
      { identity, origin, atSeconds: ctime, backupName: findRestoredArchive(volid)?.name },
      evidence,
    );
    return relation === 'same' && !isPlanned && (await this.isOfTwin(backup)) ? 'other' : relation;
  }

  /**
   * Whether another host made a backup while this cluster had the guest with its VMID. A restore keeps the IDs, so only the
   * task logs tell an original from its copy. They lack the tasks of a removed node, so there must be a sign of a copy too.
   */
  async isOfTwin(backup: Archive): Promise<boolean> {
    const { vmid, kind, ctime } = backup;
    const tasks = await this.readTasks();
    const period = tasks.currentPeriodOf(vmid);
    const restore = restoreOf(period);
    const isEarlier = ctime <= period.fromSeconds;
    if (isEarlier && restore !== undefined) return false;
    // The result must outlast the task logs.
    if (findSeries((await this.surveyed()).under(vmid), backup)?.isOfTwin) return true;
    const file = findRestoredArchive(backup.volid);
    if (isEarlier || file === null || (await this.#probe.facts()).guests.get(vmid)?.kind !== kind)
      return false;
    if (restore === undefined && !hasTwin(await this.#readClusters(), vmid)) return false;
    if (await tasks.mayHaveWritten(file, period)) return false;
    // A file from another time zone can seem newer than the restore that has read it.
    return restore?.source?.name !== file.name;
  }

  /**
   * Whether a backup is of a twin that a monitored cluster has since deleted on purpose, as the last step of a move does.
   * It does not count for the guest here, but no other guest needs it.
   */
  async isOfDeletedTwin(backup: Archive): Promise<boolean> {
    if (!(await this.isOfTwin(backup))) return false;
    // The old host is usually retired soon afterward.
    if (findSeries((await this.surveyed()).under(backup.vmid), backup)?.isTwinDeleted) return true;
    const guests = await this.trace(backup);
    if (guests.length === 0 || guests.some(({ isOwn, vmid }) => !isOwn || vmid !== backup.vmid)) return false;
    this.#fleet ??= this.#readFleet(await this.readTasks());
    for (const { isOwn, isComplete, tasks } of (await this.#fleet) ?? []) {
      if (isOwn || !isComplete || !deletionAfter(tasks.timelines.of(backup.vmid), backup.kind, backup.ctime))
        continue;
      // A guest that was restored from it under another VMID may have no other backup.
      const restores = tasks
        .restoresOf(backup.kind)
        .filter(({ startSeconds }) => startSeconds >= backup.ctime);
      const sources = await Promise.all(restores.map((restore) => tasks.sourceOf(restore)));
      if (sources.some((source) => source === null || source.vmid === backup.vmid)) continue;
      if (await tasks.hasCreatedBackup(backup)) return true;
    }
    return false;
  }

  /** Whether a recovery has replaced the guest in a backup since that backup was made. */
  async isOfRecoveredOriginal(backup: Archive): Promise<boolean> {
    const identity = await this.identityIn(backup);
    if (identity === null) return false;
    return ((await this.#probe.api.copySources?.listRecovered()) ?? []).some(
      (row) =>
        row.kind === backup.kind &&
        backup.ctime * 1000 <= row.recovery.createdAtMs &&
        isOriginalIn(row, { vmid: backup.vmid, identity }),
    );
  }

  /** Returns the living or lost guests that the guest in a backup has become. See {@link GuestRegistry.trace}. */
  async trace(backup: Archive): Promise<RegisteredGuest[]> {
    const [identity, registry] = await Promise.all([this.identityIn(backup), this.registry()]);
    return identity === null
      ? registry.lostWith(backup.vmid, backup.ctime).filter(({ kind }) => kind === backup.kind)
      : registry.trace({ ...backup, identity, atSeconds: backup.ctime });
  }

  /**
   * Returns why a disk or a replica may belong to a guest that no longer has its VMID. A volume holds no configuration, so
   * only its time, if it has one, rules a guest out.
   */
  async findVolumeClaim(vmid: number, ctime: number | null): Promise<Message | null> {
    const [registry, tasks] = await Promise.all([this.registry(), this.readTasks()]);
    const sinceSeconds = Math.max(ctime ?? 0, tasks.creationOf(vmid)?.startSeconds ?? 0);
    const moved = registry.restores
      .filter(
        ({ from, atSeconds }) => from.vmid === vmid && atSeconds >= sinceSeconds && tasks.deletionOf(vmid),
      )
      .flatMap(({ kind, to, atSeconds }) => registry.trace({ ...to, kind, atSeconds }));
    const [guest] = [...registry.lostWith(vmid, ctime ?? 0), ...moved].filter(
      ({ isDismissed }) => !isDismissed,
    );
    return guest === undefined ? null : describeClaim(guest);
  }

  /** Returns the guests of all clusters. It is empty if they cannot be loaded, which permits nothing. */
  registry(): Promise<GuestRegistry> {
    this.#registry ??= Promise.all([this.readTasks(), this.#readClusters()]).then(([tasks, clusters]) =>
      readRegistry(this.#probe, tasks, clusters),
    );
    return this.#registry;
  }

  /** Returns the result of the last survey. It may be outdated, so it must not permit a deletion. */
  surveyed(): Promise<SeriesIndex> {
    this.#surveyed ??= readSeriesIndex(this.#probe.api);
    return this.#surveyed;
  }

  /**
   * Returns the series of a backup that is not of the guest with its VMID. It reads no backup, so it suits long lists. Like
   * {@link surveyed}, it must not permit a deletion.
   */
  async findStray(backup: Archive): Promise<StraySeries | undefined> {
    const series = findSeries((await this.surveyed()).under(backup.vmid), backup);
    const holder = series && (await this.#probe.facts()).guests.get(backup.vmid);
    if (series === undefined || series.isOfTwin || holder?.kind !== backup.kind) return series;
    const known = { ...backup, knownIdentity: series.identity };
    const isHolders = (await this.trace(known)).some(
      ({ isOwn, state, vmid }) => isOwn && state === 'living' && vmid === holder.vmid,
    );
    return !isHolders && (await this.compare(known, holder)) === 'other' ? series : undefined;
  }

  /** Returns the identity in a backup; `null` if it cannot be read. */
  identityIn({ volid, kind, listedOn = this.#node, knownIdentity }: Archive): Promise<GuestIdentity | null> {
    if (knownIdentity !== undefined) return Promise.resolve(knownIdentity);
    const identity =
      this.#identities.get(volid) ??
      readSavedContent(this.#probe.api, listedOn, kind, volid).then((content) =>
        typeof content === 'object' ? content.identity : null,
      );
    this.#identities.set(volid, identity);
    return identity;
  }

  #readClusters(): Promise<readonly MonitoredCluster[]> {
    this.#clusters ??= Promise.resolve(this.#probe.api.readMonitoredClusters?.()).then((all) => all ?? []);
    return this.#clusters;
  }

  /** Whether a backup is from before its guest was restored here, and another cluster still has the original. */
  async #isOfLivingOriginal(backup: Archive): Promise<boolean> {
    const tasks = await this.readTasks();
    const restore = restoreOf(tasks.currentPeriodOf(backup.vmid));
    if (restore === undefined || restore.atSeconds < backup.ctime || (await tasks.hasCreatedBackup(backup)))
      return false;
    return (await this.trace(backup)).some(({ isOwn, vmid }) => !isOwn && vmid === backup.vmid);
  }

  /**
   * Returns why a backup may belong to a living or lost guest, or `null` if its guest was deleted for good. The reason
   * says nothing about another cluster, which the caller may not be allowed to view.
   *
   * @param siblings the backups with its type and VMID on its storage.
   */
  async findClaim(backup: Archive, siblings: readonly Archive[]): Promise<Message | null> {
    const deleted = await this.#proveDeletion(backup, siblings);
    return 'code' in deleted ? deleted : this.#findHeir(backup, deleted);
  }

  /**
   * Returns why a backup must be kept even if the user accepts that its owner is unknown: a read has failed, or a living
   * or lost guest may be its guest. A lost guest that was marked as not needed is no such reason.
   */
  async findKnownClaim(backup: Archive): Promise<Message | null> {
    const [tasks, identity, { guests }] = await Promise.all([
      this.readTasks(),
      this.identityIn(backup),
      this.#probe.facts(),
    ]);
    if (identity === null) return messages.backupUnreadable.message();
    if (tasks.unreadNodes.length > 0 || (await tasks.hasCreatedBackup(backup)) === null)
      return messages.ownerUnknown.message();
    const holder = guests.get(backup.vmid);
    const relation = holder?.kind === backup.kind ? await this.relate(backup, holder) : 'other';
    if (relation === 'unknown') return messages.backupUnreadable.message();
    if (holder !== undefined && relation === 'same') return describeClaim({ ...holder, isOwn: true });
    // The backups of a lost guest can be from before a new name and new IDs, and its task log may be lost too.
    const isOwnBackup = await tasks.hasCreatedBackup(backup);
    const lost = (await this.registry())
      .lostHolders({ ...backup, atSeconds: backup.ctime })
      .find(({ isOwn }) => isOwn || !isOwnBackup);
    if (lost !== undefined) return lost.isOwn ? describeClaim(lost) : messages.ownerUnknown.message();
    return this.#findHeir(backup, identity, true);
  }

  /** Returns the last known identity of a backup's guest if a task has deleted that guest, or else why that is not proven. */
  async #proveDeletion(backup: Archive, siblings: readonly Archive[]): Promise<GuestIdentity | Message> {
    const { vmid, kind, ctime } = backup;
    const tasks = await this.readTasks();
    const timeline = tasks.timelines.of(vmid);
    const deletion = deletionAfter(timeline, kind, ctime);
    const isOwn = await tasks.hasCreatedBackup(backup);
    const isBeyondLogs = isOwn === false && tasks.unreadNodes.length === 0 && !tasks.reachesBackTo(ctime);
    const doubt = isOwn ? messages.earlierGuest.message({ vmid }) : messages.foreignBackup.message();
    if (deletion === undefined || !(isOwn || isBeyondLogs)) return doubt;
    const isUnbroken = isOwn && lastGapBetween(timeline, ctime, deletion.atSeconds) === null;
    // That one read serves all earlier backups, and has the IDs that a successor would have.
    const described = isUnbroken
      ? await this.#findLastOwn(backup, siblings, periodAt(timeline, ctime).untilSeconds)
      : backup;
    const last = await this.#findLastOwn(backup, siblings, deletion.atSeconds);
    const identity = described && (await this.identityIn(described));
    const lastIdentity = last && (await this.identityIn(last));
    if (identity === null || last === null || lastIdentity === null)
      return messages.backupUnreadable.message();
    const sightings = isOwn || last !== backup ? [{ atSeconds: last.ctime, identity: lastIdentity }] : [];
    if (
      !isDeletedGuest(
        { timeline, identity, atSeconds: ctime, origin: isOwn ? 'own' : undefined },
        deletion,
        sightings,
      )
    )
      return doubt;
    return isOwn || !(await this.#mayBeOfTwin(backup, identity, siblings, deletion.atSeconds))
      ? identity
      : doubt;
  }

  /** Whether another host has backed up a guest with the same VMID and IDs. Without the logs, the two cannot be told apart. */
  async #mayBeOfTwin(
    backup: Archive,
    identity: GuestIdentity,
    siblings: readonly Archive[],
    deletedSeconds: number,
  ): Promise<boolean> {
    if ((await this.surveyed()).ofTwins(backup.vmid).length > 0) return true;
    const tasks = await this.readTasks();
    const guest = { timeline: tasks.timelines.of(backup.vmid), identity, atSeconds: backup.ctime };
    for (const later of siblings.filter(({ ctime }) => ctime > deletedSeconds)) {
      if (await tasks.hasCreatedBackup(later)) continue;
      const past = { timeline: null, atSeconds: later.ctime, identity: await this.identityIn(later) };
      if (relateGuests(past, guest) !== 'other') return true;
    }
    return false;
  }

  /** Returns why the guest in a backup may live on as another one, or may be lost. */
  async #findHeir(backup: Archive, identity: GuestIdentity, skipsDismissed = false): Promise<Message | null> {
    const { vmid, kind, ctime } = backup;
    const traced = await this.trace({ ...backup, knownIdentity: identity });
    const guest = traced.find(({ isDismissed }) => !(isDismissed && skipsDismissed));
    if (guest !== undefined) return describeClaim(guest);
    const holder = (await this.#probe.facts()).guests.get(vmid);
    const isUnproven =
      holder?.kind === kind &&
      (await this.relate({ ...backup, knownIdentity: identity }, holder)) === 'unproven';
    const tasks = await this.readTasks();
    if (isUnproven)
      return canBeConfirmed(tasks.timelines.of(vmid))
        ? messages.mayBeSameGuest.message({ guest: guestLabel(holder), vmid })
        : describeClaim({ ...holder, isOwn: true });
    return this.#findSuccessor(
      { vmid, kind, identity, backedUpAtSeconds: ctime, tasks, skipsDismissed },
      backup,
    );
  }

  async #findSuccessor(guest: DeletedGuest, backup: Archive): Promise<Message | null> {
    this.#fleet ??= this.#readFleet(guest.tasks);
    const fleet = await this.#fleet;
    if (fleet === null) return messages.ownerUnknown.message();
    const own = fleet.find(({ isOwn }) => isOwn);
    const storage = storageOfVolume(backup.volid);
    let deleted = guest;
    // The cluster that made a backup knows what became of its guest, whatever name and IDs that has now.
    const isOwnBackup = await guest.tasks.hasCreatedBackup(backup);
    for (const other of fleet.filter(({ isOwn }) => !isOwn && !isOwnBackup)) {
      const { tasks } = other;
      // A share that is mounted as a directory need not be marked as shared, so every log counts.
      const isMaker = await tasks.hasCreatedBackup(backup, { isForeignVolume: true });
      if (isMaker === null && mayReach(other, own, storage)) return messages.ownerUnknown.message();
      if (!isMaker) continue;
      if (!deletionAfter(tasks.timelines.of(backup.vmid), backup.kind, backup.ctime))
        return messages.otherCluster.message();
      deleted = { ...guest, tasks };
    }
    for (const cluster of fleet) {
      const found = await findSuccessor(deleted, cluster, fleet);
      if (found !== null && found !== 'unknown') return describeClaim({ ...found, isOwn: cluster.isOwn });
      const mayHideSuccessor = found === 'unknown' || !cluster.isComplete;
      if (mayHideSuccessor && mayReach(cluster, own, storage)) return messages.ownerUnknown.message();
    }
    return null;
  }

  /** Returns this cluster's last backup from one backup on until a time; `null` if a log that decides is unreadable. */
  async #findLastOwn(
    backup: Archive,
    siblings: readonly Archive[],
    untilSeconds: number,
  ): Promise<Archive | null> {
    const tasks = await this.readTasks();
    const later = siblings.filter(({ ctime }) => backup.ctime < ctime && ctime < untilSeconds);
    for (const newest of later.sort((a, b) => b.ctime - a.ctime)) {
      const isFromThisCluster = await tasks.hasCreatedBackup(newest);
      if (isFromThisCluster !== false) return isFromThisCluster && newest;
    }
    return backup;
  }

  /** Returns the task logs that its answers rest on. */
  readTasks(): Promise<TaskHistory> {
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

function toOwner({
  state,
  isOwn,
  vmid,
  kind,
  name,
}: Pick<RegisteredGuest, 'state' | 'isOwn' | 'vmid' | 'kind' | 'name'>): Owner {
  return { state, guest: isOwn ? { vmid, kind, name } : null };
}

function describeClaim(guest: NamedGuest & { readonly isOwn: boolean }): Message {
  return guest.isOwn
    ? messages.guestNotDeleted.message({ guest: guestLabel(guest) })
    : messages.ownerUnknown.message();
}

/** Whether a cluster may be able to restore from a storage of the own one. */
function mayReach(cluster: ClusterGuests, own: ClusterGuests | undefined, name: string): boolean {
  const storage = own?.saved?.storages.find((row) => row.name === name);
  if (cluster.isOwn || storage === undefined) return true;
  if (!storage.isShared) return false;
  return cluster.saved?.storages.some((row) => row.isShared && mayBeSameVolume(row, storage)) ?? true;
}
