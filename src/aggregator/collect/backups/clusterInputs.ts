import { dayMs } from '../../../base/units.ts';
import type { Guest } from '../../../contract/model/guests/guest.ts';
import type { BackupCopy } from '../../../contract/model/storage/backupCopy.ts';
import type { FailedBackup } from '../../../contract/model/storage/failedBackup.ts';
import { explainHiddenData } from '../../../ha/checks/missingPrivileges.ts';
import { canSeeBackups, hasPrivilege } from '../../../pve/permissions.ts';
import { guestThresholds } from '../fleetThresholds.ts';
import { periodAt, toNodeSeconds } from '../vmids/vmidTimeline.ts';
import type { BackupPresence } from './backupContent.ts';
import { unresolvedFailures } from './backupFailures.ts';
import type { BackupRun } from './backupHistory.ts';
import { type BackupIndex, latest } from './backupIndex.ts';
import { backupMessages } from './backupMessages.ts';
import { toSyncedList } from './backupPlaces.ts';
import type { BackupReader } from './backupReader.ts';
import type { GuestInputs } from './backupRecord.ts';
import type { NodeTaskState } from './guestJobState.ts';
import type { StorageInputs } from './guestStorages.ts';
import { ClusterJobs, type JobCoverage } from './jobCoverage.ts';
import { mayBeSameStorage } from './scheduledJob.ts';
import { SharedValues } from './sharedValues.ts';

/** The times of tasks and of a node's clock are in whole seconds. */
const clockMarginMs = 2_000;

const none: readonly never[] = [];

/** Selects each guest's own inputs from what has been read about its cluster. It is valid for one revision of the reader. */
export class ClusterInputs {
  readonly reader: BackupReader;
  readonly index: BackupIndex;
  readonly guests: ReadonlyMap<number, Guest>;
  readonly failures: readonly FailedBackup[];
  readonly jobs: ClusterJobs;
  /** The unresolved failures by VMID and storage. */
  readonly #failures = new Map<number, Map<string, BackupCopy['lastFailure']>>();
  readonly #schedules = new SharedValues<JobCoverage>();
  readonly #storages = new SharedValues<readonly StorageInputs[]>();
  readonly #localStorages: ReadonlySet<string>;
  readonly #hiddenStoragesReason: string | null;

  constructor(reader: BackupReader) {
    const { records, jobs, permissions, thresholds, onlineNodes: nodes } = reader;
    const [cluster] = records.clusters;
    reader.content.selectNodes(records);
    this.reader = reader;
    this.index = reader.index();
    this.guests = new Map(records.guests.map((guest) => [guest.vmid, guest]));
    this.failures = unresolvedFailures(this.index);
    this.#localStorages = new Set(records.storages.flatMap(({ name, node }) => (node === null ? [] : name)));
    this.#hiddenStoragesReason = cluster === undefined ? null : explainHiddenData(cluster, 'storages');
    for (const { storage, guests, endMs, isPruneFailure } of this.failures) {
      if (storage == null || isPruneFailure) continue;
      for (const { vmid, reason } of guests ?? [])
        this.#failures.set(vmid, new Map(this.#failures.get(vmid)).set(storage, { atMs: endMs, reason }));
    }
    const states = new Map<string, NodeTaskState>();
    this.jobs = new ClusterJobs({
      index: this.index,
      failures: this.failures,
      nodes,
      disabledStorages: cluster?.checks?.disabledStorages ?? [],
      observations: reader.observations ?? [],
      maxAgeHoursOf: (guest) => guestThresholds(thresholds, guest).backupAgeHours,
      jobsProblem:
        jobs === undefined
          ? backupMessages.jobsNotLoaded()
          : jobs.error && backupMessages.jobsUnreadable({ reason: jobs.error }),
      isPoolVisible: (pool) =>
        permissions === null || hasPrivilege(permissions, `/pool/${pool}`, 'Pool.Audit'),
      presenceOf: (storage, vmid, runs) => this.#presence(storage, vmid, runs),
      nodeState: (node) => {
        const state = states.get(node) ?? this.#nodeState(node, nodes.includes(node));
        states.set(node, state);
        return state;
      },
    });
  }

