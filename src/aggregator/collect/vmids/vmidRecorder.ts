import type { Clock } from '../../../base/clock.ts';
import { deepEqual } from '../../../base/deepEqual.ts';
import { hourMs, minuteMs } from '../../../base/units.ts';
import { waitWithTimeout } from '../../../base/waitWithTimeout.ts';
import type { FleetRecords } from '../../../contract/model/fleet.ts';
import type { Guest } from '../../../contract/model/guests/guest.ts';
import { unlistedVmids } from '../../../contract/model/unlistedObjects.ts';
import { orNull } from '../../../http/orNull.ts';
import type { PveGet } from '../../../pve/api/reader.ts';
import type { GuestIdentity } from '../../../pve/guestIdentity.ts';
import type { ClusterTask } from '../../store/records/historyStore.ts';
import { explainMissingGuest } from '../inventory/explainAbsence.ts';
import { computeCompleteness } from '../model/completeness.ts';
import { onlineNodesOf } from '../model/onlineNodes.ts';
import { isBeingCreated, lifecycleOf } from '../tasks/lifecycleTasks.ts';
import type { TaskHistory } from '../tasks/taskHistory.ts';
import {
  findAbsentVmids,
  type GuestList,
  type LogReach,
  observeVmids,
  type TaskFacts,
} from './observeVmids.ts';
import { readLogReach } from './readLogReach.ts';
import { needsLog, readTaskFacts, type TaskSources } from './readTaskFacts.ts';
import { findDiskProof, mayHaveOlderDisks, readDiskTimes } from './survivingDisks.ts';
import { emptyLedger, mergeLedgers, type VmidLedger, withExamined, withProof } from './vmidLedger.ts';
import { periodAt, toNodeSeconds, type VmidTimeline, VmidTimelines } from './vmidTimeline.ts';

/** Stores a cluster's ledger. Both methods reject if the store fails. */
export interface LedgerStore {
  load(): Promise<VmidLedger>;
  /** Merges a ledger with the stored one, and returns the result. */
  save(ledger: VmidLedger, nowMs: number): Promise<VmidLedger>;
}

export interface VmidRecorderOptions {
  readonly get: PveGet;
  readonly clock: Clock;
  readonly tasks: TaskHistory;
  readonly backupTasks: TaskSources['backupTasks'];
  readonly records: () => FleetRecords;
  /** Returns `null` if a guest's configuration has not been read. */
  readonly identityOf: (guest: Guest) => GuestIdentity | null;
  /** Returns when that identity was read, or 0. */
  readonly identityReadAtMs: (guest: Guest) => number;
  /** Returns how far a node's clock is ahead, if that can be read. */
  readonly readClockOffsetMs: (node: string) => Promise<number | undefined>;
  readonly store: () => LedgerStore | undefined;
  readonly changed: () => void;
}

const storeTimeoutMs = 1_000;
/** After a pause, older task lists are read again. */
const maxTaskAgeMs = 10_000;
/** A node reports its time in whole seconds. */
const clockToleranceSeconds = 2;
/** After a longer pause, the host may have been reinstalled. */
const maxPauseMs = 3 * minuteMs;
/** How long a failed read delays the first list after a pause. */
const maxResumeMs = 2 * minuteMs;
/** How often the ledger is updated without a task or another list of VMIDs. */
const refreshMs = minuteMs;
/** How often an unchanged ledger is saved for the sake of its time. */
const confirmMs = hourMs;
/**
 * While more guests than this await the first read of their configuration, their identities are added with each
 * refresh and saved in batches, because both visit the whole ledger.
 */
const maxUnidentifiedGuests = 100;
const identityBatchMs = 5 * minuteMs;
const maxLogsPerUpdate = 50;
const maxDiskChecksPerUpdate = 10;
const maxLogAttempts = 3;
const maxSeenTasks = 20_000;

/** Keeps the ledger of a cluster up to date. A steady round sends no request and writes nothing. */
export class VmidRecorder {
  readonly #options: VmidRecorderOptions;
  #running: Promise<void> | null = null;
  #ledger = emptyLedger;
  #timelines = new VmidTimelines();
  /** The tasks whose events are missing or incomplete, with the number of attempts to read their logs. */
  readonly #pending = new Map<string, { readonly task: ClusterTask; attempts: number }>();
  readonly #seenTasks = new Set<string>();
  /** The absent VMIDs that Proxmox reports as taken. */
  readonly #hidden = new Set<number>();
  #hasNewTasks = false;
  #isLoaded = false;
  #saved = { ledger: emptyLedger, atMs: 0 };
  /** When the guests were last compared with the ledger; `null` after an interruption. */
  #watchedAtMs: number | null = null;
  #updatedAtMs: number | null = null;
  #resumingSinceMs: number | null = null;
  #refreshedAtMs = Number.NEGATIVE_INFINITY;

