import type { Clock } from '../../base/clock.ts';
import type { ClusterList, Reading } from '../collector.ts';
import type { ListAnswer, PveClusterReader } from './clusterReader.ts';
import { type QuorumReport, reportedQuorum } from './reportedQuorum.ts';
import { withLimit } from './withLimit.ts';

/** How long a list that was read waits for what judges it, milliseconds; less than others wait for a quick cluster. */
const judgedWithinMs = 300;

/** How long a good answer speaks for what is read after it, milliseconds, so that requests in a row cost it once. */
const goodForMs = 2_000;

/**
 * How long the HA status may judge in place of the cluster's status, milliseconds. It knows the members by name, but not
 * whether the cluster has a new one.
 */
const statusEveryMs = 5 * 60_000;

/**
 * How long a cluster that has no HA groups any more, or no HA rules yet, is taken to stay so, milliseconds: that changes with
 * an upgrade of Proxmox and its migration only. Longer while the other model's list is read beside it and answered.
 */
const otherModelForMs = 10_000;
export const otherModelBesideMs = 5 * 60_000;

type AbsentList = Extract<Reading, { state: 'notOffered' | 'movedToRules' }>;

interface Absence {
  readonly reading: AbsentList;
  readonly source: string;
  readonly atMs: number;
}

/** The list of the other HA model. */
export const counterparts: Partial<Record<ClusterList, ClusterList>> = {
  haGroups: 'haRules',
  haRules: 'haGroups',
};

/**
 * Reads a cluster on demand without caching, because the caller may have just changed it. Each reply is verified: an
 * address that now leads to another cluster is rejected, and a node with quorum is preferred to one without.
 */
export class VerifiedReader {
  readonly #reader: PveClusterReader;
  readonly #clock: Clock;
  #judging: Promise<void> | null = null;
  /** When the cluster was last judged good, and when that was by its status, on the monotonic clock. */
  #goodAtMs = Number.NEGATIVE_INFINITY;
  #statusAtMs = Number.NEGATIVE_INFINITY;
  /** Lists of the other model, with the moment they were last said not to be there. */
  readonly #absent = new Map<ClusterList, Absence>();

  constructor(reader: PveClusterReader, clock: Clock) {
    this.#reader = reader;
    this.#clock = clock;
    reader.onDidRead((answer) => this.#note(answer));
  }

  /** Whether the cluster was judged good when a list was asked for, or since; that moment is on the monotonic clock. */
  vouchesFor(sentAtMs: number): boolean {
    return sentAtMs - this.#goodAtMs < goodForMs;
  }

  /** Never rejects. */
  async read<List extends ClusterList>(list: List): Promise<Reading<List>> {
    const known = this.#absent.get(list);
    if (known !== undefined && (await this.#isStillAbsent(list, known))) return known.reading;
    const reading = await this.#readJudged(list);
    const { source } = this.#reader.endpoints;
    if (reading.state === 'movedToRules' || reading.state === 'notOffered')
      this.#absent.set(list, { reading, source, atMs: this.#clock.monotonicMs() });
    else this.#absent.delete(list);
    return reading;
  }

  async #isStillAbsent(list: ClusterList, { atMs, source }: Absence): Promise<boolean> {
    const ageMs = this.#clock.monotonicMs() - atMs;
    if (this.#reader.standingFailure !== null || this.#reader.endpoints.source !== source) return false;
    if (ageMs < otherModelForMs) return true;
    const other = counterparts[list];
    if (ageMs >= otherModelBesideMs || other === undefined || !(await this.#isAskedFor(other))) return false;
    return (await this.#reader.read(other)).state === 'read';
  }

  /** Whether somebody reads a list right now; the lists of one request are asked for one after the other, at once. */
  async #isAskedFor(list: ClusterList): Promise<boolean> {
    await Promise.resolve();
    return this.#reader.pace(list).underWayMs !== null;
  }

  async #readJudged<List extends ClusterList>(list: List): Promise<Reading<List>> {
    const { endpoints } = this.#reader;
    const { source } = endpoints;
    const judged = this.#judge();
    const reading = await this.#reader.read(list);
    // A status that is known to come late or not at all is not waited for.
    if (this.#reader.pace('status').slowFailure === null)
      await withLimit(judged, this.#clock, judgedWithinMs);
    return endpoints.source === source ? reading : this.#reader.read(list);
  }

  /** Shared by all lists of a request. Never rejects. */
  #judge(): Promise<void> {
    if (this.#clock.monotonicMs() - this.#goodAtMs < goodForMs) return Promise.resolve();
    this.#judging ??= this.#readVerdict().finally(() => {
      this.#judging = null;
    });
    return this.#judging;
  }

  async #readVerdict(): Promise<void> {
    const { endpoints } = this.#reader;
    const { source } = endpoints;
    const { quorate, node } = (await this.#readHaView()) ?? (await this.#readStatusView());
    if (quorate === false && endpoints.source === source) await endpoints.lookAround(quorate, node);
  }

  /** How the answering node sees quorum, by the HA status where that is read anyway; `null` when it cannot judge. */
  async #readHaView(): Promise<QuorumReport | null> {
    if (!this.#mayHaJudge() || !(await this.#isAskedFor('haStatus'))) return null;
    return this.#haView(await this.#reader.read('haStatus'));
  }

  #haView(haStatus: Reading<'haStatus'>): QuorumReport | null {
    const view = reportedQuorum({ haStatus });
    const canJudge = view.quorate !== null && view.node !== null;
    return canJudge && this.#reader.endpoints.hasMember(view.node) ? view : null;
  }

  #mayHaJudge(): boolean {
    return this.#clock.monotonicMs() - this.#statusAtMs < statusEveryMs;
  }

  async #readStatusView(): Promise<QuorumReport> {
    return reportedQuorum({ status: await this.#reader.read('status') });
  }

  /** Whoever reads what tells quorum, it judges the cluster. */
  #note({ list, reading }: ListAnswer): void {
    if (reading.state !== 'read') return;
    const nowMs = this.#clock.monotonicMs();
    if (list === 'status') {
      const isGood = reportedQuorum({ status: reading }).quorate !== false;
      this.#goodAtMs = isGood ? nowMs : Number.NEGATIVE_INFINITY;
      if (isGood) this.#statusAtMs = nowMs;
    } else if (list === 'haStatus' && this.#mayHaJudge()) {
      const view = this.#haView(reading);
      if (view !== null) this.#goodAtMs = view.quorate === true ? nowMs : Number.NEGATIVE_INFINITY;
    }
  }
}
