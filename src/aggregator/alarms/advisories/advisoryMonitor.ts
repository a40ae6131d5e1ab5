import type { Clock } from '../../../base/clock.ts';
import type { Logger } from '../../../base/logger.ts';
import type { Cluster } from '../../../contract/model/cluster.ts';
import { canBeChecked } from '../../../domain/alarms/advisories/advisoryAlarms.ts';
import { checkEvidence } from '../../../domain/alarms/advisories/checkEvidence.ts';
import type { FleetCollector } from '../../collect/collector.ts';
import type { AdvisoryEvidenceReader, ClusterEvidence } from '../../collect/details/advisoryEvidence.ts';
import type { AlarmEngine } from '../engine/alarmEngine.ts';

export interface AdvisoryMonitorOptions {
  readonly engine: Pick<AlarmEngine, 'model' | 'clusterId'>;
  readonly collector: Pick<FleetCollector, 'readers' | 'records' | 'setFillingStorages'>;
  readonly reader: Pick<AdvisoryEvidenceReader, 'read' | 'readKnown' | 'readBasic'>;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** How old a result may be. The evidence has its own, longer intervals. */
const maxAgesMs = { request: 5_000, background: 30_000, thorough: 60_000 };

/** Checks the evidence for advisories that is not in the records, and gives the findings to the alarm rules. */
export class AdvisoryMonitor {
  readonly #options: AdvisoryMonitorOptions;
  /** The last basic check of each cluster. `atMs` is its end, and `null` while it runs. */
  readonly #checks = new Map<string, { atMs: number | null; readonly done: Promise<void> }>();
  /** When the last thorough check in the background ended; `null` while it runs. */
  #thoroughAtMs: number | null = Number.NEGATIVE_INFINITY;

  constructor(options: AdvisoryMonitorOptions) {
    this.#options = options;
  }

  /**
   * Runs all checks, including those of snapshots and packages. Returns within a few seconds.
   *
   * @param maxAgeMs `null` accepts what is known, and reads guests and nodes at a limited rate.
   */
  async check(keys: readonly string[], maxAgeMs: number | null = null): Promise<void> {
    const { reader } = this.#options;
    for (const evidence of await (maxAgeMs === null ? reader.readKnown(keys) : reader.read(keys, maxAgeMs)))
      this.#apply(evidence);
  }

  /** Runs the checks that decide a cluster's state, unless they ran recently. Concurrent callers share one check. */
  async ensureCurrent(key: string, maxAgeMs = maxAgesMs.request): Promise<void> {
    const { reader, clock } = this.#options;
    const last = this.#checks.get(key);
    if (last?.atMs === null) return last.done;
    const isRecent = last !== undefined && clock.monotonicMs() - last.atMs < maxAgeMs;
    if (!this.#isReadable(key) || (isRecent && this.#cluster(key)?.isForecastPending !== true)) return;
    const check: { atMs: number | null; done: Promise<void> } = {
      atMs: null,
      done: reader
        .readBasic(key)
        .then((evidence) => this.#apply(evidence))
        .finally(() => {
          check.atMs = clock.monotonicMs();
        }),
    };
    this.#checks.set(key, check);
    await check.done;
  }

  /**
   * Starts the checks that are due. They wait for the first read of a cluster's backups, which other alarms need.
   *
   * @param isThorough also reads snapshots and packages, which takes two requests per guest and hour.
   */
  updateInBackground(isThorough: boolean): void {
    const { collector, clock, logger } = this.#options;
    const logError = (error: unknown): void => logger.error('could not check for advisories', { error });
    const keys = collector.readers.flatMap(({ key }) => (this.#cluster(key)?.backups == null ? [] : key));
    for (const key of keys) this.ensureCurrent(key, maxAgesMs.background).catch(logError);
    const atMs = this.#thoroughAtMs;
    if (!isThorough || keys.length === 0 || atMs === null || clock.monotonicMs() - atMs < maxAgesMs.thorough)
      return;
    this.#thoroughAtMs = null;
    void this.check(keys)
      .catch(logError)
      .then(() => {
        this.#thoroughAtMs = clock.monotonicMs();
      });
  }

  #apply({ cluster: key, isLoading, hasForecasts, ...evidence }: ClusterEvidence): void {
    const { engine, collector, clock } = this.#options;
    const { model } = engine;
    const entry = model.clusterEntry(engine.clusterId(key));
    if (entry === undefined) return;
    const previous = model.advisoryChecks(entry.id)?.items;
    if (canBeChecked(model, entry))
      model.attempt(entry.id, 'advisories', () =>
        model.setAdvisoryChecks(entry.id, {
          ...checkEvidence(model, entry, evidence, clock.now(), previous),
          isLoading,
        }),
      );
    const filling = model.advisoryChecks(entry.id)?.items.filter(({ kind }) => kind === 'storageFilling');
    // An empty list is an all-clear, which an unfinished first read cannot give.
    if (filling !== undefined && (hasForecasts || filling.length > 0))
      collector.setFillingStorages(key, filling.map(({ id }) => id).sort());
  }

  #cluster(key: string): Cluster | undefined {
    return this.#options.collector.records(key)?.clusters[0];
  }

  #isReadable(key: string): boolean {
    const { model } = this.#options.engine;
    const entry = model.clusterEntry(this.#options.engine.clusterId(key));
    return entry !== undefined && canBeChecked(model, entry);
  }
}
