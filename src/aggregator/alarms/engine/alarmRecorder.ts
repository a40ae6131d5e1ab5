import type { Clock } from '../../../base/clock.ts';
import type { Disposable } from '../../../base/lifecycle.ts';
import type { Logger } from '../../../base/logger.ts';
import type { HistoryConfig } from '../../../contract/config/aggregatorConfig.ts';
import { isAtLeast } from '../../../contract/model/alarms/alarmSeverity.ts';
import type { FleetAlarm } from '../../../contract/model/alarms/fleetAlarm.ts';
import type { AlarmOccurrence, AlarmStore } from '../../store/records/alarmStore.ts';
import type { AlarmEngine } from './alarmEngine.ts';
import type { RuleStates } from './ruleStates.ts';

/** Writes the start and end of every alarm to the alarm history. */

export interface AlarmRecorderOptions {
  readonly engine: Pick<
    AlarmEngine,
    'withAdvisories' | 'canConfirmEnd' | 'observedAtMs' | 'onDidChange' | 'setStoredAlarms'
  >;
  readonly store: AlarmStore;
  readonly ruleStates: Pick<RuleStates, 'save'>;
  readonly config: Pick<HistoryConfig, 'retentionDays' | 'maxRows'>;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** How long changes are collected before they are written. */
const batchMs = 250;
const retryMs = 5_000;
/** How often active alarms are marked as seen, and those of other aggregators are loaded. */
const refreshMs = 20_000;
/** How long another aggregator must have stopped reporting its alarm before this aggregator may end it. */
const abandonedMs = 50_000;
/** How often the rule state is saved while no alarm changes. */
const ruleStateIntervalMs = 10_000;
const pruneIntervalMs = 3_600_000;

type Write = () => Promise<void>;

/**
 * Records the start and end of every alarm. Aggregators that share a store read their clusters at different times and may
 * even disagree, so an aggregator ends only the alarms that it has raised itself or that no other one still reports.
 */
export class AlarmRecorder {
  readonly store: AlarmStore;
  readonly config: AlarmRecorderOptions['config'];
  readonly #options: AlarmRecorderOptions;
  readonly #subscription: Disposable;
  readonly #createdMs: number;
  /** The open occurrences as of the last load, by alarm ID. */
  #openOccurrences = new Map<string, AlarmOccurrence>();
  /** The row numbers of the open occurrences whose alarms this aggregator has raised itself. */
  readonly #raisedRows = new Set<number>();
  /** When this aggregator first saw each open row's alarm as inactive. */
  readonly #absentSince = new Map<number, number>();
  #startTimes: ReadonlyMap<string, number> = new Map();
  /** When each periodic task last ran, on the monotonic clock. */
  readonly #lastRunMs = new Map<'refresh' | 'ruleState' | 'prune', number>();
  #timer: Disposable | null = null;
  #writeQueue: Promise<void> = Promise.resolve();
  #isFailing = false;
  #isDisposed = false;

  constructor(options: AlarmRecorderOptions) {
    this.#options = options;
    this.#createdMs = options.clock.now();
    this.store = options.store;
    this.config = options.config;
    this.#subscription = options.engine.onDidChange(() => this.#schedule());
  }

  /** Loads the open alarms, so that they keep their start times. Never rejects. */
  start(): Promise<void> {
    return this.#enqueue(() => this.#load());
  }

  /** Resolves when the current alarms were written or the write has failed. */
  flush(): Promise<void> {
    return this.#enqueue(() => this.#write());
  }

  /** Writes the current state one last time. Call it before the engine is disposed of. */
  async dispose(): Promise<void> {
    this.#isDisposed = true;
    this.#subscription.dispose();
    this.#timer?.dispose();
    this.#lastRunMs.delete('ruleState');
    await (this.#isFailing ? this.#writeQueue : this.flush());
  }

  #schedule(): void {
    if (this.#isDisposed) return;
    this.#timer ??= this.#options.clock.setTimeout(
      () =>
        void this.flush().then(() => {
          this.#timer = null;
          if (this.#isFailing || this.#pendingWrites().length > 0) this.#schedule();
        }),
      this.#isFailing ? retryMs : batchMs,
    );
  }

  #enqueue(work: Write): Promise<void> {
    this.#writeQueue = this.#writeQueue.then(work).then(
      () => {
        this.#isFailing = false;
      },
      (error: unknown) => {
        if (!this.#isFailing) this.#options.logger.warn('could not record the alarms', { error });
        this.#isFailing = true;
      },
    );
    return this.#writeQueue;
  }

