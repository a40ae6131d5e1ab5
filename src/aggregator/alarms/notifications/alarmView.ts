import type { AlarmEvidence } from '../../../contract/model/alarms/alarmEvidence.ts';
import type { FleetAlarm } from '../../../contract/model/alarms/fleetAlarm.ts';
import type { IncidentEvent } from '../../store/records/incident.ts';
import type { FindCounterparts } from './relatedAlarms.ts';

/** A channel's view of the current alarms, and of the polling state needed to confirm that an alarm has ended. */
export interface AlarmView {
  /** Returns the current alarms. */
  all(): readonly FleetAlarm[];
  /** Returns the evidence of a current alarm, once it has been read. */
  evidenceOf?(alarm: FleetAlarm): AlarmEvidence | undefined;
  /** Whether the absence of an alarm proves that it has ended. */
  canConfirmEnd(alarm: FleetAlarm): boolean;
  /** Returns when a cluster's quorum and membership were read, in epoch milliseconds. */
  statusReadAtMs(cluster: string): number | null;
  /** Whether a cluster's alarms were evaluated before its guests, HA, votes and Ceph were first loaded. */
  isIncomplete(cluster: string): boolean;
  /** Whether the cluster is still configured. */
  hasCluster(key: string): boolean;
  /** Whether a guest of an ended alarm has left the backup job or storage that the alarm was about. */
  hasLeftBackupTarget(alarm: FleetAlarm): boolean;
  /** Returns the guests of an ended alarm that were lost; `null` while that is being checked. */
  lostGuestsOf(alarm: FleetAlarm): FleetAlarm['guests'] | null;
  /** Whether an ended alarm about lost guests has one that was marked as not needed. */
  hasDismissedGuest(alarm: FleetAlarm): boolean;
  /** Returns why the subject of an ended alarm is no longer checked, if that is so. */
  whyUnchecked(alarm: FleetAlarm): IncidentEvent['uncheckedBecause'];
  /** Whether a cluster has at least `minNodes` nodes, and none is known to have been up since before a time. */
  hasBootedSince(cluster: string, epochMs: number, minNodes: number): boolean;
  /** Whether a restart without a shutdown was detected since a time, for the node with this display name. */
  hasRestartedSince(cluster: string, node: string, epochMs: number): boolean;
  /** Whether an alarm is about nodes that have left their cluster, but still respond. */
  isOnlyIsolated(alarm: FleetAlarm): boolean;
  /** Returns the poll interval of the clusters. */
  pollIntervalMs(): number;
  /** Whether an alarm must wait, because this process has only just woken up or regained contact. */
  isTooEarly(alarm: FleetAlarm): boolean;
  /** Whether this machine would raise an alarm merely by leaving its network. */
  mayBeOffNetwork(alarm: FleetAlarm): boolean;
  readonly findCounterparts: FindCounterparts;
}
