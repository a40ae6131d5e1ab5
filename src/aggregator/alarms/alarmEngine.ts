import type { Clock } from '../../base/clock.ts';
import { deepEqual } from '../../base/deepEqual.ts';
import { Emitter, type Event } from '../../base/event.ts';
import { type Disposable, DisposableStore } from '../../base/lifecycle.ts';
import type { Logger } from '../../base/logger.ts';
import { waitWithTimeout } from '../../base/waitWithTimeout.ts';
import { alarmSeverities, type FleetAlarm } from '../../contract/model/fleetAlarm.ts';
import type { Alarm } from '../../domain/alarms/alarm.ts';
import { hasRuleInputs } from '../../domain/alarms/alarmInputs.ts';
import { toFleetAlarm, withoutConnection } from '../../domain/alarms/fleetAlarms.ts';
import { type ClusterEntry, FleetModel, toFleetId } from '../../domain/fleet/fleetModel.ts';
import { FindingsMonitor } from '../../domain/prediction/findingsMonitor.ts';
import { PredictionMonitor } from '../../domain/prediction/predictionMonitor.ts';
import type { MutableFleetCollector } from '../collect/fleetCollector.ts';
import { alarmEngineMessages } from './alarmEngineMessages.ts';
import type { AlarmFeed, AlarmReference } from './alarmFeed.ts';
import { CollectorSource, ownConnectionId } from './collectorSource.ts';

export interface AlarmEngineOptions {
  readonly collector: MutableFleetCollector;
  readonly clock: Clock;
  readonly logger: Logger;
  /** The maximum data age for a request. */
  readonly maxAgeMs: number;
  /** How long a request waits for a cluster. */
  readonly waitMs: number;
}

/** How long changes are collected before alarms are evaluated. */
const batchMs = 20;
/** How long polling continues after a request. */
const pollAfterRequestMs = 60_000;
/** How long a cluster may take to respond after polling has resumed, before its old data counts as a failure. */
const resumeGraceMs = 30_000;
/** How long a request waits for predictions and configuration checks. */
const predictionTimeoutMs = 2_000;
/** The limit of the finding about disarmed HA, which raises no alarm of its own. */
const disarmedLimitMs = 30 * 60_000;

/** The alarms of one cluster, as of its last evaluation. */
interface ClusterAlarms {
  /** The registry's result, which keeps its identity until the cluster changes. */
  readonly evaluated: readonly Alarm[];
  readonly alarms: readonly FleetAlarm[];
  /** The start time of each alarm whose end has not been confirmed, including those that cannot be evaluated now. */
  readonly open: ReadonlyMap<string, AlarmReference & { readonly sinceMs: number }>;
}

/** Evaluates the domain's alarm rules over the collector's records, for as long as the collector is polling. */
export class AlarmEngine implements AlarmFeed, Disposable {
  /** The evaluated fleet, for reading only. It is up to date after {@link ensureCurrent}. */
  readonly model: FleetModel;
  readonly onDidChange: Event<void>;
  readonly #options: AlarmEngineOptions;
  readonly #source: CollectorSource;
  readonly #predictions: PredictionMonitor;
  readonly #findings: FindingsMonitor;
  readonly #changed: Emitter<void>;
  readonly #disposables = new DisposableStore();
  readonly #clusters = new Map<string, ClusterAlarms>();
  readonly #ownAlarms = new Map<string, readonly FleetAlarm[]>();
  #all: readonly FleetAlarm[] | null = null;
  /** When polling started, or `null` while the collector is idle. */
  #resumed: { readonly atMs: number; readonly monotonicMs: number } | null = null;
  #batchTimer: Disposable | null = null;
  #requestWatch: { readonly watch: Disposable; readonly timer: Disposable } | null = null;

