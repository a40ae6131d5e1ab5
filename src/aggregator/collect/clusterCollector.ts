import type { Clock } from '../../base/clock.ts';
import { deepEqual } from '../../base/deepEqual.ts';
import type { SharedAcknowledgement } from '../../contract/model/acknowledgement.ts';
import type { Cluster, SectionName } from '../../contract/model/cluster.ts';
import { emptyRecords, type FleetRecords } from '../../contract/model/fleet.ts';
import type { FleetError } from '../../contract/model/fleetError.ts';
import { fleetError } from '../../contract/model/plainFleetError.ts';
import { buildRecords } from '../model/buildRecords.ts';
import {
  applyRound,
  type ClusterParts,
  configVersion,
  emptyParts,
  forgetManager,
  type RoundAnswer,
} from '../model/clusterParts.ts';
import { moveBy, moveError, moveRecords, moveSections } from '../model/movedMoments.ts';
import { sharedStorages, withTies } from '../model/tieRecords.ts';
import { BalancedViews } from './balancedViews.ts';
import { ClockJumpDetector } from './clockJumpDetector.ts';
import type { RoundOutcome } from './clusterLoop.ts';
import type { PveClusterReader } from './clusterReader.ts';
import { ClusterTraits } from './clusterTraits.ts';
import { GuestConfigCache } from './guestConfigCache.ts';
import type { GuestPace } from './guestPace.ts';
import { createReadingTurns } from './guestReader.ts';
import { MissedStarts } from './missedStarts.ts';
import { reportedQuorum } from './reportedQuorum.ts';
import { headSections, RoundReads } from './roundReads.ts';
import { SerialQueue } from './serialQueue.ts';
import { toFleetError } from './toFleetError.ts';
import { withLimit } from './withLimit.ts';

/**
 * Parts that decide whether the picture is current: quorum, nodes and HA. The list of guests is the largest and slowest;
 * without it guests are memories with an age of their own, and everything else goes on.
 */
const vitalSections = headSections;

/** Every how many rounds the parts that hardly change are read. */
const slowEvery = 6;

/** Once quorum is reported: how long it is held back for the other lists, so that a quick cluster is one picture, milliseconds. */
const heldBackMs = 250;

/** Then: how long the round waits for the other lists before it ends without them, milliseconds. */
const lateAfterMs = 1_000;

/** A list that is out for longer than this, and than twice the usual, counts as one that is not answered, milliseconds. */
const overdueMs = 15_000;

/** How long somebody who wants everything read anew waits for calls from before, milliseconds. */
const answeredWithinMs = 5_000;

/**
 * Calls of a round go out one after the other, or when the one before takes longer than this and than it usually does, milliseconds.
 * Proxmox closes connections in the pause between two rounds, and to open one anew costs more than a call.
 */
const patienceMs = 200;

/** How long other endpoints may take to tell how they see quorum, milliseconds. */
const lookAroundMs = 1_000;

export interface CollectorEvents {
  /** The picture changed while a round was under way, or after it when a list came late. */
  readonly changed: () => void;
  /** A defect of ours ended a reading; the cluster then reads as failing, not as current. */
  readonly defect: (defect: unknown) => void;
}

const noEvents: CollectorEvents = { changed: () => undefined, defect: () => undefined };

export interface RoundResult {
  readonly outcome: RoundOutcome;
  readonly records: FleetRecords;
}

