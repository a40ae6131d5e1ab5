import type { Clock } from '../../../base/clock.ts';
import { Emitter, type Event } from '../../../base/event.ts';
import { type Disposable, DisposableStore } from '../../../base/lifecycle.ts';
import type { Logger } from '../../../base/logger.ts';
import { waitWithTimeout } from '../../../base/waitWithTimeout.ts';
import type { Suppressions } from '../../../contract/model/alarms/acknowledgement.ts';
import type { AlarmEvidence } from '../../../contract/model/alarms/alarmEvidence.ts';
import { alarmSeverities } from '../../../contract/model/alarms/alarmSeverity.ts';
import type { AlarmUpdate } from '../../../contract/model/alarms/alarmUpdate.ts';
import { type FleetAlarm, isOnRequest } from '../../../contract/model/alarms/fleetAlarm.ts';
import { createImpactCounter } from '../../../domain/alarms/alarmImpact.ts';
import { hasRuleInputs } from '../../../domain/alarms/alarmInputs.ts';
import { stripConnectionId } from '../../../domain/alarms/fleetAlarms.ts';
import { type ClusterEntry, FleetModel, toFleetId } from '../../../domain/fleet/fleetModel.ts';
import { FindingsMonitor } from '../../../domain/prediction/findingsMonitor.ts';
import { PredictionMonitor } from '../../../domain/prediction/predictionMonitor.ts';
import type { MutableFleetCollector } from '../../collect/fleetCollector.ts';
import type { AlarmFeed, AlarmReference, AlarmUpdates, PersistenceTest } from './alarmFeed.ts';
import { ClusterAlarmState } from './clusterAlarmState.ts';
import { CollectorSource, ownConnectionId } from './collectorSource.ts';
import { dataPendingAlarm, decisiveUnconfirmedAlarms, pendingPart } from './dataPendingAlarm.ts';
import { PollingSession } from './pollingSession.ts';
import { RemedyAttempts } from './remedyAttempts.ts';
import { ServerAlarmState } from './serverAlarmState.ts';

/** Evaluates the alarm rules over the polled clusters, and serves the current alarms. */

export interface AlarmEngineOptions {
  readonly collector: MutableFleetCollector;
  readonly clock: Clock;
  readonly logger: Logger;
  /** The maximum data age for a request. */
  readonly maxAgeMs: number;
  /** How long a request waits for a cluster. */
  readonly waitMs: number;
}

/** How long changes are collected before alarms are evaluated. An evaluation visits every cluster. */
const batchMs = { min: 20, perCluster: 2, max: 250 };
/** How long polling continues after a request. */
const pollAfterRequestMs = 60_000;
/** How long a request waits for predictions and configuration checks. */
const predictionTimeoutMs = 1_000;
/**
 * Limits the time spent on predictions. A large fleet always has some to recompute, and that must not delay polling.
 */
const backgroundBudget = { timeFraction: 0.02, burstMs: 2_000 };
/** How long HA may stay disarmed before a finding is reported. That finding does not raise an alarm. */
const disarmedLimitMs = 30 * 60_000;

/** Evaluates the domain's alarm rules over the collector's records, for as long as the collector is polling. */
export class AlarmEngine implements AlarmFeed, AlarmUpdates, Disposable {
  /** The evaluated fleet, for reading only. It is up to date after {@link ensureCurrent}. */
  readonly model: FleetModel;
  /** The feed that also has the informational and the implied advisories, which the engine's own methods omit. */
  readonly withAdvisories: AlarmFeed;
  readonly onDidChange: Event<void>;
  readonly onDidUpdate: Event<AlarmUpdate>;
  readonly attempts: RemedyAttempts;
  readonly #options: AlarmEngineOptions;
  readonly #source: CollectorSource;
  readonly #predictions: PredictionMonitor;
  readonly #findings: FindingsMonitor;
  readonly #changed: Emitter<void>;
  readonly #updated: Emitter<AlarmUpdate>;
  readonly #disposables = new DisposableStore();
  readonly #clusters = new Map<string, ClusterAlarmState>();
  /** Caches the fleet ID of each cluster by key, because every evaluation needs all of them. */
  readonly #clusterIds = new Map<string, string>();
  readonly #serverAlarms = new ServerAlarmState();
  readonly #persistenceTests = new Map<string, PersistenceTest>();
  #storedAlarms: readonly FleetAlarm[] = [];
  #storedStartTimes: ReadonlyMap<string, number> = new Map();
  #readPending: (waitMs: number) => Promise<FleetAlarm[]> = async () => [];
  #checkAdvisories: (cluster: string) => Promise<void> = async () => undefined;
  #sortedAlarms: Readonly<Record<'all' | 'ordinary', readonly FleetAlarm[]>> | null = null;
  /** `null` while the collector is idle. */
  #session: PollingSession | null = null;
  #batchTimer: Disposable | null = null;
  #evaluatedAtMs = Number.NEGATIVE_INFINITY;
  #requestWatch: { readonly watch: Disposable; readonly timer: Disposable } | null = null;