  constructor(options: VmidRecorderOptions) {
    this.#options = options;
  }

  /** Whether the timelines reflect what has happened to the cluster while it was not watched, as far as that can be read. */
  get isCurrent(): boolean {
    return this.#isRecent(this.#updatedAtMs);
  }

  timelineOf(vmid: number): VmidTimeline {
    return this.#timelines.of(vmid);
  }

  /** Processes tasks from any list. */
  addTasks(tasks: readonly ClusterTask[]): void {
    if (this.#seenTasks.size > maxSeenTasks) this.#seenTasks.clear();
    for (const task of tasks) {
      if (task.endMs === null || lifecycleOf(task) === undefined || this.#seenTasks.has(task.upid)) continue;
      this.#seenTasks.add(task.upid);
      this.#pending.set(task.upid, { task, attempts: 0 });
      this.#hasNewTasks = true;
    }
  }

  /** Records that the cluster could not be read. */
  interrupt(): void {
    this.#watchedAtMs = null;
    this.#updatedAtMs = null;
    this.#resumingSinceMs = null;
  }

  /** Makes the next update load the stored ledger again, which a user's confirmation may have changed. */
  invalidate(): void {
    this.#isLoaded = false;
    this.#refreshedAtMs = Number.NEGATIVE_INFINITY;
  }

  /** Adds the new tasks without reading or storing anything, while only the cluster's task list is polled. */
  async updateFromTasks(): Promise<void> {
    if (this.#hasNewTasks) this.#use(observeVmids(this.#ledger, { tasks: await this.#readTasks(0) }));
  }

  /** Compares the ledger with the cluster, and stores what has changed. */
  async update(): Promise<void> {
    // An update that is running may have started before the caller's tasks were read.
    if (this.#hasNewTasks) await this.#running;
    this.#running ??= this.#update().finally(() => {
      this.#running = null;
    });
    return this.#running;
  }

  async #update(): Promise<void> {
    const { clock, records } = this.#options;
    const nowMs = clock.now();
    const [cluster] = records().clusters;
    if (cluster?.freshness.error !== null) return this.interrupt();
    // A guest would seem to appear when the token gets the privilege to see it.
    const hasList =
      computeCompleteness(cluster).guests === 'complete' &&
      cluster.onlyMyGuests !== true &&
      cluster.missingReadPrivileges?.some(({ part }) => part === 'guests') !== true;
    const listedAtMs = hasList ? cluster.sections.resources.readAtMs : null;
    const isResuming = !this.#isRecent(hasList ? this.#watchedAtMs : this.#updatedAtMs);
    const isDue = isResuming || Math.abs(nowMs - this.#refreshedAtMs) >= refreshMs;
    // Only another aggregator's proof can end a doubt without a change in the cluster.
    if (isResuming || (isDue && (!this.#isLoaded || this.#hasDoubt()))) await this.#load();
    if (isDue || this.#hasNewTasks || (hasList && this.#hasOtherGuests())) {
      if (!(await this.#observe(listedAtMs, isResuming))) return;
      this.#refreshedAtMs = nowMs;
      await this.#checkDisks();
      await this.#save();
    } else if (listedAtMs !== null)
      this.#ledger = { ...this.#ledger, listedAtSeconds: this.#toSeconds(listedAtMs) };
    this.#updatedAtMs = nowMs;
    if (hasList) this.#watchedAtMs = nowMs;
  }

  /** Returns `false` if the list has to wait for a read that shows whether the host was reinstalled. */
  async #observe(listedAtMs: number | null, isResuming: boolean): Promise<boolean> {
    const { clock, records, tasks, readClockOffsetMs } = this.#options;
    const { guests } = records();
    const nodes = [...onlineNodesOf(records())].sort();
    if (isResuming) {
      this.#hidden.clear();
      this.#resumingSinceMs ??= clock.now();
      await tasks.readDue(nodes, maxTaskAgeMs);
    }
    const offsetMs = nodes[0] === undefined ? undefined : await readClockOffsetMs(nodes[0]);
    if (
      offsetMs !== undefined &&
      Math.abs(offsetMs / 1000 - this.#ledger.clockOffsetSeconds) > clockToleranceSeconds
    )
      this.#use({ ...this.#ledger, clockOffsetSeconds: Math.round(offsetMs / 1000) });
    const facts = await this.#readTasks(maxLogsPerUpdate);
    const reach = isResuming && listedAtMs !== null ? await this.#readReach(nodes, facts) : undefined;
    const mustWait =
      isResuming &&
      (reach === null || !this.#isLoaded) &&
      clock.now() - (this.#resumingSinceMs ?? 0) < maxResumeMs;
    const list =
      mustWait || listedAtMs === null ? undefined : await this.#readList(guests, listedAtMs, facts);
    this.#use(observeVmids(this.#ledger, { tasks: facts, list, reach: (list && reach) ?? undefined }));
    if (!mustWait) this.#resumingSinceMs = null;
    return !mustWait;
  }

  #isRecent(atMs: number | null): boolean {
    return atMs !== null && Math.abs(this.#options.clock.now() - atMs) <= maxPauseMs;
  }

  #toSeconds(ms: number): number {
    return Math.floor(toNodeSeconds(this.#ledger, ms));
  }

  #use(ledger: VmidLedger): void {
    const before = this.#timelines.ledger;
    this.#ledger = ledger;
    if (!haveSamePeriods(before, ledger)) {
      this.#timelines = new VmidTimelines(ledger);
      this.#options.changed();
    }
  }

  #hasDoubt(): boolean {
    return [...this.#ledger.events.keys()].some(
      (vmid) => this.#ledger.guests.has(vmid) && periodAt(this.timelineOf(vmid)).line.start === 'appeared',
    );
  }

  /** Whether the list has other VMIDs than the ledger, or a guest whose identity has just been read. */
  #hasOtherGuests(): boolean {
    const { records, identityOf, identityReadAtMs } = this.#options;
    const { guests } = records();
    const known = this.#ledger.guests;
    const hiddenCount = [...this.#hidden].filter((vmid) => known.has(vmid)).length;
    const isBatched = this.#batchedIdentities();
    const isNews = (guest: Guest): boolean =>
      !known.has(guest.vmid) ||
      (known.get(guest.vmid) === null &&
        !isBatched(guest.vmid) &&
        this.#toSeconds(identityReadAtMs(guest)) > periodAt(this.timelineOf(guest.vmid)).fromSeconds &&
        identityOf(guest) !== null);
    return guests.length + hiddenCount !== known.size || guests.some(isNews);
  }

  /** Returns whether the first identity of a guest can wait for those of other guests. */
  #batchedIdentities(): (vmid: number) => boolean {
    const { guests, events } = this.#ledger;
    let unidentifiedCount = 0;
    for (const identity of guests.values()) if (identity === null) unidentifiedCount += 1;
    return (vmid) => unidentifiedCount > maxUnidentifiedGuests && !events.has(vmid);
  }

  async #readTasks(maxLogs: number): Promise<TaskFacts> {
    const { get, tasks, backupTasks, records } = this.#options;
    const entries = [...this.#pending.values()].sort((a, b) => b.task.startMs - a.task.startMs);
    const startsMs = [...onlineNodesOf(records())].map((node) => tasks.resultOf(node)?.value?.firstTaskMs);
    this.#hasNewTasks = false;
    const facts = await readTaskFacts(this.#ledger, {
      api: get,
      tasks: entries.map(({ task }) => task),
      backupTasks,
      reachesBackTo: (seconds) =>
        startsMs.length > 0 && startsMs.every((ms) => ms != null && ms <= seconds * 1000),
      maxLogs,
    });
    const unread = entries.filter(({ task }) => needsLog(this.#ledger, task));
    for (const entry of unread.slice(0, maxLogs)) entry.attempts += 1;
    const ledger = withExamined(this.#ledger, facts.examined);
    for (const { task, attempts } of entries)
      if (!needsLog(ledger, task) || attempts >= maxLogAttempts) this.#pending.delete(task.upid);
    this.#hasNewTasks ||= maxLogs > 0 && unread.length > maxLogs;
    return facts;
  }

  /** Returns `null` if a read failed, and `undefined` if the token may not see the tasks. */
  async #readReach(nodes: readonly string[], facts: TaskFacts): Promise<LogReach | null | undefined> {
    const { get, tasks, clock } = this.#options;
    const [node] = nodes;
    if (!nodes.every((name) => tasks.canSee(name))) return undefined;
    const results = nodes.map((name) => tasks.resultOf(name));
    if (node === undefined || results.some((result) => result?.error !== null)) return null;
    const startsSeconds = results
      .flatMap((result) => result?.value?.oldestTaskMs ?? [])
      .map((ms) => ms / 1000);
    const atSeconds = this.#toSeconds(clock.now());
    return orNull(readLogReach(get, node, this.#ledger, facts, { atSeconds, startsSeconds }, true));
  }

  async #readList(listed: readonly Guest[], listedAtMs: number, facts: TaskFacts): Promise<GuestList> {
    const { get, records, identityOf, identityReadAtMs } = this.#options;
    const guests = new Map(listed.map((guest) => [guest.vmid, identityOf(guest)]));
    for (const vmid of this.#hidden) if (guests.has(vmid)) this.#hidden.delete(vmid);
    const unlisted = unlistedVmids(records().clusters[0]);
    const withTasks = observeVmids(this.#ledger, { tasks: facts });
    const freeVmids = new Set<number>();
    for (const vmid of findAbsentVmids(withTasks, (each) => guests.has(each) || this.#hidden.has(each))) {
      const isDeleted = withTasks.events.get(vmid)?.at(-1)?.type === 'deleted' && !unlisted.has(vmid);
      const cause = isDeleted ? 'removed' : await orNull(explainMissingGuest(get, vmid));
      if (cause === 'removed') freeVmids.add(vmid);
      if (cause === 'hidden') this.#hidden.add(vmid);
    }
    const readSeconds = new Map(
      listed.map((guest) => [guest.vmid, this.#toSeconds(identityReadAtMs(guest))]),
    );
    const isReadAfter = (vmid: number, seconds: number): boolean => (readSeconds.get(vmid) ?? 0) > seconds;
    const [cluster] = records().clusters;
    // An outdated status may be that of the earlier installation.
    const installationId = cluster?.sections.status.error === null ? cluster.installationId : undefined;
    return { atSeconds: this.#toSeconds(listedAtMs), guests, freeVmids, installationId, isReadAfter };
  }

  /** In a directory, the first write of the guest ends the evidence, so this does not wait for a question. */
  async #checkDisks(): Promise<void> {
    const { get, records } = this.#options;
    const { events, examined, listedAtSeconds } = this.#ledger;
    const online = onlineNodesOf(records());
    const keyOf = (vmid: number): string => `disks:${vmid}:${periodAt(this.timelineOf(vmid)).fromSeconds}`;
    const due = records().guests.filter(
      (guest) =>
        events.has(guest.vmid) &&
        online.has(guest.node ?? '') &&
        !isBeingCreated(guest) &&
        mayHaveOlderDisks(this.timelineOf(guest.vmid)) &&
        !examined.has(keyOf(guest.vmid)),
    );
    for (const { vmid, node, kind } of due.slice(0, maxDiskChecksPerUpdate)) {
      const times =
        node === null || kind === 'unknown' ? null : await orNull(readDiskTimes(get, { node, kind, vmid }));
      if (times === null) continue;
      const proof = findDiskProof(this.timelineOf(vmid), times, listedAtSeconds ?? 0);
      const ledger = withExamined(this.#ledger, [keyOf(vmid)]);
      this.#use(proof === null ? ledger : withProof(ledger, vmid, proof));
    }
  }

  async #load(): Promise<void> {
    const store = this.#options.store();
    if (store === undefined) this.#isLoaded = true;
    else
      await this.#attempt(
        store.load().then((stored) => {
          if (this.#saved.ledger === emptyLedger)
            this.#saved = { ledger: stored, atMs: this.#options.clock.now() };
          this.#use(mergeLedgers(this.#ledger, stored));
          this.#isLoaded = true;
        }),
      );
  }

  async #save(): Promise<void> {
    const store = this.#options.store();
    const ledger = this.#ledger;
    const nowMs = this.#options.clock.now();
    const { ledger: saved, atMs } = this.#saved;
    const isBatched = this.#batchedIdentities();
    const canWait = (vmid: number): boolean =>
      saved.guests.get(vmid) === null && isBatched(vmid) && Math.abs(nowMs - atMs) < identityBatchMs;
    const isSame =
      haveSamePeriods(saved, ledger) &&
      saved.examined.size === ledger.examined.size &&
      saved.guests.size === ledger.guests.size &&
      [...ledger.guests].every(
        ([vmid, identity]) => canWait(vmid) || deepEqual(saved.guests.get(vmid), identity),
      );
    if (store === undefined || (isSame && Math.abs(nowMs - atMs) < confirmMs)) return;
    await this.#attempt(
      store.save(ledger, nowMs).then((stored) => {
        this.#use(mergeLedgers(this.#ledger, stored));
        this.#saved = { ledger: stored, atMs: nowMs };
      }),
    );
  }

  /** A failed store has its own alarm. */
  #attempt(work: Promise<void>): Promise<void> {
    return waitWithTimeout(
      work.catch(() => undefined),
      this.#options.clock,
      storeTimeoutMs,
    );
  }
}

function haveSamePeriods(a: VmidLedger, b: VmidLedger): boolean {
  const isSame = <T>(x: ReadonlyMap<number, T>, y: ReadonlyMap<number, T>): boolean =>
    x === y || (x.size === y.size && [...x].every(([vmid, value]) => deepEqual(value, y.get(vmid))));
  return (
    a.knownSinceSeconds === b.knownSinceSeconds &&
    a.clockOffsetSeconds === b.clockOffsetSeconds &&
    deepEqual(a.gaps, b.gaps) &&
    isSame(a.events, b.events) &&
    isSame(a.proofs, b.proofs) &&
    [...a.events.keys()].every((vmid) => a.guests.has(vmid) === b.guests.has(vmid))
  );
}
