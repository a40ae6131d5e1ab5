import { formatTime } from '../../base/formatTime.ts';
import { joinSentences, plainText } from '../../base/text.ts';
import { guestTitle } from '../../contract/guestName.ts';
import type { StateView } from '../../contract/stateView.ts';
import { stateView } from '../../domain/states/states.ts';
import { type ListRow, messageRow } from '../changes/listRow.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { type ClusterDrift, driftByCluster, driftCount } from './clusterDrift.ts';
import type { NetBoxSnapshot } from './netboxPoller.ts';
import { netboxViewMessages } from './netboxViewMessages.ts';

/** Builds the rows of the NetBox view. */

/** The argument of NetBox commands: a connection and the subjects to act on. */
export interface NetBoxTarget {
  readonly connectionId: string;
  /** For example, `vm:prod/105` or `cluster:prod`. Empty for all subjects. */
  readonly subjects: readonly string[];
}

export interface NetBoxLabels {
  /** Returns the display name for a subject of a report. */
  readonly labelOf: (connectionId: string, subject: string) => string;
  /** Returns the keys of a connection's clusters. */
  readonly clustersOf: (connectionId: string) => readonly string[];
}

/** Maximum number of rows per cluster. The NetBox page shows more. */
const maxRows = 200;

/** Returns a row for each server that syncs to NetBox, with its clusters and their differences as children. */
export function netboxRows(snapshots: readonly NetBoxSnapshot[], labels: NetBoxLabels): ListRow[] {
  return snapshots.map((snapshot) => serverRow(snapshot, labels));
}

/**
 * Parses a row ID into its connection and subject. A server's row has no subject. The subject of an orphan (`orphan/8`)
 * cannot be passed to an update.
 */
export function parseRowId(
  id: string,
): { readonly connectionId: string; readonly subject: string | undefined } | null {
  const [, connectionId, subject] =
    /^netbox\/([a-z0-9-]+)(?:\/(?:match\/)?((?:vm|device|cluster):.*|orphan\/\d+))?$/s.exec(id) ?? [];
  return connectionId === undefined ? null : { connectionId, subject };
}

