import * as z from 'zod';
import type { Clock } from '../../../base/clock.ts';
import type { Disposable } from '../../../base/lifecycle.ts';
import type { SavedNodeState } from '../../../domain/model/savedNodeState.ts';
import type { MutableFleetCollector } from '../../collect/fleetCollector.ts';
import { savedStateSchema } from '../../collect/savedState.ts';
import type { AlarmStore } from '../../store/records/alarmStore.ts';
import type { AlarmEngine } from './alarmEngine.ts';

/** Saves and restores the state of the alarm rules across restarts. */

const ids = z.array(z.string());
const optionalTime = z.number().nullable();

const nodeStateSchema: z.ZodType<SavedNodeState> = z.object({
  outage: z
    .object({
      seenMs: z.number(),
      plannedUntilMs: optionalTime,
      wasMaster: z.boolean(),
      wasDrained: z.boolean(),
      runningGuests: ids,
      stoppedGuests: ids,
      resumedGuests: ids.default([]),
    })
    .nullable(),
  shutdown: z.object({ mode: z.enum(['failover', 'freeze']), seenMs: z.number() }).nullable(),
  returned: z.object({ atMs: z.number(), affectedGuests: ids, lrmReportSeconds: optionalTime }).nullable(),
  departures: z
    .object({ count: z.number(), firstMs: z.number(), lastMs: z.number(), returnedMs: optionalTime })
    .nullable(),
});

const ruleStateSchema = z.object({
  savedAtMs: z.number(),
  guests: savedStateSchema,
  /** The state of each node, by fleet ID. */
  nodes: z.record(z.string(), nodeStateSchema),
});
type RuleState = z.infer<typeof ruleStateSchema>;

/**
 * An unchanged state is saved again after this long, because its timestamp records when it was last known to be valid.
 */
const resaveMs = 4 * 60_000;
/**
 * The maximum age of the saved list of running guests. After longer downtime, a stopped guest does not indicate a
 * failure.
 */
const runningGuestsMaxAgeMs = 24 * 3_600_000;

export interface RuleStatesOptions {
  readonly collector: Pick<
    MutableFleetCollector,
    'readers' | 'records' | 'onDidChange' | 'saveState' | 'restoreState'
  >;
  readonly engine: Pick<AlarmEngine, 'model' | 'clusterId' | 'observedAtMs'>;
  readonly store: AlarmStore;
  readonly clock: Clock;
}

/**
 * Carries what the alarm rules have observed across a restart: which guests were running or stopped unexpectedly, the outages and
 * departures of nodes, the last syncs of replication jobs, and the age of backup jobs. Proxmox reports none of this afterward.
 */
export class RuleStates implements Disposable {
  readonly #options: RuleStatesOptions;
  /** The states of clusters that have not been added to the collector yet, by key. */
  readonly #statesToRestore = new Map<string, RuleState>();
  /** The last saved state of each cluster. `json` omits `savedAtMs`, so that it can be compared. */
  readonly #saved = new Map<string, { readonly json: string; readonly atMs: number }>();
  readonly #subscription: Disposable;
  #isRestored = false;

  constructor(options: RuleStatesOptions) {
    this.#options = options;
    this.#subscription = options.collector.onDidChange(({ upserted }) => {
      for (const { key } of upserted.clusters) this.#restoreCluster(key);
    });
  }

  /**
   * Restores the saved states. A state that cannot be parsed is ignored.
   *
   * @param isLate whether polling has started. What it has observed about nodes and running guests is then kept.
   */
  async restore(isLate = false): Promise<void> {
    for (const [key, stored] of await this.#options.store.ruleStates()) {
      const { data } = ruleStateSchema.safeParse(stored);
      if (data !== undefined)
        this.#statesToRestore.set(
          key,
          isLate ? { ...data, nodes: {}, guests: { ...data.guests, running: [] } } : data,
        );
    }
    this.#isRestored = true;
    for (const { key } of this.#options.collector.readers) this.#restoreCluster(key);
  }

  /** Saves the states that have changed. A cluster that has not been read keeps its earlier state. */
  async save(): Promise<void> {
    const { collector, engine, store } = this.#options;
    if (store.backend === 'memory') return;
    // A state that could not be read at startup must not be overwritten.
    if (!this.#isRestored) await this.restore(true).catch(() => undefined);
    if (!this.#isRestored) return;
    for (const { key } of [...collector.readers]) {
      const atMs = collector.records(key)?.clusters[0]?.sections.resources.readAtMs ?? null;
      if (atMs === null || engine.observedAtMs(key) === null) continue;
      const state = {
        guests: collector.saveState(key),
        nodes: engine.model.saveNodeStates(engine.clusterId(key)),
      };
      const json = JSON.stringify(state);
      const saved = this.#saved.get(key);
      if (saved?.json === json && Math.abs(atMs - saved.atMs) < resaveMs) continue;
      await store.saveRuleState(key, JSON.stringify({ savedAtMs: atMs, ...state }), atMs);
      this.#saved.set(key, { json, atMs });
    }
  }

  dispose(): void {
    this.#subscription.dispose();
  }

  #restoreCluster(key: string): void {
    const state = this.#statesToRestore.get(key);
    if (state === undefined) return;
    this.#statesToRestore.delete(key);
    const { collector, engine, clock } = this.#options;
    const { savedAtMs, guests, nodes } = state;
    const running = Math.abs(clock.now() - savedAtMs) < runningGuestsMaxAgeMs ? guests.running : [];
    collector.restoreState(key, { ...guests, running }, savedAtMs);
    const runningVmids = new Set(running);
    for (const [id, node] of Object.entries(nodes))
      engine.model.restoreNodeState(id, { ...node, savedAtMs, runningVmids });
  }
}