  /** Returns everything that a guest's record depends on. It judges no backup. */
  of(guest: Guest): GuestInputs {
    const { content, inspector, profiles, earlierFindings, sharedHardware } = this.reader;
    const { vmid, node } = guest;
    const schedule = this.#schedules.share(node, this.jobs.coverageOf(guest));
    const used = new Set(
      [...schedule.jobs, ...this.index.ownBackups(vmid)].flatMap(({ storage }) => storage ?? []),
    );
    const storages = [...new Set([...used, ...content.storages])]
      .sort()
      .map((storage) => this.#storage(guest, storage, used.has(storage)));
    const failures = this.#failures.get(vmid);
    return {
      node,
      isTemplate: guest.template,
      isNew: this.#isNew(vmid),
      disks: profiles.get(vmid)?.disks,
      schedule,
      failures: failures === undefined ? none : [...failures],
      storages: storages.some(({ lists }) => lists.length > 0)
        ? storages
        : this.#storages.share(node, storages),
      synced:
        content
          .copiesOf(vmid)
          ?.map((synced) => toSyncedList(synced, this.isPresumedOwn(guest, synced.listing.storage))) ?? none,
      hiddenStoragesReason: this.#hiddenStoragesReason,
      evidence: inspector.evidenceOf(guest),
      awaitsInspection: inspector.awaitsInspection(guest),
      hasEarlierFinding: earlierFindings.has(vmid),
      sharedHardware,
    };
  }

  /** Whether a guest's backups on a storage count until they have been inspected. */
  isPresumedOwn(guest: Guest, storage: string): boolean {
    const { earlierFindings, inspector, content } = this.reader;
    return (
      !earlierFindings.concernsContent(guest.vmid) &&
      !inspector.awaitsRecheck(guest) &&
      content.servers?.isContested(storage, guest.vmid) !== true &&
      this.index.ownBackups(guest.vmid).some((backup) => mayBeSameStorage(backup.storage, storage))
    );
  }

  #isNew(vmid: number): boolean {
    const { timelineOf, nowMs } = this.index.sources;
    const timeline = timelineOf(vmid);
    return periodAt(timeline).fromSeconds > toNodeSeconds(timeline, nowMs - dayMs);
  }

  #storage(guest: Guest, storage: string, isUsed: boolean): StorageInputs {
    const { content, permissions } = this.reader;
    const { vmid } = guest;
    const saved = this.index.ownBackups(vmid).filter((backup) => mayBeSameStorage(backup.storage, storage));
    const runs = saved.map(({ run }) => run);
    const isPerNode = this.#localStorages.has(storage) || content.isListedPerNode(storage);
    return {
      storage,
      isUsed,
      listState: content.listState(storage, vmid, permissions),
      presence: runs.length === 0 ? null : this.#presence(storage, vmid, runs),
      isListBehind: content.isListedBefore(storage, vmid, this.#lastEndMs(runs) ?? 0),
      lastTaskMs: latest(saved.map((backup) => (backup.storage === storage ? backup.run.startMs : null))),
      isPresumedOwn: this.isPresumedOwn(guest, storage),
      lists: content.lastKnownLists(storage, vmid).map(({ listing, staleReason }) => ({
        storage,
        staleReason,
        listing,
        node: isPerNode ? listing.node : null,
        ...content.servers?.placeOf(storage),
      })),
    };
  }

  #presence(storage: string, vmid: number, runs: readonly BackupRun[]): BackupPresence {
    const { permissions, content } = this.reader;
    const isHidden = permissions !== null && !canSeeBackups(permissions, storage, vmid);
    if (isHidden && content.servers?.covers(storage, vmid) !== true) return 'hidden';
    return content.checkPresence(storage, vmid, this.#lastEndMs(runs));
  }

  /** Returns when the last of these tasks had ended, on the aggregator's clock; `null` if one is still running. */
  #lastEndMs(runs: readonly BackupRun[]): number | null {
    const endsMs = runs.flatMap(({ node, endMs }) =>
      endMs === null ? [] : endMs - (this.reader.clockOf(node)?.value?.clockOffsetMs ?? 0) + clockMarginMs,
    );
    return endsMs.length === runs.length ? Math.max(...endsMs) : null;
  }

  #nodeState(node: string, isOnline: boolean): NodeTaskState {
    const unknown = (problem: string): NodeTaskState => ({
      knownUntilMs: null,
      problem,
      timeZoneProblem: null,
    });
    if (!isOnline) return { ...unknown(backupMessages.nodeOffline({ node })), isOffline: true };
    if (!this.reader.tasks.canSee(node)) return unknown(backupMessages.tasksHidden({ node }));
    const tasks = this.reader.tasks.resultOf(node);
    if (tasks === undefined) return unknown(backupMessages.tasksNotLoaded({ node }));
    const clock = this.reader.clockOf(node);
    return {
      knownUntilMs: tasks.value && tasks.value.readAtMs + (clock?.value?.clockOffsetMs ?? 0),
      problem: tasks.error && backupMessages.tasksUnreadable({ node, reason: tasks.error }),
      timeZoneProblem: clock?.error
        ? backupMessages.timeZoneUnknown({ node, reason: clock.error })
        : backupMessages.jobsNotLoaded(),
    };
  }
}
