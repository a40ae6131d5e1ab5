import { formatNameList } from '../../base/format.ts';
import { plainText } from '../../base/text.ts';
import { alarmGuestLabel } from '../../contract/guestName.ts';
import type { FleetAlarm } from '../../contract/model/alarms/fleetAlarm.ts';
import type { ClusterStatus, FleetStatus } from './fleetStatus.ts';
import { statusMessages } from './statusMessages.ts';

const maxGuestNames = 8;

/** Formats a status as the output of a Nagios plugin: one summary line with performance data, then the details. */
export function statusLines(status: FleetStatus): string[] {
  const { state, counts, clusters, alarms } = status;
  if (counts === null) return [toLine(`${state.toUpperCase()}: ${status.error}`)];
  const unknownCount = clusters.filter(({ error }) => error !== null).length;
  const totals = {
    clusters: clusters.length,
    critical: counts.critical,
    warning: counts.warning,
    unknown: unknownCount,
  };
  const summary =
    unknownCount === 0 ? statusMessages.totals(totals) : statusMessages.totalsWithUnknown(totals);
  const performanceData = Object.entries({ ...counts, unknown_clusters: unknownCount }).map(
    ([name, count]) => `${name}=${count}`,
  );
  const width = Math.max(...clusters.map(({ cluster }) => cluster.length));
  return [
    `${state.toUpperCase()}: ${summary} | ${performanceData.join(' ')}`,
    ...clusters.map((row) =>
      toLine(`${label(row.state)}${row.cluster.padEnd(width)}  ${describeCluster(row)}`),
    ),
    ...describeUnwatched(status.unwatchedClusters).map(toLine),
    ...(alarms.length === 0 ? [] : ['', statusMessages.alarmsHeading()]),
    ...alarms.flatMap(describeAlarm).map(toLine),
  ];
}

/** Returns the line about the store's other clusters, if it has any. */
export function describeUnwatched(names: readonly string[] = []): string[] {
  return names.length === 0
    ? []
    : [statusMessages.unwatched({ clusters: formatNameList(names, 8), count: names.length })];
}

function describeCluster({ error, quorum, nodes, guests }: ClusterStatus): string {
  if (error !== null || nodes === null || guests === null || quorum === 'unknown')
    return error ?? statusMessages.quorumUnknown();
  const counts = { online: nodes.online, nodes: nodes.total, running: guests.running, guests: guests.total };
  return statusMessages.cluster({ quorum: statusMessages[quorum](), ...counts });
}

function describeAlarm({ severity, cluster, summary, guests, acknowledgement }: FleetAlarm): string[] {
  const names = guests.map(alarmGuestLabel);
  const details = [
    ...(names.length === 0 ? [] : [statusMessages.guests({ guests: formatNameList(names, maxGuestNames) })]),
    ...(acknowledgement === null ? [] : [statusMessages.acknowledged({ actor: acknowledgement.by })]),
  ];
  return [
    `${label(severity)}${cluster === null ? '' : `${cluster}: `}${summary}`,
    ...details.map((text) => `${label('')}${text}`),
  ];
}

function label(state: string): string {
  return state.toUpperCase().padEnd(10);
}

/** Nagios reads everything after a vertical bar as performance data. */
function toLine(text: string): string {
  return plainText(text, 1_000).replaceAll('|', '¦');
}