  constructor(options: AlarmEngineOptions) {
    const { collector, clock, logger } = options;
    this.#options = options;
    this.#changed = this.#disposables.add(
      new Emitter<void>((error) => logger.error('an alarm listener failed', { error })),
    );
    this.onDidChange = this.#changed.event;
    this.#source = this.#disposables.add(new CollectorSource(collector, clock));
    this.model = this.#disposables.add(new FleetModel(clock));
    this.#predictions = this.#disposables.add(new PredictionMonitor(this.model, clock));
    this.#findings = this.#disposables.add(new FindingsMonitor(this.model, clock, () => disarmedLimitMs));
    this.#disposables.add(this.model.onDidChangeNow(() => this.#scheduleEvaluation()));
    this.#disposables.add(this.#predictions.onDidFinish(() => this.#scheduleEvaluation()));
    this.#disposables.add(collector.onDidChangePolling((isPolling) => this.#setPolling(isPolling)));
    this.#setPolling(collector.isPolling);
  }

  all(): readonly FleetAlarm[] {
    this.#all ??= sortBySeverity([
      ...[...this.#clusters.values()].flatMap(({ alarms }) => alarms),
      ...[...this.#ownAlarms.values()].flat(),
    ]);
    return this.#all;
  }

  canConfirmEnd(alarm: AlarmReference): boolean {
    if (alarm.cluster === null) return true;
    const entry = this.model.clusterEntry(this.clusterId(alarm.cluster));
    if (entry === undefined || this.#resumed === null || !this.#clusters.has(alarm.cluster)) return false;
    // A pending evaluation may be about to raise the alarm.
    return this.#batchTimer === null && this.#hasEvidence(entry, alarm);
  }

  setOwnAlarms(component: string, alarms: readonly FleetAlarm[]): void {
    if (deepEqual(this.#ownAlarms.get(component), alarms)) return;
    this.#ownAlarms.set(component, alarms);
    this.#all = null;
    this.#changed.fire();
  }

  /** Returns the id of a cluster in {@link model}. */
  clusterId(key: string): string {
    return toFleetId(ownConnectionId, `cluster:${key}`);
  }

  /**
   * Brings the model and the alarms of one or all clusters up to date, and keeps polling for a minute. It waits a few
   * seconds at most for slow clusters.
   */
  async ensureCurrent(clusterKey?: string): Promise<void> {
    const { collector, clock, maxAgeMs, waitMs } = this.#options;
    this.#keepPolling();
    await collector.ensureFresh(maxAgeMs, waitMs, clusterKey);
    if (this.#disposables.isDisposed) return;
    const entries = this.#entries().filter(({ record }) => (clusterKey ?? record.key) === record.key);
    const computed = entries.flatMap(({ id }) => [this.#findings.ensure(id), this.#predictions.ensure(id)]);
    await waitWithTimeout(Promise.all(computed), clock, predictionTimeoutMs);
    if (!this.#disposables.isDisposed) this.#evaluate();
  }

  /**
   * Returns the alarms for a reply, after {@link ensureCurrent}. A cluster that has not responded yet is reported with an
   * alarm of the kind `notRead`, so that it never looks healthy. Such alarms are neither stored nor sent.
   */
  async read(clusterKey?: string): Promise<readonly FleetAlarm[]> {
    await this.ensureCurrent(clusterKey);
    const unread = this.#entries()
      .filter((entry) => this.#isAwaitingData(entry) || entry.record.freshness.lastAttemptMs === null)
      .map((entry) => notReadAlarm(entry, this.#resumed?.atMs ?? this.#options.clock.now()));
    const alarms = unread.length === 0 ? this.all() : sortBySeverity([...this.all(), ...unread]);
    return clusterKey === undefined ? alarms : alarms.filter(({ cluster }) => cluster === clusterKey);
  }

  dispose(): void {
    this.#batchTimer?.dispose();
    this.#requestWatch?.timer.dispose();
    this.#requestWatch?.watch.dispose();
    this.#disposables.dispose();
  }

  #entries(): ClusterEntry[] {
    return this.#options.collector.readers.flatMap(
      ({ key }) => this.model.clusterEntry(this.clusterId(key)) ?? [],
    );
  }

  #keepPolling(): void {
    if (this.#disposables.isDisposed) return;
    const { collector, clock } = this.#options;
    const watch = this.#requestWatch?.watch ?? collector.watch({ guestConfigs: true });
    this.#requestWatch?.timer.dispose();
    const timer = clock.setTimeout(() => {
      this.#requestWatch = null;
      watch.dispose();
    }, pollAfterRequestMs);
    this.#requestWatch = { watch, timer };
  }

  #setPolling(isPolling: boolean): void {
    if (isPolling === (this.#resumed !== null)) return;
    const { clock } = this.#options;
    this.#resumed = isPolling ? { atMs: clock.now(), monotonicMs: clock.monotonicMs() } : null;
    if (!isPolling) {
      this.#source.stop();
      return;
    }
    this.#source.start();
    this.model.setConnections([
      { id: ownConnectionId, name: 'Proxmox', kind: 'aggregator', tls: null, connection: this.#source },
    ]);
  }

  #scheduleEvaluation(): void {
    if (this.#resumed !== null)
      this.#batchTimer ??= this.#options.clock.setTimeout(() => this.#evaluate(), batchMs);
  }

  /** Whether a cluster's data is old only because polling has just started. */
  #isAwaitingData({ id, record: { freshness } }: ClusterEntry): boolean {
    const resumed = this.#resumed;
    if (resumed === null || this.#options.clock.monotonicMs() - resumed.monotonicMs > resumeGraceMs)
      return false;
    const lastKnown = this.model.lastKnown(id);
    if (lastKnown !== 'stale' && lastKnown !== 'neverRead') return false;
    const lastResultMs = freshness.error === null ? freshness.lastSuccessMs : freshness.lastAttemptMs;
    return lastResultMs === null || lastResultMs < resumed.atMs;
  }

  #evaluate(): void {
    const entries = this.#resumed === null ? null : this.#entries();
    for (const entry of entries ?? []) if (!this.#isAwaitingData(entry)) this.#evaluateCluster(entry);
    const keys = new Set(entries?.map(({ record }) => record.key) ?? this.#clusters.keys());
    for (const key of this.#clusters.keys())
      if (!keys.has(key) && this.#clusters.delete(key)) this.#all = null;
    // Predictions that were computed above have scheduled another evaluation, which is not needed.
    this.#batchTimer?.dispose();
    this.#batchTimer = null;
    this.#changed.fire();
  }

  #evaluateCluster(entry: ClusterEntry): void {
    // The first message about an offline node must already say what HA will do.
    this.#predictions.ensureRecovery(entry.id);
    const before = this.#clusters.get(entry.record.key);
    const evaluated = this.model.alarms.forCluster(entry.id);
    if (evaluated === before?.evaluated) return;
    const nowMs = this.#options.clock.now();
    const alarms = evaluated.map((alarm) => {
      const firstSeenMs = before?.open.get(withoutConnection(alarm.id, ownConnectionId))?.sinceMs;
      return toFleetAlarm(alarm, entry, Math.min(firstSeenMs ?? nowMs, nowMs));
    });
    const open = new Map([...(before?.open ?? [])].filter(([, alarm]) => !this.#hasEvidence(entry, alarm)));
    for (const alarm of alarms) open.set(alarm.id, alarm);
    const isUnchanged = before !== undefined && deepEqual(before.alarms, alarms);
    this.#clusters.set(entry.record.key, { evaluated, alarms: isUnchanged ? before.alarms : alarms, open });
    if (!isUnchanged) this.#all = null;
  }

  /** Whether the cluster's current data would raise the alarm if it still applied. */
  #hasEvidence(
    { id: clusterId, record: cluster }: ClusterEntry,
    { id, kind, sinceMs }: AlarmReference,
  ): boolean {
    // Another aggregator may have raised the alarm from newer data.
    if ((cluster.freshness.lastSuccessMs ?? 0) < (sinceMs ?? 0)) return false;
    const recordId = id?.split(' ')[1];
    return hasRuleInputs(
      { source: this.model, clusterId, cluster, isPredictionPending: this.#predictions.isPending(clusterId) },
      kind,
      recordId === undefined ? null : toFleetId(ownConnectionId, recordId),
    );
  }
}

/** Sorts by severity. The sort is stable, so the alarms of a cluster keep their order. */
function sortBySeverity(alarms: FleetAlarm[]): FleetAlarm[] {
  return alarms.sort((a, b) => alarmSeverities.indexOf(a.severity) - alarmSeverities.indexOf(b.severity));
}

function notReadAlarm({ record }: ClusterEntry, sinceMs: number): FleetAlarm {
  return {
    id: `notRead ${record.id}`,
    kind: 'notRead',
    severity: 'warning',
    cluster: record.key,
    subject: record.name,
    summary: alarmEngineMessages.notRead(),
    explanation: alarmEngineMessages.notReadExplanation(),
    nextStep: alarmEngineMessages.notReadNextStep(),
    guests: [],
    sinceMs,
    acknowledgement: null,
  };
}
