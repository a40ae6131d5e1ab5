import { type AlarmSeverity, countBySeverity } from '../../contract/model/alarms/alarmSeverity.ts';
import type { FleetAlarm } from '../../contract/model/alarms/fleetAlarm.ts';
import type { Cluster } from '../../contract/model/cluster.ts';
import type { FleetRecords } from '../../contract/model/fleet.ts';
import type { ClusterSummary } from '../../contract/model/fleetQueries.ts';
import { unlistedCondition } from '../../domain/alarms/rules/missingDataAlarms.ts';
import { describeMissingPrivilege } from '../../ha/checks/missingPrivileges.ts';
import { statusMessages } from './statusMessages.ts';

/** Summarizes the fleet and its alarms for a monitoring system. */

/** The states of the Nagios plugin interface, with their exit codes. */
export const exitCodeByState = { ok: 0, warning: 1, critical: 2, unknown: 3 } as const;
export type MonitoringState = keyof typeof exitCodeByState;

/** The records and alarms that a status is built from. */
export interface FleetData extends Pick<FleetRecords, 'clusters' | 'nodes' | 'guests'> {
  readonly alarms: readonly FleetAlarm[];
  /** Servers before 0.4.0 have none. */
  readonly summaries?: readonly ClusterSummary[] | undefined;
  readonly unwatchedClusters?: readonly string[] | undefined;
}

export interface ClusterStatus {
  readonly cluster: string;
  readonly state: MonitoringState;
  /** Why the cluster's data is missing or incomplete. Unless only checks have failed, the values below are then `unknown` or `null`. */
  readonly error: string | null;
  readonly quorum: Cluster['quorum']['state'];
  readonly nodes: { readonly online: number; readonly total: number } | null;
  /** Templates are not counted. */
  readonly guests: { readonly running: number; readonly total: number } | null;
}

/** The output of `status --json`. */
export interface FleetStatus {
  readonly state: MonitoringState;
  /** Why the status could not be determined, or `null`. */
  readonly error: string | null;
  /** The number of alarms, including acknowledged ones. `null` if there is no status. */
  readonly counts: Readonly<Record<AlarmSeverity, number>> | null;
  readonly clusters: readonly ClusterStatus[];
  /** The clusters of the store that the aggregator does not watch. They do not affect the state. */
  readonly unwatchedClusters?: readonly string[];
  readonly alarms: readonly FleetAlarm[];
}

/** Returns the status of a fleet that could not be read. */
export function unknownStatus(error: string): FleetStatus {
  return { state: 'unknown', error, counts: null, clusters: [], alarms: [] };
}

/** Returns the status of the fleet, or of the named clusters. */
export function toFleetStatus(fleet: FleetData, names: readonly string[]): FleetStatus {
  const missing = names.find((name) => !fleet.clusters.some(({ key }) => key === name));
  if (missing !== undefined) return unknownStatus(statusMessages.unknownCluster({ cluster: missing }));
  if (fleet.clusters.length === 0) return unknownStatus(statusMessages.noClusters());
  const isSelected = (key: string | null): boolean =>
    names.length === 0 || names.some((name) => name === key);
  const { unwatchedClusters = [] } = fleet;
  const alarms = fleet.alarms.filter(({ cluster }) => isSelected(cluster));
  const clusters = fleet.clusters
    .filter(({ key }) => isSelected(key))
    .map((cluster) => toClusterStatus(cluster, fleet));
  return {
    state: stateOf(
      alarms,
      clusters.some(({ error }) => error !== null),
    ),
    error: null,
    counts: countBySeverity(alarms.map(({ severity }) => severity)),
    clusters,
    ...(names.length === 0 && unwatchedClusters.length > 0 && { unwatchedClusters }),
    alarms,
  };
}

/** Missing data outranks a warning, because it may hide a critical alarm. */
function stateOf(alarms: readonly FleetAlarm[], isIncomplete: boolean): MonitoringState {
  if (alarms.some(({ severity }) => severity === 'critical')) return 'critical';
  if (isIncomplete) return 'unknown';
  return alarms.some(({ severity }) => severity === 'warning') ? 'warning' : 'ok';
}

function toClusterStatus(cluster: Cluster, fleet: FleetData): ClusterStatus {
  const filterByCluster = <Row extends { readonly cluster: string | null }>(rows: readonly Row[]): Row[] =>
    rows.filter((row) => row.cluster === cluster.key);
  const alarms = filterByCluster(fleet.alarms);
  const [summary] = filterByCluster(fleet.summaries ?? []);
  const readError = errorOf(cluster, alarms);
  const error = readError ?? summary?.partlyChecked ?? null;
  const commonFields = { cluster: cluster.key, state: stateOf(alarms, error !== null), error };
  if (readError !== null) return { ...commonFields, quorum: 'unknown', nodes: null, guests: null };
  const nodes = filterByCluster(fleet.nodes);
  const guests = filterByCluster(fleet.guests).filter(({ template }) => !template);
  // Proxmox reports the last known state of a guest for a while after its node has failed.
  const online = new Set(nodes.filter((node) => node.online === true).map(({ name }) => name));
  const running = guests.filter(({ status, node }) => status === 'running' && online.has(node ?? ''));
  return {
    ...commonFields,
    quorum: cluster.quorum.state,
    nodes: { online: online.size, total: nodes.length },
    guests: {
      running: summary?.guests.running ?? running.length,
      total: guests.length,
    },
  };
}

/**
 * Returns why a cluster's data is incomplete, or `null`. It checks the records directly, because the corresponding
 * alarms are raised only after a grace period.
 */
function errorOf(
  { freshness, sections, quorum, missingReadPrivileges, unlisted }: Cluster,
  alarms: readonly FleetAlarm[],
): string | null {
  const failure = freshness.error ?? Object.values(sections).find(({ state }) => state === 'failed')?.error;
  if (failure != null) return statusMessages.unreadable({ reason: failure.message.replace(/\.$/, '') });
  if (
    freshness.lastSuccessMs === null ||
    sections.resources.state === 'notLoaded' ||
    alarms.some(isDataPendingAlarm)
  )
    return statusMessages.notLoaded();
  if (quorum.state === 'unknown') return statusMessages.quorumUnknown();
  const missingGuestPrivilege = missingReadPrivileges?.find(
    ({ part, extent }) => part === 'guests' && extent === 'all',
  );
  if (missingGuestPrivilege?.isForOwnGuests) return describeMissingPrivilege(missingGuestPrivilege);
  if (missingGuestPrivilege !== undefined) return statusMessages.guestsHidden(missingGuestPrivilege);
  return unlisted === undefined ? null : `${unlistedCondition(unlisted).text}.`;
}

/** Whether an alarm only says that a cluster has not been read completely since polling started. */
export function isDataPendingAlarm({ kind }: FleetAlarm): boolean {
  return kind === 'dataPending';
}
