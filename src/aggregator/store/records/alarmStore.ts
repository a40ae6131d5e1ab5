import type { AlarmEvidence } from '../../../contract/model/alarms/alarmEvidence.ts';
import type { AlarmSeverity } from '../../../contract/model/alarms/alarmSeverity.ts';
import type { FleetAlarm } from '../../../contract/model/alarms/fleetAlarm.ts';

/** The interface through which alarms are stored, in the database or in memory. */

/** The evidence of an occurrence. `basis` identifies the subjects for which it was last read. */
export interface StoredEvidence {
  readonly basis: string;
  readonly evidence: AlarmEvidence;
}

/** One occurrence of an alarm, from its start to its end. */
export interface AlarmOccurrence {
  /** Increases with each occurrence. */
  readonly row: number;
  /** The most severe version of the alarm during this occurrence. */
  readonly alarm: FleetAlarm;
  /** When an aggregator last reported the alarm as active, in epoch milliseconds. */
  readonly seenMs: number;
  readonly endedMs: number | null;
  /** Only {@link AlarmStore.page} is sure to return it. */
  readonly evidence?: StoredEvidence;
}

/** Selects occurrences. All conditions must be met. */
export interface OccurrenceFilter {
  /** Cluster keys. `null` selects all clusters and the aggregator's own alarms. */
  readonly clusters: readonly string[] | null;
  /** Alarm IDs. Default: all. */
  readonly ids?: readonly string[] | undefined;
  /** Default: `false`. */
  readonly withAdvisories?: boolean;
  readonly severities: readonly AlarmSeverity[];
  /** The occurrence must have been active at some time in this period. */
  readonly sinceMs: number | undefined;
  readonly untilMs: number | undefined;
  /** Only rows before this one. */
  readonly beforeRow: number | undefined;
}

/** Every write is idempotent, so several aggregators can report the same transition. */
export interface AlarmStore {
  readonly backend: 'store' | 'memory';
  /** Returns the occurrences that have not ended. */
  listOpen(): Promise<AlarmOccurrence[]>;
  /**
   * Opens an occurrence, unless the alarm is open or has ended after the data was read.
   *
   * @param observedAtMs the time of the data that raised the alarm.
   */
  open(alarm: FleetAlarm, observedAtMs: number): Promise<void>;
  /** Replaces the alarm of an open occurrence. */
  replace(row: number, alarm: FleetAlarm): Promise<void>;
  /** Records that the alarms of these occurrences are still active. */
  markSeen(rows: readonly number[], atMs: number): Promise<void>;
  /** Ends an occurrence, unless it has ended. */
  end(row: number, endedMs: number): Promise<void>;
  /** Replaces the evidence of an occurrence, which may have ended. */
  saveEvidence(row: number, evidence: StoredEvidence): Promise<void>;
  /** Returns matching occurrences, newest first. */
  page(filter: OccurrenceFilter, limit: number): Promise<AlarmOccurrence[]>;
  /** Deletes occurrences last seen before `beforeMs`, and keeps at most `maxRows` ended ones. */
  prune(beforeMs: number, maxRows: number): Promise<void>;
  /** Returns the saved rule state of each cluster, by key. */
  ruleStates(): Promise<ReadonlyMap<string, unknown>>;
  saveRuleState(cluster: string, json: string, atMs: number): Promise<void>;
  /** Returns the saved versions of a node's kernel and packages, or `undefined`. */
  nodeVersions(cluster: string, node: string): Promise<unknown>;
  saveNodeVersions(cluster: string, node: string, json: string): Promise<void>;
}