  constructor(options: AlarmEngineOptions) {
    const { collector, clock, logger } = options;
    const disposables = this.#disposables;
    const logListenerError = (error: unknown): void => logger.error('an alarm listener failed', { error });
    this.#options = options;
    this.#changed = disposables.add(new Emitter<void>(logListenerError));
    this.#updated = disposables.add(new Emitter<AlarmUpdate>(logListenerError));
    this.onDidChange = this.#changed.event;
    this.onDidUpdate = this.#updated.event;
    this.attempts = new RemedyAttempts(collector, clock, (cluster) => {
      this.#clusters.get(cluster)?.invalidate();
      this.#scheduleEvaluation();
    });
    this.withAdvisories = {
      all: () => this.#sorted().all,
      evidenceOf: (alarm) => this.evidenceOf(alarm),
      canConfirmEnd: (alarm) => this.canConfirmEnd(alarm),
      statusReadAtMs: (cluster) => this.statusReadAtMs(cluster),
      isIncomplete: (cluster) => this.isIncomplete(cluster),
      setServerAlarms: (...args) => this.setServerAlarms(...args),
      onDidChange: this.onDidChange,
    };
    this.#source = disposables.add(new CollectorSource(collector, clock));
    this.model = disposables.add(new FleetModel(clock, { backgroundBudget, isQuiet: true }));
    this.#predictions = disposables.add(new PredictionMonitor(this.model, clock));
    this.#findings = disposables.add(new FindingsMonitor(this.model, clock, () => disarmedLimitMs));
    this.model.alarms.setOngoing((id) => this.#storedStartTimes.has(stripConnectionId(id, ownConnectionId)));
    disposables.add(this.model.onDidChangeSync(() => this.#scheduleEvaluation()));
    // A round without news runs no rule, but it can confirm that an alarm has ended.
    disposables.add(this.#source.store.onDidChange(() => this.#scheduleEvaluation()));
    disposables.add(this.#predictions.onDidFinish(() => this.#scheduleEvaluation()));
    disposables.add(
      this.model.errors.onDidFail(({ clusterId, part, error }) =>
        logger.error('could not evaluate a cluster', {
          cluster: this.model.cluster(clusterId)?.key,
          part,
          error,
        }),
      ),
    );
    disposables.add(collector.onDidChangePolling((isPolling) => this.#setPolling(isPolling)));
    this.#setPolling(collector.isPolling);
  }

  /** When the last evaluation finished, on the monotonic clock. */
  get evaluatedAtMs(): number {
    return this.#evaluatedAtMs;
  }

  all(): readonly FleetAlarm[] {
    return this.#sorted().ordinary;
  }

  updates(): AlarmUpdate[] {
    return [...[...this.#clusters.values()].map(({ update }) => update), this.#serverAlarms.update].filter(
      (update) => update !== null,
    );
  }

  canConfirmEnd(alarm: AlarmReference): boolean {
    if (alarm.cluster === null)
      return ![...this.#persistenceTests.values()].some((mayPersist) => mayPersist(alarm));
    const entry = this.model.clusterEntry(this.clusterId(alarm.cluster));
    if (entry === undefined || this.#session === null) return false;
    // A pending evaluation of this cluster may be about to raise the alarm.
    const isEvaluated = this.#clusters.get(alarm.cluster)?.isBasedOn(this.model.alarms.cached(entry.id));
    return isEvaluated === true && this.#hasDataToEvaluate(entry, alarm);
  }

  /** Returns the alarms of a reachable cluster that are no longer raised, but whose end cannot be confirmed. */
  unconfirmed(cluster: string): FleetAlarm[] {
    const entry = this.model.clusterEntry(this.clusterId(cluster));
    if (entry === undefined || entry.record.freshness.error !== null) return [];
    const stored = this.#storedAlarms.filter((alarm) => alarm.cluster === cluster);
    return (
      this.#clusters
        .get(cluster)
        ?.unconfirmed(stored)
        .filter((alarm) => isOrdinary(alarm) && !this.#hasDataToEvaluate(entry, alarm)) ?? []
    );
  }

  statusReadAtMs(cluster: string): number | null {
    return this.#clusters.get(cluster)?.statusReadAtMs ?? null;
  }

  isIncomplete(cluster: string): boolean {
    return this.#clusters.get(cluster)?.isIncomplete === true;
  }

  setServerAlarms(
    component: string,
    alarms: readonly FleetAlarm[],
    mayPersist: PersistenceTest = () => false,
  ): void {
    this.#persistenceTests.set(component, mayPersist);
    this.#serverAlarms.alarmsByComponent.set(component, alarms);
    this.#evaluateServerAlarms();
  }

  /** Replaces the acknowledgements and silences of the alarms that belong to no cluster. */
  setServerSuppressions({ acknowledgements, silences }: Suppressions): void {
    this.#serverAlarms.acknowledgements = acknowledgements;
    this.#serverAlarms.silences = silences;
    this.#evaluateServerAlarms();
  }

  /**
   * Sets the alarms that are open in the store. They cap the start times that the engine reports, and count as
   * unconfirmed until their data has been read.
   */
  setStoredAlarms(alarms: readonly FleetAlarm[]): void {
    this.#storedAlarms = alarms;
    this.#storedStartTimes = new Map(alarms.map(({ id, sinceMs }) => [id, sinceMs]));
    this.#scheduleEvaluation();
  }

  /** Sets or removes the evidence of a current alarm. The stream gets it, and it can change the alarm's remedies. */
  setEvidence(cluster: string, id: string, evidence: AlarmEvidence | null): void {
    this.#clusters.get(cluster)?.setEvidence(id, evidence);
    this.#scheduleEvaluation();
  }

  evidenceOf({ cluster, id }: Pick<FleetAlarm, 'cluster' | 'id'>): AlarmEvidence | undefined {
    return this.#clusters.get(cluster ?? '')?.evidenceOf(id);
  }

  /** Returns the ID of the alarm that explains this one. */
  causeOf({ cluster, id }: Pick<FleetAlarm, 'cluster' | 'id'>): string | undefined {
    return this.#clusters.get(cluster ?? '')?.update?.alarms.find((alarm) => alarm.id === id)?.explainedBy;
  }

  /** Returns when an alarm that is open in the store has started. */
  storedStartTime(id: string): number | undefined {
    return this.#storedStartTimes.get(id);
  }

  /** Sets the function that waits for data that belongs to no cluster, and returns an alarm for each part that is late. */
  setPendingSource(read: (waitMs: number) => Promise<FleetAlarm[]>): void {
    this.#readPending = read;
  }

  /** Sets the function that updates the advisories whose evidence is not in a cluster's records. */
  setAdvisorySource(check: (cluster: string) => Promise<void>): void {
    this.#checkAdvisories = check;
  }

  /** Returns the id of a cluster in {@link model}. */
  clusterId(key: string): string {
    const id = this.#clusterIds.get(key) ?? toFleetId(ownConnectionId, `cluster:${key}`);
    this.#clusterIds.set(key, id);
    return id;
  }

  /**
   * Returns the time of the data from which a cluster's alarms were evaluated, in epoch milliseconds. Returns `null` if
   * the cluster is not being evaluated.
   */
  observedAtMs(key: string): number | null {
    const entry = this.model.clusterEntry(this.clusterId(key));
    if (entry === undefined || this.#session === null || this.#isAwaitingFirstPoll(entry)) return null;
    return entry.record.freshness.lastAttemptMs;
  }

  /**
   * Brings the model and the alarms of one or all clusters up to date, and keeps polling for a minute. It waits a few
   * seconds at most for slow clusters.
   */
  async ensureCurrent(clusterKey?: string): Promise<void> {
    const { collector, clock, maxAgeMs, waitMs } = this.#options;
    const selected = (): ClusterEntry[] =>
      this.entries().filter(({ record }) => (clusterKey ?? record.key) === record.key);
    this.#keepPolling();
    await collector.ensureFresh(maxAgeMs, waitMs, clusterKey);
    if (this.#session?.isStarting === true) {
      await Promise.all(selected().map(({ record }) => this.#session?.loadBackgroundData(record)));
      this.model.flushChanges();
      const computations = selected().flatMap(({ id }) => [
        this.#findings.ensureChecked(id),
        this.#predictions.ensureEvaluated(id),
      ]);
      await waitWithTimeout(Promise.all(computations), clock, predictionTimeoutMs);
    }
    this.#evaluate();
  }

  /**
   * Returns the alarms for a reply, after {@link ensureCurrent}. A cluster that has not responded yet, or whose backups,
   * Ceph or disks have not been read, has an alarm of the kind `dataPending`, so that it never looks healthy. Such alarms
   * are neither stored nor sent. An alarm whose end cannot be confirmed stays if the cluster would look better without it.
   */
  async read(clusterKey?: string, { withAdvisories = false } = {}): Promise<readonly FleetAlarm[]> {
    const [, pending] = await Promise.all([
      this.ensureCurrent(clusterKey).then(() => this.#updateAdvisories(clusterKey)),
      clusterKey === undefined ? this.#readPending(this.#options.waitMs) : [],
    ]);
    const sinceMs = this.#session?.startedMs ?? this.#options.clock.now();
    const additions = this.entries().flatMap((entry) => {
      if (this.#isAwaitingFirstPoll(entry)) return dataPendingAlarm(entry.record, 'cluster', sinceMs);
      const nodes = [...this.model.index(entry.id).ids.node].flatMap((id) => this.model.node(id) ?? []);
      const part = pendingPart(entry.record, nodes, this.#session?.isStarting === true);
      const { key } = entry.record;
      const held = decisiveUnconfirmedAlarms(
        this.unconfirmed(key),
        this.#clusters.get(key)?.alarms.filter(isOrdinary) ?? [],
      );
      return part === null ? held : [...held, dataPendingAlarm(entry.record, part, sinceMs)];
    });
    additions.push(...pending);
    const current = this.#sorted()[withAdvisories ? 'all' : 'ordinary'];
    const alarms = additions.length === 0 ? current : sortBySeverity([...current, ...additions]);
    return clusterKey === undefined ? alarms : alarms.filter(({ cluster }) => cluster === clusterKey);
  }

  dispose(): void {
    this.#session = null;
    this.#batchTimer?.dispose();
    this.#requestWatch?.timer.dispose();
    this.#requestWatch?.watch.dispose();
    this.#disposables.dispose();
  }

  /** Returns the clusters of {@link model}, in the order of the configuration. */
  entries(): ClusterEntry[] {
    return this.#options.collector.readers
      .map(({ key }) => this.model.clusterEntry(this.clusterId(key)))
      .filter((entry) => entry !== undefined);
  }

  async #updateAdvisories(clusterKey: string | undefined): Promise<void> {
    const keys = clusterKey === undefined ? this.entries().map(({ record }) => record.key) : [clusterKey];
    await Promise.all(keys.map((key) => this.#checkAdvisories(key)));
    this.#evaluate();
  }

  #sorted(): Readonly<Record<'all' | 'ordinary', readonly FleetAlarm[]>> {
    if (this.#sortedAlarms !== null) return this.#sortedAlarms;
    const all = sortBySeverity([
      ...[...this.#clusters.values()].flatMap(({ alarms }) => alarms),
      ...this.#serverAlarms.alarms,
    ]);
    this.#sortedAlarms = { all, ordinary: all.filter(isOrdinary) };
    return this.#sortedAlarms;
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
    if (isPolling === (this.#session !== null)) return;
    this.#session = isPolling ? new PollingSession(this.#options.collector, this.#options.clock) : null;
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
    if (this.#session === null || this.#batchTimer !== null) return;
    const { clock, collector } = this.#options;
    const { min, perCluster, max } = batchMs;
    const delayMs = Math.min(max, Math.max(min, perCluster * collector.readers.length));
    this.#batchTimer = clock.setTimeout(() => this.#evaluate(), delayMs);
  }

  /** Whether a cluster's data is missing or old only because its first round has not ended yet. */
  #isAwaitingFirstPoll({ id, record }: ClusterEntry): boolean {
    if (record.freshness.lastAttemptMs === null) return true;
    const staleReason = this.model.staleReason(id);
    const isOld = staleReason === 'stale' || staleReason === 'neverLoaded';
    return isOld && this.#session?.isFirstRoundPending(record) === true;
  }

  #evaluate(): void {
    const entries = this.#session === null ? null : this.entries();
    const updates = (entries ?? [])
      .map((entry) => this.#evaluateCluster(entry))
      .filter((update) => update !== null);
    // Predictions that were computed above have scheduled another evaluation, which is not needed.
    this.#batchTimer?.dispose();
    this.#batchTimer = null;
    if (entries === null) return;
    this.#evaluatedAtMs = this.#options.clock.monotonicMs();
    const keys = new Set(entries.map(({ record }) => record.key));
    for (const key of this.#clusters.keys())
      if (!keys.has(key) && this.#clusters.delete(key)) this.#sortedAlarms = null;
    if (updates.length > 0) this.#sortedAlarms = null;
    for (const update of updates) this.#updated.fire(update);
    this.#changed.fire();
  }

  #evaluateServerAlarms(): void {
    const update = this.#serverAlarms.evaluate(this.#options.clock.now());
    if (update === null) return;
    this.#sortedAlarms = null;
    this.#updated.fire(update);
    this.#changed.fire();
  }

  /** Returns the cluster's alarms if they have changed, and otherwise `null`. */
  #evaluateCluster(entry: ClusterEntry): AlarmUpdate | null {
    if (this.#isAwaitingFirstPoll(entry)) return null;
    const state = this.#clusters.get(entry.record.key) ?? new ClusterAlarmState();
    this.#clusters.set(entry.record.key, state);
    // The first notification about an offline node must already say what HA will do.
    if (!state.isBasedOn(this.model.alarms.cached(entry.id))) {
      if (state.isIncomplete) this.#predictions.updateRecovery(entry.id);
      else this.#predictions.ensureRecovery(entry.id);
    }
    const hasChanged = state.apply({
      model: this.model,
      entry,
      ruleAlarms: this.model.alarms.raised(entry.id),
      shownAlarms: this.model.alarms.forCluster(entry.id),
      storedStartTimes: this.#storedStartTimes,
      futileAttempts: this.attempts.of(entry.record.key),
      hasEnded: (alarm) => this.#hasDataToEvaluate(entry, alarm),
      nowMs: this.#options.clock.now(),
    });
    return hasChanged ? state.update : null;
  }

  /** Whether the cluster's current data would raise the alarm if it still applied. */
  #hasDataToEvaluate({ id: clusterId, record: cluster }: ClusterEntry, alarm: AlarmReference): boolean {
    if (this.model.alarms.isDelayed(clusterId, toFleetId(ownConnectionId, alarm.id ?? ''))) return false;
    const [, recordId, topic] = alarm.id?.split(' ') ?? [];
    return hasRuleInputs(
      {
        source: this.model,
        clusterId,
        cluster,
        isPredictionPending: this.#predictions.isPending(clusterId) || this.#findings.isScheduled(clusterId),
        nowMs: this.#options.clock.now(),
      },
      {
        kind: alarm.kind,
        sinceMs: alarm.sinceMs ?? 0,
        recordId: recordId === undefined ? null : toFleetId(ownConnectionId, recordId),
        topic,
        vmids: alarm.guests?.map(({ vmid }) => vmid) ?? [],
      },
    );
  }
}

function isOrdinary(alarm: FleetAlarm): boolean {
  return !isOnRequest(alarm);
}

/** Sorts by severity and impact, with advisories last. The sort is stable, so the alarms of a cluster keep their order. */
function sortBySeverity(alarms: FleetAlarm[]): FleetAlarm[] {
  const impactOf = createImpactCounter(alarms, ({ cluster }) => cluster);
  return alarms.sort(
    (a, b) =>
      alarmSeverities.indexOf(a.severity) - alarmSeverities.indexOf(b.severity) ||
      impactOf(b) - impactOf(a) ||
      Number(b.advisory === undefined) - Number(a.advisory === undefined),
  );
}