/** Reads one cluster round by round and keeps its picture. */
export class ClusterCollector {
  readonly reader: PveClusterReader;
  /** What is known of guests' configurations, which are read beside the rounds. */
  readonly ties: GuestConfigCache;
  readonly traits: ClusterTraits;
  readonly #starts: MissedStarts;
  readonly #balanced: BalancedViews;
  readonly #gate: SerialQueue;
  readonly #clock: Clock;
  readonly #setBack: ClockJumpDetector;
  readonly #intervalMs: () => number;
  readonly #events: CollectorEvents;
  /** Lists of earlier rounds that were not answered yet. */
  readonly #late = new Set<SectionName>();
  #answered: Promise<void> = Promise.resolve();
  #parts: ClusterParts = emptyParts;
  #records: FleetRecords;
  #round = 0;
  #pveVersion: string | null = null;
  /** Which address reported it. */
  #versionSource: string | null = null;
  #lastSuccessMs: number | null = null;
  /** The same moment on the monotonic clock. */
  #lastSuccessAtMs = Number.NEGATIVE_INFINITY;
  #lastAttemptMs: number | null = null;
  #failures = 0;
  #error: FleetError | null = null;
  #duplicateOf: string | null = null;

  constructor(
    reader: PveClusterReader,
    clock: Clock,
    intervalMs: () => number,
    events: CollectorEvents = noEvents,
    random: () => number = Math.random,
  ) {
    this.reader = reader;
    this.#clock = clock;
    this.#setBack = new ClockJumpDetector(clock);
    this.#intervalMs = intervalMs;
    this.#events = events;
    this.#gate = new SerialQueue(patienceMs, clock);
    const turns = createReadingTurns(() => reader.isBusy);
    this.ties = new GuestConfigCache({
      turns,
      get: (path) => reader.endpoints.getAside(path),
      clock,
      random,
      changed: () => {
        this.#takeTies();
        events.changed();
      },
    });
    this.#starts = new MissedStarts({
      turns,
      get: (path) => reader.endpoints.getAside(path),
      clock,
      random,
      // The next round takes it into the picture.
      changed: () => undefined,
    });
    this.#balanced = new BalancedViews(clock);
    this.traits = new ClusterTraits({
      get: (path) => reader.endpoints.getAside(path),
      clock,
      guests: () => this.#records.guests,
      localNode: () => this.#records.nodes.find(({ local }) => local === true)?.name ?? null,
    });
    this.#records = emptyRecords();
    this.#records = this.#build();
  }

  get records(): FleetRecords {
    return this.#records;
  }

  /** When the vital parts were last all read, epoch milliseconds. */
  get lastSuccessMs(): number | null {
    return this.#lastSuccessMs;
  }

  /**
   * How long ago the vital parts were last all read, milliseconds. The longer one counts of what two clocks say: one of them
   * may have been set back, the other one stands still while the machine sleeps.
   */
  get ageMs(): number {
    const byTimeMs = this.#clock.now() - (this.#lastSuccessMs ?? Number.NEGATIVE_INFINITY);
    return Math.max(byTimeMs, this.#clock.monotonicMs() - this.#lastSuccessAtMs);
  }

  /** Tells that another configured cluster is the same one; `null` when none is. */
  setDuplicateOf(key: string | null): void {
    if (this.#duplicateOf === key) return;
    this.#duplicateOf = key;
    this.#changeCluster({ duplicateOf: key });
  }

  /** Tells who has taken notice of which alarm; it stays so over the rounds. */
  setAcknowledgements(list: readonly SharedAcknowledgement[]): void {
    if (!deepEqual(this.#records.clusters[0]?.acknowledgements, list))
      this.#changeCluster({ acknowledgements: [...list] });
  }

  #changeCluster(change: Partial<Cluster>): void {
    const clusters = this.#records.clusters.map((cluster) => ({ ...cluster, ...change }));
    this.#records = { ...this.#records, clusters };
  }

  /**
   * One round of calls. Never rejects. Quorum is shown as soon as it is reported; a list that is late ends neither
   * the round nor delays the next one, and is taken when it comes.
   */
  async round(): Promise<RoundResult> {
    try {
      return { outcome: await this.#readRound(), records: this.#records };
    } catch (defect) {
      this.#noteDefect(defect);
      return { outcome: 'failed', records: this.#records };
    }
  }

  /** Resolves when every call of the rounds so far was answered or failed, also of lists that are late, but not too late. */
  get answered(): Promise<void> {
    return withLimit(this.#answered, this.#clock, answeredWithinMs);
  }

  /** While on, what the records need of guests' configurations is read beside the rounds. */
  readGuests(on: boolean): void {
    this.ties.setOn(on);
    this.#starts.setOn(on);
  }

  /** Shared by the clusters of a fleet. */
  set pace(pace: GuestPace) {
    this.ties.pace = pace;
    this.#starts.pace = pace;
  }

  dispose(): void {
    this.ties.dispose();
    this.#starts.dispose();
    this.reader.endpoints.dispose();
  }

  /** See {@link GuestConfigCache.ensure}; what was learned is in the records afterwards. */
  async ensureTies(vmids: Iterable<number>, limitMs: number): Promise<void> {
    await this.ties.ensure(vmids, limitMs);
    this.#takeTies();
  }

  /** Whoever asks waits for this, so it costs what was learned and not a picture of the whole cluster. */
  #takeTies(): void {
    try {
      const { guests } = this.#records;
      this.#records = {
        ...this.#records,
        guests: withTies(guests, this.ties.known, sharedStorages(this.#parts.storages)),
      };
    } catch (defect) {
      this.#noteDefect(defect);
    }
  }

  #noteDefect(defect: unknown): void {
    const nowMs = this.#clock.now();
    this.#lastAttemptMs = nowMs;
    this.#failures += 1;
    this.#noteFailure(toFleetError(defect, nowMs, null));
    this.#changeCluster({ freshness: this.#freshness() });
    this.#events.defect(defect);
  }

  async #readRound(): Promise<RoundOutcome> {
    const due = this.#dueSections();
    if (!due.includes('managerStatus')) this.#parts = forgetManager(this.#parts);
    const names = due.filter((name) => !this.#late.has(name));
    const isFirst = this.#round === 0;
    const isSlow = this.#slowRound();
    const head = this.#readHead(names);
    // Later it changes with an upgrade only, and waits for its turn.
    const version = isSlow && (isFirst ? this.#readVersion() : this.#gate.run(() => this.#readVersion()));
    const reads = await head;
    const rights = this.traits.readDue();
    // Without them an empty list of the first picture could mean anything.
    await withLimit(Promise.all([reads.all, version, isFirst ? rights : null]), this.#clock, heldBackMs);
    if (reads.open.size > 0) {
      this.#take(reads);
      this.#events.changed();
      await withLimit(reads.all, this.#clock, lateAfterMs);
    }
    this.#round += 1;
    for (const name of reads.open) this.#late.add(name);
    this.#noteOverdue();
    const outcome = this.#take(reads);
    if (this.#error !== null) {
      // Counted once per round, however often its answers were taken; whoever looks must see the count.
      this.#failures += 1;
      this.#records = this.#build();
    }
    reads.onLate((name) => this.#takeLate(reads, name));
    this.#answered = Promise.all([this.#answered, reads.all]).then(() => undefined);
    this.ties.note(this.#records);
    this.#starts.note(this.#records);
    return outcome;
  }

  /**
   * Starts the calls and waits for what tells quorum. Starts anew when that shows that the answers do not count: they came
   * from another cluster, or from an endpoint that gave way to one that answers or has quorum.
   */
  async #readHead(names: readonly SectionName[]): Promise<RoundReads> {
    const { endpoints } = this.reader;
    const read = <Name extends SectionName>(name: Name): Promise<RoundAnswer<Name>> =>
      this.#gate.run(async () => {
        const reading = await this.reader.read(name);
        return reading.state === 'read' ? { state: 'read', parsed: reading.parsed } : reading;
      }, this.reader.pace(name).usualMs);
    for (let isLastTry = false; ; isLastTry = true) {
      const { source } = endpoints;
      const reads = new RoundReads(names, read);
      await reads.head;
      if (endpoints.count > 1 && endpoints.source === source) {
        const { quorate, node } = reportedQuorum(reads.answers);
        await withLimit(endpoints.lookAround(quorate, node), this.#clock, lookAroundMs);
      }
      if (isLastTry || endpoints.source === source) return reads;
    }
  }

  /** What a late list reported before is a memory from some time on, which must not read as current. */
  #noteOverdue(): void {
    for (const name of this.#late) {
      const { usualMs, underWayMs } = this.reader.pace(name);
      const limitMs = Math.max(overdueMs, 2 * (usualMs ?? 0));
      if (underWayMs === null || underWayMs <= limitMs) continue;
      const error = fleetError('timeout', `no answer for more than ${Math.round(limitMs / 1000)} s`);
      this.#parts = applyRound(this.#parts, { [name]: { state: 'failed', error } }, this.#clock.now());
    }
  }

  /** Puts the answers that came into the picture. */
  #take(reads: RoundReads): RoundOutcome {
    this.#followClock();
    const nowMs = this.#clock.now();
    const answers = reads.take();
    const { endpoints } = this.reader;
    this.#balanced.noteQuorum(endpoints.describe()[endpoints.preferredIndex]?.url ?? '', answers);
    this.#parts = applyRound(this.#parts, answers, nowMs);
    this.#balanced.noteGuests(this.#parts.guests ?? []);
    const outcome = this.#judge(nowMs, reads.open);
    this.#records = this.#build();
    return outcome;
  }

  /** What lasts goes on from where it was when the machine's time is set back. */
  #followClock(): void {
    const backMs = this.#setBack.look();
    if (backMs === 0) return;
    const move = moveBy(-backMs);
    this.#parts = { ...this.#parts, sections: moveSections(this.#parts.sections, move) };
    this.#records = moveRecords(this.#records, move);
    this.#lastSuccessMs = move(this.#lastSuccessMs);
    this.#error = moveError(this.#error, move);
    this.traits.stops.move(-backMs);
  }

  #takeLate(reads: RoundReads, name: SectionName): void {
    try {
      this.#late.delete(name);
      this.#take(reads);
    } catch (defect) {
      this.#noteDefect(defect);
    }
    this.#events.changed();
  }

  #slowRound(): boolean {
    // Another node may have another version, in an upgrade for example.
    return this.#round % slowEvery === 0 || this.#versionSource !== this.reader.endpoints.source;
  }

  /** Migrated groups return only through a node that still runs Proxmox VE 8, and they matter once a resource names one. */
  #mayHaveGroupsAgain(): boolean {
    return (
      this.#versionSource !== this.reader.endpoints.source ||
      this.#parts.haResources?.some(({ group }) => group !== null) === true
    );
  }

  #dueSections(): SectionName[] {
    const { sections } = this.#parts;
    const slow = this.#slowRound();
    // What tells quorum comes first, then the list that takes longest.
    const due: SectionName[] = ['status', 'haStatus', 'resources', 'haResources'];
    // Only the model that this cluster has is asked each round; the other one now and then, as a migration may begin.
    const moved = sections.haGroups.state === 'movedToRules';
    const areGroupsDue = moved ? slow && this.#mayHaveGroupsAgain() : slow;
    if (areGroupsDue || sections.haGroups.state === 'read' || sections.haGroups.state === 'failed')
      due.push('haGroups');
    // Groups that have just moved are rules from now on.
    if (slow || moved || sections.haRules.state === 'read' || sections.haRules.state === 'failed')
      due.push('haRules');
    const standalone = this.#records.clusters[0]?.quorum.state === 'standalone';
    // A node that stands alone has neither votes nor device, but a failure from before that was known must not stay.
    const isDue = (name: SectionName, mayHaveChanged: boolean): boolean =>
      sections[name].state === 'failed' ||
      (!standalone && (slow || mayHaveChanged || sections[name].state === 'never'));
    const votesChanged = configVersion(this.#parts.status) !== this.#parts.configNodesVersion;
    if (isDue('configNodes', votesChanged)) due.push('configNodes');
    // A device's connection counts for the margin, so one that exists is asked for every time. Adding or removing one
    // changes the same configuration as the nodes' votes.
    if (isDue('qdevice', votesChanged || this.#parts.qdevice?.present === true)) due.push('qdevice');
    if (this.#needsManagerStatus()) due.push('managerStatus');
    return due;
  }

  /**
   * Node states are in `/cluster/resources` since 8.3; before that, and while that list is late or failing, only the manager
   * status has them. Where services come back to after maintenance is reported nowhere else at all, so it is asked for while a
   * node is in maintenance and until everything is back.
   */
  #needsManagerStatus(): boolean {
    if (this.#late.has('resources') || this.#parts.sections.resources.state === 'failed') return true;
    const { nodes, resources } = this.#records;
    if (nodes.some(({ haState, lrm }) => haState === 'maintenance' || lrm?.state === 'maintenance'))
      return true;
    if (resources.some(({ maintenanceNode }) => maintenanceNode !== null)) return true;
    const [major = 0, minor = 0] = (this.#pveVersion ?? '').split('.').map(Number);
    return this.#pveVersion !== null && (major < 8 || (major === 8 && minor < 3));
  }

  async #readVersion(): Promise<void> {
    const { source } = this.reader.endpoints;
    const reading = await this.reader.read('version');
    const version = reading.state === 'read' ? reading.parsed.rows[0]?.version : null;
    if (version == null) return;
    this.#pveVersion = version;
    this.#versionSource = source;
  }

  /** @param open lists that are still waited for: without a vital one the picture is not whole, but nothing failed. */
  #judge(nowMs: number, open: ReadonlySet<SectionName>): RoundOutcome {
    this.#lastAttemptMs = nowMs;
    const vital = vitalSections.map((name) => this.#parts.sections[name]);
    const failed = vital.find((section) => section.state === 'failed')?.error ?? null;
    const error = failed ?? this.#balanced.error;
    if (error !== null) {
      this.#noteFailure(error);
      // A credential that another list took is not refused.
      if (vital.some((section) => section.state === 'read')) return 'partial';
      return error.code === 'unauthorized' ? 'refused' : 'failed';
    }
    this.#failures = 0;
    this.#error = null;
    if (vitalSections.some((name) => open.has(name) || this.#late.has(name))) return 'partial';
    this.#lastSuccessMs = nowMs;
    this.#lastSuccessAtMs = this.#clock.monotonicMs();
    return 'good';
  }

  #noteFailure(error: FleetError): void {
    this.#error = this.#error?.code === error.code ? { ...error, sinceMs: this.#error.sinceMs } : error;
  }

  #freshness(): Cluster['freshness'] {
    return {
      lastSuccessMs: this.#lastSuccessMs,
      lastAttemptMs: this.#lastAttemptMs,
      consecutiveFailures: this.#failures,
      intervalMs: this.#intervalMs(),
      error: this.#error,
    };
  }

  #build(): FleetRecords {
    const split = this.#balanced.contradicting;
    const records = buildRecords(
      this.#parts,
      {
        key: this.reader.key,
        nowMs: this.#clock.now(),
        pveVersion: this.#pveVersion,
        views:
          split.length === 0
            ? this.reader.endpoints.views
            : [
                ...this.reader.endpoints.views.filter(
                  ({ node }) => !split.some((view) => view.node === node),
                ),
                ...split,
              ],
        isSideKnown: split.length === 0,
        endpoints: this.reader.endpoints.describe(),
        freshness: this.#freshness(),
        duplicateOf: this.#duplicateOf,
        ties: this.ties.known,
        traits: { ...this.traits.known, missedStarts: this.#starts.list },
      },
      this.#records,
    );
    this.traits.stops.look(records.guests, this.#clock.now(), this.#parts.sections.resources.readAtMs);
    return records;
  }
}
