import type { Clock } from '../../base/clock.ts';
import { Emitter, type Event } from '../../base/event.ts';
import type { Disposable } from '../../base/lifecycle.ts';
import { restSignature } from '../../ha/checks/atRest.ts';
import { restNeededMs } from '../../ha/checks/bestNode.ts';
import { findFindings } from '../../ha/checks/findFindings.ts';
import type { FindingsInput } from '../../ha/checks/finding.ts';
import { disarmedDueMs } from '../../ha/checks/stack.ts';
import type { FleetModel, ModelChange } from '../fleet/fleetModel.ts';
import { SeenRecords } from '../fleet/seenRecords.ts';
import { clusterSnapshotOf } from './pictureOf.ts';
import { relevantFields } from './relevantFields.ts';

/** How long changes are collected before a cluster is checked. */
const settleMs = 2_000;

/** The state of a cluster that is kept between checks. */
interface Memory {
  /** The signature of the cluster in its steady state, and since when it has been unchanged (local clock). */
  rest: { readonly signature: string; readonly sinceMs: number } | null;
  due: Disposable | null;
  /** The timer for the next check that is due because of time alone. */
  again: Disposable | null;
  seenAs: ReturnType<FleetModel['lastKnown']>;
}

/**
 * Runs the HA configuration checks for every cluster, shortly after a relevant change and whenever a time limit
 * expires.
 */
export class FindingsWatch implements Disposable {
  readonly #model: FleetModel;
  readonly #clock: Clock;
  readonly #disarmedLimitMs: () => number;
  readonly #memories = new Map<string, Memory>();
  readonly #records: SeenRecords;
  readonly #checked = new Emitter<string>();
  readonly #subscription: Disposable;

  /** Fires with the id of a cluster after each check, regardless of the result. */
  readonly onDidCheck: Event<string> = this.#checked.event;

  /** @param disarmedLimitMs read at every check, because it is a setting. */
  constructor(model: FleetModel, clock: Clock, disarmedLimitMs: () => number) {
    this.#model = model;
    this.#clock = clock;
    this.#disarmedLimitMs = disarmedLimitMs;
    this.#records = new SeenRecords(model, relevantFields);
    this.#subscription = model.onDidChange((change) => this.#take(change));
    this.checkAll();
  }

  /** Checks all clusters again, for example after a setting has changed. */
  checkAll(): void {
    for (const { id } of this.#model.clusters()) this.#settle(id, settleMs);
  }

  dispose(): void {
    this.#subscription.dispose();
    for (const clusterId of [...this.#memories.keys()]) this.#forget(clusterId);
    this.#checked.dispose();
  }

  #take(change: ModelChange): void {
    const clusters = this.#records.touched(change);
    // A cluster whose data has become stale or current is checked immediately.
    for (const { id } of this.#model.clusters())
      if (this.#memories.has(id) && this.#memories.get(id)?.seenAs !== this.#model.lastKnown(id))
        this.#settle(id, 0);
    for (const id of clusters) this.#settle(id, settleMs);
  }

  #settle(clusterId: string, delayMs: number): void {
    if (this.#model.clusterEntry(clusterId) === undefined) {
      this.#forget(clusterId);
      return;
    }
    const memory = this.#memories.get(clusterId) ?? {
      rest: null,
      due: null,
      again: null,
      seenAs: null,
    };
    this.#memories.set(clusterId, memory);
    if (memory.due !== null && delayMs > 0) return;
    memory.due?.dispose();
    const check = (): void => {
      memory.due = null;
      this.#check(clusterId, memory);
    };
    memory.due = this.#model.background.after(delayMs, check, delayMs === 0);
  }

  #check(clusterId: string, memory: Memory): void {
    const snapshot = clusterSnapshotOf(this.#model, clusterId);
    const entry = this.#model.clusterEntry(clusterId);
    if (snapshot === null || entry === undefined) {
      this.#forget(clusterId);
      return;
    }
    this.#records.note(clusterId);
    const notCurrent = this.#model.lastKnown(clusterId);
    const nowMs = this.#clock.now();
    const offsetMs = this.#model.clockOffsetMs(entry.connection.id);
    const signature = notCurrent === null ? restSignature(snapshot) : null;
    if (signature !== memory.rest?.signature)
      memory.rest = signature === null ? null : { signature, sinceMs: nowMs };
    memory.seenAs = notCurrent;
    const input: FindingsInput = {
      snapshot,
      notCurrent,
      nowMs: nowMs - offsetMs,
      atRestSinceMs: memory.rest === null ? null : memory.rest.sinceMs - offsetMs,
      disarmedLimitMs: this.#disarmedLimitMs(),
    };
    this.#model.setFindings(clusterId, findFindings(input));
    this.#scheduleTimedCheck(clusterId, memory, input);
    this.#checked.fire(clusterId);
  }

  #scheduleTimedCheck(clusterId: string, memory: Memory, input: FindingsInput): void {
    memory.again?.dispose();
    memory.again = null;
    const restedMs = input.atRestSinceMs === null ? null : input.atRestSinceMs + restNeededMs;
    const due = [disarmedDueMs(input), restedMs].filter((atMs) => atMs !== null && atMs > input.nowMs);
    const [first] = due.filter((atMs) => atMs !== null).sort((a, b) => a - b);
    if (first === undefined) return;
    memory.again = this.#model.background.after(first - input.nowMs, () => this.#check(clusterId, memory));
  }

  #forget(clusterId: string): void {
    const memory = this.#memories.get(clusterId);
    memory?.due?.dispose();
    memory?.again?.dispose();
    this.#memories.delete(clusterId);
  }
}
