import { deepEqual } from '../../../base/deepEqual.ts';
import type { Guest } from '../../../contract/model/guests/guest.ts';
import { type GuestObstacle, obstacleId } from '../../../contract/model/guests/startObstacle.ts';
import { isTestCopy } from '../../../contract/model/guests/testCopy.ts';
import type { HealthChecks } from '../../../contract/model/healthChecks.ts';
import { unlistedVmids } from '../../../contract/model/unlistedObjects.ts';
import type { GuestAddress } from '../../../pve/api/paths.ts';
import type { StartNeeds } from '../../../pve/startNeeds.ts';
import type { AccessSubject } from '../access/accessSubject.ts';
import { type BackgroundCheck, type CheckGap, canRunChecks, readGaps } from '../checks/check.ts';
import { checkMessages } from '../checks/checkMessages.ts';
import type { GuestConfigCache } from '../guestConfigs/guestConfigCache.ts';
import type { GuestLocation } from '../guestConfigs/guestQueue.ts';
import type { ClusterParts } from '../model/clusterParts.ts';
import { onlineNodesOf } from '../model/onlineNodes.ts';
import type { ListedStorage, NeededContent, StartMonitor } from '../startMonitor.ts';
import type { Subject, SubjectContext } from '../subject.ts';
import type { TaskHistory } from '../tasks/taskHistory.ts';
import { hasTaskSucceeded, isStartTask } from '../tasks/taskTypes.ts';
import { isListOfFiles, maxAgeOf, maySleep, recheckMs } from './evidenceAge.ts';
import { findObstacles, mayHookResolve, type SearchResult } from './findObstacles.ts';
import { GuestNeeds, isBeingChanged } from './guestNeeds.ts';
import { ObstacleLedger, type SavedObstacles } from './obstacleLedger.ts';
import { type EvidenceRead, StartEvidence } from './startEvidence.ts';
import { StorageChanges } from './storageChanges.ts';

const passIntervalMs = 15_000;

type LocatedGuest = Guest & GuestLocation;

/** The result for one guest, and the inputs that it holds for. */
interface Evaluation extends SearchResult {
  readonly guest: Pick<LocatedGuest, 'node' | 'status' | 'haManaged'>;
  readonly needs: StartNeeds;
}

/** Finds the guests that run, start at boot or are in HA, but could not start on their node. */
export class StartabilitySubject implements Subject<SavedObstacles>, BackgroundCheck, StartMonitor {
  readonly checks: readonly BackgroundCheck[];
  readonly needs: GuestNeeds;
  readonly #context: SubjectContext;
  readonly #tasks: TaskHistory;
  readonly #access: AccessSubject;
  readonly #evidence: StartEvidence;
  readonly #ledger = new ObstacleLedger();
  readonly #storages = new StorageChanges();
  readonly #evaluations = new Map<number, Evaluation>();
  /** The reads behind the result of each guest that has an obstacle. */
  readonly #decidingReads = new Map<number, ReadonlySet<string>>();
  #evaluatedStorages: readonly ListedStorage[] = [];
  #gaps: readonly CheckGap[] = readGaps('start', undefined);
  #pass: Promise<void> | null = null;
  #nextPassMs = Number.NEGATIVE_INFINITY;

