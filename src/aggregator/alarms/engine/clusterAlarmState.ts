import { deepEqual } from '../../../base/deepEqual.ts';
import { utcOffsetMinutes } from '../../../base/formatTime.ts';
import type { AlarmEvidence } from '../../../contract/model/alarms/alarmEvidence.ts';
import type { AlarmDisplay, AlarmUpdate } from '../../../contract/model/alarms/alarmUpdate.ts';
import type { FleetAlarm } from '../../../contract/model/alarms/fleetAlarm.ts';
import type { Cluster } from '../../../contract/model/cluster.ts';
import type { Alarm } from '../../../domain/alarms/alarm.ts';
import { alarmKind } from '../../../domain/alarms/alarmKinds.ts';
import { explainAlarms } from '../../../domain/alarms/causes/explainAlarms.ts';
import { withEvidence } from '../../../domain/alarms/evidence/withEvidence.ts';
import { stripConnectionId, toAlarmDisplay, toFleetAlarm } from '../../../domain/alarms/fleetAlarms.ts';
import { type FutileAttempt, withoutFutileRemedies } from '../../../domain/alarms/futileRemedies.ts';
import type { ClusterEntry, FleetModel } from '../../../domain/fleet/fleetModel.ts';
import { isLoadingCeph } from '../../../domain/prediction/predictionMonitor.ts';
import { internalCephStorages } from '../../../domain/states/cephStates.ts';

/** Holds the current alarms of one cluster, with their start times. */

export interface ClusterEvaluation {
  readonly model: FleetModel;
  readonly entry: ClusterEntry;
  /** The alarms that the rules raised. The same array instance is passed until the cluster changes. */
  readonly ruleAlarms: readonly Alarm[];
  /** Those of them that the views show. */
  readonly shownAlarms: readonly Alarm[];
  /** The start times in the store, by alarm id. The map is replaced when one of them changes. */
  readonly storedStartTimes: ReadonlyMap<string, number>;
  readonly futileAttempts: readonly FutileAttempt[];
  /** Returns whether an alarm that was not found has ended. */
  readonly hasEnded: (alarm: FleetAlarm) => boolean;
  readonly nowMs: number;
}

/** Whether the data that determines which guests an outage affects, and what HA will do, is still on its first load. */
function isLoadingImpactData({ sections, mode, ceph }: Cluster): boolean {
  const { resources, haResources, haRules, haGroups, configNodes, qdevice } = sections;
  const votes = mode === 'cluster' ? [configNodes, qdevice] : [];
  return (
    [resources, haResources, haRules, haGroups, ...votes].some(({ state }) => state === 'notLoaded') ||
    (ceph !== null && internalCephStorages(ceph).length > 0 && isLoadingCeph(ceph))
  );
}

/** Holds the alarms of one cluster in the wire format, and keeps their start times for as long as they have not ended. */
export class ClusterAlarmState {
  /** When the cluster status of the last evaluation was read, in epoch milliseconds. */
  statusReadAtMs: number | null = null;
  /** Whether guests, HA, votes or Ceph had not been loaded yet at the last evaluation. */
  isIncomplete = false;
  #alarms: readonly FleetAlarm[] = [];
  #update: AlarmUpdate | null = null;
  #inputs: Pick<ClusterEvaluation, 'ruleAlarms' | 'storedStartTimes'> | null = null;
  /** The last version of each alarm that has not ended, including those that cannot be evaluated now. */
  readonly #openAlarms = new Map<string, FleetAlarm>();
  #firstEvaluationMs: number | null = null;
  readonly #evidence = new Map<string, AlarmEvidence>();
  /** The display of each alarm at the last evaluation, with the alarm that it was made from. */
  #displays = new Map<string, { readonly source: Alarm; readonly display: AlarmDisplay }>();
  #isOutdated = false;

  /** The alarms with the advisories. */
  get alarms(): readonly FleetAlarm[] {
    return this.#alarms;
  }