  async #write(): Promise<void> {
    const { clock, config, ruleStates } = this.#options;
    const hasChanges = this.#pendingWrites().length > 0;
    // Save the rule state first, so that a stored alarm can always be raised again after a crash.
    if (hasChanges || this.#isDue('ruleState', ruleStateIntervalMs)) await ruleStates.save();
    if (this.#isDisposed && !hasChanges) return;
    const isRefreshDue = this.#isDue('refresh', refreshMs);
    if (hasChanges || isRefreshDue) {
      await this.#load();
      const writes = this.#pendingWrites();
      for (const write of writes) await write();
      if (writes.length > 0) await this.#load();
    }
    if (isRefreshDue) await this.store.markSeen(this.#activeRows(), clock.now());
    if (!this.#isDisposed && this.#isDue('prune', pruneIntervalMs))
      await this.store.prune(clock.now() - config.retentionDays * 86_400_000, config.maxRows);
  }

  async #load(): Promise<void> {
    const open = await this.store.listOpen();
    this.#openOccurrences = new Map(open.map((occurrence) => [occurrence.alarm.id, occurrence]));
    const rows = new Set(open.map(({ row }) => row));
    for (const trackedRows of [this.#raisedRows, this.#absentSince])
      for (const row of trackedRows.keys()) if (!rows.has(row)) trackedRows.delete(row);
    this.#publishStartTimes();
  }

  /** Compares the current alarms with the open occurrences, and returns the writes that reconcile them. */
  #pendingWrites(): Write[] {
    const current = this.#options.engine.withAdvisories.all();
    const currentIds = new Set(current.map(({ id }) => id));
    const writes = [
      ...current.flatMap((alarm) => this.#writesForActive(alarm)),
      ...[...this.#openOccurrences.values()].flatMap((open) =>
        currentIds.has(open.alarm.id) ? [] : this.#writesForAbsent(open),
      ),
    ];
    this.#publishStartTimes();
    return writes;
  }

  #writesForActive(alarm: FleetAlarm): Write[] {
    const open = this.#openOccurrences.get(alarm.id);
    const isStored = open !== undefined && this.#raisedRows.has(open.row) && !this.#absentSince.has(open.row);
    const observedAtMs = isStored && !isWorse(alarm, open.alarm) ? null : this.#observedAtMs(alarm);
    if (observedAtMs === null) return [];
    const start = (): Promise<void> => this.store.open({ ...alarm, acknowledgement: null }, observedAtMs);
    if (open === undefined) return [start];
    const absentSinceMs = this.#absentSince.get(open.row);
    // The alarm cleared during a restart and fired again before its old row timed out. Close that row and open a new
    // one.
    if (absentSinceMs !== undefined && open.seenMs < this.#createdMs)
      return [() => this.store.end(open.row, absentSinceMs), start];
    this.#absentSince.delete(open.row);
    this.#raisedRows.add(open.row);
    if (!isWorse(alarm, open.alarm)) return [];
    const sinceMs = Math.min(alarm.sinceMs, open.alarm.sinceMs);
    return [() => this.store.replace(open.row, { ...alarm, sinceMs, acknowledgement: null })];
  }

  #writesForAbsent({ row, alarm, seenMs }: AlarmOccurrence): Write[] {
    const observedAtMs = this.#observedAtMs(alarm);
    if (observedAtMs === null || !this.#options.engine.canConfirmEnd(alarm)) return [];
    const firstAbsentMs = this.#absentSince.get(row);
    const endedMs = firstAbsentMs === undefined || firstAbsentMs < seenMs ? observedAtMs : firstAbsentMs;
    this.#absentSince.set(row, endedMs);
    const isAbandoned = Math.abs(observedAtMs - seenMs) > abandonedMs;
    return this.#raisedRows.has(row) || isAbandoned
      ? [() => this.store.end(row, Math.max(endedMs, alarm.sinceMs))]
      : [];
  }

  #observedAtMs({ cluster }: FleetAlarm): number | null {
    return cluster === null ? this.#options.clock.now() : this.#options.engine.observedAtMs(cluster);
  }

  #activeRows(): number[] {
    return this.#options.engine.withAdvisories
      .all()
      .flatMap((alarm) =>
        this.#observedAtMs(alarm) === null ? [] : (this.#openOccurrences.get(alarm.id)?.row ?? []),
      );
  }

  #publishStartTimes(): void {
    const ongoing = [...this.#openOccurrences.values()].filter(({ row }) => !this.#absentSince.has(row));
    const isPublished = ({ alarm }: AlarmOccurrence): boolean =>
      this.#startTimes.get(alarm.id) === alarm.sinceMs;
    if (ongoing.length === this.#startTimes.size && ongoing.every(isPublished)) return;
    this.#startTimes = new Map(ongoing.map(({ alarm }) => [alarm.id, alarm.sinceMs]));
    this.#options.engine.setStoredAlarms(ongoing.map(({ alarm }) => alarm));
  }

  /** Returns whether a periodic task is due, and if so, counts it as run. */
  #isDue(task: 'refresh' | 'ruleState' | 'prune', intervalMs: number): boolean {
    const nowMs = this.#options.clock.monotonicMs();
    if (nowMs - (this.#lastRunMs.get(task) ?? Number.NEGATIVE_INFINITY) < intervalMs) return false;
    this.#lastRunMs.set(task, nowMs);
    return true;
  }
}

function isWorse(alarm: FleetAlarm, previous: FleetAlarm): boolean {
  const subjectCount = ({ advisory }: FleetAlarm): number => advisory?.subjects.length ?? 0;
  return alarm.severity === previous.severity
    ? alarm.guests.length > previous.guests.length || subjectCount(alarm) > subjectCount(previous)
    : isAtLeast(alarm.severity, previous.severity);
}
