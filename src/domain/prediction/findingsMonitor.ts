import type { Clock } from '../../base/clock.ts';
import { Emitter, type Event } from '../../base/event.ts';
import type { Disposable } from '../../base/lifecycle.ts';
import { minStableMs } from '../../ha/checks/bestNode.ts';
import { disarmLimitReachedAtMs } from '../../ha/checks/clusterChecks.ts';
import type { FindingsInput } from '../../ha/checks/finding.ts';
import { stabilitySignature } from '../../ha/checks/resourceActivity.ts';
import { runChecks } from '../../ha/checks/runChecks.ts';
import type { FleetModel, ModelChange } from '../fleet/fleetModel.ts';
import { RecordChangeDetector } from '../fleet/recordChangeDetector.ts';
import { clustersToRecheck } from './clustersToRecheck.ts';
import { clusterSnapshotOf } from './modelSnapshot.ts';
import { relevantFields } from './relevantFields.ts';

/** Runs the HA configuration checks of every cluster in the background. */

/** How long changes are collected before a cluster is checked. */
const debounceMs = 2_000;

/** The state of a cluster that is kept between checks. */
interface CheckState {
  /** The signature of the cluster in its steady state, and since when it has been unchanged (local clock). */
  steadyState: { readonly signature: string; readonly sinceMs: number } | null;
  pendingCheck: Disposable | null;
  /** The timer for the next check that is due because of time alone. */
  timedCheck: Disposable | null;
  staleReason: ReturnType<FleetModel['staleReason']>;
}

/**
 * Runs the HA configuration checks for every cluster, shortly after a relevant change and whenever a time limit
 * expires.
 */
export class FindingsMonitor implements Disposable {
  readonly #model: FleetModel;
  readonly #clock: Clock;
  readonly #disarmedLimitMs: () => number;
  readonly #states = new Map<string, CheckState>();
  readonly #changeDetector: RecordChangeDetector;
  readonly #checked = new Emitter<string>();
  readonly #subscription: Disposable;

  /** Fires with the id of a cluster after each check, regardless of the result. */
  readonly onDidCheck: Event<string> = this.#checked.event;

  /** @param disarmedLimitMs read at every check, because it is a setting. */
  constructor(model: FleetModel, clock: Clock, disarmedLimitMs: () => number) {
    this.#model = model;
    this.#clock = clock;
    this.#disarmedLimitMs = disarmedLimitMs;
    this.#changeDetector = new RecordChangeDetector(model, relevantFields);
    this.#subscription = model.onDidChange((change) => this.#handleChange(change));
    this.checkAll();
  }

  /** Checks all clusters again, for example after a setting has changed. */
  checkAll(): void {
    for (const { id } of this.#model.clusters()) this.#schedule(id, debounceMs);
  }

  /** Checks a cluster without the usual delay if its findings are pending. Resolves when that check has run. */
  ensureChecked(clusterId: string): Promise<void> {
    if (!this.isPending(clusterId) || this.#model.clusterEntry(clusterId) === undefined)
      return Promise.resolve();
    this.#schedule(clusterId, 0);
    return new Promise((resolve) => {
      const subscription = this.onDidCheck((id) => {
        if (id !== clusterId) return;
        subscription.dispose();
        resolve();
      });
    });
  }

  /** Whether a cluster's findings are missing or known to be outdated. */
  isPending(clusterId: string): boolean {
    return this.isScheduled(clusterId) || this.#model.findings(clusterId) === undefined;
  }

  /** Whether a check of a cluster is waiting to run. */
  isScheduled(clusterId: string): boolean {
    return this.#states.get(clusterId)?.pendingCheck != null;
  }

  dispose(): void {
    this.#subscription.dispose();
    for (const clusterId of [...this.#states.keys()]) this.#remove(clusterId);
    this.#checked.dispose();
  }

  #handleChange(change: ModelChange): void {
    const clusters = this.#changeDetector.changedClusters(change);
    // A cluster whose data has become stale or current is checked immediately.
    for (const [id, { staleReason }] of this.#states)
      if (staleReason !== this.#model.staleReason(id)) this.#schedule(id, 0);
    for (const id of clusters) this.#schedule(id, debounceMs);
    for (const id of clustersToRecheck(this.#model, change))
      if (this.#model.findings(id) === undefined) this.#schedule(id, debounceMs);
  }

  #schedule(clusterId: string, delayMs: number): void {
    if (this.#model.clusterEntry(clusterId) === undefined) {
      this.#remove(clusterId);
      return;
    }
    const state = this.#states.get(clusterId) ?? {
      steadyState: null,
      pendingCheck: null,
      timedCheck: null,
      staleReason: null,
    };
    this.#states.set(clusterId, state);
    if (state.pendingCheck !== null && delayMs > 0) return;
    state.pendingCheck?.dispose();
    const check = (): void => {
      state.pendingCheck = null;
      this.#check(clusterId, state);
    };
    state.pendingCheck = this.#model.background.schedule(delayMs, check, delayMs === 0);
  }

  #check(clusterId: string, state: CheckState): void {
    this.#model.attempt(clusterId, 'findings', () => this.#runChecks(clusterId, state));
    if (this.#states.has(clusterId)) this.#checked.fire(clusterId);
  }

  #runChecks(clusterId: string, state: CheckState): void {
    const snapshot = clusterSnapshotOf(this.#model, clusterId);
    const entry = this.#model.clusterEntry(clusterId);
    if (snapshot === null || entry === undefined) {
      this.#remove(clusterId);
      return;
    }
    this.#changeDetector.track(clusterId);
    const staleReason = this.#model.staleReason(clusterId);
    const nowMs = this.#clock.now();
    const offsetMs = this.#model.clockOffsetMs(entry.connection.id);
    const signature = staleReason === null ? stabilitySignature(snapshot) : null;
    if (signature !== state.steadyState?.signature)
      state.steadyState = signature === null ? null : { signature, sinceMs: nowMs };
    state.staleReason = staleReason;
    const input: FindingsInput = {
      snapshot,
      staleReason,
      nowMs: nowMs - offsetMs,
      stableSinceMs: state.steadyState === null ? null : state.steadyState.sinceMs - offsetMs,
      disarmedLimitMs: this.#disarmedLimitMs(),
    };
    this.#model.setFindings(clusterId, runChecks(input));
    this.#scheduleTimedCheck(clusterId, state, input);
  }

  #scheduleTimedCheck(clusterId: string, state: CheckState, input: FindingsInput): void {
    state.timedCheck?.dispose();
    state.timedCheck = null;
    const stableAtMs = input.stableSinceMs === null ? null : input.stableSinceMs + minStableMs;
    const dueTimes = [disarmLimitReachedAtMs(input), stableAtMs].filter(
      (atMs) => atMs !== null && atMs > input.nowMs,
    );
    const [first] = dueTimes.filter((atMs) => atMs !== null).sort((a, b) => a - b);
    if (first === undefined) return;
    state.timedCheck = this.#model.background.schedule(first - input.nowMs, () =>
      this.#check(clusterId, state),
    );
  }

  #remove(clusterId: string): void {
    const state = this.#states.get(clusterId);
    state?.pendingCheck?.dispose();
    state?.timedCheck?.dispose();
    this.#states.delete(clusterId);
  }
}