  /** Returns the alarms that the rules do not raise, but that had not ended at the last evaluation or in the store. */
  unconfirmed(stored: readonly FleetAlarm[]): FleetAlarm[] {
    const current = new Set(this.#alarms.map(({ id }) => id));
    const inherited = stored.filter(({ id }) => !this.#openAlarms.has(id));
    return [...this.#openAlarms.values(), ...inherited].filter(({ id }) => !current.has(id));
  }

  /** The alarms for the stream; `null` before the first evaluation. */
  get update(): AlarmUpdate | null {
    return this.#update;
  }

  /** Sets the evidence of an alarm for the next evaluation. */
  setEvidence(id: string, evidence: AlarmEvidence | null): void {
    if (evidence === null) this.#evidence.delete(id);
    else this.#evidence.set(id, evidence);
    this.invalidate();
  }

  /** Makes the next evaluation run even if the rules have returned the same alarms. */
  invalidate(): void {
    this.#isOutdated = true;
  }

  /** Returns the evidence of an alarm as of the last evaluation. */
  evidenceOf(id: string): AlarmEvidence | undefined {
    return this.#evidence.has(id)
      ? this.#update?.alarms.find((alarm) => alarm.id === id)?.evidence
      : undefined;
  }

  /** Whether `ruleAlarms` is the array that was last passed to {@link apply}. */
  isBasedOn(ruleAlarms: readonly Alarm[] | undefined): boolean {
    return ruleAlarms !== undefined && ruleAlarms === this.#inputs?.ruleAlarms;
  }

  /** Applies an evaluation, and returns whether the alarms changed. */
  apply(input: ClusterEvaluation): boolean {
    const { entry, ruleAlarms, shownAlarms, storedStartTimes, hasEnded, nowMs } = input;
    this.statusReadAtMs = entry.record.sections.status.readAtMs;
    this.isIncomplete = isLoadingImpactData(entry.record);
    const previousInputs = this.#inputs;
    this.#inputs = { ruleAlarms, storedStartTimes };
    if (
      !this.#isOutdated &&
      ruleAlarms === previousInputs?.ruleAlarms &&
      this.#haveSameStartTimes(previousInputs.storedStartTimes, storedStartTimes)
    ) {
      this.#forgetEnded(this.#alarms, hasEnded);
      return false;
    }
    this.#isOutdated = false;
    this.#firstEvaluationMs ??= nowMs;
    const firstEvaluationMs = this.#firstEvaluationMs;
    const shown = new Set(shownAlarms.map(({ id }) => id));
    const toWireId = (id: string): string => stripConnectionId(id, entry.connection.id);
    // The system clock may have been set back, so no start is later than now.
    const firstSeenOf = ({ id }: Alarm): number =>
      Math.min(
        this.#openAlarms.get(toWireId(id))?.sinceMs ?? nowMs,
        storedStartTimes.get(toWireId(id)) ?? nowMs,
        nowMs,
      );
    const examined = ruleAlarms.map((raised) =>
      withEvidence(
        entry,
        withoutFutileRemedies(input.model, entry, raised, input.futileAttempts),
        this.#evidence.get(toWireId(raised.id)),
      ),
    );
    const rows = explainAlarms(input.model, entry, examined, firstSeenOf).map((alarm) => {
      const id = toWireId(alarm.id);
      const firstSeenMs = firstSeenOf(alarm);
      const isStartRestored =
        alarmKind(alarm.kind).usesFirstSeenTime === true && firstSeenMs < firstEvaluationMs;
      return {
        alarm: toFleetAlarm(alarm, entry, firstSeenMs, !shown.has(alarm.id)),
        display: this.#displayOf(id, alarm, alarm.sinceMs !== null || isStartRestored),
        source: alarm,
      };
    });
    this.#displays = new Map(rows.map(({ alarm, source, display }) => [alarm.id, { source, display }]));
    const alarms = rows.map(({ alarm }) => alarm);
    this.#forgetEnded(alarms, hasEnded);
    const streamed = rows.map(({ alarm, display, source: { evidence, explainedBy } }) => ({
      ...alarm,
      display,
      ...(evidence && { evidence }),
      ...(explainedBy && { explainedBy: toWireId(explainedBy) }),
    }));
    const update: AlarmUpdate = {
      cluster: entry.record.key,
      utcOffsetMinutes: utcOffsetMinutes(nowMs),
      alarms: streamed.filter(({ advisory }) => advisory === undefined),
      advisories: streamed.filter(({ advisory }) => advisory !== undefined),
    };
    if (deepEqual(update, this.#update)) return false;
    this.#update = update;
    this.#alarms = alarms;
    for (const alarm of this.#alarms) this.#openAlarms.set(alarm.id, alarm);
    return true;
  }

  #forgetEnded(alarms: readonly FleetAlarm[], hasEnded: ClusterEvaluation['hasEnded']): void {
    if (alarms === this.#alarms && alarms.length === this.#openAlarms.size) return;
    const current = new Set(alarms.map(({ id }) => id));
    for (const [id, alarm] of this.#openAlarms)
      if (!current.has(id) && hasEnded(alarm)) this.#openAlarms.delete(id);
  }

  /** Reuses the display of an unchanged alarm, because converting and comparing a thousand guest IDs is slow. */
  #displayOf(id: string, alarm: Alarm, hasStartTime: boolean): AlarmDisplay {
    const last = this.#displays.get(id);
    return last?.display.hasStartTime === hasStartTime && deepEqual(last.source, alarm)
      ? last.display
      : toAlarmDisplay(alarm, hasStartTime);
  }

  /** The start times cover the whole fleet, so most of their changes concern other clusters. */
  #haveSameStartTimes(
    a: ClusterEvaluation['storedStartTimes'],
    b: ClusterEvaluation['storedStartTimes'],
  ): boolean {
    return a === b || this.#alarms.every(({ id }) => a.get(id) === b.get(id));
  }
}