/** Returns the host of the NetBox URL, including the port if it has one. */
export function hostOf({ state }: NetBoxSnapshot): string {
  return plainText(state.url.replace(/^https?:\/\//i, '').replace(/\/.*$/s, ''), 80);
}

function serverRow(snapshot: NetBoxSnapshot, labels: NetBoxLabels): ListRow {
  const { connectionId, connectionName, driftReport } = snapshot;
  const status = netboxStatus(snapshot);
  const host = hostOf(snapshot);
  const clusters = driftReport === null ? [] : driftByCluster(driftReport, labels.clustersOf(connectionId));
  return {
    id: `netbox/${connectionId}`,
    label: host,
    description: [status.label, plainText(connectionName, 60)].join(' · '),
    state: status,
    accessibleLabel: netboxViewMessages.serverRow({
      host,
      connection: plainText(connectionName, 60),
      state: status.label,
    }),
    tooltip: `${status.explanation}${status.nextStep === null ? '' : ` ${status.nextStep}`}`,
    contextValue: 'netbox+server',
    children: clusters.map((drift) => clusterRow(snapshot, drift, labels)),
    isExpanded: true,
    open: openPage(connectionId),
  };
}

/** Returns the overall sync state for one server. Errors and running operations take precedence over the last comparison. */
export function netboxStatus(snapshot: NetBoxSnapshot): StateView {
  const { state, driftReport, comparedAtMs, isComparing, failure } = snapshot;
  if (failure !== null)
    return stateView(
      netboxViewMessages.unavailable,
      'unknown',
      'warning',
      failure,
      netboxViewMessages.unavailableNextStep(),
    );
  if (state.running !== null) {
    const { done, total } = state.running;
    const label =
      total === null
        ? netboxViewMessages.updating
        : netboxViewMessages.updatingWithProgress.message({ done, total });
    return stateView(label, 'busy', 'sync', netboxViewMessages.updatingExplanation());
  }
  if (isComparing)
    return stateView(netboxViewMessages.comparing, 'busy', 'sync', netboxViewMessages.comparingExplanation());
  if (driftReport === null || comparedAtMs === null)
    return stateView(
      netboxViewMessages.notCompared,
      'unknown',
      'question',
      netboxViewMessages.notComparedExplanation(),
    );
  const count = driftByCluster(driftReport, []).reduce((sum, drift) => sum + driftCount(drift), 0);
  const time = formatTime(comparedAtMs);
  const withTime = (explanation: string): string =>
    joinSentences(explanation, netboxViewMessages.comparedAt({ time }));
  if (state.lastError !== null)
    return stateView(
      netboxViewMessages.updateFailed,
      'warn',
      'warning',
      withTime(plainText(state.lastError, 400)),
    );
  if (count > 0)
    return stateView(
      netboxViewMessages.differences.message({ count }),
      'warn',
      'diff',
      withTime(netboxViewMessages.differencesExplanation({ count })),
      netboxViewMessages.differencesNextStep(),
    );
  if (driftReport.skippedClusters.length > 0)
    return stateView(
      netboxViewMessages.clustersNotCompared.message({ count: driftReport.skippedClusters.length }),
      'unknown',
      'question',
      withTime(netboxViewMessages.otherClustersInSync()),
    );
  if (driftReport.failed.length > 0)
    return stateView(
      netboxViewMessages.cannotSync.message({ count: driftReport.failed.length }),
      'warn',
      'warning',
      withTime(plainText(driftReport.failed[0]?.reason ?? '', 300)),
      netboxViewMessages.seePage(),
    );
  return stateView(
    netboxViewMessages.inSyncAt.message({ time }),
    'ok',
    'pass',
    netboxViewMessages.comparedAt({ time }),
  );
}

/** Returns the sync state of one cluster. */
export function clusterDriftState(drift: ClusterDrift): StateView {
  const count = driftCount(drift);
  if (drift.skipReason !== null)
    return stateView(
      netboxViewMessages.notCompared,
      'unknown',
      'question',
      netboxViewMessages.clusterSkipped({ reason: plainText(drift.skipReason, 300) }),
    );
  if (count > 0)
    return stateView(
      netboxViewMessages.differences.message({ count }),
      'warn',
      'diff',
      netboxViewMessages.clusterDifferencesExplanation(),
    );
  if (drift.failedCount > 0)
    return stateView(
      netboxViewMessages.cannotSync.message({ count: drift.failedCount }),
      'warn',
      'warning',
      netboxViewMessages.seePage(),
    );
  return stateView(netboxViewMessages.inSync, 'ok', 'pass', netboxViewMessages.inSyncExplanation());
}

function clusterRow({ connectionId }: NetBoxSnapshot, drift: ClusterDrift, labels: NetBoxLabels): ListRow {
  const { cluster, entries, possibleMatches, orphans } = drift;
  const count = driftCount(drift);
  const name = plainText(labels.labelOf(connectionId, `cluster:${cluster}`), 60);
  const state = clusterDriftState(drift);
  const rows = [
    ...entries.map((entry) =>
      leafRow(
        connectionId,
        entry.subject,
        plainText(labels.labelOf(connectionId, entry.subject), 80),
        entry.differences,
        'netbox+subject',
      ),
    ),
    ...possibleMatches.map(({ subject, object, origin }) =>
      leafRow(
        connectionId,
        `match/${subject}`,
        plainText(object, 80),
        [netboxViewMessages.possibleMatch({ origin: plainText(origin, 120) })],
        'netbox+match',
      ),
    ),
    ...orphans.map(({ netboxId, object, vmid, isMarked }) =>
      leafRow(
        connectionId,
        `orphan/${netboxId}`,
        guestTitle({ vmid, name: object }),
        [isMarked ? netboxViewMessages.markedOrphan() : netboxViewMessages.deletedInProxmox()],
        'netbox+orphan',
      ),
    ),
  ];
  const omitted = rows.length - maxRows;
  return {
    id: `netbox/${connectionId}/cluster:${cluster}`,
    label: name,
    description: state.label,
    state,
    accessibleLabel: netboxViewMessages.clusterRow({ cluster: name, state: state.label }),
    tooltip: state.explanation,
    contextValue: count === 0 ? 'netbox+cluster' : 'netbox+cluster+differs',
    children:
      omitted > 0
        ? [
            ...rows.slice(0, maxRows),
            messageRow(
              `netbox/${connectionId}/cluster:${cluster}/more`,
              netboxViewMessages.moreRows({ count: omitted }),
            ),
          ]
        : rows,
    isExpanded: false,
    open: openPage(connectionId),
  };
}

/** All rows of a server open the same page. */
function openPage(connectionId: string): ListRow['open'] {
  const argument: NetBoxTarget = { connectionId, subjects: [] };
  return { command: 'proxbox.netbox.open', argument };
}

function leafRow(
  connectionId: string,
  id: string,
  label: string,
  differences: readonly string[],
  contextValue: string,
): ListRow {
  const [first = '', ...others] = differences;
  const description =
    others.length === 0 ? first : commonMessages.listAndMore({ list: first, count: others.length });
  return {
    id: `netbox/${connectionId}/${id}`,
    label,
    description,
    state: null,
    accessibleLabel: `${label}, ${differences.slice(0, 5).join(', ')}`,
    tooltip: [label, ...differences.slice(0, 20)].join('\n'),
    contextValue,
    children: [],
    isExpanded: false,
    open: openPage(connectionId),
  };
}
