import type { ListResult } from '../../../../../src/aggregator/collect/collector.ts';
import {
  type HistoryRecorder,
  recordHistory,
} from '../../../../../src/aggregator/collect/history/historyRecorder.ts';
import { createMemoryHistory } from '../../../../../src/aggregator/collect/history/memoryHistory.ts';
import { diffRecords } from '../../../../../src/aggregator/collect/model/diff.ts';
import type { HistoryStore } from '../../../../../src/aggregator/store/records/historyStore.ts';
import { Emitter } from '../../../../../src/base/event.ts';
import { toDisposable } from '../../../../../src/base/lifecycle.ts';
import { nullLogger } from '../../../../../src/base/logger.ts';
import { emptyRecords, type FleetDelta, type FleetRecords } from '../../../../../src/contract/model/fleet.ts';
import type { HistoryEntry } from '../../../../../src/contract/model/history.ts';
import { FakeClock, settle } from '../../../../support/fakeClock.ts';
import { buildDelta, buildError, buildFleet, buildSnapshot } from '../../../../support/fleetBuilders.ts';
import { toListResult } from '../../../../support/listResults.ts';

export const roundMs = 5_000;

/** A timeline recorder for one cluster, `prod`, whose snapshots the test supplies. */
export class RecordedFleet {
  readonly clock: FakeClock;
  readonly store: HistoryStore;
  readonly recorder: HistoryRecorder;
  tasks: ListResult = toListResult('tasks', []);
  taskReads = 0;
  watchers = 0;
  readonly #changed = new Emitter<FleetDelta>();
  #records: FleetRecords = emptyRecords();
  #lastSuccessMs: number | null = null;
  #failures = 0;
  #seq = 0;

  constructor(
    store: HistoryStore = createMemoryHistory(1_000),
    clock = new FakeClock(),
    options: { readonly readAlways?: boolean; readonly clusterTimeMs?: number } = {},
  ) {
    this.store = store;
    this.clock = clock;
    this.recorder = recordHistory({
      collector: {
        snapshot: () => buildSnapshot(this.#records),
        onDidChange: this.#changed.event,
        watch: () => {
          this.watchers += 1;
          return toDisposable(() => {
            this.watchers -= 1;
          });
        },
      },
      clusters: [
        {
          key: 'prod',
          readTasks: () => {
            this.taskReads += 1;
            return Promise.resolve(this.tasks);
          },
        },
      ],
      store,
      config: { retentionDays: 30, maxRows: 1_000, readAlways: options.readAlways ?? false },
      clock,
      readClusterTime: () => Promise.resolve(options.clusterTimeMs ?? clock.now()),
      logger: nullLogger,
    });
  }

  /** Simulates a successful round that returns these records. */
  async simulatePoll(records: FleetRecords, afterMs = roundMs): Promise<void> {
    await this.clock.advance(afterMs);
    this.#lastSuccessMs = this.clock.now();
    this.#failures = 0;
    await this.#publish(records, null);
  }

  /** Simulates a failed round, which keeps the previous records. */
  async fail(records: FleetRecords = this.#records, afterMs = roundMs): Promise<void> {
    await this.clock.advance(afterMs);
    this.#failures += 1;
    await this.#publish(records, buildError());
  }

  async #publish(records: FleetRecords, error: ReturnType<typeof buildError> | null): Promise<void> {
    const after: FleetRecords = {
      ...records,
      clusters: records.clusters.map((cluster) => ({
        ...cluster,
        freshness: {
          lastSuccessMs: this.#lastSuccessMs,
          lastAttemptMs: this.clock.now(),
          consecutiveFailures: this.#failures,
          intervalMs: roundMs,
          error,
        },
      })),
    };
    const diff = diffRecords(this.#records, after);
    this.#records = after;
    if (diff === null) return;
    this.#seq += 1;
    this.#changed.fire(
      buildDelta(this.#seq, diff.upserted, diff.removed, { serverTimeMs: this.clock.now() }),
    );
    await settle();
    await this.recorder.flush();
  }

  /** Returns all stored events, oldest first. */
  async events(): Promise<HistoryEntry[]> {
    const { events } = await this.store.page({}, null, 1_000);
    return events.reverse();
  }

  /** Returns {@link events} as short strings, without the initial event. */
  async eventSummaries(): Promise<string[]> {
    return (await this.events()).filter(({ detail }) => detail !== 'began').map(formatEvent);
  }
}

/** Formats an event as `kind subject from@node>to@node`. */
export function formatEvent({ kind, subject, from, fromNode, to, node }: HistoryEntry): string {
  const side = (state: string | null, nodeName: string | null): string =>
    `${state}${nodeName === null ? '' : `@${nodeName}`}`;
  return `${kind} ${subject} ${side(from, fromNode)}>${side(to, node)}`;
}

export type FleetChange = Partial<FleetRecords>;

/** Returns the small healthy cluster `prod` with some lists replaced. */
export function fleetWith(change: FleetChange = {}): FleetRecords {
  return { ...buildFleet('prod'), ...change };
}