  constructor(context: SubjectContext, tasks: TaskHistory, access: AccessSubject, configs: GuestConfigCache) {
    this.#context = context;
    this.#tasks = tasks;
    this.#access = access;
    this.#evidence = new StartEvidence(context.get, 0, () => context.clock.monotonicMs());
    this.needs = new GuestNeeds(configs);
    // A token for some guests sees neither the nodes nor their storages.
    this.checks = context.reader.onlyMyGuests ? [] : [this];
    tasks.onDidRead((list) => this.#storages.recordTasks(list));
  }

  lastNeedsOf(guest: GuestAddress): StartNeeds['needs'] | undefined {
    return this.needs.of(guest)?.needs;
  }

  applyToLists(lists: ClusterParts): ClusterParts {
    const { listed } = this.#storages;
    this.#storages.recordRows(lists.storages);
    // The first message about an offline storage should already name the guests that need it.
    if (this.#storages.listed !== listed) this.#nextPassMs = Number.NEGATIVE_INFINITY;
    return lists;
  }

  update(): Promise<void> | void {
    if (this.#pass === null && this.#context.clock.monotonicMs() >= this.#nextPassMs)
      return this.#startPass([]);
  }

  gaps(): readonly CheckGap[] {
    return this.#gaps;
  }

  hasListed(storage: ListedStorage, content: NeededContent): boolean {
    return this.#evidence.hasListed(storage, content);
  }

  recheck(vmid: number, storages: readonly string[]): void {
    this.#expire(({ listing }) => listing === undefined || storages.includes(listing.storage.storage));
    this.needs.invalidate([vmid]);
    this.#nextPassMs = Number.NEGATIVE_INFINITY;
  }

  /**
   * Checks these guests for a waiting user, with recent lists of images and scripts. Never rejects.
   *
   * @param isPrediction whether their configurations and the lists of their disks must be recent too.
   */
  async ensure(vmids: readonly number[], isPrediction = false): Promise<void> {
    if (vmids.length === 0 || this.checks.length === 0) return;
    const { clock, internalError } = this.#context;
    while (this.#pass !== null) await this.#pass.catch(() => undefined);
    const nodes = new Set(vmids.map((vmid) => this.#evaluations.get(vmid)?.guest.node));
    this.#expire(({ listing, startedMs }) => {
      if (listing === undefined || maySleep(listing) || clock.monotonicMs() - startedMs <= recheckMs)
        return false;
      const { shared, node } = listing.storage;
      return isListOfFiles(listing) || (isPrediction && (shared === true || nodes.has(node)));
    });
    await this.#startPass(vmids, isPrediction).catch(internalError);
  }

  invalidate(): void {
    this.#expire(() => true);
    this.needs.invalidate(this.#ledger.vmids);
    this.#nextPassMs = Number.NEGATIVE_INFINITY;
  }

  evaluate(): Partial<HealthChecks> {
    const { reported } = this.#ledger;
    return reported.length === 0 ? {} : { startObstacles: reported };
  }

  save(): SavedObstacles {
    return { ...this.#ledger.save(), nonEmptyListings: this.#evidence.saveListed() };
  }

  restore(saved: SavedObstacles): void {
    this.#ledger.restore(saved);
    this.#evidence.restoreListed(saved.nonEmptyListings);
  }

  #startPass(requested: readonly number[], isPrediction = false): Promise<void> {
    this.#pass = this.#check(new Set(requested), isPrediction).finally(() => {
      this.#pass = null;
    });
    return this.#pass;
  }

  async #check(requested: ReadonlySet<number>, isPrediction: boolean): Promise<void> {
    const { clock, records, changed } = this.#context;
    if (!canRunChecks(records())) return;
    this.#nextPassMs = clock.monotonicMs() + passIntervalMs;
    const before = this.#ledger.reported;
    const changes = this.#storages.take();
    this.#expireDue(changes);
    const guests = this.#selectGuests();
    const isAwaited = (guest: LocatedGuest): boolean =>
      // The deleted image may have been inserted since the VM was last read.
      (changes.hasDeletedFile && guest.kind === 'qemu') ||
      (requested.has(guest.vmid) && this.needs.of(guest) === undefined) ||
      (((isPrediction && requested.has(guest.vmid)) || this.#ledger.newestMs(guest.vmid) !== undefined) &&
        this.needs.ageMs(guest.vmid) >= recheckMs);
    await this.needs.readNow(guests.filter(isAwaited));
    const doubtful: LocatedGuest[] = [];
    for (const guest of guests) {
      if (!this.#isDecidable(guest) || (this.#isEvaluated(guest) && !this.#hasStartedAnyway(guest))) continue;
      const obstacles = await this.#evaluate(guest);
      const known = this.#ledger.of(guest.vmid).map(obstacleId);
      const isNew = obstacles.some((obstacle) => !known.includes(obstacleId(obstacle)));
      if (isNew || this.#hasStartedAnyway(guest)) doubtful.push(guest);
      else this.#ledger.set(guest.vmid, obstacles);
    }
    await this.#confirm(doubtful);
    this.#updateGaps(guests);
    if (this.#ledger.commit(before, clock.now())) changed();
  }

  /** Reads the configurations and then the lists again, because either can be older than a change of the guest. */
  async #confirm(guests: readonly LocatedGuest[]): Promise<void> {
    if (guests.length === 0) return;
    const read = await this.needs.readNow(guests);
    const reads = new Set(guests.flatMap(({ vmid }) => [...(this.#decidingReads.get(vmid) ?? [])]));
    this.#evidence.expire((_, key) => reads.has(key));
    for (const guest of guests) {
      const started = this.#bridgesUsedAnyway(guest);
      const obstacles = read.failed.has(guest.vmid) ? null : await this.#evaluate(guest);
      if (obstacles === null) this.#evaluations.delete(guest.vmid);
      else this.#ledger.set(guest.vmid, obstacles);
      if (this.#evaluations.get(guest.vmid)?.failure === null) this.#ledger.markAsWorking(started);
    }
  }

  /** Returns the guests on online nodes, and forgets those that are gone. */
  #selectGuests(): LocatedGuest[] {
    const records = this.#context.records();
    const guests = records.guests.filter(
      (guest): guest is LocatedGuest =>
        guest.kind !== 'unknown' && guest.node !== null && !guest.template && !isTestCopy(guest),
    );
    const kept = new Set([...guests.map(({ vmid }) => vmid), ...unlistedVmids(records.clusters[0])]);
    for (const vmid of new Set([...this.#ledger.vmids, ...this.#evaluations.keys()])) {
      if (kept.has(vmid)) continue;
      this.#ledger.set(vmid, []);
      this.#evaluations.delete(vmid);
      this.#decidingReads.delete(vmid);
    }
    const onlineNodes = onlineNodesOf(records);
    this.needs.select(guests, { onlineNodes, isReadable: records.clusters[0]?.freshness.error === null });
    return guests.filter(({ node }) => onlineNodes.has(node));
  }

  /** Any other guest keeps its obstacles. */
  #isDecidable(guest: LocatedGuest): boolean {
    const needs = this.needs.of(guest);
    if (needs === undefined || isBeingChanged(guest.lock)) return false;
    const isStateKnown =
      guest.status === 'stopped' ? guest.haManaged === 'notManaged' : guest.status !== 'unknown';
    return needs.startsOnBoot || guest.haManaged === 'managed' || (guest.status !== null && isStateKnown);
  }

  #isEvaluated(guest: LocatedGuest): boolean {
    const last = this.#evaluations.get(guest.vmid);
    return (
      last !== undefined &&
      last.needs === this.needs.of(guest) &&
      last.guest.node === guest.node &&
      last.guest.status === guest.status &&
      last.guest.haManaged === guest.haManaged
    );
  }

  async #evaluate(guest: LocatedGuest): Promise<readonly GuestObstacle[]> {
    const { vmid, node, status, haManaged } = guest;
    const needs = this.needs.of(guest);
    if (needs === undefined) return this.#ledger.of(vmid);
    const isRunning = status !== 'stopped';
    const reads = new Set<string>();
    const known = this.#ledger.of(vmid);
    // A stop does not bring a lost disk back.
    const isLost = ({ name }: { readonly name: string }): boolean =>
      known.some((each) => each.cause === 'disk' && each.name === name);
    const isExpected = isRunning || needs.startsOnBoot || haManaged === 'managed';
    const result = await findObstacles({
      guest,
      needs: isExpected ? needs.needs : needs.needs.filter(isLost),
      storages: this.#evaluatedStorages,
      cpuCount: this.#context.records().nodes.find(({ name }) => name === node)?.maxCpu ?? null,
      read: this.#evidence.reader(reads),
      known,
      mayHave: (path, privilege) => this.#access.mayHave(path, privilege),
    });
    this.#evaluations.set(vmid, { ...result, needs, guest: { node, status, haManaged } });
    const obstacles = result.obstacles.filter(
      (obstacle) => !mayHookResolve(obstacle, guest.kind, needs.needs, isRunning || isLost(obstacle)),
    );
    if (obstacles.length === 0) this.#decidingReads.delete(vmid);
    else this.#decidingReads.set(vmid, reads);
    return obstacles;
  }

  #hasStartedAnyway(guest: LocatedGuest): boolean {
    return this.#bridgesUsedAnyway(guest).length > 0;
  }

  #bridgesUsedAnyway({ vmid, node, status }: LocatedGuest): string[] {
    if (status !== 'running' || this.#ledger.of(vmid).length === 0) return [];
    const start = this.#tasks.index
      .of(vmid)
      .find((task) => isStartTask(task) && task.node === node && task.type !== 'hastart');
    return start !== undefined && hasTaskSucceeded(start)
      ? this.#ledger.bridgesMissingAt(vmid, start.startMs)
      : [];
  }

  #expireDue({ touched, hasAddedFile }: ReturnType<StorageChanges['take']>): void {
    const { clock, records } = this.#context;
    const nodeCount = records().nodes.length;
    const obstacleAgesMs = new Map<string, number>();
    for (const [vmid, reads] of this.#decidingReads) {
      const sinceMs = this.#ledger.newestMs(vmid);
      if (sinceMs === undefined) continue;
      for (const key of reads)
        obstacleAgesMs.set(
          key,
          Math.min(obstacleAgesMs.get(key) ?? Number.POSITIVE_INFINITY, clock.now() - sinceMs),
        );
    }
    const hasNewStorages = this.#evaluatedStorages !== this.#storages.listed;
    this.#evaluatedStorages = this.#storages.listed;
    if (hasNewStorages) this.#evaluations.clear();
    this.#expire(
      (read, key) =>
        clock.monotonicMs() - read.startedMs >= maxAgeOf(read, nodeCount, obstacleAgesMs.get(key)) ||
        (read.listing === undefined
          ? hasNewStorages && key.startsWith('storages')
          : touched.has(read.listing.storage.storage) || (hasAddedFile && obstacleAgesMs.has(key))),
    );
  }

  #expire(matches: (read: EvidenceRead, key: string) => boolean): void {
    if (this.#evidence.expire(matches)) this.#evaluations.clear();
  }

  #updateGaps(guests: readonly LocatedGuest[]): void {
    const gaps: CheckGap[] = [];
    const privileges = new Set<string>();
    for (const guest of guests) {
      const { vmid } = guest;
      const evaluation = this.#evaluations.get(vmid);
      if (this.needs.of(guest) === undefined) gaps.push(...readGaps('start', undefined, { vmid }));
      else if (evaluation?.failure) gaps.push(...readGaps('start', evaluation.failure.message, { vmid }));
      for (const privilege of evaluation?.missingPrivileges ?? []) privileges.add(privilege);
    }
    for (const privilege of [...privileges].sort())
      gaps.push({ check: 'start', cause: 'off', reason: checkMessages.hiddenNeeds({ privilege }) });
    if (!deepEqual(gaps, this.#gaps)) this.#gaps = gaps;
  }
}
